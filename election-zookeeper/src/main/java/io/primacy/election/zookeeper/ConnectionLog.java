package io.primacy.election.zookeeper;

import io.primacy.election.internal.stores.DaemonThreads;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.TimeSource;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.zookeeper.Watcher.Event.KeeperState;

/**
 * Logs what happens to the connection, and diagnoses its problems. Remembers the current problem,
 * such as a failed login or TLS handshake, so that error messages can name it.
 */
final class ConnectionLog {

  // The logger is named after ZookeeperConnection, which operators' logging settings refer to.
  private static final Logger LOG =
      System.getLogger("io.primacy.election.zookeeper.ZookeeperConnection");

  /** The time between two TLS probes while there is no connection. */
  private static final Duration TLS_PROBE_INTERVAL = Duration.ofMinutes(1);

  private static final String SERVER_TOO_OLD =
      "The server is too old, and closes the connection at each request that it does not know. Use"
          + " ZooKeeper 3.6 or later.";

  private final BackendContext context;
  private final String servers;
  private final SaslSetup sasl;
  private final TimeSource time;
  private final TlsProbe tlsProbe;

  private volatile boolean everResponded;
  private volatile boolean lacksLogin;
  private volatile boolean serverIsTooOld;

  // All guarded by this.
  // The problems of the current outage, with the most recent one last.
  private final Set<String> problems = new LinkedHashSet<>();
  private Optional<String> tlsProblem = Optional.empty();
  private boolean usable;
  private boolean closed;
  private boolean everConnected;
  private boolean warnedOfTimeout;
  private boolean isAuthenticationFailing;
  private long stateChangedNanos;
  private long nextTlsProbeNanos;

  ConnectionLog(ClientSetup setup) {
    this.context = setup.context();
    this.servers = setup.connectString();
    this.sasl = setup.sasl();
    this.time = context.environment().time();
    this.stateChangedNanos = time.nanoTime();
    this.nextTlsProbeNanos = stateChangedNanos;
    this.tlsProbe = new TlsProbe(setup, this::reportProblem);
  }

  /** Describes the state of the connection, for error messages. */
  synchronized String describe() {
    if (isAuthenticationFailing) {
      return authenticationWarning();
    }
    if (!usable && tlsProblem.isPresent()) {
      return tlsProblem.get() + ".";
    }
    String state = usable ? "connected" : "not connected";
    String advice =
        problems.stream()
            .reduce((earlier, later) -> later)
            .or(this::knownCause)
            .map(cause -> cause + " Otherwise, check")
            .orElse("Check");
    return "%s: %s for %d ms. %s that a majority of the servers are running and reachable."
        .formatted(servers, state, timeInCurrentState().toMillis(), advice);
  }

  /** Logs a problem once per outage. A call that times out reports the most recent problem. */
  synchronized void reportProblem(String problem) {
    if (!problems.remove(problem) && !closed) {
      LOG.log(Level.WARNING, problem);
    }
    problems.add(problem);
  }

  /**
   * Logs that the connection was established or lost. Logs nothing while authentication is failing,
   * because each attempt to authenticate opens and closes a connection.
   */
  synchronized void onStateChanged(KeeperState state, boolean nowUsable) {
    if (state == KeeperState.SyncConnected && !usable) {
      if (!isAuthenticationFailing) {
        String verb = everConnected ? "Reconnected to " : "Connected to ";
        LOG.log(Level.INFO, verb + servers + " after " + timeInCurrentState().toMillis() + " ms");
      }
      everConnected = true;
      problems.clear();
      tlsProblem = Optional.empty();
      stateChangedNanos = time.nanoTime();
      nextTlsProbeNanos = stateChangedNanos;
    } else if (usable && !nowUsable) {
      if (!isAuthenticationFailing) {
        LOG.log(Level.WARNING, "Connection to " + servers + " lost (" + state + ")");
      }
      stateChangedNanos = time.nanoTime();
    }
    usable = nowUsable;
  }

  synchronized void onSessionReplaced() {
    usable = false;
  }

  synchronized void onClosed() {
    usable = false;
    closed = true;
  }

  void onSessionCreationFailed(Throwable failure) {
    LOG.log(Level.WARNING, "Cannot create a session with " + servers + ". Still trying", failure);
  }

  void onServerResponded(boolean loginFailed) {
    everResponded = true;
    lacksLogin = loginFailed;
  }

  /** Returns whether the client tried a SASL login for the latest connection, and failed. */
  boolean lacksLogin() {
    return lacksLogin;
  }

  void setServerTooOld(boolean tooOld) {
    serverIsTooOld = tooOld;
  }

  /** Returns why calls get no response, if an earlier error has revealed the cause. */
  Optional<String> knownCause() {
    return serverIsTooOld ? Optional.of(SERVER_TOO_OLD) : Optional.empty();
  }

  synchronized void onAuthenticationFailed() {
    if (!isAuthenticationFailing) {
      isAuthenticationFailing = true;
      LOG.log(Level.WARNING, authenticationWarning());
    }
  }

  synchronized boolean isAuthenticationFailing() {
    return isAuthenticationFailing;
  }

  synchronized void onAuthenticated() {
    isAuthenticationFailing = false;
    LOG.log(Level.INFO, "Connected to " + servers + " after a failed authentication");
  }

  private String authenticationWarning() {
    String advice =
        sasl.configurationProblem()
            .or(() -> sasl.usesKerberos() ? Optional.of(sasl.loginAdvice()) : Optional.empty())
            .orElse(
                "Correct primacy.election.zookeeper.auth-scheme and auth, or the SASL configuration, or"
                    + " start its key server."
                    + sasl.serverFipsHint());
    return "Authentication with " + servers + " failed. " + advice + " Still trying.";
  }

  void warnIfNeverConnected() {
    if (!everResponded) {
      LOG.log(
          Level.WARNING,
          ("No server of %s answered within %d ms. Check primacy.election.zookeeper.connect and the"
                  + " servers. Still trying.")
              .formatted(servers, timeInCurrentState().toMillis()));
    }
  }

  /** Warns, at most once, if the server granted a different session timeout than requested. */
  void warnIfTimeoutAdjusted(Duration granted) {
    Duration requested = ZookeeperSettings.sessionTimeout(context);
    synchronized (this) {
      if (granted.equals(requested) || warnedOfTimeout) {
        return;
      }
      warnedOfTimeout = true;
    }
    LOG.log(Level.WARNING, timeoutWarning(requested, granted, context.lease()));
  }

  /*
   * A server limits the timeout to between 2 and 20 ticks, so an adjusted timeout reveals its
   * tickTime. That matters because a server that is cut off from the others keeps answering reads
   * for tickTime x syncLimit.
   */
  static String timeoutWarning(Duration requested, Duration granted, Duration lease) {
    boolean raised = granted.compareTo(requested) > 0;
    return ("Requested a session timeout of %s ms, but the server grants %s ms: its tickTime is %s"
            + " ms, unless its %s is set. Keep tickTime x syncLimit at or below half the lease of"
            + " %s ms, and set primacy.election.zookeeper.session-timeout = %2$sms.")
        .formatted(
            requested.toMillis(),
            granted.toMillis(),
            granted.toMillis() / (raised ? 2 : 20),
            raised ? "minSessionTimeout" : "maxSessionTimeout",
            lease.toMillis());
  }

  /**
   * Starts a {@link TlsProbe} if the client has been disconnected for longer than the connection
   * timeout. The probe blocks, so it runs on its own thread.
   */
  void probeTlsIfDue() {
    if (!context.settings().get(ZookeeperSettings.TLS)) {
      return;
    }
    Duration timeout = context.settings().get(ZookeeperSettings.CONNECTION_TIMEOUT);
    synchronized (this) {
      long now = time.nanoTime();
      if (usable || timeInCurrentState().compareTo(timeout) <= 0 || now - nextTlsProbeNanos < 0) {
        return;
      }
      nextTlsProbeNanos = now + TLS_PROBE_INTERVAL.toNanos();
    }
    try {
      DaemonThreads.create("zookeeper-tls", () -> reportTlsProblem(tlsProbe.run())).start();
    } catch (OutOfMemoryError noThread) {
      LOG.log(
          Level.WARNING, "Cannot create a thread to check the TLS settings. Trying again later.");
    }
  }

  private void reportTlsProblem(Optional<String> found) {
    synchronized (this) {
      if (usable || closed || found.equals(tlsProblem)) {
        return;
      }
      tlsProblem = found;
    }
    found.ifPresent(problem -> LOG.log(Level.WARNING, problem + ". Still trying."));
  }

  private synchronized Duration timeInCurrentState() {
    return Duration.ofNanos(time.nanoTime() - stateChangedNanos);
  }
}

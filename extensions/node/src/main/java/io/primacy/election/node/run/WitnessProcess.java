package io.primacy.election.node.run;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.VoterGroup;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.internal.admin.VoterMonitor;
import io.primacy.election.internal.text.Release;
import io.primacy.election.internal.text.VoterTexts;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.EmbeddedBackend;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs this process as a witness: a member of an embedded store that votes and never leads. Opening
 * the store is enough for that; this class also reports its state.
 */
public final class WitnessProcess {

  /** Opens the HTTP port of the witness. */
  @FunctionalInterface
  public interface Port {

    /**
     * Opens the port.
     *
     * @param whyUnavailable why the witness cannot vote now; empty if it can
     * @throws io.primacy.election.ConfigurationException if the port cannot be opened as configured
     */
    Registration open(Supplier<Optional<String>> whyUnavailable);
  }

  private static final Logger LOG = System.getLogger(WitnessProcess.class.getName());
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  private final ElectionsConfig config;
  private final ElectionBackend backend;
  private final EventSink events;

  /** The handle that closes the HTTP port. */
  private final Registration port;

  private final EventLoop loop = Environment.system().newLoop("witness");
  private final VoterMonitor voters;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile List<String> loggedWarnings = List.of();
  private long lastWarningCheck; // Used by the main thread only.
  private volatile Optional<String> unavailableReason =
      Optional.of("It is connecting to the other voters.");
  private volatile int exitCode = ExitCode.OK;

  private WitnessProcess(
      ElectionsConfig config, ElectionBackend backend, EventSink events, Port port) {
    this.config = config;
    this.backend = backend;
    this.events = events;
    this.voters =
        new VoterMonitor(
            this::askForVoters, loop, Environment.system().time(), config.timing().lease());
    this.port = port.open(() -> unavailableReason);
  }

  /**
   * Votes until the process is told to stop. SIGTERM and SIGINT close the store and end the process
   * with code 0.
   *
   * @throws BackendException if this process is not configured as a voter
   * @throws io.primacy.election.ConfigurationException if the port cannot be opened
   */
  public static void run(ElectionsConfig config, EventSink events, Port portOpener)
      throws InterruptedException {
    ElectionBackend backend = StoreProbe.open(config);
    if (!(backend instanceof EmbeddedBackend embedded && embedded.isVoter())) {
      backend.close();
      throw new BackendException(notAVoter(config));
    }
    WitnessProcess witness;
    try {
      witness = new WitnessProcess(config, backend, events, portOpener);
    } catch (RuntimeException e) {
      backend.close();
      throw e;
    }
    // Log Primacy's version.
    Release.log();
    witness.logStoreWarnings();
    NodeThreads.onShutdown(witness::stop);
    // SIGHUP makes a node reload its configuration. Without a handler, it would terminate the
    // witness.
    HangupSignal.onSignal(() ->
        LOG.log(
            Level.WARNING,
            "SIGHUP has no effect: a witness reads its configuration only when it starts"));
    events.accept(
        NodeEvents.started(
            config.namespace(), config.provider().name(), ProcessHandle.current().pid()));
    try {
      witness.monitorUntilStopped();
    } catch (RuntimeException | Error e) {
      witness.exitCode = ExitCode.SOFTWARE;
      throw e;
    }
  }

  /** Logs the store's new warnings. Like a node, a witness does so at start-up and once a day. */
  private void logStoreWarnings() {
    lastWarningCheck = System.nanoTime();
    backend
        .warnings(config.node())
        .whenComplete((warnings, error) -> {
          if (error == null) {
            warnings.stream()
                .filter(warning -> !loggedWarnings.contains(warning))
                .forEach(warning -> LOG.log(Level.WARNING, warning));
            loggedWarnings = warnings;
          } else {
            LOG.log(Level.WARNING, "Cannot ask the store for its warnings", error);
          }
        });
  }

  /** Returns the store's voters as a single group, which is marked as in use. */
  private CompletionStage<List<VoterGroup>> askForVoters() {
    return backend
        .voters()
        .thenApply(
            all -> List.of(new VoterGroup(config.provider().name(), /* inUse= */ true, all)));
  }

  /**
   * Returns why the local voter is not ready. Reading a record is not a sufficient test, because
   * the other voters can serve the read even if this voter has left the group.
   */
  private Optional<String> whyNotReady() {
    return voters.latest().stream()
        .flatMap(group -> group.voters().stream())
        .filter(voter -> voter.node().equals(Optional.of(config.node())))
        .filter(voter -> voter.state() == State.NOT_READY)
        .map(voter -> "The voter " + VoterTexts.describeState(voter) + ".")
        .findFirst();
  }

  private void monitorUntilStopped() throws InterruptedException {
    Optional<Boolean> wasAvailable = Optional.empty();
    do {
      unavailableReason = StoreProbe.whyUnavailable(backend, config).or(this::whyNotReady);
      if (unavailableReason.isEmpty()) {
        voters.startOnce();
      }
      Optional<Boolean> isAvailable = Optional.of(unavailableReason.isEmpty());
      if (!isAvailable.equals(wasAvailable) && stopped.getCount() > 0) {
        events.accept(unavailableReason.map(NodeEvents::waiting).orElseGet(NodeEvents::votes));
      }
      wasAvailable = isAvailable;
      if (System.nanoTime() - lastWarningCheck > TimeUnit.DAYS.toNanos(1)) {
        logStoreWarnings();
      }
    } while (!stopped.await(CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
  }

  /*
   * Halts with an explicit code, because the JVM would report the signal, and a graceful shutdown
   * is not a failure.
   */
  private void stop() {
    try {
      stopped.countDown();
      loop.close();
      events.accept(NodeEvents.stopsVoting());
      backend.close();
      port.close();
      events.accept(NodeEvents.closed());
    } finally {
      events.flush();
      Runtime.getRuntime().halt(exitCode);
    }
  }

  private static String notAVoter(ElectionsConfig config) {
    String provider = config.provider().name();
    return "Node "
        + config.node()
        + " cannot run as a witness: with the settings primacy.election."
        + provider
        + ".* it is not a voter of the store ("
        + provider
        + "). If nodes are the voters, add it to members. A store with servers of its"
        + " own (ZooKeeper) needs a third server instead of a witness.";
  }
}

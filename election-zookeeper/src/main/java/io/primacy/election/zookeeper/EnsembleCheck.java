package io.primacy.election.zookeeper;

import io.primacy.election.spi.EventLoop;
import io.primacy.election.zookeeper.EnsembleRules.Action;
import io.primacy.election.zookeeper.EnsembleState.Phase;
import io.primacy.election.zookeeper.ServerAnswer.Connected;
import io.primacy.election.zookeeper.ServerAnswer.Creation;
import io.primacy.election.zookeeper.ServerAnswer.Missing;
import io.primacy.election.zookeeper.ServerAnswer.NamespaceRead;
import io.primacy.election.zookeeper.ServerAnswer.NamespaceWatched;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the server of each connection belongs to the expected ZooKeeper ensemble. {@link
 * EnsembleRules} makes the decisions; this class queries the servers and carries the decisions out.
 */
final class EnsembleCheck {

  private static final Logger LOG = System.getLogger(EnsembleCheck.class.getName());

  private static final String STANDALONE_REFUSED_MESSAGE =
      "runs standalone, and shares no data with the other servers in"
          + " primacy.election.zookeeper.connect, so this process does not use it. If they have the"
          + " current data, have this server rebuilt. If only this server has it, list only this one"
          + " on all nodes, stop the others, and restart this process.";
  private static final String UNKNOWN_ROLE_MESSAGE =
      "does not answer srvr, so this process cannot tell whether it belongs to the ensemble. Check"
          + " its maxClientCnxns, and any proxy in front of it.";

  private final String namespacePath;
  private final ZookeeperErrors errors;
  private final EventLoop loop;
  private final Duration lease;
  private final Duration surveyTimeout;
  private final VersionCache versions;
  private final Set<String> loggedWarnings = ConcurrentHashMap.newKeySet();

  private EnsembleState state = EnsembleState.INITIAL; // Guarded by this.
  private @Nullable ConnectionCheck latestCheck; // Guarded by this.

  EnsembleCheck(
      ClientSetup setup,
      Layout layout,
      ZookeeperErrors errors,
      EventLoop loop,
      VersionCache versions) {
    this.namespacePath = layout.namespacePath();
    this.errors = errors;
    this.loop = loop;
    this.lease = setup.context().lease();
    this.surveyTimeout = setup.surveyTimeout();
    this.versions = versions;
  }

  /**
   * A newly established connection, which has yet to be checked.
   *
   * @param survey asks servers whether they run standalone or in an ensemble
   * @param onAccepted puts the connection into use; runs on ZooKeeper's event thread, and so in
   *     order with the connection's events
   * @param onRefused ends the session for the given reason; may be called after {@code onAccepted}
   *     has run
   */
  record Connection(
      ZookeeperSession session,
      InetSocketAddress server,
      RoleSurvey survey,
      Runnable onAccepted,
      Consumer<String> onRefused) {

    private boolean isAlive() {
      return session.zooKeeper().getState().isAlive();
    }
  }

  synchronized EnsembleState state() {
    return state;
  }

  /** Starts checking a new connection. Must be called on ZooKeeper's event thread. */
  void onConnected(Connection connection, boolean isNewSession) {
    ConnectionCheck check;
    List<Action> actions;
    synchronized (this) {
      if (!connection.isAlive()) {
        // This session has ended, so its late event must not displace the next session's check.
        return;
      }
      check = new ConnectionCheck(connection, watchFor(connection.session()));
      latestCheck = check;
      actions = applyRules(new Connected(isNewSession, connection.survey().hasMultipleServers()));
    }
    actions.forEach(check::perform);
  }

  void onDisconnected(ZookeeperSession session) {
    onSessionEvent(session, Missing.DISCONNECTED);
  }

  /*
   * Returns the watch that tells the rules when the namespace's znode is created or deleted. A
   * session keeps its watch across reconnections, as the client does.
   */
  private synchronized NamespaceWatch watchFor(ZookeeperSession session) {
    return latestCheck != null && latestCheck.connection.session() == session
        ? latestCheck.watch
        : new NamespaceWatch(
            session,
            namespacePath,
            loop,
            found -> onSessionEvent(session, new NamespaceWatched(found)));
  }

  /*
   * Passes an event of the current session to the rules. These events arrive on the same thread as
   * onConnected(), so they always concern the latest connection. They change the state, but never
   * result in an action.
   */
  private synchronized void onSessionEvent(ZookeeperSession session, ServerAnswer event) {
    if (latestCheck != null && latestCheck.connection.session() == session) {
      applyRules(event);
    }
  }

  private synchronized List<Action> applyRules(ServerAnswer answer) {
    EnsembleRules.Step step = EnsembleRules.next(state, answer);
    state = step.state();
    return step.actions();
  }

  /**
   * The check of one connection. Responses that arrive after the connection has ended are ignored.
   */
  private final class ConnectionCheck {

    private final Connection connection;
    private final NamespaceWatch watch;

    ConnectionCheck(Connection connection, NamespaceWatch watch) {
      this.connection = connection;
      this.watch = watch;
    }

    private boolean isObsolete() {
      synchronized (EnsembleCheck.this) {
        return latestCheck != this || state.phase() == Phase.ENDED || !connection.isAlive();
      }
    }

    private void onAnswer(ServerAnswer answer) {
      List<Action> actions;
      synchronized (EnsembleCheck.this) {
        actions = isObsolete() ? List.of() : applyRules(answer);
      }
      actions.forEach(this::perform);
    }

    private void perform(Action action) {
      switch (action) {
        case ASK_SERVER -> queryRole();
        case ASK_SERVER_LATER -> loop.schedule(lease, this::queryRole);
        case START_SURVEY_TIMER ->
            loop.schedule(surveyTimeout, () -> onAnswer(Missing.SURVEY_TIMED_OUT));
        case READ_NAMESPACE -> readNamespace();
        case INVALIDATE_VERSIONS -> versions.invalidate();
        case ACCEPT -> {
          connection.onAccepted().run();
          watch.readAndWatch();
        }
        case REFUSE_STANDALONE ->
            connection.onRefused().accept(prefixWithServer(STANDALONE_REFUSED_MESSAGE));
        case REFUSE_OTHER_NAMESPACE ->
            connection.onRefused().accept(prefixWithServer(missingNamespaceMessage()));
        case WARN_UNKNOWN_ROLE -> warnOnce(prefixWithServer(UNKNOWN_ROLE_MESSAGE));
      }
    }

    private void queryRole() {
      if (!isObsolete()) {
        connection
            .survey()
            .roleOf(connection.server())
            .thenAccept(role -> loop.execute(() -> onAnswer(role)));
      }
    }

    /** Reads when the namespace's znode was created, which identifies the ensemble. */
    private void readNamespace() {
      if (!isObsolete()) {
        connection
            .session()
            .readStat(
                namespacePath,
                stat -> onAnswer(new NamespaceRead(stat.map(Creation::new))),
                this::onReadFailed);
      }
    }

    /* AUTHFAILED is ignored here, because ZookeeperConnection reports it and retries. */
    private void onReadFailed(Code code) {
      if (code == Code.NOAUTH) {
        onAnswer(Missing.NO_READ_PERMISSION);
      } else if (ZookeeperErrors.isTemporary(code)) {
        loop.schedule(NamespaceWatch.RETRY_DELAY, this::readNamespace);
      } else if (code != Code.AUTHFAILED) {
        // The error is permanent, so the check ends as on a disconnection.
        onAnswer(Missing.DISCONNECTED);
        connection.onRefused().accept(errors.explain("read", namespacePath, code));
      }
    }

    private String prefixWithServer(String text) {
      return RoleSurvey.hostAndPort(connection.server()) + " " + text;
    }

    private String missingNamespaceMessage() {
      return "does not have the znode "
          + namespacePath
          + " that this process has used. The ensemble has lost data or was replaced, the znode was"
          + " deleted or is a copy, or the address leads to another ensemble. If the original znode"
          + " is gone for good, restart this process.";
    }

    private void warnOnce(String warning) {
      if (loggedWarnings.add(warning)) {
        LOG.log(Level.WARNING, warning);
      }
    }
  }
}

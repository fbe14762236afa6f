package io.primacy.election.service;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Contender;
import io.primacy.election.ElectionObserver;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.TaskFailures;
import io.primacy.election.internal.admin.WorkReports;
import io.primacy.election.internal.text.Advice;
import io.primacy.election.internal.text.FailureText;
import io.primacy.election.internal.text.LogWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the work of one election when this node is elected, stops it when the leadership ends, and
 * reports each change of {@linkplain LifecycleState state} once.
 *
 * <p>An activation belongs to one fencing token. It is cancelled as soon as that leadership ends or
 * is asked to end, even while components are starting. If a start fails, the leadership ends and
 * another node can lead. Work that hangs cannot prolong a leadership, but it holds up a planned
 * handover.
 */
final class Lifecycle implements Contender, WorkReports, ElectionObserver {

  private static final Logger LOG = System.getLogger(Lifecycle.class.getName());

  private final Elections elections;
  private final String election;
  private final LeaderWork work;
  private final StateBoard board;
  private final LogWriter log;

  /*
   * What is needed to stop the work of one leadership. It is allocated when the work starts,
   * because memory may have run out by the time it stops.
   */
  private record Term(Activation activation, LeaderWork.Reports reports) {}

  private volatile @Nullable Term term; // Written by granted.
  // The exception from the last start, if it was logged here. Written by granted.
  private volatile @Nullable Throwable loggedFailure;

  Lifecycle(Elections elections, String election, LeaderWork work, InstantSource clock) {
    this.elections = requireNonNull(elections, "elections");
    this.election = requireNonNull(election, "election");
    this.work = work;
    this.log = Internals.log(elections);
    Advice advice = Advice.forNamespace(elections.config().namespace());
    this.board = new StateBoard(election, elections::node, clock, advice, log);
    FailureText.initialize();
  }

  /**
   * Creates the lifecycle of a list of components.
   *
   * @param components the components, in the order in which they are started
   * @param settings the limits, read at each call of a component
   * @throws IllegalArgumentException if two components have the same name
   */
  static Lifecycle of(
      Elections elections,
      String election,
      List<? extends Component> components,
      Supplier<LifecycleSettings> settings) {
    return of(elections, election, components, settings, Halt::haltProcess);
  }

  static Lifecycle of(
      Elections elections,
      String election,
      List<? extends Component> components,
      Supplier<LifecycleSettings> settings,
      Halt halt) {
    List<String> names = components.stream().map(Component::name).sorted().toList();
    if (names.stream().distinct().count() < names.size()) {
      throw new IllegalArgumentException(
          "Components of '" + election + "' " + names + ": give each a unique name.");
    }
    LeaderWork work =
        new ComponentRunner(
            List.copyOf(components),
            settings,
            elections.config().timing(),
            halt,
            Internals.log(elections),
            Thread::new);
    return new Lifecycle(elections, election, work, InstantSource.system());
  }

  /** Creates the lifecycle of a contender that does the work itself. */
  static Lifecycle of(Elections elections, String election, Contender contender) {
    WorkReports reports =
        Internals.election(elections, election)
            .map(managed -> managed.reportsOf(contender))
            .orElseGet(() -> WorkReports.plain(contender));
    return new Lifecycle(
        elections, election, new ContenderWork(contender, reports), InstantSource.system());
  }

  /**
   * Returns the current state. Checks the lease on each call: if the leadership is over, the phase
   * is {@link LifecycleState.Phase#PASSIVE} even before any other method reported the end.
   */
  LifecycleState state() {
    return board.state();
  }

  /** Adds a listener for all later changes of state. */
  void onChange(LifecycleListener listener) {
    board.onChange(listener);
  }

  /**
   * Polls for changes that no view of the election reports: a failure, or the end of the session.
   */
  void refresh() {
    Term latest = term;
    if (latest != null) {
      latest.activation().reportFailure();
    }
    Optional<ElectionView> view = elections.election(election).view();
    board.post(LifecycleStateMachine.Observation.of(elections.node(), elections.session(), view));
  }

  @Override
  public void changed(ElectionView view) {
    board.post(
        LifecycleStateMachine.Observation.of(
            elections.node(), elections.session(), Optional.of(view)));
  }

  @Override
  public void granted(Leadership leadership) throws Exception {
    loggedFailure = null;
    long token = leadership.token().value();
    Activation newActivation = new Activation(leadership, this::onComponentFailure);
    LeaderWork.Reports reports = board.reports(token);
    term = new Term(newActivation, reports);
    board.setLeadership(leadership);
    board.post(new LifecycleStateMachine.Input.Elected(token, "elected"));
    leadership.ending().thenAccept(reason -> cancelActivation(newActivation, reason));
    leadership.ended().thenAccept(reason -> postLeadershipOver(token, reason));
    try {
      String summary = work.start(newActivation, reports);
      if (!newActivation.isCancelled()) {
        board.post(new LifecycleStateMachine.Input.Started(token, summary));
      }
    } catch (StartFailedException e) {
      String message = String.valueOf(e.getMessage());
      loggedFailure = board.fail(token, FailureText.redact(message), e) ? e : null;
      // Operators should read the component's exception, not the name of this wrapper.
      Internals.election(elections, election)
          .ifPresent(
              managed -> managed.noteFailure(newActivation.token(), FailureText.of(message, e)));
      throw e;
    } catch (Exception | Error e) {
      loggedFailure =
          board.fail(token, FailureText.redact("the contender threw " + e), e) ? e : null;
      throw e;
    }
  }

  @Override
  public boolean hasLogged(Throwable thrown) {
    return thrown.equals(loggedFailure);
  }

  @Override
  public boolean hasStartLimit() {
    return work.workReports().hasStartLimit();
  }

  @Override
  public boolean hasStuckWork() {
    return work.workReports().hasStuckWork();
  }

  @Override
  public String describeWork() {
    return work.workReports().describeWork();
  }

  @Override
  public boolean exceededDrainLimit() {
    return work.workReports().exceededDrainLimit();
  }

  private void onComponentFailure(Activation dead, Throwable cause) {
    String error = FailureText.of(cause);
    if (dead.isCancelled()) {
      log.write(() ->
          LOG.log(Level.INFO, "A component failed after " + dead + " was cancelled: " + error));
      Internals.election(elections, election)
          .ifPresent(managed -> managed.failWhileStopping(dead.token(), cause));
      return;
    }
    if (!board.fail(dead.token().value(), "a component died: " + error, cause)) {
      log.write(() -> LOG.log(Level.WARNING, "A component has died in " + dead, cause));
    }
    Internals.election(elections, election)
        .ifPresentOrElse(
            managed -> managed.fail(dead.token(), error),
            () -> elections.election(election).stepDown(Duration.ZERO));
    dead.cancel(EndReason.CONTENDER_FAILED);
  }

  @Override
  public void revoked(Leadership leadership, EndReason reason) throws Exception {
    // There is no message, because even that would need memory, which may have run out.
    Term endingTerm = requireNonNull(term);
    try {
      cancelActivation(endingTerm.activation(), reason);
    } finally {
      stop(endingTerm, reason);
    }
  }

  private void stop(Term endingTerm, EndReason reason) throws Exception {
    long token = endingTerm.activation().token().value();
    try {
      work.stop(endingTerm.activation(), reason, endingTerm.reports());
    } finally {
      board.post(new LifecycleStateMachine.Input.Stopped(token, describe(reason)));
    }
  }

  private void cancelActivation(Activation activation, EndReason reason) {
    long token = activation.token().value();
    if (reason.isOrderly()) {
      board.post(new LifecycleStateMachine.Input.Asked(token, describe(reason)));
    } else {
      postLeadershipOver(token, reason);
    }
    activation.cancel(reason);
  }

  /** Returns the reason as text, for example "lease expired". */
  private static String describe(EndReason reason) {
    return reason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private void postLeadershipOver(long token, EndReason reason) {
    String late = reason.isOrderly() ? ", before its work had stopped" : "";
    board.post(new LifecycleStateMachine.Input.Over(token, describe(reason) + late));
  }

  /** The application's own contender, which is called without start and stop limits. */
  record ContenderWork(Contender contender, WorkReports workReports) implements LeaderWork {

    @Override
    public String start(Activation activation, Reports reports) throws Exception {
      return ScopedValue.where(TaskFailures.HANDLER, activation::fail)
          .call(() -> {
            contender.granted(activation.leadership());
            return "the contender returned";
          });
    }

    @Override
    public void stop(Activation activation, EndReason reason, Reports reports) throws Exception {
      contender.revoked(activation.leadership(), reason);
    }
  }
}

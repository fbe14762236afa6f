package io.primacy.election.node.exec;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.JobRun.Result;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.WorkReports;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.run.NodeCommand;
import io.primacy.election.node.run.NodeProcess;
import io.primacy.election.node.run.SupervisorConnection;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a program while this node leads an election. The leadership ends only after all processes of
 * the program have ended. If the lease cannot be renewed, the program is killed before the lease
 * ends, by the node and independently by the supervisor.
 *
 * <p>The runner is also a health check, which makes the node give up the leadership after the
 * program has failed; see {@link RestartBackoff}.
 */
public final class ProgramRunner implements Contender, WorkReports, HealthCheck, NodeProcess.Work {

  /**
   * The drain limit passed to the elections, which is in effect unlimited. The configured drain
   * limit applies to the program instead: when it expires, the program is killed, but the
   * leadership lasts until the program has exited.
   */
  public static final Duration ELECTION_DRAIN_LIMIT = Duration.ofDays(1);

  /*
   * Checks every 100 ms, and acts on a single result. The timeout of 30 s is generous: the check
   * only reads a field, so a late result means a busy machine, not a failed program.
   */
  static final Schedule SCHEDULE =
      new Schedule(Duration.ofMillis(100), Duration.ofSeconds(30), 1, 1);

  private final String election;
  private final NodeConfig config;
  private final ProcessGroup group;
  private final EventSink events;
  private final RestartBackoff backoff = new RestartBackoff();
  private final RunPolicy policy;

  private volatile Supplier<String> node;
  private volatile BooleanSupplier paused = () -> false; // Set once.
  private volatile Optional<SupervisorConnection> supervisor = Optional.empty(); // Set once.
  private volatile boolean exceededDrainLimit;
  private @Nullable Program program; // Confined to the calls of granted and revoked.

  /**
   * Creates the runner without starting the program.
   *
   * @param node the node's configuration, including the command and the drain limit that the user
   *     configured
   * @param group contains the program; the supervisor can kill it too
   */
  public ProgramRunner(String election, NodeConfig node, ProcessGroup group, EventSink events) {
    this(election, node, group, events, ServicePolicy::new);
  }

  /**
   * Creates a runner that starts its program only once.
   *
   * @param closeNode called when the program has ended; must begin to close the node, without
   *     waiting
   */
  public static ProgramRunner once(
      String election,
      NodeConfig node,
      ProcessGroup group,
      EventSink events,
      OnceOptions options,
      Runnable closeNode) {
    Duration lease = node.elections().timing().lease();
    return new ProgramRunner(
        election,
        node,
        group,
        events,
        backoff -> new OncePolicy(election, options, lease, backoff, events, closeNode));
  }

  private ProgramRunner(
      String election,
      NodeConfig node,
      ProcessGroup group,
      EventSink events,
      Function<RestartBackoff, RunPolicy> policy) {
    this.policy = policy.apply(backoff);
    this.election = election;
    this.node = node.elections()::node;
    this.config = node;
    this.group = group;
    this.events = events;
  }

  @Override
  public void describeTo(Elections elections) {
    Internals.election(elections, election)
        .ifPresent(managed -> managed.describe(this, /* reports= */ this));
  }

  @Override
  public void addTo(ElectionService.Builder service) {
    service.contender(election, this);
    service.healthCheck(new NamedCheck("program", Set.of(election), SCHEDULE, this));
  }

  @Override
  public void opened(Elections elections) {
    node = elections::node;
    LeaderElection leaderElection = elections.election(election);
    paused = () -> isPaused(leaderElection, elections);
    Internals.election(elections, election).ifPresent(backoff::reportTo);
    policy.opened(elections);
  }

  private static boolean isPaused(LeaderElection leaderElection, Elections elections) {
    return leaderElection.view().stream()
        .flatMap(view -> view.directives().pausesOf(elections.node()).stream())
        .anyMatch(pause -> pause.until().orElseThrow() > elections.wallMillis());
  }

  @Override
  public void supervisedBy(SupervisorConnection connection) {
    supervisor = Optional.of(connection);
  }

  @Override
  public Candidacy adjust(Candidacy configured) {
    return policy.adjust(NodeCommand.EXEC.mark(configured));
  }

  @Override
  public void setRefreshCallback(Runnable refreshCandidacy) {
    policy.setCandidacyRefresher(refreshCandidacy);
  }

  @Override
  public int closed() {
    return policy.exitCode();
  }

  @Override
  public Result check(Duration timeout) {
    return backoff.check(timeout);
  }

  @Override
  public String describeWork() {
    return WorkReports.plain(this).describeWork();
  }

  @Override
  public boolean hasStartLimit() {
    return true; // primacy.exec.ready.within limits the start.
  }

  @Override
  public boolean exceededDrainLimit() {
    return exceededDrainLimit;
  }

  @Override
  public void granted(Leadership leadership) throws Exception {
    Program next = new Program(leadership, election, node, config, group, events, policy, paused);
    program = next;
    try {
      if (policy.admit()) {
        next.start(supervisor);
      }
    } catch (Exception e) {
      backoff.recordCrash(leadership, String.valueOf(e.getMessage()));
      throw e;
    }
  }

  @Override
  public void revoked(Leadership leadership, EndReason reason) {
    Program ending = requireNonNull(program, "granted comes before revoked");
    try {
      policy.stopped(ending.stop(reason.isOrderly()), reason);
    } finally {
      // Do this even after a failure, because another node can lead as soon as this method returns.
      ending.killAllAndAwait();
      exceededDrainLimit = ending.exceededDrainLimit();
      program = null;
      backoff.leadershipEnded();
      policy.released();
    }
  }
}

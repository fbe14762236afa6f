package io.primacy.election.service;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.service.health.internal.Prober;
import io.primacy.election.service.health.internal.Prober.Answer;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Migrates from another lock to Primacy without a split brain. Use it for one release of the
 * application, between the last release with the old lock and the first with Primacy alone.
 *
 * <p>That intermediate release does its work only while it holds the old lock and also leads in
 * Primacy. So it never works at the same time as the release before or after it, and you can roll
 * all three releases forward and back node by node. A node is a candidate only while it holds the
 * old lock. Otherwise one node could hold the old lock while another one leads, and neither would
 * work.
 *
 * <p>To stop a node, close this object before the old lock is released. The guide is
 * docs/develop/migration.md.
 */
public final class LockMigration implements AutoCloseable {

  private static final Logger LOG = System.getLogger(LockMigration.class.getName());
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

  private final LeaderElection election;
  private final Timing timing;
  private final LogWriter log;
  private final Candidacy candidacy;
  private final Contender contender;
  private final BooleanSupplier oldLock;
  private final EventLoop loop;
  private final Executor threads;
  private final Prober<Boolean> checks;
  private final Contender work = new Work();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private boolean isCandidate; // This and the next three fields are confined to the loop.
  private boolean refusalLogged;
  private boolean isClosing;
  private CompletableFuture<Void> withdrawn = CompletableFuture.completedFuture(null);
  private volatile boolean oldLockHeld; // The result of the last check.
  private volatile @Nullable BothLocks leadership; // Set until the contender has stopped.
  private volatile boolean checkFailureLogged;

  private LockMigration(
      Elections elections,
      String election,
      Candidacy candidacy,
      Contender contender,
      BooleanSupplier oldLock,
      Environment environment) {
    this.election = elections.election(election);
    this.log = Internals.log(elections);
    this.timing = elections.config().timing();
    this.candidacy = requireNonNull(candidacy, "candidacy");
    this.contender = requireNonNull(contender, "contender");
    this.oldLock = requireNonNull(oldLock, "oldLock");
    String name = "primacy-migration-" + election;
    this.loop = environment.newLoop(name);
    this.threads = environment.newCallbacks(name + "-check");
    Schedule schedule = new Schedule(CHECK_INTERVAL, timing.lease().dividedBy(4), 1, 1);
    this.checks =
        new Prober<>(
            timeout -> holdsOldLock(),
            schedule,
            loop,
            environment.time(),
            threads,
            this::onCheckResult);
  }

  /**
   * Makes this node a candidate whenever it holds the old lock, for an application that calls
   * {@link #isHeld} before each action.
   *
   * @param oldLock whether this process holds the old lock at present. Called often, by several
   *     threads. A failure counts as false, and so does an answer that takes longer than a quarter
   *     of the lease
   * @throws ConfigurationException if the node would campaign without its configured settings
   */
  public static LockMigration start(
      Elections elections, String election, Candidacy candidacy, BooleanSupplier oldLock) {
    return start(elections, election, candidacy, Contender.withoutWork(), oldLock);
  }

  /**
   * Makes this node a candidate whenever it holds the old lock.
   *
   * @param contender works while this node holds both the old lock and the leadership. If the old
   *     lock is lost, {@link Leadership#isHeld} is false, and {@code revoked} follows with {@link
   *     EndReason#WITHDRAWN} after the next check of the old lock, which is due within 100 ms
   * @param oldLock as for {@link #start(Elections, String, Candidacy, BooleanSupplier)}
   */
  public static LockMigration start(
      Elections elections,
      String election,
      Candidacy candidacy,
      Contender contender,
      BooleanSupplier oldLock) {
    return start(elections, election, candidacy, contender, oldLock, Environment.system());
  }

  static LockMigration start(
      Elections elections,
      String election,
      Candidacy candidacy,
      Contender contender,
      BooleanSupplier oldLock,
      Environment environment) {
    // The campaign would be refused only once this node holds the old lock, and nobody else works.
    Internals.find(elections)
        .ifPresent(node -> node.unappliedSettings().check(election, candidacy));
    LockMigration migration =
        new LockMigration(elections, election, candidacy, contender, oldLock, environment);
    migration.loop.execute(migration.checks::start);
    return migration;
  }

  /** Returns whether this node holds the old lock and leads. Check this before each action. */
  public boolean isHeld() {
    BothLocks current = leadership;
    return current != null && current.isHeld();
  }

  /**
   * Stops the work and ends the candidacy.
   *
   * @return completes when the work has stopped; never fails
   */
  public CompletionStage<Void> closeAsync() {
    loop.execute(this::leavePermanently);
    return closed.minimalCompletionStage();
  }

  /**
   * Stops the work and waits for its end, at most for the drain limit and one lease. Do not call
   * this from the contender.
   */
  @Override
  public void close() {
    Duration timeout = timing.drainLimit().plus(timing.lease());
    try {
      closeAsync().toCompletableFuture().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException _) {
      LOG.log(Level.WARNING, "The work of " + election.name() + " did not stop within " + timeout);
    } catch (ExecutionException e) {
      throw new IllegalStateException("Never completed exceptionally", e);
    }
  }

  private void leavePermanently() {
    if (isClosing) {
      return;
    }
    isClosing = true;
    if (isCandidate) {
      withdraw();
    }
    withdrawn.whenComplete((_, error) -> whenWorkStopped(this::finish));
  }

  /**
   * Runs the action on the loop once the contender has stopped. It may still be stopping after the
   * elections were closed or the session was lost.
   */
  private void whenWorkStopped(Runnable action) {
    BothLocks last = leadership;
    if (last == null) {
      loop.execute(action);
    } else {
      last.workStopped.thenRun(() -> loop.execute(action));
    }
  }

  private void finish() {
    Prober.Threads.close(threads);
    loop.close();
    closed.complete(null);
  }

  private void onCheckResult(Answer<Boolean> answer) {
    if (answer.value().isEmpty()) {
      warn(
          new TimeoutException(
              answer.failure() + "; a check may take a quarter of primacy.election.timing.lease"));
    }
    oldLockHeld = answer.value().orElse(false);
    BothLocks current = leadership;
    if (current != null && !oldLockHeld) {
      current.lost = true;
    }
    campaignOrWithdraw();
  }

  private void campaignOrWithdraw() {
    BothLocks current = leadership;
    // A leadership that has lost the old lock must end, even if the lock was reacquired since.
    boolean lost = current != null && current.lost;
    boolean wanted = oldLockHeld && !lost && !isClosing;
    if (isCandidate && !wanted) {
      withdraw();
    } else if (wanted && !isCandidate && withdrawn.isDone()) {
      campaign();
    }
  }

  private void campaign() {
    try {
      election.campaign(candidacy, work);
      isCandidate = true;
      refusalLogged = false;
    } catch (IllegalStateException e) {
      // The election has another contender, which this class must not withdraw.
      if (!refusalLogged) {
        refusalLogged = true;
        LOG.log(Level.ERROR, "This node holds the old lock, but does not work. " + e.getMessage());
      }
    }
  }

  private void withdraw() {
    withdrawn = election.withdraw().toCompletableFuture();
    isCandidate = false;
  }

  private boolean holdsOldLock() {
    try {
      boolean held = oldLock.getAsBoolean();
      checkFailureLogged = false;
      return held;
    } catch (Throwable e) {
      warn(e);
      return false;
    }
  }

  private void warn(Throwable error) {
    if (!checkFailureLogged) {
      checkFailureLogged = true;
      String warning =
          "The old lock of " + election.name() + " cannot be checked, so it counts as lost";
      log.write(() -> LOG.log(Level.WARNING, warning, error));
    }
  }

  /** Forwards calls to the application's contender, with a leadership that requires both locks. */
  private final class Work implements Contender {

    @Override
    public void granted(Leadership primacyLeadership) throws Exception {
      BothLocks both = new BothLocks(primacyLeadership);
      leadership = both; // Publish this first, so that a concurrent check can mark it as lost.
      if (!oldLockHeld) {
        both.lost = true;
      }
      if (!both.lost) { // If it is lost, the candidacy is already being withdrawn.
        both.contenderCalled = true;
        contender.granted(both);
      }
    }

    @Override
    public void revoked(Leadership primacyLeadership, EndReason reason) throws Exception {
      BothLocks both = requireNonNull(leadership, "granted comes before revoked");
      try {
        if (both.contenderCalled) {
          contender.revoked(both, reason);
        }
      } finally {
        leadership = null;
        both.workStopped.complete(null);
      }
    }
  }

  /** A leadership that also ends when the old lock is lost. */
  private final class BothLocks implements Leadership {

    private final Leadership primacyLeadership;
    private final CompletableFuture<Void> workStopped = new CompletableFuture<>();
    private volatile boolean lost; // Whether the old lock was lost. Never reset.
    private boolean contenderCalled; // Used only by the calls of the contender.

    BothLocks(Leadership primacyLeadership) {
      this.primacyLeadership = primacyLeadership;
    }

    private boolean lostOldLock() {
      if (!lost && !holdsOldLock()) {
        lost = true;
        loop.execute(LockMigration.this::campaignOrWithdraw);
      }
      return lost;
    }

    @Override
    public String election() {
      return primacyLeadership.election();
    }

    @Override
    public FencingToken token() {
      return primacyLeadership.token();
    }

    @Override
    public boolean isHeld() {
      // Check the lease twice, because it can expire while the old lock is being checked.
      return primacyLeadership.isHeld() && !lostOldLock() && primacyLeadership.isHeld();
    }

    @Override
    public Duration remaining() {
      return isHeld() ? primacyLeadership.remaining() : Duration.ZERO;
    }

    @Override
    public CompletionStage<EndReason> ending() {
      return primacyLeadership.ending();
    }

    @Override
    public CompletionStage<EndReason> ended() {
      return primacyLeadership.ended();
    }
  }
}

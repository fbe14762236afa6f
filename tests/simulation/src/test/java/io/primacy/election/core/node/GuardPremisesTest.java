package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.HeldLock;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.election.tck.sim.TestProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that the work stops while the event loop hangs; see docs/internals/audit.md. */
class GuardPremisesTest extends ManualNodeFixture {

  private final ManualLoop guard = new ManualLoop();
  private final List<String> told = new ArrayList<>();
  private int memoryErrors;

  private final Node guarded =
      Node.open(
          ElectionsConfig.builder()
              .node("n1")
              .timing(node.timing())
              .provider(new TestProvider(store))
              .build(),
          new WithGuard());
  private final LeaderElection ledger = guarded.election("ledger");

  @BeforeEach
  void lead() {
    ledger.campaign(
        Candidacy.plain(),
        new Callbacks(begun -> told.add("granted"), (ended, reason) -> told.add(reason.name())));
    pass(100);
    guard.pass(100);
  }

  @Test
  void theWorkIsToldWhenTheLeaseEndsEvenIfTheLoopHangs() {
    Leadership leadership = ledger.leadership().orElseThrow();
    hang(leadership.remaining().toMillis() + 240);
    assertThat(told).containsExactly("granted");

    hang(10);
    assertThat(told).containsExactly("granted", "LEASE_EXPIRED");
    assertThat(leadership.ended()).isCompletedWithValue(EndReason.LEASE_EXPIRED);

    pass(1_000);
    guard.pass(10_000);
    pass(10);
    assertThat(told).containsExactly("granted", "LEASE_EXPIRED", "granted");
  }

  @Test
  void theGuardRetriesWhenMemoryRunsOut() {
    memoryErrors = 2;
    hang(4_150);

    assertThat(memoryErrors).isZero();
    assertThat(told).containsExactly("granted", "LEASE_EXPIRED");
  }

  @Test
  void anOrderlyEndKeepsItsReason() {
    Leadership leadership = ledger.leadership().orElseThrow();
    ledger.withdraw();
    loop.run();
    hang(5_000);

    assertThat(told).containsExactly("granted", "WITHDRAWN");
    assertThat(leadership.ended()).isCompletedWithValue(EndReason.WITHDRAWN);
  }

  @Test
  void aLockIsReportedAsLostEvenIfTheLoopHangs() {
    var request =
        guarded.locks("accounts").tryLockAsync(Set.of("a"), "test", Duration.ofSeconds(5));
    pass(500);
    var ended = request.toCompletableFuture().getNow(null).orElseThrow().ended();
    hang(5_000);

    assertThat(ended).isCompletedWithValue(HeldLock.End.LOST);
  }

  private void hang(long millis) {
    for (long i = 0; i < millis; i += 10) {
      loop.block(Duration.ofMillis(10));
      guard.pass(10);
      threads.run();
    }
  }

  /** An environment in which the guard has its own loop. */
  private final class WithGuard implements Environment, EventLoop {
    @Override
    public TimeSource time() {
      return loop;
    }

    @Override
    public EventLoop newLoop(String name) {
      return name.endsWith("-guard") ? this : loop;
    }

    @Override
    public Executor newCallbacks(String name) {
      return threadsThatStay;
    }

    @Override
    public long nonce() {
      return 5;
    }

    @Override
    public Registration schedule(Duration delay, Runnable task) {
      if (memoryErrors > 0) {
        memoryErrors--;
        throw new OutOfMemoryError("thrown by a test");
      }
      return guard.schedule(delay, task);
    }

    @Override
    public void execute(Runnable task) {
      guard.execute(task);
    }

    @Override
    public void close() {
      guard.close();
    }
  }
}

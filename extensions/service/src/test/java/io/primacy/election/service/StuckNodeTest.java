package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.Timing;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.ThreadShortage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Components that hang, in real time. */
@Timeout(300)
@Tag("service")
class StuckNodeTest {

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(2));

  @Test
  void anotherNodeLeadsWhileTheStartOfTheFirstHangs() throws Exception {
    SimulatedStore store = SimulatedStore.in(Environment.system());
    Elections n1 = store.elections("n1", TIMING);
    Elections n2 = store.elections("n2", TIMING);
    CountDownLatch release = new CountDownLatch(1);
    CountDownLatch starts = new CountDownLatch(1);
    List<String> log = new CopyOnWriteArrayList<>();
    FakeComponent hangs =
        new FakeComponent("journal", log)
            .starts(activation -> {
              starts.countDown();
              FakeComponent.deafUntil(release).run(activation);
            });
    try {
      Duration stopLimit = Duration.ofMillis(300);
      LifecycleSettings settings = new LifecycleSettings(PATIENCE, stopLimit, WhenStuck.REPORT);
      Lifecycle first = Lifecycle.of(n1, "ledger", List.of(hangs), () -> settings);
      Rehearsal.campaign(n1, first);
      starts.await();
      Lifecycle second = Lifecycle.of(n2, "ledger", List.of(), () -> settings);
      Rehearsal.campaign(n2, second);
      await().until(() -> second.state().phase() == LifecycleState.Phase.STANDBY);

      n1.election("ledger").handOver("n2");

      await().until(() -> second.state().phase() == LifecycleState.Phase.ACTIVE);
      assertEquals(LifecycleState.Phase.FAILED, first.state().phase());
      assertEquals("journal did not return from start", first.state().detail());
      release.countDown();
      await().until(() -> first.state().phase() == LifecycleState.Phase.STANDBY);
      assertEquals(3, log.size(), log::toString); // Started late, so stopped, once.
    } finally {
      release.countDown();
      n1.close();
      n2.close();
      store.close();
    }
  }

  @Test
  void aNodeIsNotEligibleWhileAComponentIsStuck() throws Exception {
    SimulatedStore store = SimulatedStore.in(Environment.system());
    Elections elections = store.elections("n1", TIMING);
    CountDownLatch release = new CountDownLatch(1);
    FakeComponent hangs =
        new FakeComponent("journal", new CopyOnWriteArrayList<>())
            .stops(FakeComponent.deafUntil(release));
    ElectionService service =
        ElectionService.builder(elections)
            .candidate("ledger", Candidacy.plain())
            .components("ledger", hangs)
            .lifecycle(new LifecycleSettings(PATIENCE, Duration.ofMillis(300), WhenStuck.REPORT))
            .build();
    Supplier<ElectionStatus> ledger = () -> service.status().election("ledger");
    try {
      service.start();
      await().until(() -> ledger.get().isActive());
      service.configure("ledger", Candidacy.plain().withEligible(false));
      await().until(() -> ledger.get().state().phase() == LifecycleState.Phase.FAILED);
      service.configure("ledger", Candidacy.plain());

      await().until(() -> !health(ledger.get()).isEmpty());
      assertEquals("component journal: did not stop within 300 ms", health(ledger.get()));
      release.countDown();
      await().until(() -> ledger.get().isActive());
      assertEquals("", health(ledger.get()));
    } finally {
      release.countDown();
      service.close();
      store.close();
    }
  }

  private static String health(ElectionStatus ledger) {
    return ledger
        .view()
        .flatMap(view -> view.candidate("n1"))
        .map(own -> own.attributes().getOrDefault(ElectionService.HEALTH_ATTRIBUTE, ""))
        .orElse("");
  }

  @Test
  void theHaltPolicyUsesItsExitCodeAndSkipsShutdownHooks() throws Exception {
    Process child =
        JavaCommand.of(StuckNode.class).toProcessBuilder().redirectErrorStream(true).start();
    try {
      child.getOutputStream().close();
      String said = read(child);
      assertTrue(child.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS), said);
      assertEquals(76, child.exitValue(), said);
      assertEquals(2, said.split("from=DRAINING to=FAILED", -1).length, "once in: " + said);
      assertThat(said).contains("This process ends now (lifecycle.when-stuck = halt)");
      assertThat(said).contains("stops late\n");
    } finally {
      child.destroyForcibly();
    }
  }

  @Test
  void theProcessHaltsEvenIfNoThreadCanBeCreatedForItsLastLine() throws Exception {
    Process child =
        JavaCommand.of(WithoutThreads.class).toProcessBuilder().redirectErrorStream(true).start();

    String said = read(child);

    assertEquals(76, child.waitFor(), said);
  }

  static final class WithoutThreads {
    private WithoutThreads() {}

    public static void main(String[] args) {
      new ThreadShortage().begin();
      Halt.haltProcess("a test", Duration.ZERO);
    }
  }

  /** A node whose only component never stops. */
  static final class StuckNode {

    private StuckNode() {}

    public static void main(String[] args) throws Exception {
      // It hangs, as hooks do that wait for what is stuck. The main thread would, too.
      Runtime.getRuntime().addShutdownHook(new Thread(() -> waitForEver()));
      SimulatedStore store = SimulatedStore.in(Environment.system());
      // The log may take only a part of the lease, and here it is as slow as on a busy machine.
      Elections elections = store.elections("n1", Timing.ofLease(Duration.ofSeconds(20)));
      Logger.getLogger("").getHandlers()[0].setFilter(StuckNode::delayErrors);
      FakeComponent journal =
          new FakeComponent("journal", new CopyOnWriteArrayList<>())
              .stops(activation -> {
                System.out.println("stops late");
                FakeComponent.deafUntil(new CountDownLatch(1)).run(activation);
              });
      LifecycleSettings settings =
          new LifecycleSettings(PATIENCE, Duration.ofMillis(300), WhenStuck.HALT);
      Lifecycle lifecycle = Lifecycle.of(elections, "ledger", List.of(journal), () -> settings);
      Rehearsal.campaign(elections, lifecycle);
      await().until(() -> lifecycle.state().phase() == LifecycleState.Phase.ACTIVE);
      System.exit(closed(elections));
    }

    private static boolean delayErrors(LogRecord entry) {
      if (entry.getLevel().equals(Level.SEVERE)) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300));
      }
      return true;
    }

    private static int closed(Elections elections) {
      elections.close();
      return 0;
    }

    private static void waitForEver() {
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static String read(Process child) throws IOException {
    return new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}

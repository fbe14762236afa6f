package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.NotLeadingException;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.internal.jobs.LeaderJobsTest;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import jakarta.annotation.PostConstruct;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AliasFor;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** {@link LeaderOnly} on classes, in other annotations, and with placeholders. */
@Tag("slow")
final class AnnotationFormsTest {

  private static final String[] SETTINGS = {
    "primacy.elections=payments,reports", "reports.election=reports"
  };

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  static class Log {
    final List<String> lines = new CopyOnWriteArrayList<>();
    final AtomicInteger ticksOfAll = new AtomicInteger();
    final AtomicInteger ticksOfLeader = new AtomicInteger();
  }

  @Retention(RetentionPolicy.RUNTIME)
  @Scheduled(fixedRateString = "P1D")
  @LeaderOnly("${reports.election}")
  @interface DailyReport {
    @AliasFor(annotation = LeaderOnly.class)
    String job();
  }

  static class Ticker {
    @Autowired Log log;

    @Scheduled(fixedDelay = 5)
    void tick() {
      (this instanceof Ledger ? log.ticksOfLeader : log.ticksOfAll).incrementAndGet();
    }
  }

  record Booking() {}

  @LeaderOnly
  abstract static class LeadersTicker extends Ticker {}

  @Component("ledger")
  static class Ledger extends LeadersTicker implements SmartLifecycle {

    @PostConstruct
    void prepare() {
      log.lines.add("prepared");
    }

    @Override
    public void start() {
      log.lines.add("started");
    }

    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
      return false;
    }

    @EventListener
    void granted(LeadershipEvent.Granted event) {
      log.lines.add("granted");
    }

    @Scheduled(fixedRateString = "P1D")
    void pay() {
      log.lines.add("paid");
    }

    @DailyReport(job = "${reports.job:summary}")
    void report() {
      log.lines.add("reported");
    }

    int balance() {
      return 7;
    }

    /* These two only resemble methods of a lifecycle. */
    public void close() {
      log.lines.add("closed");
    }

    void start(String period) {
      log.lines.add(period);
    }

    @EventListener
    void book(Booking event) {
      log.lines.add("booked");
    }
  }

  @Configuration
  @Import({LeaderJobsTest.Scheduling.class, Log.class, Ledger.class})
  static class Application {
    @Bean
    Ticker everywhere() {
      return new Ticker();
    }
  }

  @Test
  void theAnnotationOfAClassGuardsItsMethodsExceptThoseOfItsLifecycle() throws Exception {
    try (Instance leader = Instance.start(store, "n1", Application.class, SETTINGS)) {
      Log first = leader.bean(Log.class);
      await("the jobs")
          .until(() -> first.lines.containsAll(List.of("granted", "paid", "reported")));
      await("the inherited task").until(() -> first.ticksOfLeader.get() > 0);
      assertThat(leader.bean(Ledger.class).balance()).isEqualTo(7);
      PrimacyLifecycle lifecycle = leader.bean(PrimacyLifecycle.class);
      assertThat(lifecycle.jobs("payments").names()).containsExactly("ledger.pay");
      assertThat(lifecycle.jobs("reports").names()).containsExactly("summary");

      try (Instance standby = Instance.start(store, "n2", Application.class, SETTINGS)) {
        Log second = standby.bean(Log.class);
        await("the same method in another bean").until(() -> second.ticksOfAll.get() > 5);
        standby.bean(Ledger.class).close();
        assertThrows(NotLeadingException.class, () -> standby.bean(Ledger.class).start("March"));
        standby.context().publishEvent(new Booking());
        assertThat(second.ticksOfLeader).hasValue(0);
        assertThat(second.lines).containsExactly("prepared", "started");
        assertThrows(NotLeadingException.class, standby.bean(Ledger.class)::balance);
        assertThat(standby.bean(Ledger.class).toString()).contains("Ledger");
      }
    }
  }

  @LeaderOnly
  static class Hidden {
    @Scheduled(fixedDelay = 5)
    @SuppressWarnings("UnusedMethod")
    private void run() {}
  }

  @LeaderOnly(job = "all")
  static class Named {
    void run() {}
  }

  @Configuration
  @Import({LeaderJobsTest.Scheduling.class, Hidden.class})
  static class WithHidden {}

  @Configuration
  @Import({LeaderJobsTest.Scheduling.class, Named.class})
  static class WithNamed {}

  @Test
  void anUnusableAnnotationPreventsTheStart() {
    assertThat(Instance.refusal(() -> Instance.start(store, "n1", WithHidden.class).close()))
        .contains("Remove the modifier private");
    assertThat(Instance.refusal(() -> Instance.start(store, "n1", WithNamed.class).close()))
        .contains("Move it to the scheduled method");
    assertThat(Instance.refusal(() -> Instance.start(store, "n1", Application.class).close()))
        .contains("${reports.election}");
    assertThat(
            Instance.refusal(() ->
                Instance.start(store, "n1", Application.class, "reports.election=payments\u200b")
                    .close()))
        .contains("invisible character U+200B");
  }
}

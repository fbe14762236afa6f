package io.primacy.spring.internal.lifecycle;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.ElectionException;
import io.primacy.election.Elections;
import io.primacy.election.LeaderElection;
import io.primacy.election.NotLeadingException;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.postgres.PostgresServer;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.testing.OwnThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Work that ignores its interrupt holds up a planned handover, but not a failover. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
final class HeldUpHandoverTest {

  private static final String DRAIN = "primacy.election.timing.drain-limit=300ms";
  private static final Duration A_WHILE = Duration.ofMillis(700);

  private static volatile Hang hang;

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  /** Like a read from a socket, it goes on after an interrupt. */
  static final class Hang {
    final CompletableFuture<Void> begun = new CompletableFuture<>();
    final CompletableFuture<Void> interrupted = new CompletableFuture<>();
    final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

    void run() {
      if (begun.complete(null)) {
        try {
          new CountDownLatch(1).await();
        } catch (InterruptedException e) {
          interrupted.complete(null);
          mayEnd.join();
        }
      }
    }
  }

  static class Payments {
    @Value("${hangs:}")
    private String kind;

    @LeaderOnly
    public int probe() {
      return 1;
    }

    @LeaderOnly
    public void pay() {
      hangIf("method");
    }

    @Async
    @LeaderOnly
    public void payLater() {
      hangIf("async");
    }

    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly
    public void daily() {
      hangIf("job");
    }

    @EventListener
    public void revoked(LeadershipEvent.Revoked event) {
      hangIf("listener");
    }

    private void hangIf(String wanted) {
      if (kind.equals(wanted)) {
        hang.run();
      }
    }
  }

  @EnableAsync
  @EnableScheduling
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(Payments.class)
  static class Application {}

  @ImportAutoConfiguration({
    DataSourceAutoConfiguration.class,
    DataSourceTransactionManagerAutoConfiguration.class
  })
  static class WithPool extends Application {}

  @BeforeEach
  void newHang() {
    hang = new Hang();
  }

  @AfterEach
  void endHang() {
    hang.mayEnd.complete(null);
  }

  private Instance startBusyLeader(String kind) {
    return makeBusy(Instance.start(store, "n1", Application.class, DRAIN, "hangs=" + kind), kind);
  }

  private static Instance makeBusy(Instance leader, String kind) {
    awaitWork(leader);
    Payments payments = leader.bean(Payments.class);
    payments.payLater();
    var _ = CompletableFuture.runAsync(payments::pay, OwnThread::start);
    if (!kind.equals("listener")) {
      hang.begun.join();
    }
    return leader;
  }

  private static void awaitWork(Instance instance) {
    await("methods run").ignoreExceptions().untilAsserted(instance.bean(Payments.class)::probe);
  }

  private static void assertRunsNoWork(Instance instance, Duration during) {
    Payments payments = instance.bean(Payments.class);
    await("no method runs")
        .atMost(during.plusSeconds(20))
        .during(during)
        .untilAsserted(
            () -> assertThatThrownBy(payments::probe).isInstanceOf(NotLeadingException.class));
  }

  @ParameterizedTest
  @CsvSource({
    "method,   Payments.pay",
    "async,    Payments.payLater",
    "job,      job .*daily",
    "listener, a listener of Revoked"
  })
  void theNextLeaderWaitsPastTheDrainLimit(String kind, String name, CapturedOutput output) {
    try (Instance first = startBusyLeader(kind);
        Instance second = Instance.start(store, "n2", Application.class)) {
      assertThatThrownBy(first.bean(LeaderElection.class).withdraw().toCompletableFuture()::join)
          .hasCauseInstanceOf(ElectionException.class);

      assertThat(hang.interrupted).isDone();
      assertThat(first.leads()).isFalse();
      assertRunsNoWork(first, Duration.ZERO);
      assertRunsNoWork(second, A_WHILE);
      await("the log and the status name the work")
          .atMost(Duration.ofSeconds(20))
          .untilAsserted(() -> {
            assertThat(output)
                .containsPattern("cannot hand over payments, because " + name + "\\b");
            var details =
                Internals.administration(second.bean(Elections.class)).details("payments");
            assertThat(details.toCompletableFuture().join().heldUpBy())
                .get()
                .asString()
                .matches(name);
          });

      hang.mayEnd.complete(null);
      awaitWork(second);
    }
  }

  @Test
  void aLostLeaseEndsTheWait() {
    try (Instance first = startBusyLeader("method");
        Instance second = Instance.start(store, "n2", Application.class)) {
      first.bean(LeaderElection.class).withdraw();
      hang.interrupted.join();
      assertRunsNoWork(second, A_WHILE);

      store.disconnect("n1");
      store.loseLeadershipNow("n1");

      awaitWork(second);
      hang.mayEnd.complete(null);
      store.reconnect("n1");
    }
  }

  /* Without its old session, only the instance itself knows of the old work. */
  @Test
  void aRestartedContextDoesNotLeadBesideItsOldWork(CapturedOutput output) {
    String lease = "primacy.election.timing.lease=2s";
    try (Instance instance =
        makeBusy(
            Instance.start(store, "n1", Application.class, DRAIN, lease, "hangs=method"),
            "method")) {
      store.loseLeadershipNow("n1");
      hang.interrupted.join();
      instance.context().stop();
      instance.context().start();

      await("a refused start").until(() -> output.getAll().contains("has not ended: Payments.pay"));
      assertRunsNoWork(instance, Duration.ZERO);

      hang.mayEnd.complete(null);
      awaitWork(instance);
    }
  }

  /* The wait lasts two leases, so the old session must be renewed without the context's pool. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("service")
  void aContextThatStartsAgainWaitsForItsOldWorkOnPostgres(boolean isNewContext) {
    try (PostgresServer server = PostgresServer.start();
        Instance first = makeBusy(startOn(server, "hangs=method"), "method")) {
      if (isNewContext) {
        first.stop();
      } else {
        first.context().stop();
        first.context().start();
      }
      try (Instance next = isNewContext ? startOn(server, "hangs=") : first) {
        assertThat(hang.interrupted).isDone();
        await("nobody leads")
            .atMost(Duration.ofSeconds(15))
            .during(Duration.ofSeconds(8))
            .until(() -> !next.leads());

        hang.mayEnd.complete(null);
        awaitWork(next);
      }
    }
  }

  private static Instance startOn(PostgresServer server, String hangs) {
    return new Instance(
        new SpringApplicationBuilder(WithPool.class)
            .web(WebApplicationType.NONE)
            .properties(
                "spring.application.name=payments",
                "spring.datasource.url=" + server.url(),
                "primacy.election.timing.lease=4s",
                DRAIN,
                hangs)
            .run(),
        "");
  }
}

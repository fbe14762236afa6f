package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Interruptions;
import io.primacy.election.ShardGroup;
import io.primacy.election.Timing;
import io.primacy.election.internal.stores.ReconnectPause;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.JdbcAccess;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Calls;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A public method that is given an endless duration either works, or refuses it at once. */
@Tag("slow")
@Timeout(300)
class EndlessDurationsTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Timing TIMING = Timing.ofLease(Duration.ofMinutes(1));

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());
  @AutoClose private final Elections node = store.elections("n1", TIMING);

  static List<Duration> endless() {
    return List.of(
        ChronoUnit.FOREVER.getDuration(),
        Duration.ofMillis(Long.MAX_VALUE),
        Duration.ofNanos(Long.MAX_VALUE));
  }

  @ParameterizedTest
  @MethodSource("endless")
  void componentsStartAndStop(Duration endless) {
    for (WhenStuck whenStuck : WhenStuck.values()) {
      List<String> calls = new CopyOnWriteArrayList<>();
      try (ElectionService service =
          ElectionService.builder(store.elections(whenStuck.name(), TIMING))
              .candidate("ledger", Candidacy.plain())
              .components(
                  "ledger", new FakeComponent("journal", calls), new FakeComponent("feed", calls))
              .lifecycle(new LifecycleSettings(endless, endless, whenStuck))
              .build()) {
        service.start();
        await().until(() -> service.status().election("ledger").isActive());
      }
      assertThat(calls)
          .map(call -> call.split(" ", 2)[0])
          .containsExactly("start", "started", "start", "started", "stop", "stop");
    }
  }

  @ParameterizedTest
  @MethodSource("endless")
  void waitsSucceed(Duration endless) throws Exception {
    node.election("ledger").campaign(Candidacy.plain());

    assertThat(node.election("ledger").awaitLeadership(endless).isHeld()).isTrue();
    node.locks("coins").tryLock(Set.of("a"), "test", endless).orElseThrow().close();
    node.locks("coins")
        .tryLockAsync(Set.of("b"), "test", endless)
        .toCompletableFuture()
        .get()
        .orElseThrow()
        .close();
  }

  @ParameterizedTest
  @MethodSource("endless")
  void calculationsDoNotOverflow(Duration endless) {
    Duration year = Duration.ofDays(365);
    assertThat(TIMING.patience(endless)).isGreaterThan(year);
    assertThat(new Interruptions(SECOND, endless).lease(SECOND, endless)).hasSeconds(3);
    assertThat(new Interruptions(endless, SECOND).lease()).isEqualTo(Interruptions.LONGEST_LEASE);
    ReconnectPause pause = new ReconnectPause(endless);
    for (int failure = 0; failure < 20; failure++) {
      assertThat(pause.begin(0, false)).isGreaterThan(year);
    }
  }

  @ParameterizedTest
  @MethodSource("endless")
  void aStoresCallsCanBeClosed(Duration endless) {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    var loop = Environment.system().newLoop("calls");

    new Calls(endless, loop, () -> "up").close("closer", () -> released.complete(true));

    assertThat(released).isDone();
    loop.close();
  }

  @ParameterizedTest
  @MethodSource("endless")
  void healthChecksPass(Duration endless) throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    try {
      String address = "127.0.0.1:" + server.getAddress().getPort();
      Map<String, ?> checks =
          Map.of(
              "port", Map.of("type", "tcp", "address", address),
              "page", Map.of("type", "http", "url", "http://" + address + "/"));
      Map<String, ?> settings =
          Map.of("primacy.election.node", "n1", "primacy.health.checks", checks);
      for (CheckConfig config : ServiceConfig.parse(settings, store).checks()) {
        try (HealthCheck check = config.open().check()) {
          assertThat(check.check(endless).healthy()).as(config.name()).isTrue();
        }
      }
    } finally {
      server.stop(0);
    }
    JdbcAccess database =
        new JdbcAccess("jdbc:none:", Optional.empty(), Optional.empty(), Map.of());
    assertThatThrownBy(() -> database.with(endless, statement -> true))
        .isInstanceOf(SQLException.class);
  }

  @ParameterizedTest
  @MethodSource("endless")
  void boundedSettingsAreRefusedWithTheirLimit(Duration endless) {
    Actor by = new Actor("ann", "test");
    ElectionsConfig config = node.config();
    List<ThrowingCallable> calls =
        List.of(
            () -> Timing.ofLease(endless),
            () -> new Timing(SECOND, endless, endless, 0.01, endless, endless, endless),
            () -> ElectionsConfig.builder().lease(endless),
            () -> ElectionsConfig.builder().adaptiveLease(SECOND, endless),
            () -> ElectionsConfig.builder().adaptiveLease(endless, SECOND),
            () -> config.withDrainLimit(endless),
            () -> Candidacy.Failback.after(endless),
            () -> Directive.pause(Optional.empty(), endless, by, System.currentTimeMillis()),
            () -> ShardGroup.numbered("flows", 1).withRebalanceAfter(endless),
            () -> node.election("ledger").stepDown(endless),
            () -> node.operations().stepDown("ledger", true, endless, by),
            () -> node.operations().stepDown("ledger", "n1", true, endless, by),
            () -> node.operations().repair(new RecordKey("elections", "ledger"), 1, endless, by),
            () -> Schedule.DEFAULT.withEvery(endless),
            () -> new Schedule(SECOND, endless, 3, 2),
            () ->
                new BackendContext(
                    "a", "n1", config.settings(), endless, endless, Environment.system()));
    for (ThrowingCallable call : calls) {
      assertThatThrownBy(call, "call %d", calls.indexOf(call))
          .isInstanceOfAny(ConfigurationException.class, IllegalArgumentException.class);
    }
  }
}

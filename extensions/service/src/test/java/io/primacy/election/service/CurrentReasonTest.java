package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.DatabaseConfig.Role;
import io.primacy.election.service.health.HealthCheck.Result;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A health check whose reason changes while it keeps failing, in virtual time. */
class CurrentReasonTest {

  private static final Duration TWO_CHECKS = Schedule.DEFAULT.every().multipliedBy(2);

  private final VirtualTime time = VirtualTime.seeded(7);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections n1 = store.elections("n1");
  private final LogCapture log = LogCapture.of(Level.WARNING, PublishedReason.class);
  private final List<String> heard = new CopyOnWriteArrayList<>();
  private final AtomicInteger attempts = new AtomicInteger();
  private volatile Supplier<Result> result = () -> Result.unhealthy("connection refused");

  private final class Listener implements NodeExtension {
    @Override
    public void healthChanged(String check, boolean healthy, String reason) {
      heard.add(check + " " + healthy);
    }

    @Override
    public void phaseChanged(String election, LifecycleState before, LifecycleState now) {
      heard.add(now.toString());
    }
  }

  @BeforeEach
  void start() {
    ElectionService.builder(n1)
        .environment(time)
        .candidate("ledger", Candidacy.plain())
        .healthCheck(new NamedCheck("program", Set.of(), Schedule.DEFAULT, limit -> result.get()))
        .extension(new Listener())
        .build()
        .start();
    time.advance(Duration.ofSeconds(31));
    assertThat(published()).isEqualTo("program: connection refused");
    heard.clear();
  }

  @AfterEach
  void close() {
    log.close();
    n1.closeAsync();
    time.advance(Duration.ofMinutes(1));
    store.close();
  }

  @Test
  void aNewReasonReachesTheStoreAndTheLogButNoListener() {
    assertThat(publishedAfter("answered 503", TWO_CHECKS)).isEqualTo("program: answered 503");
    assertThat(publishedAfter("answered 401", TWO_CHECKS)).isEqualTo("program: answered 401");
    assertThat(publishedAfter("wrong\npassword=hunter2", Duration.ofMinutes(2)))
        .isEqualTo("program: wrong password=***");

    assertThat(log.messages())
        .containsExactly(
            "Health check 'program' of n1 still fails: answered 503",
            "Health check 'program' of n1 still fails: answered 401",
            "Health check 'program' of n1 still fails: wrong password=***");
    assertThat(heard).isEmpty();
  }

  @Test
  @Tag("slow")
  void changingNumbersArePublishedEveryFiveMinutesAndHideNoOtherReason() {
    result = () -> Result.unhealthy(attempts.incrementAndGet() + " bytes free");

    assertThat(writesInTheSecondTenMinutes()).isEqualTo(2);
    assertThat(log.messages()).hasSize(2);
    assertThat(publishedAfter("read-only", Duration.ofSeconds(65))).isEqualTo("program: read-only");
  }

  @Test
  @Tag("slow")
  void changingWordsArePublishedOnceAMinute() {
    result = () -> Result.unhealthy("request " + (char) ('a' + attempts.incrementAndGet() % 23));

    int writes = writesInTheSecondTenMinutes();

    assertThat(writes).isBetween(9, 10); // After the minute, each waits for the next result.
    assertThat(log.messages()).hasSize(writes);
  }

  @Test
  void resultsThatTheDampingHoldsBackAreNotPublished() {
    result = () -> Result.healthy("answered 200");
    time.advance(TWO_CHECKS);

    assertThat(publishedAfter("answered 503", TWO_CHECKS)).isEmpty();
    assertThat(log.messages()).isEmpty();
  }

  @Test
  void theDatabaseShowsItsCurrentReasonToo() {
    AtomicReference<Role> role = new AtomicReference<>(Role.UNREACHABLE);
    var server = new DatabaseConfig.Server("north", true, limit -> role.get());
    Elections n2 = store.elections("n2");
    ElectionService.builder(n2)
        .environment(time)
        .candidate("reports", Candidacy.plain())
        .database(new DatabaseConfig(List.of(server), Schedule.DEFAULT, 0, Set.of()))
        .build()
        .start();
    time.advance(TWO_CHECKS);

    role.set(Role.STANDBY);
    time.advance(Duration.ofSeconds(30));
    assertThat(n2.election("reports").view().orElseThrow().candidates().get(0).attributes())
        .containsValue("database: no server is writable: north standby");

    role.set(Role.PRIMARY);
    time.advance(Duration.ofSeconds(30));
    assertThat(log.messages()).singleElement().asString().endsWith("north standby");
  }

  @Test
  void theStatusOfTheDatabaseHidesSecrets() {
    var server =
        new DatabaseConfig.Server(
            "north",
            true,
            limit -> {
              throw new IllegalStateException("no answer from https://db/role?token=hunter2");
            });
    ElectionService n2 =
        ElectionService.builder(store.elections("n2"))
            .environment(time)
            .candidate("reports", Candidacy.plain())
            .database(new DatabaseConfig(List.of(server), Schedule.DEFAULT, 0, Set.of()))
            .build();
    n2.start();
    time.advance(TWO_CHECKS);

    assertThat(n2.status().checks().get(0).detail())
        .contains("no answer from")
        .doesNotContain("hunter2");
  }

  private int writesInTheSecondTenMinutes() {
    Set<Long> versions = ConcurrentHashMap.newKeySet();
    n1.election("ledger").observe(view -> versions.add(view.version()));
    time.advance(Duration.ofMinutes(10));
    int before = versions.size();
    log.clear();
    time.advance(Duration.ofMinutes(10));
    return versions.size() - before;
  }

  private String publishedAfter(String reason, Duration wait) {
    result = () -> Result.unhealthy(reason);
    time.advance(wait);
    return published();
  }

  private String published() {
    var own = n1.election("ledger").view().flatMap(view -> view.candidate("n1")).orElseThrow();
    return own.attributes().getOrDefault(ElectionService.HEALTH_ATTRIBUTE, "");
  }
}

package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starting, changing and closing a service, also with failing extensions and interrupts. */
@Timeout(300)
class ElectionServiceTest {

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final Elections elections = store.elections("n1");
  private final CountDownLatch checkClosed = new CountDownLatch(1);
  private final List<String> log = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    elections.close();
    store.close();
  }

  @Test
  void anExtensionThatThrowsDoesNotKeepOthersFromWorkingAndClosing() throws Exception {
    ElectionService service = service(new Failing(false));

    service.start();
    service.close();

    assertThat(log).contains("queue false");
    assertEquals("closed", log.getLast());
    assertTrue(checkClosed.await(120, TimeUnit.SECONDS));
  }

  @Test
  void anExtensionThatCannotBeOpenedIsReportedAndEverythingIsClosed() throws Exception {
    Exception thrown = assertThrows(Exception.class, () -> service(new Failing(true)));

    assertEquals("cannot open", thrown.getMessage());
    assertEquals(List.of("closed"), log);
    assertTrue(checkClosed.await(120, TimeUnit.SECONDS));
  }

  @Test
  void closingWaitsForTheComponentsEvenAfterAnInterrupt() {
    FakeComponent journal =
        new FakeComponent("journal", new CopyOnWriteArrayList<>())
            .stops(activation -> {
              Thread.sleep(200);
              log.add("stopped");
            });
    ElectionService service =
        ElectionService.builder(elections)
            .candidate("ledger", Candidacy.plain())
            .components("ledger", journal)
            .build();
    service.start();
    await().until(() -> service.status().election("ledger").isActive());

    Thread.currentThread().interrupt();
    service.close();

    assertTrue(Thread.interrupted());
    assertEquals(List.of("stopped"), log);
  }

  @Test
  void allChecksHoldTheNodeBackBeforeItBecomesACandidate() {
    DatabaseConfig.Server server =
        new DatabaseConfig.Server("pg1", true, limit -> DatabaseConfig.Role.PRIMARY);
    NodeExtension campaigns =
        new NodeExtension() {
          @Override
          public Contender wrap(String election, Contender contender) {
            log.add("campaigns");
            return contender;
          }
        };

    try (ElectionService service =
        ElectionService.builder(elections)
            .candidate("ledger", Candidacy.plain())
            .healthCheck(new NamedCheck("queue", Set.of(), Schedule.DEFAULT, new Queue()))
            .database(new DatabaseConfig(List.of(server), Schedule.DEFAULT, 0, Set.of()))
            .extension(campaigns)
            .extension(new Working())
            .build()) {
      service.start();
    }

    assertThat(log).containsSubsequence("queue false", "database false", "campaigns");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void componentsStopBeforeExtensionsAreClosed(boolean onlyLeaves) {
    ElectionService service =
        ElectionService.builder(elections)
            .candidate("ledger", Candidacy.plain())
            .components("ledger", new FakeComponent("journal", log))
            .extension(new Working())
            .build();
    service.start();
    await().until(() -> service.status().election("ledger").isActive());

    if (onlyLeaves) {
      service.leave();
    } else {
      service.close();
    }

    assertThat(log).map(line -> line.split(" ", -1)[0]).endsWith("stop", "closed");
  }

  @Test
  void changedLimitsApplyUnlessTheyExceedTheDrainLimit() {
    CountDownLatch release = new CountDownLatch(1);
    Duration tooLong = elections.config().timing().drainLimit().minusMillis(1);
    LifecycleSettings refused = new LifecycleSettings(Rehearsal.LONG, tooLong, WhenStuck.REPORT);
    ElectionService.Builder builder =
        ElectionService.builder(elections)
            .candidate("ledger", Candidacy.plain())
            .components(
                "ledger",
                new FakeComponent("journal", log).stops(FakeComponent.deafUntil(release)),
                new FakeComponent("listener", log).stops(FakeComponent.deafUntil(release)));
    try (ElectionService service = builder.build()) {
      service.start();
      await().until(() -> service.status().election("ledger").isActive());

      service.configure(new LifecycleSettings(Rehearsal.LONG, Duration.ZERO, WhenStuck.REPORT));
      assertThrows(ConfigurationException.class, () -> service.configure(refused));
      service.configure("ledger", Candidacy.plain().withEligible(false));

      await()
          .until(
              () -> service.status().election("ledger").state().detail(),
              "listener did not stop within 0 ms"::equals);
    } finally {
      release.countDown();
    }
    assertThrows(ConfigurationException.class, builder.lifecycle(refused)::build);
  }

  private ElectionService service(Failing failing) {
    return ElectionService.builder(elections)
        .candidate("ledger", Candidacy.plain())
        .healthCheck(new NamedCheck("queue", Set.of(), Schedule.DEFAULT, new Queue()))
        .extension(failing)
        .extension(new Working())
        .build();
  }

  private final class Queue implements HealthCheck {

    @Override
    public Result check(Duration limit) {
      return Result.healthy("");
    }

    @Override
    public void close() {
      checkClosed.countDown();
    }
  }

  private record Failing(boolean alreadyWhenOpened) implements NodeExtension {

    @Override
    public void open(NodeStatus node) {
      if (alreadyWhenOpened) {
        throw new IllegalStateException("cannot open");
      }
    }

    @Override
    public void healthChanged(String check, boolean healthy, String reason) {
      throw new IllegalStateException("thrown by the test");
    }

    @Override
    public void close() {
      throw new IllegalStateException("thrown by the test");
    }
  }

  private final class Working implements NodeExtension {

    @Override
    public void healthChanged(String check, boolean healthy, String reason) {
      log.add(check + " " + healthy);
    }

    @Override
    public void close() {
      log.add("closed");
    }
  }
}

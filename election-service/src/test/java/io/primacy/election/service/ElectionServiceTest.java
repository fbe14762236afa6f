package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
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

/** Closing in spite of failing extensions and interrupts. */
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
    assertEquals("closed", log.get(log.size() - 1));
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
            .stops(
                activation -> {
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

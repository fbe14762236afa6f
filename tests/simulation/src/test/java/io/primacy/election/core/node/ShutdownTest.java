package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.tck.sim.ManualStore;
import io.primacy.election.tck.sim.TestProvider;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What happens to open elections when the process shuts down. */
@Timeout(300)
class ShutdownTest {

  private final ManualStore store = new ManualStore();
  private final List<Runnable> hooks = new CopyOnWriteArrayList<>();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final Environment environment = new Hooked();

  /** The real environment, except that a test runs the shutdown hooks. */
  private final class Hooked implements Environment {

    private final Environment real = Environment.system();

    @Override
    public TimeSource time() {
      return real.time();
    }

    @Override
    public EventLoop newLoop(String name) {
      return real.newLoop(name);
    }

    @Override
    public Executor newCallbacks(String name) {
      return real.newCallbacks(name);
    }

    @Override
    public long nonce() {
      return real.nonce();
    }

    @Override
    public Registration atShutdown(Runnable task) {
      hooks.add(task);
      return () -> hooks.remove(task);
    }
  }

  private ElectionsConfig config() {
    return ElectionsConfig.builder().node("n1").provider(new TestProvider(store)).build();
  }

  private Elections lead() throws Exception {
    Elections elections = Elections.open(config(), environment);
    Contender slow =
        new Callbacks(
            leadership -> {},
            (leadership, reason) -> {
              TimeUnit.MILLISECONDS.sleep(200);
              log.add("work stopped");
            });
    elections.election("ledger").campaign(Candidacy.plain(), slow);
    elections.election("ledger").awaitLeadership(Duration.ofSeconds(20));
    return elections;
  }

  private boolean isSessionClosed() {
    byte[] record = store.get(new RecordKey("sessions", "n1")).value();
    return new String(record, StandardCharsets.UTF_8).contains("state=closed");
  }

  @Test
  void theElectionsCloseInOrderBeforeTheProcessEnds() throws Exception {
    lead();
    hooks.get(0).run();
    assertEquals(List.of("work stopped"), log);
    assertTrue(isSessionClosed());
    assertEquals(List.of(), hooks);
  }

  @Test
  void theHookOfTheApplicationClosesItsResourcesAfterTheWork() throws Exception {
    Elections elections = lead();
    List<Thread> threads = new ArrayList<>();
    threads.add(new Thread(hooks.get(0)));
    threads.add(
        new Thread(() -> {
          elections.close();
          log.add("database closed");
        }));
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
    assertEquals(List.of("work stopped", "database closed"), log);
    assertTrue(isSessionClosed());
  }

  @Test
  void closedElectionsLeaveNoHook() throws Exception {
    lead().close();
    assertEquals(List.of(), hooks);
  }

  @Test
  void anApplicationCanCloseTheElectionsItself() {
    try (Elections elections = Elections.open(config().closedByApplication(), environment);
        Elections command = Elections.open(config().asClientOnly(), environment)) {
      assertEquals(List.of(), hooks);
      assertFalse(elections.config().closesAtShutdown() || command.config().closesAtShutdown());
    }
  }
}

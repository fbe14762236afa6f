package io.primacy.election.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.wire.NodeNetwork;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What happens when a watch request outlives its timeout. The tests run that timer by hand. */
@Tag("slow")
final class WatchTimeoutTest {

  private final Queue<Runnable> timeouts = new ConcurrentLinkedQueue<>(); // One for each request.
  private final Queue<Long> hints = new ConcurrentLinkedQueue<>();
  private FakeKubernetes kubernetes;
  private NodeNetwork network;
  private ElectionBackend store;

  @BeforeEach
  void watch(@TempDir Path directory) throws Exception {
    kubernetes = new FakeKubernetes();
    network = NodeNetwork.to(List.of(URI.create(kubernetes.address()).getPort()), Stores.PATIENCE);
    Path config = Stores.kubeconfig(directory, "http://" + network.connect());
    Map<String, String> settings = Map.of("kubeconfig", config.toString());
    store =
        new KubernetesProvider()
            .open(Stores.context(settings, Stores.PATIENCE, new ManualTimeouts()));
    store.watch(Stores.LEDGER, hints::add); // Ends with the store.
    Stores.await("first hint").until(() -> hints.contains(Hint.UNKNOWN));
    long version = Stores.commit(store, 0, "one");
    Stores.await("hint for the change").until(() -> hints.contains(version));
    hints.clear();
  }

  @AfterEach
  void close() throws Exception {
    store.close();
    network.close();
    kubernetes.close();
  }

  /* The server's machine may have lost power, and returned with a restored etcd. */
  @Test
  void watchersAreToldToReadAgainIfTheServerNeverEndsTheWatch() {
    timeouts.remove().run();

    Stores.await("hint after the timeout").until(() -> hints.contains(Hint.UNKNOWN));
  }

  @Test
  void aLongOutageDoesNotMultiplyTheRequests() throws Exception {
    long attempts = network.connectionAttempts(0);
    Outage outage = network.refuse(0);
    Stores.await("attempt to reconnect").until(() -> network.connectionAttempts(0) > attempts);

    timeouts.remove().run();

    assertThat(timeouts).as("watch requests during the outage").isEmpty();
    outage.end();
    Stores.await("hint after the outage").until(() -> hints.contains(Hint.UNKNOWN));
    Stores.await("a single new watch").until(() -> timeouts.size() == 1);
  }

  private final class ManualTimeouts implements Environment {

    @Override
    public EventLoop newLoop(String name) {
      return new ManualTimeoutLoop(Environment.system().newLoop(name), timeouts);
    }

    @Override
    public TimeSource time() {
      return Environment.system().time();
    }

    @Override
    public Executor newCallbacks(String name) {
      return Environment.system().newCallbacks(name);
    }

    @Override
    public long nonce() {
      return Environment.system().nonce();
    }
  }

  private record ManualTimeoutLoop(EventLoop loop, Queue<Runnable> timeouts) implements EventLoop {

    private static final Duration WATCH_TIMEOUT = Stores.PATIENCE.plusSeconds(30);

    @Override
    public Registration schedule(Duration delay, Runnable task) {
      if (!delay.equals(WATCH_TIMEOUT)) {
        return loop.schedule(delay, task);
      }
      Runnable timeout = () -> Stores.join(CompletableFuture.runAsync(task, loop));
      timeouts.add(timeout);
      return () -> timeouts.remove(timeout);
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(task);
    }

    @Override
    public void close() {
      loop.close();
    }
  }
}

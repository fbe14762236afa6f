package io.primacy.election.kubernetes.internal.client;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.kubernetes.Stores;
import io.primacy.election.kubernetes.internal.config.Access;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.TimeSource;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("All stores of the process share one HTTP client")
final class ApiServerTest {

  /* Each replaced client keeps a thread and its connections until it is garbage collected. */
  @Test
  void closingDuringARequestDoesNotReplaceTheSharedClient(@TempDir Path directory)
      throws Exception {
    TimeSource time = Environment.system().time();
    EventLoop loop = Environment.system().newLoop("test");
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      silent.setSoTimeout((int) Stores.PATIENCE.toMillis());
      Path file = Stores.kubeconfig(directory, "http://127.0.0.1:" + silent.getLocalPort());
      Settings settings =
          Stores.context(Map.of("kubeconfig", file.toString()), Stores.PATIENCE).settings();
      Access access = Access.find(settings, name -> null, directory);
      ServerLink otherStore = new ServerLink(() -> access);
      SharedHttpClient shared = otherStore.prepare().httpClient();
      shared.recordSuccess();
      ApiServer api = new ApiServer(() -> access, loop, time, Stores.PATIENCE);

      var answer = api.send("GET", "/version", null, time.nanoTime() + Stores.PATIENCE.toNanos());
      Socket request = silent.accept();
      try (request) {
        api.close();
        assertThrows(CompletionException.class, () -> Stores.join(answer));
      }

      assertSame(shared, otherStore.prepare().httpClient());
    } finally {
      loop.close();
    }
  }
}

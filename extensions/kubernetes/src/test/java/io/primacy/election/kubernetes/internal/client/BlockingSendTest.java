package io.primacy.election.kubernetes.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.kubernetes.Stores;
import io.primacy.election.kubernetes.internal.config.Access;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.testing.BlockedCommonPool;
import io.primacy.testing.ThreadShortage;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Requests while the common pool is blocked. The test plays the server. */
@Isolated("All stores of the process share their threads")
final class BlockingSendTest {

  private static final int TIMEOUT_MILLIS = (int) Stores.PATIENCE.toMillis();

  private final BlockedCommonPool pool = new BlockedCommonPool();
  private final ThreadShortage shortage = new ThreadShortage();
  private final EventLoop loop = Environment.system().newLoop("test");
  private ServerSocket server;
  private ApiServer api;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    server.setSoTimeout(TIMEOUT_MILLIS);
    Path file = Stores.kubeconfig(directory, "http://127.0.0.1:" + server.getLocalPort());
    var settings =
        Stores.context(Map.of("kubeconfig", file.toString()), Stores.PATIENCE).settings();
    Access access = Access.find(settings, name -> null, directory);
    api = new ApiServer(() -> access, loop, Environment.system().time(), Stores.PATIENCE);
  }

  @AfterEach
  void close() throws IOException {
    pool.close();
    shortage.close();
    api.close();
    loop.close();
    server.close();
  }

  @Test
  void requestsAreAnsweredBesideAWatchWithoutNewThreads() throws IOException {
    shortage.begin();
    var watch = api.stream("/watch", line -> {});
    Socket watching = accept();
    try (watching) {
      var answers = Stream.generate(() -> send(Stores.PATIENCE)).limit(20).toList();
      shortage.awaitRefusals(1);
      for (int i = 0; i < answers.size(); i++) {
        try (Socket request = accept()) {
          answer(request, "Connection: close\r\nContent-Length: 2\r\n\r\n{}");
        }
      }

      assertThat(answers).allMatch(answer -> Stores.join(answer).status() == 200);
      assertThat(watch).isNotDone();
    }
  }

  @Test
  void aTimeoutEndsTheRequestAndItsConnection() throws IOException {
    var answer = send(Duration.ofSeconds(3));
    try (Socket request = accept()) {
      assertThatThrownBy(() -> Stores.join(answer)).hasMessageContaining("no answer in time");
      assertThat(request.getInputStream().read()).isEqualTo(-1);
    }
    awaitNoSender();
  }

  @Test
  void closingEndsAnOpenWatchAndItsConnection() throws IOException {
    CompletableFuture<byte[]> event = new CompletableFuture<>();
    var watch = api.stream("/watch", event::complete);
    try (Socket request = accept()) {
      answer(request, "Transfer-Encoding: chunked\r\n\r\n3\r\n{}\n\r\n");
      assertThat(Stores.join(event)).asString(UTF_8).isEqualTo("{}");
      api.close();

      assertThat(request.getInputStream().read()).isEqualTo(-1);
    }
    Stores.await("the watch fails").until(watch::isCompletedExceptionally);
    awaitNoSender();
  }

  private CompletableFuture<Answer> send(Duration timeout) {
    return api.send("GET", "/version", null, System.nanoTime() + timeout.toNanos());
  }

  /** Reads the next request. */
  private Socket accept() throws IOException {
    Socket socket = server.accept();
    socket.setSoTimeout(TIMEOUT_MILLIS);
    var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).lines();
    assertThat(lines.takeWhile(line -> !line.isEmpty())).isNotEmpty();
    return socket;
  }

  private static void answer(Socket request, String rest) throws IOException {
    request.getOutputStream().write(("HTTP/1.1 200 OK\r\n" + rest).getBytes(UTF_8));
  }

  private static void awaitNoSender() {
    Stores.await("no thread waits for an answer")
        .until(() ->
            Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .noneMatch(frame -> frame.getClassName().equals(HttpTransport.class.getName())));
  }
}

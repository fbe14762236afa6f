package io.primacy.election.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.node.config.HttpConfig;
import io.primacy.election.tck.internal.wire.FreePorts;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Scrapes never keep a probe waiting. */
class ReportQueueTest {

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<String> computed = new ArrayList<>();
  private final ReportQueue queue = new ReportQueue(this::report, tasks::add);

  private Endpoint.Response report(Endpoint.Request request) {
    computed.add(request.accept());
    if (request.accept().equals("broken")) {
      throw new IllegalStateException("on purpose");
    }
    return new Endpoint.Response(Endpoint.Response.OK, request.accept(), "report");
  }

  private CompletableFuture<Endpoint.Response> ask(String accept) {
    return queue.submit(new Endpoint.Request(Optional.empty(), accept)).toCompletableFuture();
  }

  @Test
  void probesAreAnsweredWhileAllReportsHang() throws Exception {
    CompletableFuture<Endpoint.Response> late = new CompletableFuture<>();
    Endpoint.Response done = new Endpoint.Response(Endpoint.Response.OK, "text/plain", "done");
    Endpoint hanging = _ -> late.join();
    Endpoint probe = _ -> done;
    int port = FreePorts.one();
    EndpointServer server =
        EndpointServer.open(
            new HttpConfig("127.0.0.1", port),
            "n1",
            Map.of(
                "metrics", hanging, "status", hanging, "cluster", hanging, "live", probe, "ready",
                probe));
    List<Socket> scrapes = new ArrayList<>();
    try (server) {
      for (int i = 0; i < 45; i++) {
        Socket scrape = new Socket(InetAddress.getLoopbackAddress(), port);
        scrapes.add(scrape);
        String path = List.of("metrics", "status", "cluster").get(i % 3);
        String request = "GET /" + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
        scrape.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      }
      try {
        for (int i = 0; i < 5; i++) {
          assertThat(new Web(port).raw("GET /live HTTP/1.0\r\n\r\n")).endsWith("done");
          assertThat(new Web(port).raw("GET /ready HTTP/1.0\r\n\r\n")).endsWith("done");
        }
      } finally {
        late.complete(done);
      }
      for (Socket scrape : scrapes) {
        assertThat(scrape.getInputStream()).asString(StandardCharsets.US_ASCII).endsWith("done");
      }
    } finally {
      for (Socket scrape : scrapes) {
        scrape.close();
      }
    }
  }

  @Test
  void equalRequestsShareAResponseThatIsNotOlderThanThey() {
    var responses = Stream.of("text", "open", "text", "text").map(this::ask).toList();
    assertThat(tasks).hasSize(1);
    tasks.remove().run();
    assertThat(computed).containsExactly("text", "open");
    assertThat(responses)
        .map(each -> each.resultNow().contentType())
        .containsExactly("text", "open", "text", "text");

    assertThat(ask("text")).isNotDone();
    tasks.remove().run();
    assertThat(computed).containsExactly("text", "open", "text");
  }

  @Test
  void aFailureAffectsOnlyItsOwnRequests() {
    var broken = ask("broken");
    var next = ask("text");
    tasks.remove().run();
    assertThat(broken).isCompletedExceptionally();
    assertThat(next).isCompleted();
  }

  @Test
  void aFullQueueRefusesFurtherRequests() {
    for (int i = 0; i < ReportQueue.MAX_WAITING; i++) {
      assertThat(ask("text")).isNotDone();
    }
    assertThat(ask("text").resultNow().status()).isEqualTo(Endpoint.Response.UNAVAILABLE);
  }
}

package io.primacy.lab.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.primacy.election.node.config.HttpConfig;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.http.StatusPageServer;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ObjectNode;

/** A browser, and a server that gives it the real status page with the data that a test chooses. */
final class MadeUpStatusPage implements AutoCloseable {

  private static final String HOST = "127.0.0.1";
  private static final String POLICY = "Content-Security-Policy";

  private final HttpServer server;
  private final Browser browser;
  private volatile HttpHandler cluster = HttpExchange::close;

  MadeUpStatusPage() throws IOException, InterruptedException {
    HttpResponse<String> page = realPage();
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(HOST), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange
              .getResponseHeaders()
              .set(POLICY, page.headers().firstValue(POLICY).orElseThrow());
          send(exchange, page.body());
        });
    server.createContext("/cluster", exchange -> cluster.handle(exchange));
    browser = new Browser();
    server.start();
  }

  private static HttpResponse<String> realPage() throws IOException, InterruptedException {
    int port = FreePorts.one();
    var elections = SimulatedStore.in(VirtualTime.seeded(1)).elections("n1");
    try (var _ =
            StatusPageServer.open(
                new HttpConfig(HOST, port), elections, List.of(), CompletableFuture::new);
        HttpClient client = HttpClient.newHttpClient()) {
      URI page = URI.create("http://" + HOST + ":" + port + "/");
      return client.send(
          HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  Browser browser() {
    return browser;
  }

  /** Loads the page anew, with this answer. */
  void open(ObjectNode answer) throws IOException, InterruptedException {
    answer(answer);
    browser.open("http://" + HOST + ":" + server.getAddress().getPort() + "/");
  }

  /** Gives this answer to all further requests. */
  void answer(ObjectNode answer) {
    String json = Json.toLine(answer);
    cluster = exchange -> send(exchange, json);
  }

  void dropRequests() {
    cluster = HttpExchange::close;
  }

  void leaveRequestsUnanswered() {
    cluster = _ -> {};
  }

  private static void send(HttpExchange exchange, String text) throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    browser.close();
    server.stop(0);
  }
}

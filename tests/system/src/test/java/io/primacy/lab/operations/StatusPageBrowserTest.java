package io.primacy.lab.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.primacy.election.Timing;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.console.StatusDocument;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Operator;
import io.primacy.lab.cluster.Timeline;
import io.primacy.lab.cluster.ZooKeeperStore;
import io.primacy.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The status page in Chromium. Needs the commands chromium and chromedriver. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("soak")
class StatusPageBrowserTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(3));
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String REASON = "<img src=x onerror=alert(1)>";
  private static final Path SCREENSHOTS = Path.of("target", "status-page");

  @TempDir Path directory;

  @Test
  void thePageShowsTheNewLeaderAfterTheOldOneIsKilled() throws Exception {
    ClusterStore store = new ZooKeeperStore(1);
    try (Cluster cluster = Cluster.in(directory);
        Browser browser = new Browser()) {
      store.start(cluster, TIMING, LIMIT);
      Map<String, ClusterProcess> nodes = new HashMap<>();
      Map<String, Integer> ports = new HashMap<>();
      for (String name : List.of("n1", "n2")) {
        nodes.put(name, LedgerNode.process(cluster, store, name, TIMING, ""));
        ports.put(name, FreePorts.one());
        String port = "primacy.http.port = " + ports.get(name) + "\n";
        Files.writeString(cluster.configFile(name), port, StandardOpenOption.APPEND);
        nodes.get(name).start();
        cluster
            .timeline()
            .await(
                0, name + " is a candidate", LIMIT, events -> Timeline.isCandidate(events, name));
      }
      String[] prefer = {"prefer", LedgerNode.ELECTION, "n2", "--reason", REASON};
      Operator.start(cluster).run(nodes.get("n1"), LIMIT, prefer);

      browser.open("http://127.0.0.1:" + ports.get("n2") + "/");
      browser.await("document.querySelector('#content td .node')?.textContent === 'n1'");
      browser.await("document.body.textContent.includes('" + REASON + "')");
      assertEquals("0", browser.evaluate("String(document.querySelectorAll('img').length)"));

      nodes.get("n1").kill(LIMIT);
      browser.await("document.querySelector('#content td .node')?.textContent === 'n2'");
      browser.await("document.getElementById('age').textContent.startsWith('Live')");
      browser.await(
          "document.querySelector('#summary').textContent === 'No possible successor: ledger'");
      Files.createDirectories(SCREENSHOTS);
      for (String scheme : List.of("light", "dark")) {
        browser.prefer(scheme);
        Files.write(SCREENSHOTS.resolve(scheme + ".png"), browser.screenshot());
      }

      store.processes().get(0).kill(LIMIT);
      browser.await("document.getElementById('age').textContent.startsWith('Data is')");
      browser.await(
          "document.getElementById('summary').textContent.includes('does not answer n2')");
      browser.await(
          "document.getElementById('summary').textContent.includes('leaders are unknown')");
      assertEquals("[]", browser.errors().toString());
    }
  }

  /* Each step of the time axis is drawn: with all times, the page would never appear. */
  @ParameterizedTest
  @ValueSource(
      strings = {"0001-01-01T00:00:00Z", "9999-12-31T23:59:59Z", "-251543-01-01T00:00:00Z"})
  void anyTimeCanBeShown(String time) throws Exception {
    String cluster =
        """
        {"node": "n1", "problem": null, "age_ms": 0, "status": {"namespace": "test",
          "read_at": "2026-01-01T00:00:00Z", "provider": "none", "elections": [{"election": "ledger",
            "leader": {"node": "n1", "incarnation": 1}, "token": 2, "since": "TIME", "confirmed": true,
            "candidates": [], "successors": [], "request": null, "cleared": [],
            "directives": [{"kind": "pause", "node": "n1", "by": "a", "reason": "b", "at": "TIME",
              "until": "TIME"}],
            "transitions": [{"at": "TIME", "token": 1, "cause": "claim", "from": null, "leader": "n1",
              "without_leader_ms": 9223372036854775807, "by": null, "reason": null}]}]}}
        """
            .replace("TIME", time);
    show(
        cluster,
        "document.getElementById('timeline')?.textContent === 'Leaders over time'",
        "document.getElementById('age').textContent.startsWith('Live')");
  }

  @Test
  void jobsShardsAndVotersAreShownAndALongReasonBreaksNoName() throws Exception {
    String cluster =
        """
        {"node": "n1", "problem": null, "age_ms": 0, "status": {"namespace": "test",
          "read_at": "2026-01-01T00:00:00Z", "provider": "raft",
          "elections": [{"election": "reports", "leader": {"node": "n1", "incarnation": 1},
            "leader_state": "leads", "work": "starting", "token": 2, "candidates": [],
            "successors": [], "cleared": [], "transitions": [],
            "directives": [{"kind": "prefer", "node": "n1", "by": "alice", "reason": "REASON",
              "at": "2026-01-01T00:00:00Z"}],
            "jobs": [{"job": "daily", "result": "failed", "took_ms": 5, "missed_runs": 0,
              "problem": "failed in its last run"}]}],
          "shard_groups": [{"group": "flows", "shards": 2, "owned": {"n1": 1},
            "problems": [{"shard": "1", "problem": "no-owner"}]}],
          "voter_groups": [{"store": "raft", "in_use": true, "summary": "w does not answer",
            "voters": [{"name": "w", "state": "unreachable"}]}]}}
        """
            .replace("REASON", "a long reason ".repeat(14));
    show(
        cluster,
        "/is starting.*w does not answer.*1 of 2 without an owner.*daily failed/"
            + ".test(document.getElementById('summary').textContent)",
        "document.querySelectorAll('#jobs, #shards, #voters').length === 3",
        "document.querySelector('section:has(#directives) tbody th span')"
            + ".getClientRects().length === 1");
  }

  @Test
  void aFailedStartIsMarkedButNotTheHourOfWorkBeforeAFailure() throws Exception {
    String cluster =
        """
        {"node": "n1", "problem": null, "age_ms": 0, "status": {"namespace": "test",
          "read_at": "2026-01-01T01:02:00Z", "provider": "none", "elections": [{"election": "ledger",
            "leader": {"node": "n1", "incarnation": 1}, "token": 3, "candidates": [],
            "successors": [], "cleared": [], "directives": [], "transitions": [
              {"at": "2026-01-01T00:00:00Z", "token": 1, "cause": "claim", "leader": "n1"},
              {"at": "2026-01-01T01:00:00Z", "token": 2, "cause": "transfer", "from": "n1",
                "leader": "n2", "work_failed": true},
              {"at": "2026-01-01T01:01:00Z", "token": 3, "cause": "transfer", "from": "n2",
                "leader": "n1", "work_failed": true}]}]}}
        """;
    String marks = "[...document.querySelectorAll('svg .failed')]";
    show(
        cluster,
        marks + ".map(mark => mark.textContent.slice(0, 2)).join() === 'n1,n2'",
        marks + ".map(mark => mark.getBBox().width > 7).join() === 'false,true'");
  }

  /** Opens the page with this answer for /cluster, and waits for each JavaScript condition. */
  private static void show(String cluster, String... conditions) throws Exception {
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    try (Browser browser = new Browser();
        InputStream page =
            StatusDocument.class.getResourceAsStream(
                "/io/primacy/election/node/http/status-page.html")) {
      byte[] html = page.readAllBytes();
      node.createContext("/", exchange -> send(exchange, html));
      node.createContext("/cluster", exchange -> send(exchange, cluster.getBytes(UTF_8)));
      node.start();
      browser.open("http://127.0.0.1:" + node.getAddress().getPort() + "/");
      for (String condition : conditions) {
        browser.await(condition);
      }
    } finally {
      node.stop(0);
    }
  }

  private static void send(HttpExchange exchange, byte[] body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /** Chromium without a window, controlled with the WebDriver protocol. */
  private static final class Browser implements AutoCloseable {

    private final HttpClient client = HttpClient.newHttpClient();
    private final int port = FreePorts.one();
    private final Process driver;
    private final String session;

    Browser() throws IOException, InterruptedException {
      driver =
          new ProcessBuilder("chromedriver", "--port=" + port)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      ObjectNode wanted = Json.object();
      ObjectNode capabilities = wanted.putObject("capabilities").putObject("alwaysMatch");
      capabilities.putObject("goog:loggingPrefs").put("browser", "ALL");
      capabilities
          .putObject("goog:chromeOptions")
          .putArray("args")
          .add("--headless=new")
          .add("--no-sandbox") // Otherwise it refuses to run as root.
          .add("--window-size=1280,1000");
      session = "/session/" + begin(wanted).path("sessionId").asString();
    }

    private JsonNode begin(ObjectNode wanted) throws IOException, InterruptedException {
      // The driver does not listen at once.
      return patiently()
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> call("/session", wanted), Objects::nonNull);
    }

    void open(String url) throws IOException, InterruptedException {
      call(session + "/url", Json.object().put("url", url));
    }

    String evaluate(String expression) throws IOException, InterruptedException {
      ObjectNode script = Json.object().put("script", "return " + expression);
      script.putArray("args");
      return call(session + "/execute/sync", script).asString();
    }

    void await(String condition) throws IOException, InterruptedException {
      try {
        patiently().until(() -> evaluate(condition).equals("true"));
      } catch (ConditionTimeoutException e) {
        throw new AssertionError(
            condition + " in:\n" + evaluate("document.querySelector('main').innerText"), e);
      }
    }

    void prefer(String colourScheme) throws IOException, InterruptedException {
      ObjectNode command = Json.object().put("cmd", "Emulation.setEmulatedMedia");
      command
          .putObject("params")
          .putArray("features")
          .addObject()
          .put("name", "prefers-color-scheme")
          .put("value", colourScheme);
      call(session + "/goog/cdp/execute", command);
    }

    byte[] screenshot() throws IOException, InterruptedException {
      ObjectNode command = Json.object().put("cmd", "Page.captureScreenshot");
      command.putObject("params").put("captureBeyondViewport", true);
      return Base64.getDecoder()
          .decode(call(session + "/goog/cdp/execute", command).path("data").asString());
    }

    /** What the browser reported, for example a script that the headers forbid. */
    JsonNode errors() throws IOException, InterruptedException {
      return call(session + "/se/log", Json.object().put("type", "browser"));
    }

    private JsonNode call(String path, ObjectNode body) throws IOException, InterruptedException {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
              .POST(HttpRequest.BodyPublishers.ofString(Json.toLine(body)))
              .timeout(LIMIT)
              .build();
      String answer = client.send(request, HttpResponse.BodyHandlers.ofString()).body();
      JsonNode value = Json.parse(answer).orElseThrow().path("value");
      assertTrue(value.path("error").isMissingNode(), answer);
      return value;
    }

    private static ConditionFactory patiently() {
      return Await.await().atMost(LIMIT).pollInterval(Duration.ofMillis(100));
    }

    @Override
    public void close() {
      driver.descendants().forEach(ProcessHandle::destroyForcibly);
      driver.destroyForcibly();
    }
  }
}

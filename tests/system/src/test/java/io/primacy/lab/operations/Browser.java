package io.primacy.lab.operations;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.node.console.Json;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Chromium without a window, controlled with the WebDriver protocol. Needs chromedriver. */
final class Browser implements AutoCloseable {

  private static final Duration LIMIT = Duration.ofMinutes(2);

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
    ArrayNode arguments = capabilities.putObject("goog:chromeOptions").putArray("args");
    arguments.add("--headless=new").add("--disable-gpu").add("--disable-component-update");
    if (System.getProperty("user.name").equals("root")) {
      arguments.add("--no-sandbox"); // Otherwise it refuses to run.
    }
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
    return run(expression).asString();
  }

  private JsonNode run(String expression) throws IOException, InterruptedException {
    ObjectNode script = Json.object().put("script", "return " + expression);
    script.putArray("args");
    return call(session + "/execute/sync", script);
  }

  void await(String condition) throws IOException, InterruptedException {
    try {
      patiently().until(() -> evaluate(condition).equals("true"));
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(condition + " in:\n" + evaluate("document.body.innerText"), e);
    }
  }

  /** Waits until the first element that the selector matches contains the text. */
  void awaitText(String selector, String text) throws IOException, InterruptedException {
    await("document.querySelector(`%s`)?.textContent.includes(`%s`)".formatted(selector, text));
  }

  /** Returns the text of each element that the selector matches. */
  List<String> texts(String selector) throws IOException, InterruptedException {
    return run("[...document.querySelectorAll(`%s`)].map(each => each.textContent)"
            .formatted(selector))
        .valueStream()
        .map(JsonNode::asString)
        .toList();
  }

  void click(String selector) throws IOException, InterruptedException {
    call(element(selector) + "/click", Json.object());
  }

  void type(String selector, String keys) throws IOException, InterruptedException {
    call(element(selector) + "/value", Json.object().put("text", keys));
  }

  private String element(String selector) throws IOException, InterruptedException {
    JsonNode found =
        call(
            session + "/element",
            Json.object().put("using", "css selector").put("value", selector));
    return session + "/element/" + found.iterator().next().asString();
  }

  void resize(int width, int height) throws IOException, InterruptedException {
    devTools(
        "Emulation.setDeviceMetricsOverride",
        Json.object()
            .put("width", width)
            .put("height", height)
            .put("deviceScaleFactor", 1)
            .put("mobile", false));
  }

  void prefer(String colourScheme) throws IOException, InterruptedException {
    ObjectNode media = Json.object();
    media
        .putArray("features")
        .addObject()
        .put("name", "prefers-color-scheme")
        .put("value", colourScheme);
    devTools("Emulation.setEmulatedMedia", media);
  }

  byte[] screenshot() throws IOException, InterruptedException {
    JsonNode picture =
        devTools("Page.captureScreenshot", Json.object().put("captureBeyondViewport", true));
    return Base64.getDecoder().decode(picture.path("data").asString());
  }

  private JsonNode devTools(String command, ObjectNode parameters)
      throws IOException, InterruptedException {
    return call(
        session + "/goog/cdp/execute", Json.object().put("cmd", command).set("params", parameters));
  }

  /** Returns the exceptions that scripts have thrown since the last call. */
  List<String> exceptions() throws IOException, InterruptedException {
    return errors()
        .valueStream()
        .filter(entry -> entry.path("source").asString().equals("javascript"))
        .map(JsonNode::toString)
        .toList();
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

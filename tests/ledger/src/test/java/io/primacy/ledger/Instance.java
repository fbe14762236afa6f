package io.primacy.ledger;

import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.ObjectMapper;

/** One process of the example application. */
final class Instance implements AutoCloseable {

  private static final Pattern STARTED = Pattern.compile("Tomcat started on port (\\d+) ");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  private final String name;
  private final Path log;
  private final Process process;
  private volatile int port;
  private volatile boolean stopping;

  Instance(String name, JavaCommand command, Path directory) throws IOException {
    this.name = name;
    log = directory.resolve(name + ".log");
    command.arguments(
        "--server.address=127.0.0.1",
        "--server.port=0",
        "--spring.web.error.include-message=always",
        "--server.tomcat.basedir=" + directory.resolve("tomcat").resolve(name),
        "--logging.level.org.springframework.boot.tomcat=info",
        "--spring.datasource.hikari.data-source-properties.ApplicationName=" + name);
    process = ChildProcess.start(command, log);
  }

  void awaitHeld() {
    awaitLog("has created its beans", Pattern.compile(HeldApplication.HELD));
  }

  void start() throws IOException {
    process.getOutputStream().close();
    port = Integer.parseInt(awaitLog("starts", STARTED).group(1));
  }

  private Matcher awaitLog(String meaning, Pattern line) {
    return Timeline.waitFor(name + " " + meaning)
        .atMost(Duration.ofMinutes(5))
        .failFast(name + " has exited; see " + log, () -> !process.isAlive())
        .until(() -> line.matcher(Files.readString(log)), Matcher::find);
  }

  boolean isStopping() {
    return stopping;
  }

  /** Whether it leads, and has finished its startup work. */
  boolean leads() throws IOException, InterruptedException {
    return JSON.readTree(request("GET", "/actuator/primacy").body())
        .at("/elections/0/this_node/active")
        .asBoolean();
  }

  HttpResponse<String> request(String method, String path)
      throws IOException, InterruptedException {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofMinutes(1))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** Sends a signal that ends the process, and waits for that. */
  void stop(String signal) throws IOException, InterruptedException {
    stopping = true;
    signal(signal);
    Timeline.waitFor(name + " exits").until(() -> !process.isAlive());
  }

  void signal(String signal) throws IOException, InterruptedException {
    Timeline.note("SIG" + signal + " to " + name);
    Processes.signal(signal, process.pid());
  }

  @Override
  public void close() {
    Processes.kill(process);
  }

  @Override
  public String toString() {
    return name;
  }
}

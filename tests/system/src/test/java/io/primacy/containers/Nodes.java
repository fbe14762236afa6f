package io.primacy.containers;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.Await;
import io.primacy.testing.JavaCommand;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;

/** Two nodes and a witness from the distribution, as processes on this machine. */
final class Nodes implements AutoCloseable {

  static final List<String> NODES = List.of("n1", "n2");
  static final String WITNESS = "w";

  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  private final Path directory;
  private final Map<String, Integer> httpPorts = new LinkedHashMap<>();
  private final Map<String, Process> running = new LinkedHashMap<>();

  private Nodes(Path directory) {
    this.directory = directory;
  }

  static Nodes start(Path directory) throws Exception {
    Nodes nodes = new Nodes(directory);
    List<String> all = List.of("n1", "n2", WITNESS);
    Map<String, Integer> voters = new LinkedHashMap<>();
    for (String name : all) {
      voters.put(name, FreePorts.inRows(1, 2).get(0));
      nodes.httpPorts.put(name, FreePorts.one());
    }
    String members =
        voters.entrySet().stream()
            .map(voter -> voter.getKey() + "=127.0.0.1:" + voter.getValue())
            .collect(Collectors.joining(","));
    for (String name : all) {
      String elections = name.equals(WITNESS) ? "" : "elections = [ { name = ledger } ]";
      Files.writeString(
          nodes.config(name),
          """
          primacy {
            election { node = %s, provider = raft, timing.lease = 2s, raft { members = "%s", log-dir = "%s" } }
            http.port = %d
            %s
          }
          """
              .formatted(
                  name, members, directory.resolve(name), nodes.httpPorts.get(name), elections));
      nodes.start(name);
    }
    return nodes;
  }

  private void start(String name) throws IOException {
    String command = name.equals(WITNESS) ? "witness" : "run";
    running.put(name, primacy(directory.resolve(name + ".log"), command, "--config", file(name)));
  }

  /** The HTTP port of a node. */
  int port(String name) {
    return httpPorts.get(name);
  }

  int status(String name, String path) throws Exception {
    return get(name, path).statusCode();
  }

  HttpResponse<String> get(String name, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + port(name) + path);
    return CLIENT.send(
        HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(10)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  String awaitLeader() throws Exception {
    return await("a node leads")
        .until(
            () -> succeeds("n1", "/leader") ? "n1" : succeeds("n2", "/leader") ? "n2" : "",
            node -> !node.isEmpty());
  }

  /** Whether a request to a node returns status 200. */
  boolean succeeds(String name, String path) throws Exception {
    try {
      return status(name, path) == 200;
    } catch (IOException e) {
      return false; // The node does not run.
    }
  }

  void handOver(String target) throws Exception {
    Path log = directory.resolve("handover.log");
    Process handover =
        primacy(
            log,
            "handover",
            "ledger",
            target,
            "--yes",
            "--reason",
            "test",
            "--config",
            file(target));
    if (!handover.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS) || handover.exitValue() != 0) {
      handover.destroyForcibly();
      throw new AssertionError("The handover failed: " + Files.readString(log));
    }
  }

  /** SIGKILL. */
  void kill(String name) throws InterruptedException {
    running.remove(name).destroyForcibly().waitFor();
  }

  static String other(String node) {
    return node.equals("n1") ? "n2" : "n1";
  }

  static ConditionFactory await(String expected) {
    return Await.await(expected).atMost(LIMIT).pollInterval(Duration.ofMillis(50));
  }

  private Path config(String name) {
    return directory.resolve(name + ".conf");
  }

  private String file(String name) {
    return config(name).toString();
  }

  private static Process primacy(Path log, String... arguments) throws IOException {
    Path dist = Path.of(System.getProperty("primacy.dist")).normalize();
    return JavaCommand.of("io.primacy.election.node.Main")
        .options("-Xmx256m", "-XX:TieredStopAtLevel=1")
        .options("-Dprimacy.backends=" + dist.resolve("backends"))
        .classPath(dist.resolve("lib") + "/*")
        .arguments(arguments)
        .toProcessBuilder()
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  @Override
  public void close() {
    for (Process process : running.values()) {
      process.destroyForcibly().onExit().join();
    }
  }
}

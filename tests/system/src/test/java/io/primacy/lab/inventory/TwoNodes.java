package io.primacy.lab.inventory;

import io.primacy.election.Elections;
import io.primacy.election.node.Commands;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ParentWatch;
import io.primacy.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Two nodes in processes of their own. The first one contains the store. */
final class TwoNodes {

  static final List<String> NAMES = List.of("n1", "n2");

  /* For a busy machine, as the long lease below. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  private static final String CONFIGURATION =
      """
      primacy {
        election {
          node = %s
          provider = raft
          timing.lease = 20s
          raft { %s }
        }
        elections = [ { name = ledger, attributes { rack = r7 } } ]
        health.checks.data { type = disk, directory = "%s", free = 1KiB }
        http.port = %d
      }
      """;

  private final Path directory;
  private final List<Process> processes = new ArrayList<>();
  private final int httpPorts = FreePorts.inRows(1, NAMES.size()).get(0);
  private final int port = FreePorts.inRows(1, 2).get(0);
  private final HttpClient client = HttpClient.newHttpClient();

  TwoNodes(Path directory) {
    this.directory = directory;
  }

  /** Starts both nodes. The first one leads. */
  void start() throws Exception {
    String log = directory.resolve("raft").toString();
    start("n1", "members = \"n1=127.0.0.1:%d\", log-dir = \"%s\"".formatted(port, log));
    awaitEvent("n1", "leads");
    start("n2", "role = client, connect = \"127.0.0.1:%d\"".formatted(port + 1));
    awaitEvent("n2", "candidate");
  }

  /** Opens the elections of a further node in this process, which is not a candidate. */
  Elections join(String node) throws IOException {
    String store = "role = client, connect = \"127.0.0.1:%d\"".formatted(port + 1);
    Path file = configuration(node);
    Files.writeString(file, CONFIGURATION.formatted(node, store, directory, httpPorts));
    return Elections.open(NodeConfig.read(file).elections());
  }

  /** Runs a command with {@code --json} and the configuration of the first node. */
  String command(String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--json", "--wait", "60", "--config", configuration("n1").toString()));
    return Commands.run(all.toArray(String[]::new)).out();
  }

  HttpResponse<String> get(String node, String path) throws Exception {
    int port = httpPorts + NAMES.indexOf(node);
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    HttpRequest request = HttpRequest.newBuilder(uri).timeout(LIMIT).build();
    return client.send(request, HttpResponse.BodyHandlers.ofString());
  }

  /** Repeats a request until the answer is as expected. */
  HttpResponse<String> await(String node, String path, Predicate<HttpResponse<String>> expected)
      throws Exception {
    return await(node + path, () -> get(node, path), expected);
  }

  void awaitEvent(String node, String event) throws Exception {
    Path output = directory.resolve(node + ".events");
    await(
        node + " reports " + event,
        () -> Files.readString(output),
        text -> text.contains("\"event\":\"" + event + "\""));
  }

  /** What a node wrote to standard error. */
  String log(String node) throws IOException {
    return Files.readString(directory.resolve(node + ".log"));
  }

  /** Stops both nodes with SIGTERM. */
  void stop() throws InterruptedException {
    for (int i = processes.size() - 1; i >= 0; i--) {
      Process process = processes.get(i);
      process.destroy();
      if (!process.waitFor(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        process.destroyForcibly();
      }
    }
  }

  private void start(String node, String store) throws IOException {
    int http = httpPorts + NAMES.indexOf(node);
    Path file = configuration(node);
    Files.writeString(file, CONFIGURATION.formatted(node, store, directory, http));
    List<String> command =
        Cluster.javaCommand(
            ParentWatch.class.getName(),
            "io.primacy.election.node.Main",
            "run",
            "--json",
            "--config",
            file.toString());
    processes.add(
        new ProcessBuilder(command)
            .redirectOutput(directory.resolve(node + ".events").toFile())
            .redirectError(directory.resolve(node + ".log").toFile())
            .start());
  }

  private Path configuration(String node) {
    return directory.resolve(node + ".conf");
  }

  private <T> T await(String what, Callable<T> source, Predicate<T> expected) throws Exception {
    return Await.await(what)
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(50))
        .until(source, expected);
  }
}

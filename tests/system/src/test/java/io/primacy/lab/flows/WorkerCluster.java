package io.primacy.lab.flows;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Timing;
import io.primacy.election.node.console.Json;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ParentWatch;
import io.primacy.lab.cluster.Pause;
import io.primacy.lab.cluster.Suspension;
import io.primacy.lab.cluster.ZooKeeperStore;
import io.primacy.lab.manual.Template;
import io.primacy.testing.Processes;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Three processes with the manual's shard worker, and their store. An embedded store runs inside
 * them.
 */
final class WorkerCluster implements AutoCloseable {

  static final List<String> NODES = List.of("n1", "n2", "n3");
  static final Duration LIMIT = Duration.ofMinutes(3);

  private static final Duration LEASE = Duration.ofSeconds(6);

  private final Path directory;
  private final String provider;
  private final String databaseUrl;
  private final Cluster servers;
  private final ZooKeeperStore zookeeper = new ZooKeeperStore(1);
  private final List<Integer> ports = FreePorts.inRows(NODES.size(), 2);
  private final List<String> classPath =
      new ArrayList<>(List.of(System.getProperty("java.class.path")));
  private final Map<String, Process> nodes = new TreeMap<>();

  WorkerCluster(Path directory, String provider, String databaseUrl) {
    this.directory = directory;
    this.provider = provider;
    this.databaseUrl = databaseUrl;
    this.servers = Cluster.in(directory);
  }

  void startAll() throws Exception {
    try (URLClassLoader compiled =
        Template.SHARD_NODE.compile(Files.createDirectory(directory.resolve("classes")))) {
      for (URL entry : compiled.getURLs()) {
        classPath.add(Path.of(entry.toURI()).toString());
      }
    }
    if (!isEmbedded()) {
      zookeeper.start(servers, LIMIT);
    }
    for (String node : NODES) {
      configure(node);
      start(node);
    }
  }

  private boolean isEmbedded() {
    return !provider.equals(zookeeper.provider());
  }

  /** Writes one file for the application, and one for the commands. */
  private void configure(String node) throws IOException {
    String members =
        NODES.stream()
            .map(each -> each + "=127.0.0.1:" + ports.get(NODES.indexOf(each)))
            .collect(Collectors.joining(","));
    Map<String, String> store =
        isEmbedded()
            ? Map.of(
                "members",
                members,
                provider.equals("raft") ? "log-dir" : "data-dir",
                directory.resolve(node).toString())
            : zookeeper.settings(node);
    List<String> settings =
        new ArrayList<>(
            List.of(
                "node=" + node,
                "namespace=demo",
                "provider=" + provider,
                "timing.lease=" + LEASE.toSeconds() + "s"));
    store.forEach((key, value) -> settings.add(provider + "." + key + "=" + value));
    Files.write(
        directory.resolve(node + ".properties"),
        settings.stream().map(line -> "primacy.election." + line).toList());
    Files.writeString(
        servers.configFile(node),
        ClusterStore.config(node, provider, store, Timing.ofLease(LEASE))
            + "primacy.elections = [customers]\n");
  }

  void start(String node) throws IOException {
    List<String> command =
        Cluster.javaCommand(
            "-XX:TieredStopAtLevel=1",
            "-Xmx256m",
            "-cp",
            String.join(File.pathSeparator, classPath),
            ParentWatch.class.getName(),
            "ShardNode",
            directory.resolve(node + ".properties").toString(),
            databaseUrl);
    nodes.put(node, Processes.start(command, directory.resolve(node + ".log")));
  }

  void kill(String node) {
    Processes.kill(nodes.get(node));
  }

  void terminate(String node) throws Exception {
    Processes.signal("TERM", nodes.get(node).pid());
    assertThat(nodes.get(node).onExit()).succeedsWithin(LIMIT);
  }

  Suspension freeze(String node) {
    return Suspension.of(nodes.get(node));
  }

  /** Takes away the server, or the majority of the voters, until every lease has ended. */
  void interruptStore() throws InterruptedException {
    Duration outage = LEASE.multipliedBy(2);
    if (isEmbedded()) {
      List<Suspension> majority = List.of(freeze("n2"), freeze("n3"));
      try {
        Pause.take(outage);
      } finally {
        majority.forEach(Suspension::end);
      }
    } else {
      ClusterProcess server = zookeeper.processes().get(0);
      server.kill(LIMIT);
      Pause.take(outage);
      server.start();
    }
  }

  /**
   * Runs a script that can call {@code primacy} and the runbook's {@code prepare_stop}, and must
   * succeed.
   */
  String shell(String script) throws Exception {
    String primacy =
        Cluster.javaCommand("-XX:TieredStopAtLevel=1", "-Xmx128m", "io.primacy.election.node.Main")
            .stream()
            .map(word -> "'" + word + "'")
            .collect(Collectors.joining(" ", "primacy() { ", " \"$@\"; }\n"));
    String page = Files.readString(Path.of("..", "..", "docs", "operate", "runbooks.md"));
    int begin = page.indexOf("prepare_stop() {");
    String prepareStop =
        page.substring(begin, page.indexOf("```", begin)).replace("{1..10}", "{1..2}");
    Path output = directory.resolve("shell.log");
    int code =
        new ProcessBuilder("bash", "-euc", primacy + prepareStop + script)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start()
            .waitFor();
    String text = Files.readString(output);
    assertThat(code).as("%s%n%s", script, text).isZero();
    return text;
  }

  /**
   * Waits until exactly these nodes own shards, and each shard is where the plan wants it, with a
   * standby.
   */
  void awaitOwners(List<String> expected) {
    await(expected + " own the shards")
        .atMost(LIMIT)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> {
          String status = shell("primacy status --json --config n1.conf 2>/dev/null || true");
          assertThat(status).contains("\"problems\":[]");
          JsonNode owned = Json.parse(status).orElseThrow().at("/shard_groups/0/owned");
          assertThat(NODES.stream().filter(node -> owned.path(node).asInt() > 0))
              .as(status)
              .containsExactlyElementsOf(expected);
        });
  }

  @Override
  public void close() {
    nodes.values().forEach(Processes::kill);
    servers.close();
  }
}

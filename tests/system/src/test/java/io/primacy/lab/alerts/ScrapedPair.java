package io.primacy.lab.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ParentWatch;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Two processes of {@link ScrapedApplication} in one namespace. */
final class ScrapedPair implements AutoCloseable {

  static final List<String> NODES = List.of("n1", "n2");

  final String namespace;
  final List<Integer> ports = List.of(FreePorts.one(), FreePorts.one());

  private final Path directory;
  private final String zookeeper;
  private final Map<String, Process> running = new ConcurrentHashMap<>();

  ScrapedPair(Path parent, String zookeeper, String namespace) throws IOException {
    this.directory = Files.createDirectory(parent.resolve(namespace));
    this.zookeeper = zookeeper;
    this.namespace = namespace;
    NODES.forEach(this::start);
  }

  void start(String node) {
    List<String> command =
        Cluster.javaCommand(
            "-XX:TieredStopAtLevel=1",
            "-Xmx128m",
            ParentWatch.class.getName(),
            ScrapedApplication.class.getName(),
            zookeeper,
            namespace,
            node,
            ports.get(NODES.indexOf(node)).toString(),
            hangFile(node).toString());
    try {
      running.put(node, Processes.start(command, directory.resolve(node + ".log")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void restart(String node) throws IOException {
    Processes.signal("TERM", running.get(node).pid());
    assertThat(running.get(node).onExit()).succeedsWithin(Duration.ofMinutes(2));
    start(node);
  }

  void kill(String node) {
    Processes.kill(running.get(node));
  }

  void hangWithLock(String node) throws IOException {
    Files.createFile(hangFile(node));
  }

  private Path hangFile(String node) {
    return directory.resolve(node + ".hang");
  }

  @Override
  public void close() {
    NODES.forEach(this::kill);
  }
}

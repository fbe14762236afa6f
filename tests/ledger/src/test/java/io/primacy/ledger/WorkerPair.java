package io.primacy.ledger;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.ledger.workers.Workers;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Two processes of {@link Workers}, and the ZooKeeper server that holds their elections. */
final class WorkerPair implements AutoCloseable {

  static final List<String> NODES = List.of("n1", "n2");

  private final Map<String, Process> processes = new HashMap<>();
  private final int zookeeper = FreePorts.one();
  private final String poolSettings;
  private final Path logs;
  private int launched;

  WorkerPair(String poolSettings, Path data) throws IOException {
    this.poolSettings = poolSettings;
    logs = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "workers-");
    Timeline.note("The workers' logs are in " + logs);
    launch("zookeeper", ChildProcess.zookeeper(data, zookeeper));
  }

  /** Stops the nodes that are running, and starts new processes. */
  void deploy() throws IOException {
    for (String node : NODES) {
      Process former = processes.get(node);
      if (former != null) {
        former.destroy();
        Timeline.waitFor(node + " stops").until(() -> !former.isAlive());
      }
      launch(
          node,
          ChildProcess.command(Workers.class.getName())
              .arguments(node, "127.0.0.1:" + zookeeper, poolSettings));
    }
  }

  private void launch(String name, JavaCommand command) throws IOException {
    processes.put(
        name, ChildProcess.start(command, logs.resolve(++launched + "-" + name + ".log")));
  }

  /** What all processes have logged so far. */
  String log() throws IOException {
    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.list(logs)) {
      for (Path file : files.toList()) {
        all.append(Files.readString(file));
      }
    }
    return all.toString();
  }

  @Override
  public void close() {
    processes.values().forEach(Processes::kill);
  }
}

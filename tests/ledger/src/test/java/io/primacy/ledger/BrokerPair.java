package io.primacy.ledger;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.primacy.election.Actor;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.LeaderElection;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Two processes of {@link BrokerHost}. This process watches them, and is the third voter. */
final class BrokerPair implements AutoCloseable {

  private final Map<String, Integer> ports = Map.of("n1", FreePorts.one(), "n2", FreePorts.one());
  private final List<Integer> storePorts = FreePorts.inRows(3, 2);
  private final Map<String, Process> processes = new HashMap<>();
  private final String store;
  private final String databaseUrl;
  private final Path data;
  private final Path logs;
  private final Elections witness;
  private final LeaderElection election;
  private int launched;

  BrokerPair(String store, String databaseUrl, Path data) throws IOException {
    this.store = store;
    this.databaseUrl = databaseUrl;
    this.data = data;
    logs = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "artemis-" + store + "-");
    Timeline.note("The nodes' logs are in " + logs);
    if (store.equals("zookeeper")) {
      launch(store, ChildProcess.zookeeper(data, storePorts.get(0)));
    }
    witness = Elections.open(ElectionsConfig.parse(settings("witness")));
    election = witness.election("broker");
  }

  private Map<String, String> settings(String node) {
    String members =
        "n1=127.0.0.1:%s,n2=127.0.0.1:%s,witness=127.0.0.1:%s"
            .formatted(storePorts.get(0), storePorts.get(1), storePorts.get(2));
    String directory = data.resolve("voter-" + node).toString();
    Map<String, String> ofStore =
        switch (store) {
          case "zookeeper" -> Map.of("connect", "127.0.0.1:" + storePorts.get(0));
          case "raft" -> Map.of("members", members, "log-dir", directory);
          case "atomix" -> Map.of("members", members, "data-dir", directory);
          default -> throw new IllegalArgumentException(store);
        };
    Map<String, String> settings = new HashMap<>();
    settings.put("primacy.election.node", node);
    settings.put("primacy.election.provider", store);
    ofStore.forEach((key, value) -> settings.put("primacy.election." + store + "." + key, value));
    return settings;
  }

  /** Starts a node, and returns its log. */
  Path start(String node) throws IOException {
    JavaCommand command =
        ChildProcess.command(BrokerHost.class.getName())
            .options(
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",
                "-Dprimacy.elections[0].name=broker",
                "-Dprimacy.elections[0].attributes.address=" + address(node))
            .arguments(databaseUrl, data.resolve(node).toString());
    settings(node).forEach((key, value) -> command.options("-D" + key + "=" + value));
    return launch(node, command);
  }

  private Path launch(String name, JavaCommand command) throws IOException {
    Path log = logs.resolve(++launched + "-" + name + ".log");
    processes.put(name, ChildProcess.start(command, log));
    return log;
  }

  int port(String node) {
    return ports.get(node);
  }

  String address(String node) {
    return "tcp://127.0.0.1:" + port(node);
  }

  Optional<String> leaderAddress() {
    return election
        .view()
        .flatMap(view -> view.leader().flatMap(leader -> view.candidate(leader.node())))
        .map(candidate -> candidate.attributes().get("address"));
  }

  ElectionView.Transition lastTransition() {
    List<ElectionView.Transition> all = election.view().orElseThrow().transitions();
    return all.getLast();
  }

  /** Asks until the node leads, because it may not be a candidate yet. */
  void handOverTo(String node) {
    Actor operator = new Actor("test", "maintenance");
    Timeline.waitFor(node + " leads")
        .ignoreExceptions()
        .until(() -> {
          witness
              .operations()
              .handOver("broker", node, operator)
              .toCompletableFuture()
              .get(2, MINUTES);
          return leaderAddress().equals(Optional.of(address(node)));
        });
  }

  void signal(String signal, String node) throws IOException {
    Timeline.note("SIG" + signal + " to " + node);
    Processes.signal(signal, processes.get(node).pid());
  }

  @Override
  public void close() {
    witness.close();
    processes.values().forEach(Processes::kill);
  }
}

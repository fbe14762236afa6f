package io.primacy.lab.operations;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Timing;
import io.primacy.election.node.console.Json;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterException;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.EmbeddedStore;
import io.primacy.lab.cluster.LaunchedProcess;
import io.primacy.lab.cluster.Ledger;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Operator;
import io.primacy.lab.cluster.ProcessLauncher;
import io.primacy.lab.cluster.Timeline;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the manual's procedures for JGroups-raft, while the leader appends to a fenced ledger.
 */
@Tag("soak")
@NeedsLinux("uses loopback addresses other than 127.0.0.1")
@Timeout(1800)
class ChangeVotersTest {

  /** Long, so that a busy machine does not cause a failover. */
  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(20));

  private static final Duration LIMIT = Duration.ofMinutes(3);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final Map<String, String> machines = new HashMap<>();
  private final Map<String, ClusterProcess> processes = new HashMap<>();
  private final Set<String> ready = ConcurrentHashMap.newKeySet();
  private int lastMachine = 1;
  private Cluster cluster;
  private Group three;

  /** One set of voters, with its own port and directories. */
  private final class Group {
    private final List<String> voters;
    private final int port = FreePorts.inRows(1, 2).get(0);
    private boolean byName;

    Group(String... voters) throws IOException {
      this.voters = List.of(voters);
      for (String voter : voters) {
        if (!machines.containsKey(voter)) {
          giveNewMachine(voter);
        }
      }
    }

    Map<String, String> settings(String voter) {
      String members =
          voters.stream()
              .map(id -> id + "=" + (byName ? id + ".test" : machines.get(id)) + ":" + port)
              .collect(Collectors.joining(","));
      Path disk = directory.resolve(machines.get(voter));
      return Map.of("members", members, "log-dir", disk.resolve("log-" + port).toString());
    }

    void configure(String voter) throws IOException {
      Files.writeString(
          cluster.configFile(voter),
          ClusterStore.config(voter, "raft", settings(voter), TIMING)
              + (isWitness(voter) ? "" : "primacy.elections = [ { name = ledger } ]\n"));
    }

    void addAsMoveFrom(String node) throws IOException {
      List<String> lines = new ArrayList<>(List.of("primacy.election.move-from.provider = raft"));
      settings(node)
          .forEach((key, value) ->
              lines.add("primacy.election.move-from.raft.%s = \"%s\"".formatted(key, value)));
      Files.write(cluster.configFile(node), lines, StandardOpenOption.APPEND);
    }
  }

  @BeforeEach
  void startThreeVoters() throws Exception {
    cluster = Cluster.in(directory, new WithHostsFile());
    cluster.followLedger();
    three = new Group("n1", "n2", "w");
    start(three, three.voters);
    awaitAppends();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void addressesBecomeNamesAndMachinesAreReplaced() throws Exception {
    three.byName = true;
    for (String voter : List.of("w", standby(), leader())) {
      three.configure(voter);
      restart(voter);
    }
    long token = lastEntry().token();

    for (String voter : List.of("w", standby())) {
      processes.get(voter).kill(LIMIT);
      giveNewMachine(voter);
      start(three, List.of(voter));
    }

    awaitAppends();
    assertThat(lastEntry().token()).as("the same leadership").isEqualTo(token);
    processes.get(leader()).terminate(LIMIT); // Only the two new machines are left.
    requireNextLeaderWithoutOutage(token);
  }

  @Test
  void threeVotersBecomeFive() throws Exception {
    Operator operator = Operator.start(cluster);
    Group five = new Group("n1", "n2", "w1", "w2", "w3");
    for (String witness : List.of("w1", "w2", "w3")) {
      five.configure(witness);
      launch(witness); // It is not ready until both nodes have joined.
    }
    for (String node : List.of(standby(), leader())) {
      five.configure(node);
      three.addAsMoveFrom(node);
      restart(node);
    }
    long token = lastEntry().token();

    await("the nodes are ready, and the records move")
        .atMost(LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreException(ClusterException.class)
        .until(
            () -> operator.run(processes.get("n1"), LIMIT, "move", "--yes", "--wait", "1m"),
            printed -> printed.contains("Moved."));

    awaitAppends();
    assertThat(lastEntry().token()).as("the same leadership").isEqualTo(token);
    five.configure("n1");
    five.configure("n2");
    for (String node : List.of(standby(), leader())) {
      restart(node);
    }
    processes.get("w").terminate(LIMIT);
    token = lastEntry().token();
    processes.get("w1").kill(LIMIT); // Five voters survive the loss of two.
    processes.get(leader()).terminate(LIMIT);
    requireNextLeaderWithoutOutage(token);
  }

  private void requireNextLeaderWithoutOutage(long token) throws Exception {
    Timeline timeline = cluster.timeline();
    timeline.awaitAppends(timeline.size(), "the standby leads", LIMIT, e -> e.token() > token, 5);
    List<Timeline.Event> events = timeline.events();
    assertThat(Check.ofLedger(Ledger.read(cluster.ledger()), events)).allMatch(Check::held);
    assertThat(Timeline.only(events, Timeline.Refused.class)).isEmpty();
    long[] appends =
        Timeline.only(events, Timeline.Accepted.class).mapToLong(e -> e.at().toMillis()).toArray();
    long longestGap = 0;
    for (int i = 1; i < appends.length; i++) {
      longestGap = Math.max(longestGap, appends[i] - appends[i - 1]);
    }
    System.out.println(appends.length + " appends, at most " + longestGap + " ms apart");
    assertThat(longestGap).as("no failover").isLessThan(TIMING.lease().toMillis() / 2);
  }

  private void start(Group group, List<String> voters) throws IOException {
    for (String voter : voters) {
      group.configure(voter);
      launch(voter);
    }
    await(voters + " are ready").atMost(LIMIT).until(() -> ready.containsAll(voters));
  }

  private void restart(String voter) throws InterruptedException {
    processes.get(voter).terminate(LIMIT);
    launch(voter);
    await(voter + " is ready").atMost(LIMIT).until(() -> ready.contains(voter));
    awaitAppends();
  }

  private void launch(String voter) {
    ready.remove(voter);
    processes.computeIfAbsent(voter, this::describe).start();
  }

  private ClusterProcess describe(String voter) {
    String config = "--config=" + cluster.configFile(voter);
    List<String> command =
        isWitness(voter)
            ? EmbeddedStore.nodeCommand("witness", "--json", config)
            : List.of(Cluster.MAIN_CLASS, LedgerNode.NAME, config, "--ledger=" + cluster.ledger());
    Consumer<String> output =
        line ->
            Json.parse(line)
                .ifPresent(event -> {
                  String name = event.path("event").asString();
                  cluster.timeline().add(at -> new Timeline.NodeEvent(at, voter, name, event));
                  if (name.equals("votes") || name.equals("candidate")) {
                    ready.add(voter);
                  }
                });
    return new ClusterProcess(
        cluster, voter, System.getProperty("java.class.path"), command, "", output);
  }

  private static boolean isWitness(String voter) {
    return voter.startsWith("w");
  }

  private void giveNewMachine(String voter) throws IOException {
    machines.put(voter, "127.0.0." + ++lastMachine);
    List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
    machines.forEach((name, address) -> lines.add(address + " " + name + ".test"));
    Path next = Files.write(directory.resolve("next-hosts"), lines);
    Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  private void awaitAppends() throws InterruptedException {
    Timeline timeline = cluster.timeline();
    timeline.awaitAppends(timeline.size(), "a node leads", LIMIT, entry -> true, 5);
  }

  private String leader() throws IOException {
    return lastEntry().node();
  }

  private String standby() throws IOException {
    return leader().equals("n1") ? "n2" : "n1";
  }

  private Ledger.Entry lastEntry() throws IOException {
    List<Ledger.Entry> ledger = Ledger.read(cluster.ledger());
    return ledger.getLast();
  }

  /** Gives all processes a file in place of a name server, with Java's usual caches. */
  private final class WithHostsFile implements ProcessLauncher {

    @Override
    public String address(String process) {
      return machines.getOrDefault(process, "127.0.0.1");
    }

    @Override
    public LaunchedProcess start(
        String name,
        List<String> arguments,
        Map<String, String> environment,
        Path log,
        Consumer<String> output)
        throws IOException {
      List<String> all = new ArrayList<>(arguments);
      all.add(0, "-Djdk.net.hosts.file=" + directory.resolve("hosts"));
      return new Local().start(name, all, environment, log, output);
    }
  }
}

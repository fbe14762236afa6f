package io.primacy.lab.exec;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Timing;
import io.primacy.election.tck.internal.wire.TcpProxy;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ZooKeeperStore;
import io.primacy.lab.exec.SupervisedNode.Line;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Suspends or kills one process of a leader at random moments: the node, its supervisor or the
 * program. In half of the rounds, the leader cannot reach the store. The program must never run
 * twice at the same time, and must run again after each round.
 *
 * <p>{@code -Dexec.rounds} sets the number of rounds, {@code -Dexec.pairs} how many pairs of nodes
 * share them, {@code -Dexec.lease} the lease in milliseconds, and {@code -Dexec.seed} the faults.
 * {@code -Dexec.cgroup=false} hides the control groups from the nodes, which requires root.
 */
@NeedsLinux("/proc and control groups")
class ExecFaultsTest {

  private static final int ROUNDS = Integer.getInteger("exec.rounds", 50);
  private static final int PAIRS = Integer.getInteger("exec.pairs", 2);
  private static final Timing TIMING =
      Timing.ofLease(Duration.ofMillis(Integer.getInteger("exec.lease", 2_000)));
  private static final long SEED = Long.getLong("exec.seed", System.nanoTime());
  private static final Duration RECOVERY = Duration.ofMinutes(10);
  private static final int REPORTED_EVENTS = 100;

  private final AtomicInteger started = new AtomicInteger();
  private final AtomicInteger completed = new AtomicInteger();
  private volatile boolean failed;
  private final Map<String, Integer> faults = new TreeMap<>(); // Guarded by itself.

  @Test
  @Tag("soak")
  void theProgramNeverRunsTwice() throws Exception {
    System.out.println("exec faults: seed " + SEED + ", " + TIMING);
    ExecutorService threads = Executors.newFixedThreadPool(PAIRS);
    try (Cluster cluster = Cluster.open()) {
      ZooKeeperStore store = new ZooKeeperStore(1);
      store.start(cluster, TIMING, Duration.ofSeconds(30));
      List<Future<?>> pairs = new ArrayList<>();
      for (int i = 0; i < PAIRS; i++) {
        int number = i;
        pairs.add(
            threads.submit(() -> {
              try (Pair pair = new Pair(number, cluster, store)) {
                pair.run();
              }
              return null;
            }));
      }
      for (Future<?> pair : pairs) {
        pair.get();
      }
    } finally {
      threads.shutdownNow();
      System.out.println("exec faults: " + completed.get() + " rounds, " + faults);
    }
    assertEquals(ROUNDS, completed.get());
  }

  /** An event of a node, or something that this test did. */
  private record Entry(long nanos, String text) {}

  /** Two nodes with a program of their own. */
  private final class Pair implements AutoCloseable {

    private final SplittableRandom random;
    private final Path directory;
    private final ExclusiveProgram program;
    private final String namespace;
    private final List<TcpProxy> proxies = new ArrayList<>();
    private final List<SupervisedNode> nodes = new ArrayList<>();
    private final List<SupervisedNode> allNodes = new ArrayList<>(); // Also the killed ones.
    private final List<Entry> actions = new ArrayList<>();
    private int roundOfPair;

    Pair(int number, Cluster cluster, ZooKeeperStore store) throws IOException {
      random = new SplittableRandom(SEED + number);
      namespace = "pair-" + number;
      directory = Files.createDirectory(cluster.directory().resolve(namespace));
      program = new ExclusiveProgram(directory);
      int port = Integer.parseInt(store.connect().replaceFirst(".*:", ""));
      for (int i = 0; i < 2; i++) {
        proxies.add(new TcpProxy(port));
        nodes.add(start(i));
      }
    }

    private SupervisedNode start(int node) throws IOException {
      String text =
          """
          primacy {
            election {
              node = n%d
              namespace = %s
              provider = zookeeper
              timing.lease = %dms
              zookeeper.connect = "%s"
            }
            elections = [ { name = ledger } ]
            watchdog { restart { first-pause = 10ms, longest-pause = 100ms, most = 1000 } }
            exec.command = %s
          }
          """
              .formatted(
                  node,
                  namespace,
                  TIMING.lease().toMillis(),
                  proxies.get(node).connect(),
                  program.command());
      String name = "n" + node + "-" + (allNodes.size() + 1);
      SupervisedNode next = SupervisedNode.exec(directory, name, "ledger", text);
      allNodes.add(next);
      return next;
    }

    void run() throws Exception {
      try {
        while (!failed && started.incrementAndGet() <= ROUNDS) {
          round();
          completed.incrementAndGet();
        }
        awaitLeader(); // The last round could have caused an overlap, too.
      } catch (Exception | AssertionError e) {
        failed = true;
        throw new AssertionError(namespace + ": " + e.getMessage() + report(), e);
      }
    }

    private void round() throws Exception {
      int leader = awaitLeader();
      SupervisedNode node = nodes.get(leader);
      long lease = TIMING.lease().toMillis();
      // Half of the faults happen while the program starts.
      pause(random.nextBoolean() ? random.nextLong(100) : random.nextLong(lease));
      String signal = random.nextBoolean() ? "STOP" : "KILL";
      boolean storeFails = ++roundOfPair % 2 == 0;
      boolean storeFailsFirst = random.nextBoolean();
      int target = random.nextInt(3);
      if (storeFails && storeFailsFirst) {
        proxies.get(leader).dropAll();
        note("n" + leader + " cannot reach the store");
        pause(random.nextLong(lease));
      }
      long pid =
          switch (target) {
            case 0 -> node.supervisor();
            case 1 -> node.child().pid();
            default -> last(node, "program-started").number("pid");
          };
      SupervisedNode.send(signal, pid);
      String process = List.of("supervisor", "node", "program").get(target);
      note(signal + " to the " + process + " of n" + leader + ", process " + pid);
      if (storeFails && !storeFailsFirst) {
        pause(random.nextLong(lease / 4));
        proxies.get(leader).dropAll();
        note("n" + leader + " cannot reach the store");
      }
      pause(random.nextLong(2 * lease));
      if (signal.equals("STOP")) {
        SupervisedNode.send("CONT", pid);
        note("CONT to process " + pid);
      }
      if (storeFails) {
        proxies.get(leader).heal();
        note("n" + leader + " can reach the store");
      }
      if (target == 0 && signal.equals("KILL")) {
        nodes.set(leader, start(leader)); // The node of the killed supervisor ends by itself.
      }
      synchronized (faults) {
        String fault = signal + " " + process + (storeFails ? " without store" : "");
        faults.merge(fault, 1, Integer::sum);
      }
      assertEquals(List.of(), program.overlaps());
    }

    private void note(String action) {
      actions.add(new Entry(System.nanoTime(), "TEST: " + action));
    }

    /** Returns as soon as a node has started the program, which still runs. */
    private int awaitLeader() throws Exception {
      int leader =
          await("the program runs")
              .atMost(RECOVERY)
              .pollInterval(Duration.ofMillis(2))
              .until(this::nodeWithProgram, OptionalInt::isPresent)
              .getAsInt();
      assertEquals(List.of(), program.overlaps());
      return leader;
    }

    private OptionalInt nodeWithProgram() throws Exception {
      for (int i = 0; i < nodes.size(); i++) {
        if (runsProgram(nodes.get(i))) {
          return OptionalInt.of(i);
        }
      }
      return OptionalInt.empty();
    }

    private static boolean runsProgram(SupervisedNode node) {
      boolean runs = false;
      for (Line line : node.all()) {
        runs =
            switch (line.event()) {
              case "program-started" -> true;
              case "program-ended", "ended", "died" -> false;
              default -> runs;
            };
      }
      return runs;
    }

    private static Line last(SupervisedNode node, String event) {
      List<Line> lines = node.all().stream().filter(line -> line.event().equals(event)).toList();
      return lines.getLast();
    }

    /* An overlap shows when the program starts again, so its cause can be in an earlier round. */
    private String report() {
      List<Entry> entries = new ArrayList<>(actions);
      for (SupervisedNode node : allNodes) {
        node.all().forEach(line -> entries.add(new Entry(line.at(), line.details().toString())));
      }
      entries.sort(Comparator.comparingLong(Entry::nanos));
      int first = Math.max(0, entries.size() - REPORTED_EVENTS);
      StringBuilder text = new StringBuilder("\nThe last events, with the time in ms:");
      for (Entry entry : entries.subList(first, entries.size())) {
        text.append('\n').append(entry.nanos() / 1_000_000).append(' ').append(entry.text());
      }
      return text.toString();
    }

    private static void pause(long millis) throws InterruptedException {
      Thread.sleep(millis);
    }

    @Override
    public void close() throws IOException {
      nodes.forEach(SupervisedNode::close);
      program.kill();
      for (TcpProxy proxy : proxies) {
        proxy.close();
      }
    }
  }
}

package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.tck.internal.wire.TcpProxy;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.NeedsLinux;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests nodes in separate processes: without threads, without memory, and started twice. */
@Tag("service")
final class NodeProcessTest {

  /** The process limit does not apply to root, so tests run by root start nodes as this user. */
  private static final String USER = "61234";

  private final List<Node> nodes = new ArrayList<>();

  private TestEnsemble ensemble;
  private TcpProxy proxy;

  @BeforeEach
  void start() throws Exception {
    ensemble = TestEnsemble.of(1);
    proxy = new TcpProxy(ensemble.clientPorts().get(0));
  }

  @AfterEach
  void stop() throws Exception {
    nodes.forEach(Node::kill);
    proxy.close();
    ensemble.close();
  }

  @Test
  @NeedsLinux("prlimit limits the number of threads")
  void aLeaderIsRevokedWhenNoThreadCanBeCreatedAndLeadsAgainLater() throws Exception {
    Node node = new Node();
    assertEquals("granted", node.next());
    node.limitProcesses("1");
    assertEquals("no thread", node.ask("thread"));

    proxy.dropAll();

    assertEquals("revoked LEASE_EXPIRED", node.next());
    assertEquals("no thread", node.ask("thread"));

    proxy.heal(); // The ZooKeeper session has expired, and a new one needs threads.
    assertEquals(null, node.events.poll(1, TimeUnit.SECONDS));
    node.limitProcesses(node.mostProcesses());
    assertEquals("granted", node.next());
  }

  @Test
  void aSecondProcessOfTheSameNodeTakesOverAfterTheFirstIsKilled() throws Exception {
    Node first = new Node();
    assertEquals("granted", first.next());
    Node second = new Node();
    assertEquals(null, second.events.poll(6, TimeUnit.SECONDS)); // Three leases.
    assertEquals(null, first.events.poll(), "the first process is not disturbed");

    long end = System.nanoTime();
    first.kill();

    assertEquals("granted", second.next());
    long gap = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - end);
    System.out.printf("%d ms until the second process of the node led, lease 2000 ms%n", gap);
  }

  @Test
  void aLeaderIsRevokedWhenMemoryIsExhausted() throws Exception {
    List<String> events = exhaustMemory(new Node(), Set.of("failed", "granted"));

    // The two callbacks run on different threads.
    events.removeIf(Set.of("failed", "granted")::contains);
    assertEquals(1, events.size(), events.toString());
    assertThat(Set.of("revoked FAILED", "revoked LEASE_EXPIRED")).contains(events.get(0));
  }

  /* Java itself may be damaged after this; the launcher ends such a process. */
  @Test
  @Tag("soak")
  void aNewElectionsInstanceLeadsAfterMemoryWasExhausted() throws Exception {
    exhaustMemory(new Node(), Set.of("granted"));
  }

  /* Returns the events of the node up to one of the last ones. If the lease expires before the node
  needs memory, the node does not fail, and leads again. */
  private static List<String> exhaustMemory(Node node, Set<String> last) throws Exception {
    assertEquals("granted", node.next());
    List<String> events = new ArrayList<>(List.of(node.ask("2000"))); // Milliseconds.
    while (events.stream().noneMatch(last::contains)
        || events.stream().noneMatch(text -> text.startsWith("revoked"))
        || !events.contains("out of memory")) {
      String next = node.next();
      assertTrue(next != null, () -> "after " + events);
      events.add(next);
    }
    events.remove("out of memory");
    return events;
  }

  /** One process of the node n1. */
  private final class Node {

    final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final Process process;
    private final Writer commands;

    Node() throws IOException {
      List<String> command = new ArrayList<>(asUser());
      if (isRoot()) {
        // To read the class path in any directory.
        command.addAll(List.of("--inh-caps=+dac_read_search", "--ambient-caps=+dac_read_search"));
      }
      command.addAll(
          JavaCommand.of(NodeProcess.class)
              .options("-Xmx40m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData")
              .options(
                  "-Djava.util.logging.config.file="
                      + System.getProperty("java.util.logging.config.file", ""))
              .arguments(proxy.connect())
              .toList());
      process = new ProcessBuilder(command).redirectErrorStream(true).start();
      nodes.add(this);
      commands = process.outputWriter(StandardCharsets.US_ASCII);
      Thread reader = new Thread(this::read, "reader");
      reader.setDaemon(true);
      reader.start();
    }

    void kill() {
      process.destroyForcibly().onExit().join();
    }

    String ask(String command) throws IOException, InterruptedException {
      commands.write(command + "\n");
      commands.flush();
      return next();
    }

    String next() throws InterruptedException {
      return events.poll(120, TimeUnit.SECONDS);
    }

    private void read() {
      try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          if (line.startsWith(NodeProcess.PREFIX)) {
            events.add(line.substring(NodeProcess.PREFIX.length()));
          } else {
            System.out.println("node: " + line);
          }
        }
      } catch (IOException e) {
        System.out.println("node: " + e); // It was killed.
      }
    }

    void limitProcesses(String most) throws Exception {
      List<String> command = new ArrayList<>(asUser());
      command.addAll(
          List.of("prlimit", "--pid", Long.toString(process.pid()), "--nproc=" + most + ":"));
      assertEquals(0, new ProcessBuilder(command).inheritIO().start().waitFor(), "of prlimit");
    }

    String mostProcesses() throws IOException {
      String limits = Files.readString(Path.of("/proc", Long.toString(process.pid()), "limits"));
      String line = limits.lines().filter(l -> l.startsWith("Max processes")).findFirst().get();
      String hard = line.trim().split("\\s+", -1)[3];
      assertThat(hard).as(line).matches("\\d+|unlimited");
      return hard;
    }
  }

  private static List<String> asUser() {
    return isRoot()
        ? List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups")
        : List.of();
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }
}

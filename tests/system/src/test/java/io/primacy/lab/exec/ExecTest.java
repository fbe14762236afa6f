package io.primacy.lab.exec;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.net.httpserver.HttpServer;
import io.primacy.election.Timing;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ZooKeeperStore;
import io.primacy.lab.exec.SupervisedNode.Line;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes that run a program while they lead, with a ZooKeeper server. */
@NeedsLinux("/proc and control groups")
class ExecTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(4));

  private final List<SupervisedNode> nodes = new ArrayList<>();
  private Cluster cluster;
  private ExclusiveProgram program;
  private ZooKeeperStore store;

  @BeforeEach
  void startTheStore() throws IOException, InterruptedException {
    cluster = Cluster.open();
    program = new ExclusiveProgram(cluster.directory());
    store = new ZooKeeperStore(1);
    store.start(cluster, TIMING, Duration.ofSeconds(30));
  }

  @AfterEach
  void stop() throws IOException {
    nodes.forEach(SupervisedNode::close);
    program.kill();
    cluster.close();
  }

  @Test
  @Tag("service")
  void theProgramEndsBeforeItRunsOnTheOtherNode() throws Exception {
    SupervisedNode a = start("n1");
    Line first = a.awaitStart(0, "program-ready");
    String pid = a.awaitStart(0, "program-started").details().path("pid").asString();
    String environment = Files.readString(Path.of("/proc", pid, "environ"));
    assertThat(environment).contains("PRIMACY_NODE=n1");
    assertThat(environment).doesNotContain(SupervisedNode.SECRET);
    SupervisedNode b = start("n2");
    b.awaitStart(0, "candidate");

    a.child().destroyForcibly(); // The program runs until the supervisor ends it.

    Line second = b.awaitStart(0, "program-ready");
    assertThat(second.number("token"))
        .as("the token is higher")
        .isGreaterThan(first.number("token"));
    assertEquals(List.of("start n1", "start n2"), program.starts());
    assertEquals(List.of(), program.overlaps());

    a.signal("TERM"); // Its restarted node would run the program next.
    a.awaitExit();
    b.signal("TERM");
    assertEquals(0, b.awaitExit(), "ended by the signal as requested");
    assertEquals(143, b.awaitStart(0, "program-ended").number("exitCode"));
    assertFalse(program.isRunning(), "the program has ended");
  }

  @Test
  @Tag("soak")
  void anotherNodeLeadsWhenTheProgramEnds() throws Exception {
    SupervisedNode a = start("n1");
    long pid = a.awaitStart(0, "program-started").number("pid");
    SupervisedNode b = start("n2");
    b.awaitStart(0, "candidate");
    int from = a.position();

    SupervisedNode.send("KILL", pid); // The process that it has started is still there.

    b.awaitStart(0, "program-ready");
    assertEquals(137, a.awaitStart(from, "program-ended").number("exitCode"));
    assertEquals("not eligible", a.await(from, "ended").details().path("reason").asString());
    a.awaitStart(from, "check-passed"); // After a pause, it can lead again.
    assertEquals(List.of(), program.overlaps());
  }

  @Test
  @Tag("soak")
  void aProgramThatDoesNotStopIsKilledBeforeTheHandover() throws Exception {
    String stubborn = "[sh, -c, \"trap '' TERM; while :; do sleep 1; done\"]";
    SupervisedNode a = start("n1", stubborn, "stop-command = [sh, -c, \"kill $PRIMACY_PID\"]");
    a.awaitStart(0, "program-ready");
    SupervisedNode b = start("n2", program.command(), "");
    b.awaitStart(0, "candidate");

    a.signal("TERM");

    assertEquals(137, a.awaitExit(), "the exit code of the program");
    a.await(0, "program-killed");
    Instant ended = printed(a.awaitStart(0, "program-ended"));
    assertFalse(printed(b.awaitStart(0, "leads")).isBefore(ended), "the old program ended first");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("soak")
  void theExitCodeOfTheProgramIsPassedOn(boolean onlyTheNode) throws Exception {
    String program = "[sh, -c, \"trap 'exit 7' TERM; echo started; while :; do sleep 0.1; done\"]";
    SupervisedNode a = start("n1", program, "ready.output = started");
    a.awaitStart(0, "program-ready");

    SupervisedNode.send("TERM", onlyTheNode ? a.child().pid() : a.supervisor());

    assertEquals(7, a.awaitExit());
  }

  @Test
  @Tag("soak")
  void aNodeWhoseProgramIsNotReadyInTimeDoesNotStayTheLeader() throws Exception {
    SupervisedNode a =
        start("n1", program.command(), "ready { http = \"http://127.0.0.1:1/\", within = 2s }");
    a.awaitStart(0, "program-ended");
    SupervisedNode b = start("n2");
    b.awaitStart(0, "program-ready");
    assertEquals(0, a.all().stream().filter(l -> l.event().equals("program-ready")).count());
    assertEquals(List.of(), program.overlaps());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"port = %d", "http = \"http://127.0.0.1:%d/\"", "output = \"%d is ready\""})
  @Tag("soak")
  void aNodeIsActiveOnlyWhenItsProgramIsReady(String ready) throws Exception {
    int port = FreePorts.one();
    int nodePort = FreePorts.one();
    Path listen = cluster.directory().resolve("listen");
    Path serve = cluster.directory().resolve("serve");
    List<String> server =
        Cluster.javaCommand(Server.class.getName(), "" + port, "" + listen, "" + serve);
    String command =
        server.stream().map(word -> '"' + word + '"').collect(Collectors.joining(", ", "[", "]"));
    SupervisedNode node =
        start(
            "n1",
            command,
            "ready { " + ready.formatted(port) + " }",
            "primacy.http.port = " + nodePort);
    node.awaitStart(0, "program-started");
    assertEquals(503, status(nodePort, "active"));

    Files.createFile(listen);
    awaitStatus(503, port, "");
    if (!ready.startsWith("port")) {
      assertEquals(503, status(nodePort, "active"));
    }
    Files.createFile(serve);

    node.awaitStart(0, "program-ready");
    awaitStatus(200, nodePort, "active");
    node.signal("TERM");
    assertEquals(0, node.awaitExit());
  }

  @Test
  @Tag("soak")
  void aDrillFailsIfAProgramHadToBeKilled() throws Exception {
    String stubborn = "[sh, -c, \"trap '' TERM; echo started; exec sleep 600\"]";
    start("n1", stubborn, "ready.output = started").awaitStart(0, "program-ready");
    start("n2");

    Answer drill = drill("0");

    assertEquals(1, drill.code(), drill.out());
    assertThat(drill.out()).containsOnlyOnce("did not stop its work within the drain limit");
  }

  @Test
  @Tag("soak")
  void aDrillPassesIfTheStandbyStartsMoreSlowlyThanTheHoldOff() throws Exception {
    String ready = "ready.output = started";
    start("n1", program.command(), ready, "primacy.elections = [{ name = ledger, priority = 10 }]")
        .awaitStart(0, "program-ready");
    start(
        "n2",
        "[sh, -c, \"sleep 8; echo started; exec sleep 600\"]",
        ready,
        "primacy.elections = [{ name = ledger, failback.hold-off = 3s }]");

    Answer drill = drill("100");

    assertEquals(0, drill.code(), drill.out());
    assertThat(drill.out()).contains("The work of n2 is active", "Not checked: whether n2 stopped");
    assertThat(drill.out()).contains("n1 -> n2: took ").doesNotContain("without a leader");
  }

  @Test
  @Tag("soak")
  void theStandbyReplacesAProgramThatHangs() throws Exception {
    Path answer = cluster.directory().resolve("answer");
    String alive = "alive { type = script, command = [mkdir, \"%s\"], every = 2s, fall = 2 }";
    SupervisedNode a = start("n1", program.command(), alive.formatted(answer.resolve("once")));
    a.awaitStart(0, "program-ready");
    SupervisedNode b = start("n2");
    awaitStandby();

    Files.createDirectory(answer); // The check passes once, and never again.

    b.awaitStart(0, "program-ready");
    assertEquals(List.of(), program.overlaps());
    assertThat(operate("status").out()).contains("primacy.exec.alive failed");
  }

  private Answer drill(String hold) {
    awaitStandby();
    return operate("drill", "ledger", "--hold", hold, "--reason", "test", "--yes");
  }

  private void awaitStandby() {
    await("n2 can take over")
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> operate("stop-check", "n1").code() == 0);
  }

  private Answer operate(String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(List.of("--config", cluster.directory().resolve("n1.conf").toString()));
    return Commands.run(words.toArray(String[]::new));
  }

  /** Listens when the first file exists, and can answer requests when the second one exists. */
  static final class Server {

    /** Starts the server. */
    public static void main(String[] arguments) throws Exception {
      int port = Integer.parseInt(arguments[0]);
      Path serve = Path.of(arguments[2]);
      awaitFile(Path.of(arguments[1]));
      InetAddress address = InetAddress.getLoopbackAddress();
      HttpServer server = HttpServer.create(new InetSocketAddress(address, port), 0);
      server.createContext(
          "/",
          exchange -> {
            exchange.sendResponseHeaders(Files.exists(serve) ? 200 : 503, -1);
            exchange.close();
          });
      server.start();
      awaitFile(serve);
      System.out.println(port + " is ready");
    }

    private static void awaitFile(Path file) throws InterruptedException {
      await(file + " exists").until(() -> Files.exists(file));
    }
  }

  /* Not when this process read it, because each node has its own thread for that. */
  private static Instant printed(Line event) {
    return Instant.parse(event.details().path("at").asString());
  }

  private static void awaitStatus(int expected, int port, String path) throws Exception {
    await("status " + expected + " of /" + path)
        .atMost(SupervisedNode.LIMIT)
        .until(() -> status(port, path), status -> status == expected);
  }

  /** Returns the status of an HTTP request, or 0 if there is no answer. */
  private static int status(int port, String path) throws MalformedURLException {
    URL address = URI.create("http://127.0.0.1:" + port + "/" + path).toURL();
    try {
      return ((HttpURLConnection) address.openConnection()).getResponseCode();
    } catch (IOException e) {
      return 0;
    }
  }

  private SupervisedNode start(String name) throws IOException {
    return start(name, program.command(), "ready.output = started");
  }

  private SupervisedNode start(String name, String command, String options, String... more)
      throws IOException {
    String text =
        """
        primacy {
          election {
            node = %s
            provider = zookeeper
            timing.lease = %dms
            zookeeper.connect = "%s"
          }
          elections = [ { name = ledger } ]
          exec { command = %s, %s }
        }
        """
            .formatted(name, TIMING.lease().toMillis(), store.connect(), command, options);
    SupervisedNode node =
        SupervisedNode.exec(
            cluster.directory(), name, "ledger", text + String.join(System.lineSeparator(), more));
    nodes.add(node);
    return node;
  }
}

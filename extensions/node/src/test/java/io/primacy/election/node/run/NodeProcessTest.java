package io.primacy.election.node.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.ConfigurationException;
import io.primacy.election.Contender;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.EventPrinter;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.NodeEvent;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.node.supervise.Supervisor;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with components on a simulated store: started, and configured again. */
class NodeProcessTest {

  private static final Duration SOON = Duration.ofSeconds(30);
  private static final String FILE =
      """
      primacy {
        election { node = n1, provider = zookeeper, zookeeper.connect = "127.0.0.1:1" }
        elections = [ { name = ledger, priority = 10 }, { name = reports } ]
      }
      """;

  private static final String TOO_LONG =
      "primacy.lifecycle.stop-limit = 4000ms for each of the 3 components of 'ledger' is 12000ms";

  @TempDir Path directory;

  private final VirtualTime time = VirtualTime.seeded(5);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections elections = store.elections("n1");
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final List<NodeEvent> events = new ArrayList<>();
  private NodeConfig config;

  @BeforeEach
  void read() throws IOException {
    config = NodeConfig.read(write(FILE));
  }

  @AfterEach
  void close() {
    elections.closeAsync();
    time.advance(SOON);
    store.close();
  }

  @Test
  void componentsAreBoundByElectionAndStartInTheOrderOfTheirBindings() {
    ElectionService node = node(components("journal", "listener", "scheduler", "clock"));
    assertEquals(List.of("ledger", "reports"), node.status().names());

    NodeProcess.start(node, events::add);
    assertTrue(
        time.runUntil(
            () -> node.status().election("ledger").state().phase() == LifecycleState.Phase.ACTIVE,
            SOON));
    elections.election("ledger").withdraw();
    assertTrue(
        time.runUntil(
            () -> node.status().election("ledger").state().phase() == LifecycleState.Phase.PASSIVE,
            SOON));

    assertEquals(
        List.of(
            "start journal",
            "start listener",
            "start scheduler",
            "start clock",
            "stop clock",
            "stop scheduler",
            "stop listener",
            "stop journal"),
        log);
    // Nothing is bound for the other one: it leads, and that is all.
    assertTrue(
        time.runUntil(
            () -> node.status().election("reports").state().phase() == LifecycleState.Phase.ACTIVE,
            SOON));
    assertEquals(OptionalLong.empty(), node.status().election("ledger").state().token());
  }

  @Test
  void aNodeWithoutANameTakesAFreeOneAndPrintsIt() throws IOException {
    NodeConfig nameless = NodeConfig.read(write(FILE.replace("node = n1", "application = pay")));
    StringWriter out = new StringWriter();
    EventSink printer = new EventPrinter("pay", true, new PrintWriter(out), Clock.systemUTC());
    Elections free =
        Elections.open(
            ElectionsConfig.builder().application("pay").provider(store).build(),
            store.machine("pay"));

    NodeProcess.start(NodeProcess.serviceBuilder(nameless, free, printer).build(), printer);

    assertTrue(
        time.runUntil(
            () -> {
              printer.flush();
              return out.toString().contains("\"node\":\"pay-1\",\"event\":\"leads\"");
            },
            SOON),
        out::toString);
    free.closeAsync();
    String refusal =
        assertThrows(
                ConfigurationException.class,
                () -> Supervisor.run(nameless, printer, List.of(), Optional.empty()))
            .getMessage();
    assertThat(refusal).contains("'run --supervised' cannot take a free name");
  }

  @Test
  void aNodeThatCannotStartIsClosedAndReportsWhy() {
    EventSink failing =
        event -> {
          events.add(event);
          if (event.kind().equals("started")) {
            throw new IllegalStateException("no thread could be created");
          }
        };
    NodeProcess.Work work =
        new NodeProcess.Work() {
          @Override
          public void addTo(ElectionService.Builder service) {}

          @Override
          public void opened(Elections opened) {
            log.add("opened");
          }
        };

    assertThrows(IllegalStateException.class, () -> NodeProcess.run(config, failing, work));

    // The work is prepared before the start, or a single run could lead before it has its gate.
    assertEquals(List.of("opened"), log);
    // Otherwise the shutdown hook does this, and ends the process with code 0.
    assertEquals(NodeEvents.closed(), events.getLast());
  }

  @Test
  void anElectionHasAContenderOrComponents() {
    node(parts -> parts.contender("ledger", Contender.withoutWork()));

    ConfigurationException refused =
        assertThrows(
            ConfigurationException.class,
            () ->
                node(
                    components("journal")
                        .andThen(parts -> parts.contender("ledger", Contender.withoutWork()))));
    assertEquals(
        List.of(
            "Election 'ledger' has a contender and the components [journal]: register"
                + " either the contender or the components."),
        refused.problems());
  }

  @Test
  void aReloadChangesCandidaciesAtOnce() throws IOException {
    ElectionService node = node(parts -> {});
    NodeProcess.start(node, events::add);
    ConfigReload reload = new ConfigReload(config, node, events::add);
    assertTrue(time.runUntil(() -> leads("ledger"), SOON));
    long token = elections.election("ledger").leadership().orElseThrow().token().value();

    write(
        FILE.replace("priority = 10", "priority = 20, attributes { rack = r7 }")
            .replace("name = reports", "name = reports, eligible = false"));
    reload.run();
    time.advance(SOON);

    assertEquals(
        NodeEvents.reloaded(
            List.of(
                "ledger.priority was 10 and is 20",
                "ledger.attributes was {} and is {rack=r7}",
                "reports.eligible was true and is false")),
        last());
    assertEquals(20, candidate("ledger").priority());
    assertEquals(Map.of("rack", "r7"), candidate("ledger").attributes());
    assertEquals(token, elections.election("ledger").leadership().orElseThrow().token().value());
    assertThat(elections.election("reports").leadership()).isEmpty();

    reload.run();
    assertEquals(NodeEvents.reloaded(List.of()), last());
  }

  @Test
  void aReloadChangesTheLimitsOfTheNextStart() throws IOException {
    ElectionService node = node(components("hangs"));
    write(FILE.replace("elections =", "lifecycle { start-limit = 100ms }\n  elections ="));
    new ConfigReload(config, node, events::add).run();

    NodeProcess.start(node, events::add);

    assertTrue(
        time.runUntil(
            () -> node.status().election("ledger").state().phase() == LifecycleState.Phase.FAILED,
            SOON));
    assertEquals(
        "hangs did not start within 100 ms", node.status().election("ledger").state().detail());
  }

  @Test
  void componentsWhoseStopMayOutlastTheDrainLimitAreRefused() throws IOException {
    write(FILE.replace("elections =", "lifecycle { stop-limit = 4s }\n  elections ="));
    ElectionService node = node(components("journal", "listener", "scheduler"));
    new ConfigReload(config, node, events::add).run();
    assertThat(((List<?>) last().fields().get("problems")).get(0).toString()).startsWith(TOO_LONG);

    config = NodeConfig.read(directory.resolve("node.conf"));
    ConfigurationException refused =
        assertThrows(
            ConfigurationException.class,
            () -> node(components("journal", "listener", "scheduler")));
    assertThat(refused.getMessage()).contains(TOO_LONG);
  }

  @Test
  void aReloadWithAnyErrorChangesNothing() throws IOException {
    ElectionService node = node(parts -> {});
    NodeProcess.start(node, events::add);
    ConfigReload reload = new ConfigReload(config, node, events::add);
    assertTrue(time.runUntil(() -> leads("ledger"), SOON));

    write(
        FILE.replace("priority = 10", "priority = 20").replace("name = reports", "nam = reports"));
    reload.run();
    time.advance(SOON);
    assertEquals(
        NodeEvents.notReloaded(
            List.of(
                "node.conf:3: primacy.elections[1].nam is not a setting. Closest:"
                    + " primacy.elections[1].name.",
                "node.conf:3: primacy.elections[1].name is missing (the name of the election).")),
        last());
    assertEquals(10, candidate("ledger").priority());

    write(FILE.replace("priority = 10", "priority = 20").replace("node = n1", "node = n2"));
    reload.run();
    time.advance(SOON);
    assertEquals(
        NodeEvents.notReloaded(
            List.of(
                "primacy.election.node was n1 and is n2: it cannot change while the node runs. Restart"
                    + " it, or undo that.")),
        last());
    assertEquals(10, candidate("ledger").priority());

    // What was refused is not what the next file is compared with.
    write(FILE.replace("priority = 10", "priority = 30"));
    reload.run();
    time.advance(SOON);
    assertEquals(NodeEvents.reloaded(List.of("ledger.priority was 10 and is 30")), last());
    assertEquals(30, candidate("ledger").priority());
  }

  private ElectionService node(Consumer<ElectionService.Builder> work) {
    ElectionService.Builder parts = NodeProcess.serviceBuilder(config, elections, events::add);
    work.accept(parts);
    return parts.build();
  }

  private Consumer<ElectionService.Builder> components(String... names) {
    return parts -> Stream.of(names).forEach(name -> parts.components("ledger", new Logged(name)));
  }

  private final class Logged implements Component {

    private final String name;

    private Logged(String name) {
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void start(Activation activation) throws InterruptedException {
      log.add("start " + name);
      if (name.equals("hangs")) {
        new CountDownLatch(1).await();
      }
    }

    @Override
    public void stop(Activation activation, EndReason reason) {
      log.add("stop " + name);
    }
  }

  private boolean leads(String election) {
    return elections.election(election).leadership().isPresent();
  }

  private Candidate candidate(String election) {
    return elections.election(election).view().orElseThrow().candidate("n1").orElseThrow();
  }

  private NodeEvent last() {
    return events.stream()
        .filter(event -> event.kind().endsWith("reloaded"))
        .reduce((before, after) -> after)
        .orElseThrow();
  }

  private Path write(String text) throws IOException {
    return Files.writeString(directory.resolve("node.conf"), text);
  }
}

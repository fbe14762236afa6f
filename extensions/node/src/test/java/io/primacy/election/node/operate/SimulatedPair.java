package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.service.internal.SnapshotReader;
import io.primacy.election.service.metrics.ElectionMetrics;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.sim.Machine;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The preferred node big and its standby small, with their metrics, in virtual time. */
final class SimulatedPair implements AutoCloseable {

  enum Fault {
    NONE,
    START_FAILS,
    SLOW_START_FAILS,
    WORK_DIES,
    WORK_DIES_LATE,
    PROCESS_DIES
  }

  private static final Failback FAILBACK = new Failback(Duration.ofSeconds(5), 3);
  private static final String ERROR = "no such table";

  private final VirtualTime time = VirtualTime.seeded(3);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final EventLoop timers = time.newLoop("test");
  private final Elections operator = store.elections("operator");
  private final Map<String, Node> running = new TreeMap<>();
  private final Map<String, Fault> faults = new TreeMap<>();
  private final long begun;

  /** Lets small work, and then starts big. The fault affects each start from then on. */
  SimulatedPair(List<String> broken, Fault fault) {
    start("small");
    time.advance(Duration.ofSeconds(90));
    broken.forEach(node -> faults.put(node, fault));
    start("big");
    time.advance(Duration.ofMillis(1_300)); // So that no observation coincides with a timer.
    begun = time.time().nanoTime();
  }

  void advanceTo(int second) {
    time.advance(Duration.ofSeconds(second).minusNanos(time.time().nanoTime() - begun));
  }

  void repair() {
    faults.clear();
  }

  /** Kills a node for good, and returns whether another one then takes over. */
  boolean isReplaced(String node) {
    running.get(node).kill();
    return time.runUntil(
        () ->
            running.values().stream()
                .anyMatch(each -> each.elections.election("ledger").leadership().isPresent()),
        Duration.ofMinutes(2));
  }

  /** The node whose work really runs, whatever the store says. */
  Optional<String> worker() {
    return running.keySet().stream().filter(node -> running.get(node).works).findFirst();
  }

  /** The values of the running nodes, by series. */
  Map<String, String> scrape() {
    return running.values().stream()
        .flatMap(node -> node.registry.scrape().lines())
        .filter(line -> line.startsWith("primacy_"))
        .map(line -> line.split(" ", 2))
        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
  }

  StatusReport status() {
    return new StatusReport(operator.config(), snapshot(operator, time));
  }

  static ClusterSnapshot snapshot(Elections client, VirtualTime time) {
    InstantSource now = () -> Instant.ofEpochMilli(client.wallMillis());
    SnapshotReader reader =
        new SnapshotReader(
            client,
            SnapshotReader.Calls.PLAIN,
            8,
            now.withZone(ZoneOffset.UTC),
            time.time()::nanoTime);
    List<String> names = List.of("ledger");
    var read =
        reader
            .readAll(names)
            .thenCompose(records ->
                reader
                    .sessions(records.nodes(), records::addDamaged)
                    .thenApply(sessions -> records.toSnapshot(names, sessions, now.instant())))
            .toCompletableFuture();
    assertThat(time.runUntil(read::isDone, Duration.ofSeconds(5))).isTrue();
    return read.join();
  }

  @Override
  public void close() {
    store.close();
  }

  private void start(String name) {
    Node node = new Node(name);
    running.put(name, node);
    ElectionService.builder(node.elections)
        .environment(node.machine)
        .candidate(
            "ledger",
            Candidacy.plain().withPriority(name.equals("big") ? 10 : 0).withFailback(FAILBACK))
        .contender("ledger", node)
        .extension(new ElectionMetrics(node.registry))
        .build()
        .start();
  }

  private final class Node implements Contender {
    private final Machine machine = new Machine(time, timers);
    private final PrometheusMeterRegistry registry =
        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Elections elections;
    private boolean works;

    Node(String name) {
      Timing timing = Timing.ofLease(SimulatedStore.LEASE);
      elections =
          Elections.open(
              ElectionsConfig.builder().node(name).provider(store).timing(timing).build(), machine);
    }

    @Override
    public void granted(Leadership leadership) {
      switch (faults.getOrDefault(elections.node(), Fault.NONE)) {
        case NONE -> works = true;
        case START_FAILS -> throw new IllegalStateException(ERROR);
        case SLOW_START_FAILS -> {
          time.advance(Duration.ofSeconds(30));
          throw new IllegalStateException(ERROR);
        }
        case WORK_DIES -> workFor(Duration.ofSeconds(20), leadership);
        case WORK_DIES_LATE -> workFor(Duration.ofSeconds(90), leadership);
        case PROCESS_DIES -> {
          kill();
          timers.schedule(Duration.ofSeconds(12), () -> start(elections.node()));
        }
      }
    }

    private void workFor(Duration duration, Leadership leadership) {
      works = true;
      timers.schedule(
          duration,
          () ->
              Internals.election(elections, "ledger")
                  .orElseThrow()
                  .fail(leadership.token(), ERROR));
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      works = false;
    }

    void kill() {
      machine.freeze(Duration.ofDays(1));
      running.remove(elections.node());
    }
  }
}

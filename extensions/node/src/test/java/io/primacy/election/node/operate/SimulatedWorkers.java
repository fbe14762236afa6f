package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.service.metrics.ElectionMetrics;
import io.primacy.election.service.metrics.ShardMetrics;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The workers of a shard group, with a health check and metrics, in virtual time. */
final class SimulatedWorkers implements AutoCloseable {

  /** The election that {@link SimulatedPair#snapshot} reads. */
  static final String GROUP = "ledger";

  static final int SHARDS = 12;
  static final List<String> THREE = List.of("n1", "n2", "n3");

  private record Worker(Elections elections, Shards shards, PrometheusMeterRegistry registry) {}

  private final VirtualTime time = VirtualTime.seeded(3);
  final SimulatedStore store = SimulatedStore.in(time);
  final Set<String> failsCheck = new HashSet<>();

  /** By shard. */
  final Map<String, OwnedShard> running = new TreeMap<>();

  /** Tests a node and a shard. */
  BiPredicate<String, String> failsStart = (node, shard) -> false;

  Consumer<OwnedShard> whileStopping = owned -> {};
  Set<String> checkedElections = Set.of();
  ShardGroup group = ShardGroup.numbered(GROUP, SHARDS);
  int starts;

  /** The check also fails on whichever node runs this shard. */
  String busyShard = "none";

  private final Elections operator = store.elections("operator");
  private final Map<String, Worker> workers = new TreeMap<>();
  private Consumer<OwnedShard> afterStart = owned -> {};

  /** Starts nodes, and waits until the quiet period is over. */
  void settle(List<String> nodes) {
    nodes.forEach(this::start);
    time.advance(Duration.ofMillis(91_300)); // So that no observation coincides with a timer.
    starts = 0;
  }

  void start(String node) {
    Elections elections = store.elections(node);
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    registry.config().commonTags("namespace", elections.config().namespace(), "node", node);
    HealthCheck check =
        limit ->
            failsCheck.contains(node) || owner(busyShard).equals(Optional.of(node))
                ? HealthCheck.Result.unhealthy("no login")
                : HealthCheck.Result.healthy("logged in");
    ElectionService.Builder builder =
        ElectionService.builder(elections)
            .environment(time)
            .healthCheck(new NamedCheck("data", checkedElections, Schedule.DEFAULT, check))
            .extension(new ElectionMetrics(registry));
    checkedElections.forEach(election -> builder.candidate(election, Candidacy.plain()));
    builder.build().start();
    Shards shards = elections.shards(group, shard -> work(node));
    new ShardMetrics(shards).bindTo(registry);
    workers.put(node, new Worker(elections, shards, registry));
  }

  private ShardWorker work(String node) {
    return new ShardWorker() {
      @Override
      public void granted(OwnedShard owned) {
        if (failsStart.test(node, owned.shard())) {
          throw new IllegalStateException("no such table");
        }
        starts++;
        running.put(owned.shard(), owned);
        afterStart.accept(owned);
      }

      @Override
      public void revoked(OwnedShard owned, EndReason reason) {
        running.remove(owned.shard(), owned);
        whileStopping.accept(owned);
      }
    };
  }

  void stop(String node) {
    var closed = workers.remove(node).elections().closeAsync().toCompletableFuture();
    assertThat(time.runUntil(closed::isDone, Duration.ofMinutes(2))).isTrue();
  }

  /** Kills the running work that could not start again. */
  void breakWork(BiPredicate<String, String> where) {
    failsStart = where;
    workers.forEach((node, worker) ->
        worker.shards().owned().stream()
            .filter(shard -> where.test(node, shard))
            .forEach(shard -> running.get(shard).fail(new IllegalStateException("no such table"))));
  }

  /** From now on, a shard starts well on every node, but its work fails after this time. */
  void timeOut(String shard, Duration limit) {
    EventLoop timers = time.newLoop("timeouts");
    afterStart =
        owned -> {
          if (owned.shard().equals(shard)) {
            timers.schedule(limit, () -> owned.fail(new IllegalStateException("read timed out")));
          }
        };
    afterStart.accept(running.get(shard));
  }

  void repair() {
    afterStart = owned -> {};
    failsCheck.clear();
    failsStart = (node, shard) -> false;
  }

  ShardDrain drain(String node) {
    ShardDrain drain = ShardDrain.of(node, snapshot().views(), millis());
    operator
        .operations()
        .set(GROUP, Directive.drain(node, new Actor("operator", "a test"), millis()));
    return drain;
  }

  void pause(String shard, Optional<String> node) {
    operator
        .operations()
        .set(
            GROUP + "." + shard,
            Directive.pause(
                node, Duration.ofMinutes(1), new Actor("operator", "a test"), millis()));
    pass(1);
  }

  long millis() {
    return operator.wallMillis();
  }

  void pass(int seconds) {
    time.advance(Duration.ofSeconds(seconds));
  }

  void advanceTo(long millis) {
    time.advance(Duration.ofMillis(Math.max(0, millis - millis())));
  }

  Optional<String> owner(String shard) {
    return workers.keySet().stream()
        .filter(node -> workers.get(node).shards().owned().contains(shard))
        .findFirst();
  }

  /** How many shards each node runs. */
  List<Integer> owned() {
    return workers.values().stream().map(each -> each.shards().owned().size()).toList();
  }

  List<Integer> planned() {
    return workers.values().stream().map(each -> each.shards().planned().size()).toList();
  }

  ClusterSnapshot snapshot() {
    return SimulatedPair.snapshot(operator, time);
  }

  List<Finding> doctor() {
    ClusterSnapshot snapshot = snapshot();
    return Stream.concat(
            ElectionDiagnosis.findings(snapshot.elections().get(0)).stream(),
            ShardDiagnosis.findings(snapshot).stream())
        .toList();
  }

  /** The reasons for which stop-check refuses. */
  List<String> refusals(String node) {
    ClusterSnapshot snapshot = snapshot();
    return StopCheckCommand.check(snapshot.elections(), snapshot.shardGroups(), node).stream()
        .filter(finding -> !finding.harmless())
        .map(StopCheckCommand.StopVerdict::sentence)
        .toList();
  }

  /** The values of the running nodes, by series. */
  Map<String, String> scrape() {
    return workers.values().stream()
        .flatMap(each -> each.registry().scrape().lines())
        .filter(line -> line.startsWith("primacy_"))
        .map(line -> line.split(" ", 2))
        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
  }

  @Override
  public void close() {
    store.close();
  }
}

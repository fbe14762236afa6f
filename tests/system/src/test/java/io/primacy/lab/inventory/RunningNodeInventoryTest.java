package io.primacy.lab.inventory;

import static io.primacy.testing.Await.await;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.HeldLock;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.node.Commands;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.metrics.ManagedBeans;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.LifecycleState.Phase;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.metrics.ElectionMetrics;
import io.primacy.election.service.metrics.ShardMetrics;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.lang.management.ManagementFactory;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** Compares the output of running nodes with the inventory of what users can depend on. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("service")
class RunningNodeInventoryTest {

  private static final List<String> PATHS =
      List.of(
          "/",
          "/leader",
          "/leader/ledger",
          "/leader?election=ledger",
          "/leader/unknown",
          "/active",
          "/standby",
          "/ready",
          "/healthy",
          "/live",
          "/status",
          "/metrics",
          "/unknown");

  private static final Pattern METRIC = Pattern.compile("(?m)^(primacy_\\w+)(\\{.*})? \\S+$");
  private static final Pattern LOG_LINE = Pattern.compile("(?m)^\\S+ \\w+ +(primacy\\.\\w+) (.*)$");

  private final TwoNodes nodes;
  private final JsonFields outputs = new JsonFields();
  private final JsonFields answers = new JsonFields();
  private final Set<Entry> statuses = new TreeSet<>();
  private final Set<Entry> monitoring = new TreeSet<>();

  RunningNodeInventoryTest(@TempDir Path directory) {
    nodes = new TwoNodes(directory);
  }

  /** Changes the elections with each command, so that no list in an answer is empty. */
  @BeforeAll
  @Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void observe() throws Exception {
    nodes.start();
    change("drill", "ledger", "--hold", "1", "--yes");
    change("handover", "ledger", "n2", "--yes");
    change("step-down", "ledger", "--cool-down", "1", "--yes");
    change("drain", "n2", "--yes");
    change("undrain", "n2");
    change("prefer", "ledger", "n1");
    change("prefer", "ledger", "--none");
    change("priority", "ledger", "n1", "5");
    nodes.await("n2", "/standby", answer -> answer.statusCode() == 200);
    requestAll();
    change("pause", "ledger", "--for", "1h", "--yes");
    nodes.await("n1", "/cluster", answer -> answer.body().contains("\"pause\""));
    requestAll();
    readAll();
    change("resume", "ledger");
    change("fence", "n2", "--yes");
    for (String node : TwoNodes.NAMES) {
      addMetrics(nodes.get(node, "/metrics").body(), monitoring);
      addLogs(nodes.log(node), monitoring);
    }
    observeLocks();
    addMetrics(metricsOfShards(), monitoring);
    addManagedBeans(monitoring);
    answers.add("GET /actuator/primacy", SpringEndpoint.answer());
  }

  @AfterAll
  void stop() throws InterruptedException {
    nodes.stop();
  }

  @Test
  void commandOutputMatchesTheInventory() throws Exception {
    InventoryCheck.check(Inventory.OUTPUT, outputs.entries());
  }

  @Test
  void httpResponsesMatchTheInventory() throws Exception {
    Set<Entry> build = new TreeSet<>(statuses);
    build.addAll(answers.entries());
    InventoryCheck.check(Inventory.HTTP, build);
  }

  @Test
  void metricsManagedBeansAndLogsMatchTheInventory() throws Exception {
    InventoryCheck.check(Inventory.MONITORING, monitoring);
  }

  private void change(String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--reason", "test", "--by", "test"));
    read(all.toArray(String[]::new));
  }

  private void read(String... words) {
    outputs.add("primacy " + words[0], nodes.command(words));
  }

  private void readAll() {
    read("status");
    read("history", "ledger");
    read("explain", "ledger");
    read("stop-check");
    read("doctor");
    read("watch", "--for", "1");
    outputs.add("primacy backends", Commands.run("backends", "--json").out());
    outputs.add("any command that fails", nodes.command("history", "unknown"));
  }

  private void observeLocks() throws Exception {
    Duration wait = Duration.ofMinutes(5);
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    try (Elections waiter = nodes.join("waiter");
        Elections holder = nodes.join("holder");
        ElectionMetrics metrics = new ElectionMetrics(registry)) {
      LifecycleState state =
          new LifecycleState(Phase.STANDBY, OptionalLong.empty(), Instant.EPOCH, "why");
      metrics.open(new NodeStatus(holder, List.of(), name -> state, List::of));
      HeldLock held = holder.locks("coins").tryLock(Set.of("a"), "flow", wait).orElseThrow();
      var next = waiter.locks("coins").tryLockAsync(Set.of("a"), "flow", wait);
      await("a node waits").until(() -> nodes.command("locks", "coins").contains("\"waiter\""));
      read("locks");
      read("locks", "coins");
      addMetrics(registry.scrape(), monitoring);
      held.close();
      next.toCompletableFuture().get().orElseThrow().close();
    }
  }

  private void requestAll() throws Exception {
    for (String node : TwoNodes.NAMES) {
      for (String path : PATHS) {
        answers.add("GET " + path, request(node, path));
      }
      // Its status has the same fields as the output of the command.
      ObjectNode cluster = (ObjectNode) Json.parse(request(node, "/cluster")).orElseThrow();
      cluster.replace("status", cluster.path("status").path("namespace"));
      answers.add("GET /cluster", Json.toLine(cluster));
    }
  }

  private String request(String node, String path) throws Exception {
    HttpResponse<String> answer = nodes.get(node, path);
    String type = answer.headers().firstValue("Content-Type").orElse("without a type");
    statuses.add(new Entry("GET " + path, answer.statusCode() + " " + type));
    return answer.body();
  }

  private static void addMetrics(String text, Set<Entry> entries) {
    METRIC
        .matcher(text)
        .results()
        .forEach(metric -> {
          String labels = metric.group(2) == null ? "" : metric.group(2);
          String names = labels.replaceAll("=\"(?:[^\"\\\\]|\\\\.)*\"", "");
          entries.add(new Entry("metrics", metric.group(1) + names));
        });
  }

  /* Lines without their values, for example: election= node= token= from= to= reason="" */
  private static void addLogs(String text, Set<Entry> entries) {
    LOG_LINE
        .matcher(text)
        .results()
        .forEach(line -> {
          String message =
              line.group(2)
                  .replaceAll(
                      "^Store \\w+ \\(.*?\\), node [^,]+, lease .*",
                      "Store STORE, node NODE, lease LEASE")
                  .replaceAll("\\d[\\d.]*", "N")
                  .replaceAll("/\\w+/\\w+", "/KIND/NAME")
                  .replaceAll("\"(?:[^\"\\\\]|\\\\.)*\"", "\"\"");
          entries.add(
              new Entry("logger " + line.group(1), message.replaceAll("=[^\"\\s]\\S*", "=")));
        });
  }

  private static void addManagedBeans(Set<Entry> entries) throws JMException {
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    LifecycleState state =
        new LifecycleState(Phase.STANDBY, OptionalLong.empty(), Instant.EPOCH, "why");
    ManagedBeans beans = new ManagedBeans();
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Elections elections = store.elections("n1")) {
      beans.open(new NodeStatus(elections, List.of("ledger"), name -> state, List::of));
      for (ObjectName name : server.queryNames(new ObjectName("io.primacy:*"), null)) {
        String section = "JMX " + name.toString().replaceAll("=(?!Node|Election)[^,]*", "=");
        for (MBeanAttributeInfo attribute : server.getMBeanInfo(name).getAttributes()) {
          String type = attribute.getType().replaceFirst(".*\\.", "");
          entries.add(new Entry(section, attribute.getName() + ": " + type));
        }
      }
    } finally {
      beans.close();
    }
  }

  /** Applications with shards can add these. */
  private static String metricsOfShards() {
    ShardWorker worker =
        new ShardWorker() {
          @Override
          public void granted(OwnedShard owned) {}

          @Override
          public void revoked(OwnedShard owned, EndReason reason) {}
        };
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Elections elections = store.elections("n1")) {
      new ShardMetrics(elections.shards(ShardGroup.numbered("flows", 1), shard -> worker))
          .bindTo(registry);
      return registry.scrape();
    }
  }
}

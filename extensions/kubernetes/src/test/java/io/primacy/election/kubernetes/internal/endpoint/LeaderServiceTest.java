package io.primacy.election.kubernetes.internal.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.kubernetes.KubernetesProvider;
import io.primacy.election.kubernetes.Stores;
import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.kubernetes.internal.leases.LeaseObject;
import io.primacy.election.kubernetes.internal.leases.RecordText.Session;
import io.primacy.election.kubernetes.internal.leases.RecordText.Term;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import io.primacy.kubernetes.KubernetesProcesses;
import io.primacy.kubernetes.KubernetesServer;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The examples, the standard fields of Leases and the Service for the leader, on a real API server
 * and with the Roles of the examples. The addresses of the pods are only stored, never contacted.
 */
@Tag("service")
@EnabledIf(
    value = "io.primacy.kubernetes.KubernetesServer#isInstalled",
    disabledReason = KubernetesServer.MISSING)
final class LeaderServiceTest {

  private static final Path EXAMPLES = Path.of("../../examples/kubernetes").toAbsolutePath();
  private static final String SLICE =
      "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/payments-leader";
  private static final String APPLY = "kubectl apply -f '" + EXAMPLES + "/leader-service.yaml'";

  @TempDir static Path directory;
  @AutoClose private static KubernetesProcesses processes;
  private static KubernetesServer server;

  @BeforeAll
  static void start() throws Exception {
    processes = KubernetesProcesses.started(directory);
    server = processes.server();
    Files.writeString(directory.resolve("node"), server.kubeconfig(server.address()));
    server.shell(APPLY);
  }

  @BeforeEach
  void replaceSlice() throws Exception {
    server.require("DELETE", SLICE, "");
    server.shell(APPLY);
  }

  private static ElectionsConfig config(String namespace, int pod, String slice) {
    return ElectionsConfig.builder()
        .namespace(namespace)
        .node("n" + pod)
        .provider(new KubernetesProvider())
        .lease(Duration.ofSeconds(60))
        .set("election.kubernetes.kubeconfig", directory.resolve("node").toString())
        .set("election.kubernetes.endpoint-slice", slice)
        .set("election.kubernetes.endpoint-election", "ledger")
        .set("election.kubernetes.pod-ip", "192.0.2." + pod)
        .build();
  }

  private static Elections node(int pod) {
    Elections node = Elections.open(config("nodes", pod, "payments-leader"));
    node.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
    return node;
  }

  private static ElectionBackend store(ElectionsConfig config) {
    return config.provider().open(config.backendContext(Environment.system()));
  }

  private static ElectionBackend storeThatChecksOften(String namespace) {
    ElectionsConfig config = config(namespace, 1, "payments-leader");
    return config
        .provider()
        .open(
            new BackendContext(
                namespace,
                "n1",
                config.settings(),
                Stores.PATIENCE,
                Duration.ofMillis(300),
                Environment.system()));
  }

  private static JsonNode get(String path) {
    try {
      return Json.MAPPER.readTree(server.require("GET", path, ""));
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static JsonNode spec(String record) {
    String leases = "/apis/coordination.k8s.io/v1/namespaces/default/leases/";
    return get(leases + LeaseObject.name("nodes/" + record)).path("spec");
  }

  private static String target() {
    return get(SLICE).at("/endpoints/0/addresses/0").asString("nobody");
  }

  private static void awaitTarget(int pod) {
    Stores.await("address of n" + pod).until(() -> target().equals("192.0.2." + pod));
  }

  private static void put(ElectionBackend store, RecordKey key, String lines) {
    long version =
        store.read(key).toCompletableFuture().join().map(StoredRecord::version).orElse(0L);
    byte[] value = ("primacy/1\n" + lines + "\n").getBytes(UTF_8);
    assertInstanceOf(
        WriteOutcome.Committed.class,
        store.write(key, version, value).toCompletableFuture().join());
  }

  private static void putSession(ElectionBackend store, int pod, String state) {
    put(store, new RecordKey("sessions", "n" + pod), "session incarnation=1 state=" + state);
  }

  private static void leadAndAwaitTarget(ElectionBackend store, int pod) {
    lead(store, pod);
    awaitTarget(pod);
  }

  private static void lead(ElectionBackend store, int pod) {
    putSession(store, pod, "open");
    put(store, Stores.LEDGER, "election epoch=%d\nholder node=n%<d incarnation=1".formatted(pod));
  }

  @Test
  void theServerAcceptsEveryExample() throws Exception {
    String output = server.shell("kubectl apply --dry-run=server -f '" + EXAMPLES + "'");

    assertEquals(3, output.lines().filter(line -> line.startsWith("deployment")).count(), output);
    assertThat(output.lines()).noneMatch(line -> line.startsWith("Warning"));
  }

  @Test
  void theServiceAndTheHolderFollowTheLeader() throws Exception {
    try (Elections first = node(1)) {
      awaitTarget(1);
      assertEquals(first.node(), spec("elections/ledger").path("holderIdentity").asString());
      assertTrue(spec("elections/ledger").has("acquireTime"));
      JsonNode session = spec("sessions/n1");
      assertEquals(Environment.system().process(), session.path("holderIdentity").asString());
      assertEquals(60, session.path("leaseDurationSeconds").asInt());
      assertTrue(session.has("renewTime"));
      server.shell(APPLY);
      assertEquals("192.0.2.1", target());

      try (Elections second = node(2)) {
        first.closeAsync().toCompletableFuture().join();
        awaitTarget(2);
        assertEquals(second.node(), spec("elections/ledger").path("holderIdentity").asString());
      }
    }

    assertEquals("nobody", target());
    assertEquals("{}", spec("elections/ledger").toString());
    assertEquals("{}", spec("sessions/n2").toString());
  }

  @Test
  void aNodeWarnsBeforeAndAfterAMoveEmptiesTheService() throws Exception {
    Duration limit = Duration.ofMinutes(1);
    try (Elections before = Elections.open(config("leaving", 1, "payments-leader"))) {
      before.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
      before.election("ledger").awaitLeadership(limit);
    }
    String kubeconfig = directory.resolve("node").toString();
    ElectionsConfig moving =
        ElectionsConfig.builder()
            .namespace("arriving")
            .node("n1")
            .provider(new KubernetesProvider())
            .set("election.kubernetes.kubeconfig", kubeconfig)
            .moveFrom(new KubernetesProvider())
            .set("election.move-from.namespace", "leaving")
            .set("election.move-from.kubernetes.kubeconfig", kubeconfig)
            .set("election.move-from.kubernetes.endpoint-slice", "payments-leader")
            .set("election.move-from.kubernetes.endpoint-election", "ledger")
            .set("election.move-from.kubernetes.pod-ip", "192.0.2.1")
            .build();

    try (LogCapture log =
            LogCapture.of(Level.WARNING, "io.primacy.election.kubernetes.LeaderEndpoint");
        Elections node = Elections.open(moving)) {
      node.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
      awaitTarget(1);
      Stores.await("first warning")
          .until(() -> log.contains("payments-leader will lose its address"));
      assertThat(log.contains("have left")).isFalse();

      node.operations()
          .move(new Actor("operator", "test"), false, moved -> {})
          .toCompletableFuture()
          .join();

      Stores.await("second warning").until(() -> log.contains("have left"));
      assertThat(log.messages()).filteredOn(line -> line.contains("will lose")).hasSize(1);
    }
  }

  @Test
  void aFormerLeaderCannotTakeTheServiceBack() throws Exception {
    Session first = new Session("n1", 1);
    String late =
        new EndpointRules("late/ledger", List.of("192.0.2.1"))
            .patchFor(get(SLICE), Optional.of(new Term(1, first)), Optional.of(first))
            .orElseThrow()
            .toString();
    try (ElectionBackend former = store(config("late", 1, "payments-leader"))) {
      leadAndAwaitTarget(former, 1);
      try (ElectionBackend next = store(config("late", 2, "payments-leader"))) {
        leadAndAwaitTarget(next, 2);
      }
      assertEquals(409, server.request("PATCH", SLICE, late).statusCode());

      // It has not read the election since, and the new slice has no token to compare with.
      replaceSlice();
      putSession(former, 1, "closed");
      putSession(former, 1, "open");
    }

    assertEquals("nobody", target());
  }

  @Test
  void theLeaderRepairsAReplacedSlice() throws Exception {
    try (ElectionBackend store = storeThatChecksOften("repair")) {
      leadAndAwaitTarget(store, 1);

      replaceSlice();

      awaitTarget(1);
    }
  }

  @Test
  void anElectionThatDoesNotExistIsReportedUntilItDoes() {
    try (ElectionBackend store = storeThatChecksOften("mistyped")) {
      putSession(store, 1, "open");

      Stores.await("warning")
          .until(() -> warnings(store).contains("election 'ledger' does not exist"));

      leadAndAwaitTarget(store, 1);
      Stores.await("end of the warning").until(() -> warnings(store).isEmpty());
    }
  }

  private static String warnings(ElectionBackend store) {
    return String.join(" ", store.warnings("n1").toCompletableFuture().join());
  }

  @Test
  void aMissingPermissionIsNamedAndDoesNotStopTheElection() {
    try (ElectionBackend store = store(config("refused", 1, "other"))) {
      lead(store, 1);

      Stores.await("warning")
          .until(() -> !store.warnings("n1").toCompletableFuture().join().isEmpty());

      String warning = store.warnings("n1").toCompletableFuture().join().get(0);
      assertThat(warning).contains("resourceNames: [other], verbs: [get, patch]");
      lead(store, 1);
    }
  }
}

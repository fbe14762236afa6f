package io.primacy.election.node.operate;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.HeldLock;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.Main;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.config.CommandConfig;
import io.primacy.election.node.config.HttpConfig;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.http.StatusPageServer;
import io.primacy.election.node.run.NodeCommand;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.election.tck.internal.wire.TcpProxy;
import io.primacy.testing.OwnThread;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Commands without the file of a node. The store is one voter in this process. */
@Tag("service")
@Timeout(300)
class UrlCommandsTest {

  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path directory;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private int port;
  private String url;

  @BeforeEach
  void choosePort() {
    port = FreePorts.inRows(1, 2).get(0);
    url = "raft://127.0.0.1:" + (port + 1);
  }

  @AfterEach
  void close() throws Exception {
    Collections.reverse(opened);
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void aUrlIsEnoughToFindAndChangeElections() throws Exception {
    openVoter();
    expect(1, "contains no elections", "status");
    expect(2, "contains no elections", "stop-check", "payments-1");
    Elections first = campaign("payments", "payments-1", "payments");
    first.election("payments").awaitLeadership(LIMIT);
    campaign("payments", "payments-2", "payments");
    expect(
        0, "is led by payments-2", "handover", "payments", "payments-2", "--reason", "t", "--yes");
    expect(2, "Name a NODE. There are: payments-1, payments-2.", "stop-check");
    expect(0, "Yes: payments-1 may be stopped", "stop-check", "payments-1");
    expect(0, "Nothing is wrong", "doctor");
    expect(2, "with --lease", "repair", "payments", "--reason", "t", "--yes");

    campaign("shop", "n1", "ledger").election("ledger").awaitLeadership(LIMIT);

    String all = expect(0, "payments led by payments-2", "status");
    assertThat(all).contains("namespace shop on raft").contains("ledger led by n1");
    assertThat(expect(0, "ledger led by n1", "status", "ledger")).doesNotContain("payments");
    expect(2, "Closest: ledger.", "status", "legder");
    expect(
        2, "several namespaces: payments, shop. Choose one with --namespace.", "history", "ledger");
    expect(0, "n1 (", "explain", "ledger", "-n", "shop");
  }

  @Test
  void adviceNamesTheNamespaceInASharedStore() throws Exception {
    openVoter();
    campaign("bank", "n1", "ledger").election("ledger").awaitLeadership(LIMIT);
    campaign("shop", "n1", "ledger").election("ledger").awaitLeadership(LIMIT);
    ElectionsConfig config = config("writer").namespace("shop").build();
    ElectionBackend store = config.provider().open(config.backendContext(Environment.system()));
    opened.add(store);
    for (RecordKey key :
        List.of(new RecordKey("elections", "books"), new RecordKey("locks", "coins.3"))) {
      await(key + " is damaged")
          .ignoreExceptions()
          .until(() -> {
            store.write(key, 0, new byte[] {'?'}).toCompletableFuture().get();
            return store.read(key).toCompletableFuture().get().isPresent();
          });
    }

    String repair = "'primacy repair books --reason damaged-record -n shop'";
    expect(1, repair, "status");
    expect(1, repair, "status", "--json");
    expect(1, repair, "explain", "books", "-n", "shop");
    expect(1, repair, "history", "books", "-n", "shop", "--json");
    expect(1, "coins.3 --reason damaged-record -n shop'", "locks", "coins");
  }

  @Test
  void locksAreShownInANamespaceWithoutElections() throws Exception {
    openVoter();
    expect(1, "contains no locks", "locks");
    campaign("shop", "n1", "ledger");
    String key = "@|red coin|@ %s\u001b";
    HeldLock held = bank("n1").locks("coins").tryLock(Set.of(key), "flow 1", LIMIT).orElseThrow();
    var waiting = bank("n2").locks("coins").tryLockAsync(Set.of(key), "flow 2", LIMIT.plus(LIMIT));
    opened.add(() -> waiting.toCompletableFuture().get().orElseThrow().close());
    opened.add(held);

    await("n2 waits").until(() -> expect(0, "1 key", "locks", "coins").contains("1 waiter"));
    assertThat(expect(0, "@|red coin|@ %s? holds n1", "locks", "coins"))
        .contains("%s? waits n2", "flow 1", "flow 2");
    JsonNode json = Json.parse(expect(0, "", "locks", "coins", "--json")).orElseThrow();
    assertEquals(key, json.at("/keys/0/key").asString());
    assertEquals(held.token(key).value(), json.at("/keys/0/holder/token").asLong());
    assertEquals("flow 2", json.at("/keys/0/waiters/0/owner").asString());
    expect(0, "{\"namespace\":\"bank\",\"sets\":[\"coins\"]}", "locks", "--json");
    expect(0, "No lock has been requested in namespace 'shop'.", "locks", "-n", "shop");
    expect(2, "never been used in namespace 'bank'. Closest: coins.", "locks", "coin");
    expect(2, "a/b", "locks", "a/b");
  }

  @Test
  void workersThatUseOnlyLocksAreKnown() throws Exception {
    openVoter();
    bank("n1").locks("coins").tryLock(Set.of("coin"), "flow 1", LIMIT).orElseThrow().close();

    expect(0, "n1 uses only locks", "stop-check", "n1");
    expect(0, "\"elections\":[]", "stop-check", "n1", "--json");
    expect(2, "Closest: n1.", "stop-check", "n7");
    expect(2, "Closest: bank.", "stop-check", "n1", "-n", "banks");
    String onlyLocks = "its nodes use only locks";
    expect(0, onlyLocks, "doctor");
    expect(1, onlyLocks, "status");
    for (String line :
        List.of("watch", "history x", "drain n1 --reason t", "pause --all --for 1m --reason t")) {
      expect(2, onlyLocks, (line + " -n bank").split(" "));
    }
    expect(1, "can be read", "repair", "--session", "n1", "--lease", "1m", "--reason", "t");
    expect(0, "n1: session closed", "fence", "n1", "--reason", "t", "--yes");

    campaign("shop", "till", "ledger").election("ledger").awaitLeadership(LIMIT);
    expect(0, "leads ledger", "explain", "ledger");
    expect(2, "add --namespace bank", "stop-check", "n1");
  }

  @Test
  void anApplicationsFileDoesNotHideItsShards() throws Exception {
    openVoter();
    Elections n1 = campaign("bank", "n1", "ledger");
    n1.election("ledger").awaitLeadership(LIMIT);
    Shards customers = runShards(campaign("bank", "n2", "ledger"), "customers");
    runShards(bank("stranger"), "parcels").close();
    String file = file("node = n1, namespace = bank", "ledger");

    assertThat(expect(0, "led by n1", "status", "-c", file)).doesNotContain("Warning");
    expect(
        0, "n2 keeps its shards of customers", "drain", "n2", "--reason", "t", "--yes", "-c", file);
    assertThat(expect(0, "2 shards: n2 2", "status", "customers", "-c", file))
        .doesNotContain("drained");
    expect(0, "leads customers.1", "explain", "customers.1", "-c", file);
    expect(2, "is not in this configuration", "explain", "customers.2", "-c", file);

    customers.close();
    Answer status = Commands.run("status", "--json", "--wait", "1m", "-c", file);
    assertThat(status.code()).isZero();
    assertThat(status.out()).doesNotContain("customers");
    assertThat(status.err()).contains("shards of customers").doesNotContain("parcels");
    assertThat(expect(1, "bad shards of customers: 2 of 2 have no owner", "doctor", "-c", file))
        .doesNotContain("parcels");

    expect(0, "customers: n2 is drained", "drain", "n2", "--reason", "t", "--yes");
    expect(0, "n2 stays drained in customers", "undrain", "n2", "--reason", "t", "-c", file);
    expect(0, "is retired", "retire", "customers", "--reason", "t", "-c", file);
    assertThat(expect(0, "led by n1", "status", "-c", file)).doesNotContain("Warning");
  }

  @Test
  void anElectionThatIsNamedLikeAShardIsShownCheckedAndDrained() throws Exception {
    openVoter();
    Elections n1 = campaign("bank", "n1", "orders.cleanup");
    n1.election("orders.cleanup").awaitLeadership(LIMIT);
    runShards(bank("worker"), "orders");

    assertThat(expect(0, "orders.cleanup led by n1", "status")).doesNotContain("orders.0 ");
    expect(1, "orders.cleanup: would have no leader", "stop-check", "n1");

    Elections n2 = campaign("bank", "n2", "orders.cleanup");
    expect(0, "n1 leads no election", "drain", "n1", "--reason", "t", "--yes");
    assertThat(n1.election("orders.cleanup").leadership()).isEmpty();
    n2.election("orders.cleanup").awaitLeadership(LIMIT);
  }

  @Test
  void aRemovedShardIsNoElectionWithoutALeader() throws Exception {
    openVoter();
    // This leaves the same record as a shard that is no longer in its group.
    try (Elections former = campaign("bank", "n1", "orders.removed")) {
      former.election("orders.removed").awaitLeadership(LIMIT);
      // Unlike this election, a shard is never in the list of elections.
      ElectionBackend store = Internals.administration(former).rawBackends().store();
      RecordKey list = new RecordKey("lists", "elections");
      long version =
          await("the election is listed")
              .until(() -> store.read(list).toCompletableFuture().join(), Optional::isPresent)
              .orElseThrow()
              .version();
      store.write(list, version, new byte[0]).toCompletableFuture().join();
    }
    runShards(bank("worker"), "orders");

    assertThat(expect(0, "shards of orders", "status")).doesNotContain("orders.removed");
  }

  @Test
  void aShardIsFoundAmongSeveralNamespaces() throws Exception {
    openVoter();
    runShards(bank("worker"), "orders");
    campaign("shop", "n1", "ledger").election("ledger").awaitLeadership(LIMIT);

    expect(0, "orders.1 led by worker", "status", "orders.1");
    expect(2, "never been seen", "status", "orders.9");
  }

  @Test
  void aDrainFailsIfTheSuccessorStopsMeanwhile() throws Exception {
    openVoter();
    Elections standby = bank("n2");
    leadLedger("n1", standby::close);
    joinLedger(standby);

    expect(1, "n1 is drained, and no node leads ledger", "drain", "n1", "--reason", "t", "--yes");
    expect(0, "Warning: No live node leads ledger", "drain", "n1", "--reason", "t", "--yes");
  }

  @Test
  void aDrainFailsIfTheSuccessorNeverTakesOver() throws Exception {
    openVoter();
    TcpProxy link = new TcpProxy(port + 1);
    opened.add(link);
    // Its session stays open, as after a crash, so the leader still hands over to it.
    Elections standby =
        Elections.open(
            config("n2")
                .namespace("bank")
                .lease(Duration.ofSeconds(3))
                .set("election.raft.connect", link.connect())
                .build());
    opened.add(standby);
    leadLedger("n1", link::dropAll);
    joinLedger(standby);
    LongSupplier renewals = link.countRequests("sessions/n2".getBytes(StandardCharsets.UTF_8));
    await("n1 can have seen that n2 is alive").until(() -> renewals.getAsLong() >= 3);

    expect(1, "n1 is drained, and no node leads ledger", "drain", "n1", "--reason", "t", "--yes");
    link.heal();
  }

  @Test
  void aDrainIgnoresAnotherServiceThatStopsMeanwhile() throws Exception {
    openVoter();
    Elections other = campaign("bank", "r1", "reports");
    other.election("reports").awaitLeadership(LIMIT);
    leadLedger("n1", other::close);
    joinLedger(bank("n2"));

    expect(0, "n1 leads no election", "drain", "n1", "--reason", "t", "--yes");
  }

  /** Starts a leader whose handover waits for an action. */
  private void leadLedger(String name, Runnable duringHandover) throws Exception {
    LeaderElection leader = bank(name).election("ledger");
    leader.campaign(
        Candidacy.plain(),
        new Contender() {
          @Override
          public void granted(Leadership leadership) {}

          @Override
          public void revoked(Leadership leadership, EndReason reason) {
            CompletableFuture.runAsync(duringHandover, OwnThread::start).join();
          }
        });
    leader.awaitLeadership(LIMIT);
  }

  private static void joinLedger(Elections node) {
    node.election("ledger")
        .campaign(Candidacy.plain(), Contender.withoutWork())
        .toCompletableFuture()
        .join();
  }

  private static Shards runShards(Elections node, String group) {
    ShardWorker idle =
        new ShardWorker() {
          @Override
          public void granted(OwnedShard owned) {}

          @Override
          public void revoked(OwnedShard owned, EndReason reason) {}
        };
    Shards shards =
        node.shards(
            ShardGroup.numbered(group, 2).withRebalanceAfter(Duration.ofSeconds(1)), shard -> idle);
    await(group + " runs").until(() -> shards.owned().size() == 2);
    return shards;
  }

  @Test
  void damagedRecordsOfLocksAreRepairedInAnyOrder() throws Exception {
    openVoter();
    ElectionsConfig config = config("writer").namespace("bank").build();
    ElectionBackend store = config.provider().open(config.backendContext(Environment.system()));
    opened.add(store);
    for (String record : List.of("coins.3", "coins.17")) {
      RecordKey key = new RecordKey("locks", record);
      await(record + " is damaged")
          .ignoreExceptions()
          .until(() -> {
            store.write(key, 0, new byte[] {'?'}).toCompletableFuture().get();
            return store.read(key).toCompletableFuture().get().isPresent();
          });
    }
    expect(1, "'primacy repair --locks coins.3 --reason damaged-record'", "locks", "coins");

    repair(2, "a number from 0 to 63", "coins");
    repair(1, "locks/coins.4 is not damaged", "coins.4");
    repair(0, "locks/coins.17 is replaced. Its keys can be locked again.", "coins.17");
    repair(0, "locks/coins.3 is replaced.", "coins.3");

    assertEquals("?", Files.readString(directory.resolve("coins.17")));
    expect(0, "coins: no key is locked.", "locks", "coins");
  }

  private void repair(int code, String text, String record) throws IOException {
    String config = file("node = n9, namespace = bank, timing.lease = 2s", "ledger");
    String saved = directory.resolve(record).toString();
    expect(
        code,
        text,
        "repair",
        "--locks",
        record,
        "--save",
        saved,
        "--reason",
        "t",
        "--yes",
        "-c",
        config);
  }

  private Elections bank(String name) {
    Elections node = Elections.open(config(name).namespace("bank").lease(LIMIT).build());
    opened.add(node);
    return node;
  }

  @Test
  void onlyAnElectionThatIsInUseOrNamedNeedsALeader() throws Exception {
    openVoter();
    Elections node = campaign("shop", "n1", "payments");
    node.election("payments").awaitLeadership(LIMIT);
    expect(0, "paused", "pause", "paymnts", "--for", "1m", "--reason", "t", "--yes");
    expect(0, "paused", "pause", "orders", "-n", "shpo", "--for", "1m", "--reason", "t", "--yes");
    expect(0, "paymnts unused", "status");
    expect(1, "paymnts no leader", "status", "paymnts");
    expect(1, "it has live candidates: n1", "retire", "payments", "--reason", "t");
    expect(2, "Closest: payments", "retire", "paymentss", "--reason", "t");

    node.close();
    expect(1, "'primacy retire payments --reason unused'", "doctor");
    expect(0, "payments is retired", "retire", "payments", "--reason", "replaced");
    expect(0, "payments retired by", "status");
    expect(0, "Nothing is wrong", "doctor");
    expect(1, "payments no leader", "status", "-c", file("namespace = shop", "payments"));
  }

  @Test
  void aMistypedNameIsNeverConfirmed() throws Exception {
    openVoter();
    campaign("payments", "n1", "payments").election("payments").awaitLeadership(LIMIT);
    String namespace =
        "Namespace 'payment' has never been seen: no node has run in it. Closest: payments.";
    String copy = file("node = n1, namespace = payment", "payments");

    expect(0, "Warning: " + namespace, "drain", "--reason", "t", "--yes", "-c", copy);
    expect(
        0,
        "Warning: " + namespace,
        "pause",
        "payments",
        "--for",
        "1m",
        "--reason",
        "t",
        "--yes",
        "-c",
        copy);
    expect(2, namespace, "stop-check", "-c", copy);
    expect(2, namespace, "fence", "n1", "--reason", "t", "--yes", "-c", copy);
    expect(
        2,
        "never been seen. Closest: n1.",
        "stop-check",
        "-c",
        file("node = n7, namespace = payments", "payments"));
    expect(
        1,
        "payments: would have no leader",
        "stop-check",
        "-c",
        file("node = n1, namespace = payments", "payment"));
    expect(
        0,
        "never been seen. Closest: n1.",
        "drain",
        "n7",
        "-n",
        "payments",
        "--reason",
        "t",
        "--yes");
  }

  @Test
  void aSuccessorThatDoesNoWorkIsNeverConfirmed() throws Exception {
    openVoter();
    campaign("payments", "n1", "payments", NodeCommand.EXEC.mark(Candidacy.plain()))
        .election("payments")
        .awaitLeadership(LIMIT);
    campaign("payments", "idle", "payments", NodeCommand.RUN.mark(Candidacy.plain()));
    String problem = "nobody would work, because idle would follow n1";

    expect(1, problem, "stop-check", "n1");
    expect(0, "Yes: idle may be stopped", "stop-check", "idle");
    // Without a confirmation, these commands only say what would happen.
    expect(2, problem, "step-down", "payments", "--reason", "t", "--json");
    expect(2, problem, "handover", "payments", "idle", "--reason", "t", "--json");
    expect(2, problem, "drill", "payments", "--reason", "t", "--json");
    expect(2, problem, "drain", "n1", "--reason", "t", "--json");
  }

  @Test
  void watchEndsWhenNobodyReadsItsOutput() throws Exception {
    openVoter();
    campaign("payments", "n1", "payments").election("payments").awaitLeadership(LIMIT);
    String[] line = {"watch", "--wait", "1m", "--for", "1m", "--url", url};
    PrintWriter closed = new PrintWriter(new PipedWriter());

    assertEquals(73, Main.commandLine(line).setOut(closed).setErr(closed).execute(line));
  }

  @Test
  void theStatusPageNeedsNoCandidate() throws Exception {
    openVoter();
    Elections node = campaign("payments", "n1", "payments");
    node.election("payments").awaitLeadership(LIMIT);
    int http = FreePorts.inRows(1, 1).get(0);
    CommandConfig config = new StoreOptions().read(Map.of("PRIMACY_URL", url));

    try (NamespaceConnection operator = Namespaces.find(config, LIMIT).openSingle()) {
      opened.add(
          StatusPageServer.open(
              new HttpConfig("127.0.0.1", http),
              operator.elections(),
              List.of(),
              operator.catalog()::listAgain));
      HttpClient client = HttpClient.newHttpClient();
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http + "/cluster")).build();
      JsonNode election =
          await()
              .until(
                  () ->
                      Json.parse(client.send(request, BodyHandlers.ofString()).body())
                          .orElseThrow()
                          .at("/status/elections/0"),
                  found -> !found.isMissingNode());

      assertEquals("n1", election.at("/leader/node").asString());
      assertEquals(1, election.path("candidates").size());
    }
  }

  @Test
  void watchReportsADeadLeaderAndAStoreThatHasStopped() throws Exception {
    ElectionBackend voter = openVoter();
    Elections node = campaign("payments", "n1", "payments");
    node.election("payments").awaitLeadership(LIMIT);
    String[] line = {
      "watch", "--wait", "60", "-c", file("namespace = payments, timing.lease = 2s", "payments")
    };
    PipedWriter out = new PipedWriter();
    BufferedReader printed = new BufferedReader(new PipedReader(out, 1 << 16));
    Thread watch =
        new Thread(() ->
            Main.commandLine(line)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(line));
    watch.start();
    opened.add(watch::interrupt);
    readUntil(printed, "led by n1");

    voter.close();
    readUntil(printed, "leader unknown");
    node.close(); // Without the store, its records stay as after a crash.
    openVoter();
    readUntil(printed, "no leader, n1 is gone");
  }

  private static void readUntil(BufferedReader printed, String text) throws IOException {
    while (!printed.readLine().contains(text)) {}
  }

  @Test
  void aLongWaitOutlastsTheLimitOfAnOperation() throws Exception {
    String impatient = file("timing { lease = 1s, call-timeout = 200ms }", "ledger");
    CompletableFuture<?> later =
        CompletableFuture.runAsync(
            this::openVoter, CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS));

    expect(1, "ledger no record", "status", "-c", impatient);

    later.join();
  }

  /** Runs a command, by default with the URL. Returns what it printed, on one line. */
  private String expect(int code, String text, String... command) {
    List<String> line = new ArrayList<>(List.of(command));
    line.addAll(
        line.contains("-c") ? List.of("--wait", "1m") : List.of("--wait", "1m", "--url", url));
    Answer answer = Commands.run(line.toArray(String[]::new));
    String printed = (answer.out() + answer.err()).replaceAll("\\s+", " ");
    assertEquals(code, answer.code(), printed);
    assertThat(printed).contains(text);
    return printed;
  }

  private String file(String settings, String election) throws IOException {
    String text =
        """
        primacy.election { %s, provider = raft, raft.connect = "127.0.0.1:%d" }
        primacy.elections = [ { name = %s } ]
        """;
    return Files.writeString(
            Files.createTempFile(directory, "command", ".conf"),
            text.formatted(settings, port + 1, election))
        .toString();
  }

  private ElectionsConfig.Builder config(String node) {
    return ElectionsConfig.builder()
        .node(node)
        .provider(InstalledBackends.providers().get("raft"))
        .set("election.raft.members", "w=127.0.0.1:" + port);
  }

  private ElectionBackend openVoter() {
    ElectionsConfig config =
        config("w").set("election.raft.log-dir", directory.resolve("log").toString()).build();
    ElectionBackend voter = config.provider().open(config.backendContext(Environment.system()));
    opened.add(voter);
    return voter;
  }

  private Elections campaign(String namespace, String name, String election) {
    return campaign(namespace, name, election, Candidacy.plain());
  }

  private Elections campaign(String namespace, String name, String election, Candidacy candidacy) {
    Elections node = Elections.open(config(name).namespace(namespace).build());
    opened.add(node);
    node.election(election)
        .campaign(candidacy, Contender.withoutWork())
        .toCompletableFuture()
        .join();
    return node;
  }
}

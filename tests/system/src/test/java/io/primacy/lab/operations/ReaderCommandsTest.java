package io.primacy.lab.operations;

import static io.primacy.testing.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.ZooKeeperStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How commands log in to ZooKeeper, also with an identity that can only read the records. */
@Tag("service")
class ReaderCommandsTest {

  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Long enough that no node loses its leadership on a busy machine. */
  private static final Timing NODE_TIMING = Timing.ofLease(Duration.ofSeconds(30));

  private static final Timing COMMAND_TIMING = Timing.ofLease(Duration.ofSeconds(2));

  @TempDir Path directory;

  @Test
  void aReaderSeesTheLeaderAndCannotChangeIt() throws Exception {
    try (Cluster cluster = Cluster.in(directory)) {
      ClusterStore store = new ZooKeeperStore(1);
      store.start(cluster, NODE_TIMING, LIMIT);
      Path open = config("open", store, NODE_TIMING, "");
      Path node =
          config(
              "node",
              store,
              NODE_TIMING,
              "auth = \"primacy:secret\", acl = creator, readers = [\"" + digest() + "\"]");
      Path reader = config("reader", store, COMMAND_TIMING, "auth = \"monitor:hidden\"");
      try (Elections first = campaign(open)) {
        requireFound("bad store settings: Unsafe: Any ZooKeeper client can change /primacy/", open);
        assertThat(first.election("ledger").leadership()).isPresent();
      }
      try (Elections n1 = campaign(node)) {
        Leadership led = n1.election("ledger").leadership().orElseThrow();
        // The namespace is restricted now. The root, which others may share, is not.
        requireFound(
            "bad store settings: Unsafe: Any ZooKeeper client can change /primacy (", node);

        requireFound("good right to write", node);
        requireFound("bad right to write", reader);
        ElectionView left =
            n1.operations().election("doctor").toCompletableFuture().get(120, TimeUnit.SECONDS);
        assertFalse(left.exists(), "doctor left a record in the store");

        requireLed(led, reader);
        for (String look : List.of("history ledger", "explain ledger", "watch --for 1")) {
          Answer seen = run(reader, look.split(" "));
          assertEquals(0, seen.code(), look + ": " + seen.out() + seen.err());
        }
        Answer stop = run(reader, "stop-check", "n1");
        assertThat(stop.out()).as(stop.out() + stop.err()).contains("ledger");

        String[] priority = {"priority", "ledger", "n1", "5"};
        requireRefused(reader, priority);
        requireRefused(reader, "prefer", "ledger", "n1");
        requireRefused(reader, "drain", "n1");
        requireRefused(reader, "step-down", "ledger");
        requireRefused(reader, "fence", "n1");
        requireLed(led, reader);
        assertTrue(led.isHeld());
        ElectionView view =
            n1.operations().election("ledger").toCompletableFuture().get(120, TimeUnit.SECONDS);
        assertEquals(List.of(), view.directives().all());
        assertEquals(Optional.empty(), view.request());
        Answer ofWriter = change(node, priority);
        assertEquals(0, ofWriter.code(), ofWriter.out() + ofWriter.err());
        Answer drained = change(node, "drain", "n1");
        assertEquals(1, drained.code(), drained.out() + drained.err());
        assertThat(drained.err()).contains("no node leads ledger");
      }
    }
  }

  @Test
  void belowARootThatCannotBeListedCommandsNeedTheNamespaceEvenIfItIsTheDefault() throws Exception {
    try (Cluster cluster = Cluster.in(directory)) {
      ClusterStore store = new ZooKeeperStore(1);
      store.start(cluster, NODE_TIMING, LIMIT);
      String access = "auth = \"primacy:secret\", acl = creator";
      Path owner = config("owner", store, NODE_TIMING, access);
      Files.writeString(owner, "primacy.election.namespace = other\n", APPEND);
      campaign(owner).close(); // Creates the root, without readers.
      Path node = config("node", store, NODE_TIMING, access + ", readers = [\"" + digest() + "\"]");
      Files.writeString(node, "primacy.election.namespace = default\n", APPEND);
      ElectionsConfig settings = NodeConfig.read(node).elections();
      String url =
          "zookeeper://" + String.join(",", settings.provider().servers(settings.settings()));

      try (Elections n1 = campaign(node)) {
        assertThat(as("monitor:hidden", url, "status", "-n", "default").out())
            .contains("led by " + n1.node());
        for (Answer refused :
            List.of(
                as("monitor:mistyped", url, "status", "-n", "default"),
                as("monitor:hidden", url, "status", "-n", "other"))) {
          assertThat(refused.err()).contains("permission denied");
        }
        Answer unnamed = as("monitor:hidden", url, "stop-check", "n1");
        assertEquals(69, unnamed.code(), unnamed::toString);
        assertThat(unnamed.err()).contains("--namespace");
      }
    }
  }

  /** Each session costs a handshake with TLS, and a login with Kerberos. */
  @Test
  void aCommandWithANodesFileOpensOneSession() throws Exception {
    try (Cluster cluster = Cluster.in(directory)) {
      ZooKeeperStore store = new ZooKeeperStore(1);
      store.start(cluster, NODE_TIMING, LIMIT);
      Path node = config("node", store, NODE_TIMING, "");
      try (Elections n1 = campaign(node)) {
        for (String command :
            List.of(
                "status", "doctor", "drain --reason test --yes", "undrain --reason test --yes")) {
          long before = nextSessionId(store);
          Answer answer = run(node, command.split(" "));
          assertThat(answer.out()).as(answer::toString).contains(n1.node());
          assertEquals(1, nextSessionId(store) - before - 1, command);
        }
      }
    }
  }

  /* A server numbers its sessions consecutively. */
  private static long nextSessionId(ZooKeeperStore store) throws Exception {
    ZooKeeper client = new ZooKeeper(store.connect(), (int) LIMIT.toMillis(), event -> {});
    try {
      await("a session").until(() -> client.getState().isConnected());
      return client.getSessionId();
    } finally {
      client.close();
    }
  }

  private static Answer as(String credentials, String url, String... command) {
    Stream<String> store = Stream.of("--url", url, "--set", "auth=" + credentials, "--wait", "120");
    return Commands.run(Stream.concat(Stream.of(command), store).toArray(String[]::new));
  }

  private static void requireRefused(Path config, String... command) {
    Answer refused = change(config, command);
    assertEquals(69, refused.code(), refused::toString);
    assertEquals(1, refused.err().lines().count(), refused.err());
    assertThat(refused.err()).contains("permission denied (NoAuth)");
    assertThat(refused.err()).contains("Allow this client to read, write and create");
  }

  private static Answer change(Path config, String... command) {
    return run(
        config,
        Stream.concat(Stream.of(command), Stream.of("--reason", "test", "--yes"))
            .toArray(String[]::new));
  }

  private static void requireLed(Leadership led, Path config) {
    Answer status = run(config, "status");
    assertEquals(0, status.code(), status.out() + status.err());
    assertThat(status.out()).matches("(?s).*led by n1 \\(.*\\), token " + led.token() + ",.*");
  }

  /* A node restricts access after its candidacy, so the result may come with a delay. */
  private static void requireFound(String finding, Path config) {
    await()
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThat(run(config, "doctor").out().replaceAll("\\s+", " ")).contains(finding));
  }

  private static Answer run(Path config, String... command) {
    return Commands.run(
        Stream.concat(Stream.of(command), Stream.of("--config", config.toString()))
            .toArray(String[]::new));
  }

  private static Elections campaign(Path config) throws Exception {
    Elections elections = Elections.open(NodeConfig.read(config).elections());
    elections
        .election("ledger")
        .campaign(Candidacy.plain(), Contender.withoutWork())
        .toCompletableFuture()
        .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    elections.election("ledger").awaitLeadership(LIMIT);
    return elections;
  }

  private Path config(String name, ClusterStore store, Timing timing, String access)
      throws Exception {
    String text =
        LedgerNode.config(store, "n1", timing, "").replaceFirst("(?m)^.*\\bacl = .*\n", "")
            + "primacy.election.zookeeper { "
            + access
            + " }\n";
    return Files.writeString(directory.resolve(name + ".conf"), text);
  }

  /* See docs/reference/stores.md. */
  private static String digest() throws Exception {
    byte[] hash = MessageDigest.getInstance("SHA-1").digest("monitor:hidden".getBytes(UTF_8));
    return "digest:monitor:" + Base64.getEncoder().encodeToString(hash);
  }
}

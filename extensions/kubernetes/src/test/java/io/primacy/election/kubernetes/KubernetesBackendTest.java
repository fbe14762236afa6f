package io.primacy.election.kubernetes;

import static io.primacy.election.kubernetes.Stores.LEDGER;
import static io.primacy.election.kubernetes.Stores.NAME;
import static io.primacy.election.kubernetes.Stores.commit;
import static io.primacy.election.kubernetes.Stores.read;
import static io.primacy.election.kubernetes.Stores.text;
import static io.primacy.election.kubernetes.Stores.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.kubernetes.internal.leases.LeaseObject;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.wire.NodeNetwork;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store on an imitated API server. */
final class KubernetesBackendTest {

  @TempDir Path directory;
  private FakeKubernetes kubernetes;
  private ElectionBackend store;

  @BeforeEach
  void open() throws Exception {
    kubernetes = new FakeKubernetes();
    store = Stores.open(Stores.kubeconfig(directory, kubernetes.address()), Stores.PATIENCE);
  }

  @AfterEach
  void close() {
    store.close();
    kubernetes.close();
  }

  private static BackendException cause(WriteOutcome outcome) {
    return assertInstanceOf(
        BackendException.class, assertInstanceOf(WriteOutcome.Unknown.class, outcome).cause());
  }

  @Test
  void aRecordIsReplacedAtItsVersionOnly() {
    long first = commit(store, 0, "one");
    long second = commit(store, first, "two");

    WriteOutcome late = write(store, first, "late");

    assertEquals(new WriteOutcome.Conflict(read(store)), late);
    assertEquals("two", text(read(store)));
    assertEquals(second, read(store).orElseThrow().version());
  }

  @Test
  void aDeletedRecordIsNotCreatedAgainByItsLeader() {
    long version = commit(store, 0, "one");
    kubernetes.delete(NAME);

    assertEquals(new WriteOutcome.Conflict(Optional.empty()), write(store, version, "two"));
    assertEquals(Optional.empty(), read(store));
  }

  @Test
  void aWriteAfterWhichTheServerGivesUpIsUnknownAndNotRepeated() {
    long version = commit(store, 0, "one");
    kubernetes.executeButAnswer("PATCH", 504);

    BackendException cause = cause(write(store, version, "two"));

    assertFalse(cause.isRefusal(), cause.getMessage());
    assertThat(cause.getMessage()).contains("504");
    assertEquals("two", text(read(store)));
    assertEquals(1, kubernetes.requests.stream().filter(r -> r.equals("PATCH /" + NAME)).count());
  }

  @Test
  void aMissingRightIsNamedWithTheRuleToAdd() {
    long version = commit(store, 0, "one");
    kubernetes.refuse("PATCH", 403, "Forbidden", "User \"shop\" cannot patch resource \"leases\"");

    BackendException cause = cause(write(store, version, "two"));

    assertTrue(cause.isRefusal());
    assertThat(cause.getMessage())
        .endsWith(
            "answered 403 (User \"shop\" cannot patch resource \"leases\"). Add this rule to the"
                + " Role of this process in the namespace shop: {apiGroups:"
                + " [coordination.k8s.io], resources: [leases], verbs: [get, list, watch,"
                + " create, patch]}");
  }

  @Test
  void aMissingNamespaceIsNotAMissingRecord() {
    kubernetes.refuse("POST", 404, "NotFound", "namespaces \"shop\" not found");

    BackendException cause = cause(write(store, 0, "one"));

    assertTrue(cause.isRefusal());
    assertThat(cause.getMessage()).contains("the namespace shop exists");
  }

  @Test
  void aClosedPortIsExplainedInWords() {
    kubernetes.close();

    String message = assertThrows(CompletionException.class, () -> read(store)).getMessage();

    assertThat(message)
        .contains(kubernetes.address() + " cannot be used: it does not accept connections. Check");
  }

  @Test
  void anExceededQuotaIsNotReportedAsAConflict() {
    kubernetes.refuse("POST", 409, "Conflict", "Operation cannot be fulfilled on resourcequotas");

    assertFalse(cause(write(store, 0, "one")).isRefusal());
  }

  @Test
  void aBusyServerIsLeftAloneForAsLongAsItAsks() {
    long version = commit(store, 0, "one");
    kubernetes.postpone("GET", 1);
    long start = System.nanoTime();
    assertThrows(CompletionException.class, () -> read(store));

    commit(store, version, "two");

    assertTrue(System.nanoTime() - start > 990_000_000L);
  }

  @Test
  void aReplacedTokenIsUsedAtOnce() throws Exception {
    var before = read(store);
    Files.writeString(directory.resolve("token"), "second\n");
    var after = read(store);

    assertEquals(before, after);
    // The first call also reads the marker of a recovery.
    assertEquals(
        List.of("Bearer first", "Bearer first", "Bearer second"), List.copyOf(kubernetes.tokens));
  }

  @Test
  void changesAreReportedWithTheirVersionAlsoAfterACompaction() {
    Queue<Long> hints = new ConcurrentLinkedQueue<>();
    long version = commit(store, 0, "one");
    Registration watch = store.watch(LEDGER, hints::add);
    try (watch) {
      Stores.await("first hint").until(() -> hints.contains(Hint.UNKNOWN));
      long second = commit(store, version, "two");
      Stores.await("hint for the change").until(() -> hints.contains(second));
      hints.clear();

      kubernetes.compact();

      Stores.await("hint after the compaction").until(() -> hints.contains(Hint.UNKNOWN));
      long third = commit(store, second, "three");
      Stores.await("hint for the last change").until(() -> hints.contains(third));
    }
  }

  /* A restored server reports nothing to a watch that resumes from a version that it has lost. */
  @Test
  void watchersAreToldToReadAgainAfterTheServerWasDown() throws Exception {
    int port = URI.create(kubernetes.address()).getPort();
    try (NodeNetwork network = NodeNetwork.to(List.of(port), Stores.PATIENCE)) {
      store.close();
      store =
          Stores.open(Stores.kubeconfig(directory, "http://" + network.connect()), Stores.PATIENCE);
      long first = commit(store, 0, "one");
      var backup = kubernetes.backup();
      int atBackup = kubernetes.version();
      Queue<Long> hints = new ConcurrentLinkedQueue<>();
      Registration watch = store.watch(LEDGER, hints::add);
      try (watch) {
        Stores.await("first hint").until(() -> hints.contains(Hint.UNKNOWN));
        long lost = commit(store, first, "two");
        Stores.await("hint for the change").until(() -> hints.contains(lost));
        hints.clear();

        long attempts = network.connectionAttempts(0);
        Outage outage = network.refuse(0);
        kubernetes.restore(backup, atBackup);
        Stores.await("attempt to resume").until(() -> network.connectionAttempts(0) > attempts);
        outage.end();

        Stores.await("hint after the restore").until(() -> hints.contains(Hint.UNKNOWN));
      }
    }
  }

  @Test
  void aConnectedProcessLearnsOfARecoveryFromItsWatch() {
    Queue<Long> hints = new ConcurrentLinkedQueue<>();
    long first = commit(store, 0, "one");
    Registration watch = store.watch(LEDGER, hints::add);
    try (watch) {
      Stores.await("watch").until(() -> kubernetes.requests.contains("WATCH"));
      long second = commit(store, first, "two");
      kubernetes.requests.clear();
      commit(store, second, "three");
      assertEquals(List.of("PATCH /" + NAME), List.copyOf(kubernetes.requests));

      try (ElectionBackend other = Stores.open(directory.resolve("config"), Stores.PATIENCE)) {
        Stores.join(Stores.inspect(other).save(new byte[] {1}));
      }
      kubernetes.annotate(NAME, "changed", "after the marker");
      long changed = LeaseObject.offset(kubernetes.backup().get(NAME)) + kubernetes.version();
      Stores.await("hint").until(() -> hints.contains(changed));

      assertTrue(cause(write(store, second, "four")).isRefusal());
    }
  }

  @Test
  void raisingTheOffsetAndDeletingTheRecordsByHandEndsNoRefusal() {
    long first = commit(store, 0, "one");
    var backup = kubernetes.backup();
    int atBackup = kubernetes.version();
    long second = commit(store, commit(store, first, "two"), "three");

    kubernetes.restore(backup, atBackup);

    BackendException refusal =
        assertInstanceOf(
            BackendException.class,
            assertThrows(CompletionException.class, () -> read(store)).getCause());
    assertTrue(refusal.isRefusal());
    assertThat(refusal.getMessage()).contains("restored from a backup");
    assertThat(refusal.getMessage()).doesNotContain("kubectl");
    assertTrue(cause(write(store, first, "wrong")).isRefusal());

    String added = Long.toString(second + 10_000_000_000L);
    kubernetes.annotate(LeaseObject.name("default"), LeaseObject.OFFSET_ANNOTATION, added);
    kubernetes.delete(NAME);

    assertThat(Stores.inspect(store).findings().cause()).isPresent();
    assertTrue(cause(write(store, 0, "wrong")).isRefusal());
  }
}

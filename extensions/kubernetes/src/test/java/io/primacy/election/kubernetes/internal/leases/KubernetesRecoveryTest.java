package io.primacy.election.kubernetes.internal.leases;

import static io.primacy.election.kubernetes.Stores.NAME;
import static io.primacy.election.kubernetes.Stores.commit;
import static io.primacy.election.kubernetes.Stores.inspect;
import static io.primacy.election.kubernetes.Stores.join;
import static io.primacy.election.kubernetes.Stores.read;
import static io.primacy.election.kubernetes.Stores.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Elections;
import io.primacy.election.kubernetes.FakeKubernetes;
import io.primacy.election.kubernetes.Stores;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.StoreRecovery.Inspection;
import io.primacy.election.spi.StoreRecovery.Rewrite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The steps of a recovery on an imitated API server. {@link RestoredEtcdTest} uses a real one. */
final class KubernetesRecoveryTest {

  private static final String PATH = "default/elections/ledger";
  private static final byte[] PROGRESS = {1};

  @TempDir Path directory;
  private FakeKubernetes kubernetes;
  private RecoveringNodes processes;
  private ElectionBackend store;

  @BeforeEach
  void open() throws IOException {
    kubernetes = new FakeKubernetes();
    Path kubeconfig = Stores.kubeconfig(directory, kubernetes.address());
    processes = new RecoveringNodes(kubeconfig, Duration.ofSeconds(1));
    store = processes.store();
  }

  @AfterEach
  void close() {
    processes.close();
    kubernetes.close();
  }

  private long loseAWrite() {
    long first = commit(store, 0, "kept");
    var backup = kubernetes.backup();
    int atBackup = kubernetes.version();
    long lost = commit(store, first, "lost");
    kubernetes.restore(backup, atBackup);
    assertThrows(CompletionException.class, () -> read(store));
    return lost;
  }

  private static void recover(ElectionBackend process, long floor) {
    join(inspect(process).save(PROGRESS));
    Inspection marked = inspect(process);
    long version = marked.findings().records().get(PATH).version();
    join(marked.raise(floor, List.of(new Rewrite(PATH, version, Optional.empty()))));
    join(inspect(process).finish(floor));
  }

  @Test
  @Tag("slow")
  void versionsContinueJustAboveTheFloor() {
    kubernetes.skip(100_000);
    long floor = loseAWrite() + 50_000;

    recover(processes.store(), floor);

    assertEquals(Optional.empty(), inspect(store).findings().cause());
    assertEquals("kept", text(read(store)));
    assertEquals(floor + 1, read(store).orElseThrow().version());
    JsonNode object = kubernetes.backup().get(NAME);
    assertEquals(floor + 1, LeaseObject.resourceVersion(object) + LeaseObject.offset(object));
    JsonNode offset = kubernetes.backup().get(LeaseObject.name("default"));
    assertEquals(LeaseObject.offset(object), LeaseObject.offset(offset));
    assertEquals(Optional.of(Set.of(PATH)), join(store.listRecords(10)));
  }

  @Test
  @Tag("slow")
  void aProcessThatHasSeenMoreThanTheFloorStillRefuses() {
    long lost = loseAWrite();

    recover(processes.store(), lost - 1);

    assertThat(inspect(store).findings().cause()).isPresent();
    assertEquals(lost, inspect(store).findings().remembered());
  }

  @Test
  void aProcessThatStartsDuringARecoveryRefuses() {
    loseAWrite();
    join(inspect(store).save(PROGRESS));
    ElectionBackend fresh = processes.store();

    assertThrows(CompletionException.class, () -> read(fresh));

    assertTrue(fresh.recovery().orElseThrow().isNeeded());
  }

  @Test
  @Tag("slow")
  void stepsAfterAnOutdatedInspectionLeaveTheProgress() {
    long floor = loseAWrite() + 50_000;
    Inspection unmarked = inspect(store);
    join(inspect(store).save(PROGRESS));
    Inspection marked = inspect(store);
    join(inspect(store).save(new byte[] {2}));

    join(unmarked.save(PROGRESS));
    join(marked.save(PROGRESS));
    join(marked.finish(floor));

    assertArrayEquals(new byte[] {2}, inspect(store).findings().progress().orElseThrow());
  }

  @Test
  @Tag("slow")
  void theFloorIncludesABumpedRevision() {
    long lost = loseAWrite();
    kubernetes.skip(100_000);

    join(inspect(store).save(PROGRESS));

    assertEquals(lost - 1 + 100_000, inspect(store).findings().records().get(PATH).version());
  }

  @Test
  @Tag("slow")
  void onlyAnotherOffsetLeaseMeansAnotherCluster() {
    loseAWrite();
    assertEquals(Set.of(), inspect(store).findings().servers().previous());

    kubernetes.restore(Map.of(), 0);

    Inspection elsewhere = inspect(store);
    assertThat(elsewhere.findings().cause()).isPresent();
    assertThat(elsewhere.findings().servers().previous()).isNotEmpty();
  }

  @Test
  @Tag("slow")
  void aRunningNodeLeadsAgainWithAHigherToken() throws Exception {
    Elections node = processes.node("n1", "when-safe");
    long before = RecoveringNodes.lead(node);
    var backup = kubernetes.backup();
    int atBackup = kubernetes.version();
    kubernetes.skip(1000);
    Stores.await("renewals").until(() -> kubernetes.version() > atBackup + 1001);

    kubernetes.restore(backup, atBackup);

    long floor = RecoveringNodes.awaitRecovery(node, before).floor();
    assertThat(RecoveringNodes.token(node)).isGreaterThan(floor);
  }
}

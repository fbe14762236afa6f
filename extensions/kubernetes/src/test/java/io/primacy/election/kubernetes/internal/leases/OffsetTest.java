package io.primacy.election.kubernetes.internal.leases;

import static io.primacy.election.kubernetes.Stores.LEDGER;
import static io.primacy.election.kubernetes.Stores.NAME;
import static io.primacy.election.kubernetes.Stores.commit;
import static io.primacy.election.kubernetes.Stores.read;
import static io.primacy.election.kubernetes.Stores.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.kubernetes.FakeKubernetes;
import io.primacy.election.kubernetes.Stores;
import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** Versions keep rising when Leases are deleted or restored, on an imitated API server. */
@Tag("slow")
final class OffsetTest {

  private static final String OFFSET = LeaseObject.name("default");
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir Path directory;
  private final List<ElectionBackend> processes = new ArrayList<>();
  private FakeKubernetes kubernetes;
  private Path kubeconfig;

  @BeforeEach
  void open() throws IOException {
    kubernetes = new FakeKubernetes();
    kubeconfig = Stores.kubeconfig(directory, kubernetes.address());
  }

  @AfterEach
  void close() {
    processes.forEach(ElectionBackend::close);
    kubernetes.close();
  }

  private ElectionBackend newProcess() {
    ElectionBackend store = Stores.open(kubeconfig, Stores.PATIENCE);
    processes.add(store);
    return store;
  }

  private long annotation(String name) {
    return LeaseObject.offset(kubernetes.backup().get(name));
  }

  private void createWithoutAnOffset() throws IOException {
    byte[] record = LeaseObject.createBody("default", "default/" + LEDGER, new byte[] {1}, 0, 1);
    kubernetes.create((ObjectNode) Json.MAPPER.readTree(record));
    kubernetes.create(
        (ObjectNode) Json.MAPPER.readTree(LeaseObject.createOffsetLeaseBody("default", 0)));
  }

  @Test
  void theOffsetComesFromTheClockOfTheServer() {
    long expected = kubernetes.pass(MINUTE).getEpochSecond() * 10_000;

    long version = commit(newProcess(), 0, "one");

    assertEquals(expected, annotation(OFFSET));
    assertEquals(expected, annotation(NAME));
    assertEquals(expected + kubernetes.version(), version);
  }

  @Test
  void versionsRiseWhenAllLeasesAreDeletedAfterAnAcceptedRestore() {
    ElectionBackend store = newProcess();
    long first = commit(store, 0, "one");
    var backup = kubernetes.backup();
    int atBackup = kubernetes.version();
    commit(store, first, "lost");
    kubernetes.restore(backup, atBackup);
    assertThrows(CompletionException.class, () -> read(store));
    Stores.join(Stores.inspect(store).save(new byte[] {1}));
    Stores.join(Stores.inspect(store).finish(VersionHistory.offsetAt(Instant.now())));
    kubernetes.delete(NAME);
    assertThat(Stores.inspect(store).findings().cause()).isEmpty();
    long accepted = commit(store, 0, "accepted");

    kubernetes.pass(Duration.between(kubernetes.pass(Duration.ZERO), Instant.now()).plus(MINUTE));
    kubernetes.deleteAll();

    assertThat(commit(newProcess(), 0, "new")).isGreaterThan(accepted);
  }

  @Test
  void versionsRiseWhenABackupBringsBackAnOldOffset() {
    commit(newProcess(), 0, "one");
    var backup = kubernetes.backup();
    kubernetes.deleteAll();
    kubernetes.pass(MINUTE);
    long later = commit(newProcess(), 0, "later");
    kubernetes.deleteAll();

    backup.values().forEach(kubernetes::create);

    assertThat(read(newProcess()).orElseThrow().version()).isGreaterThan(later);
  }

  @Test
  void aRunningProcessNoticesARecordWithAnOldOffsetAndKeepsItsVersionsRising() {
    commit(newProcess(), 0, "one");
    ObjectNode old = kubernetes.backup().get(NAME);
    kubernetes.deleteAll();
    kubernetes.pass(MINUTE);
    ElectionBackend store = newProcess();
    long later = commit(store, 0, "later");
    Queue<Long> hints = new ConcurrentLinkedQueue<>();
    Registration watch = store.watch(LEDGER, hints::add);
    try (watch) {
      Stores.await("first hint").until(() -> !hints.isEmpty());
      hints.clear();

      kubernetes.create(old);

      Stores.await("hint").until(() -> !hints.isEmpty());
      assertEquals(Hint.UNKNOWN, hints.peek());
    }
    assertThat(read(store).orElseThrow().version()).isGreaterThan(later);
  }

  @Test
  void aVersionFromBeforeTheOffsetRoseIsNotAccepted() throws IOException {
    createWithoutAnOffset();
    kubernetes.delete(OFFSET);
    ElectionBackend store = newProcess();
    long low = read(store).orElseThrow().version();

    assertInstanceOf(WriteOutcome.Conflict.class, write(store, low, "a low token"));

    assertThat(read(store).orElseThrow().version()).isGreaterThan(annotation(OFFSET));
  }

  @Test
  void aHigherOffsetIsKeptAndPutBack() {
    commit(newProcess(), 0, "one");
    long high = 2 * annotation(OFFSET);
    kubernetes.annotate(OFFSET, LeaseObject.OFFSET_ANNOTATION, Long.toString(high));
    kubernetes.delete(NAME);
    ElectionBackend store = newProcess();
    commit(store, 0, "two");
    assertEquals(high, annotation(OFFSET));

    kubernetes.deleteAll();
    commit(store, 0, "three");

    assertEquals(high, annotation(OFFSET));
  }

  @Test
  void aReaderWritesNothingAndAWriterPublishesItsOffset() throws IOException {
    createWithoutAnOffset();
    long found = read(newProcess()).orElseThrow().version();
    assertEquals(2, kubernetes.version());

    long written = commit(newProcess(), found, "two");

    assertEquals(written, annotation(NAME) + kubernetes.version());
    assertEquals(annotation(NAME), annotation(OFFSET));
  }

  @Test
  void aLaggingListDoesNotStopTheProcess() {
    ElectionBackend store = newProcess();
    long version = commit(store, 0, "one");
    kubernetes.lagLists(1);
    Queue<Long> hints = new ConcurrentLinkedQueue<>();
    Registration watch = store.watch(LEDGER, hints::add);
    try (watch) {
      Stores.await("hint after the list").until(() -> hints.contains(Hint.UNKNOWN));

      assertThat(commit(store, version, "two")).isGreaterThan(version);
    }
  }
}

package io.primacy.election.kubernetes;

import static io.primacy.election.kubernetes.Stores.LEDGER;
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

import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.kubernetes.internal.leases.LeaseObject;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import io.primacy.kubernetes.KubernetesProcesses;
import io.primacy.kubernetes.KubernetesServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Failures of a real API server. */
@Tag("service")
@EnabledIf(
    value = "io.primacy.kubernetes.KubernetesServer#isInstalled",
    disabledReason = KubernetesServer.MISSING)
final class FailuresTest {

  /* Long enough for a busy machine, short enough to wait for the end of a call. */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(8);

  private static final String WATCH =
      "/apis/coordination.k8s.io/v1/namespaces/default/leases?watch=true&timeoutSeconds=5"
          + "&resourceVersion=";

  @TempDir Path directory;
  private KubernetesProcesses processes;
  private KubernetesServer server;
  private ElectionBackend store;

  @BeforeEach
  void start() throws Exception {
    processes = KubernetesProcesses.started(directory);
    server = processes.server();
    Path config =
        Files.writeString(directory.resolve("store"), server.kubeconfig(server.address()));
    store = Stores.open(config, CALL_TIMEOUT);
  }

  @AfterEach
  void stop() {
    processes.close(); // First: if it was never ready, there is no store.
    store.close();
  }

  private static BackendException cause(WriteOutcome outcome) {
    return assertInstanceOf(
        BackendException.class, assertInstanceOf(WriteOutcome.Unknown.class, outcome).cause());
  }

  private BackendException refusedRead() {
    return assertInstanceOf(
        BackendException.class,
        assertThrows(CompletionException.class, () -> read(store)).getCause());
  }

  @Test
  void aReplacedTokenIsUsedWithoutARestart() throws Exception {
    long version = commit(store, 0, "one");
    String token = server.token("second");
    server.revoke("first");
    processes.stop();
    processes.start();
    Stores.await("refusal")
        .until(() -> cause(write(store, version, "wrong")).getMessage().contains("answered 401"));
    assertTrue(cause(write(store, version, "wrong")).isRefusal());

    Files.writeString(directory.resolve("token"), token);

    commit(store, version, "two");
  }

  @Test
  void aRestartedServerIsUsedAndWatchedAgainAlsoIfItHasForgottenAllChanges() throws Exception {
    Queue<Long> hints = new ConcurrentLinkedQueue<>();
    long version = commit(store, 0, "one");
    String lease = server.shell("kubectl get lease -o json " + Stores.NAME);
    long raw = LeaseObject.resourceVersion(Json.MAPPER.readTree(lease));
    Registration watch = store.watch(LEDGER, hints::add);
    try (watch) {
      Stores.await("hint").until(() -> !hints.isEmpty());
      server.shell("kubectl create configmap other && kubectl delete configmap other");
      server.compact();
      processes.stop();
      hints.clear();
      processes.start();

      String continued = server.shell("kubectl get --raw '" + WATCH + raw + "'");
      assertThat(continued).contains("\"code\":410");
      Stores.await("hint that changes may be missing").until(() -> hints.contains(Hint.UNKNOWN));
      hints.clear();
      Stores.await("answer").until(() -> text(tryRead()).equals("one"));
      long next = commit(store, version, "two");
      Stores.await("hint after the restart")
          .until(() -> hints.contains(next) || hints.contains(Hint.UNKNOWN));
    }
  }

  private Optional<StoredRecord> tryRead() {
    try {
      return read(store);
    } catch (CompletionException e) {
      return Optional.empty();
    }
  }

  @Test
  void aWriteThatTakesEffectAfterTheServerGaveUpIsUnknown() throws Exception {
    long version = commit(store, 0, "one");
    processes.signalEtcd("STOP");

    // On a busy machine, this process can give up before the answer arrives.
    Stores.await("answer 504")
        .until(() -> {
          BackendException cause = cause(write(store, version, "two"));
          assertFalse(cause.isRefusal(), cause.getMessage());
          return cause.getMessage().contains("answered 504");
        });

    processes.signalEtcd("CONT");
    // Whatever has happened to it: from now on, only the version that was read counts.
    var current = read(store).orElseThrow();
    WriteOutcome next = write(store, current.version(), "three");
    if (next instanceof WriteOutcome.Conflict late) {
      assertEquals("two", text(late.current()));
    } else {
      assertEquals("three", text(read(store)));
    }
  }

  @Test
  void aBusyServerIsNamedAndUsedAgain() throws Exception {
    long version = commit(store, 0, "one");
    processes.stop();
    processes.start("--max-requests-inflight=1", "--max-mutating-requests-inflight=1");
    processes.signalEtcd("STOP");
    long begun = System.nanoTime();
    List<CompletableFuture<WriteOutcome>> writes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      writes.add(store.write(LEDGER, version, new byte[] {(byte) ('a' + i)}).toCompletableFuture());
    }

    Stores.await("refused request")
        .until(() -> writes.stream().anyMatch(write -> write.isDone() && isBusy(write.join())));
    processes.signalEtcd("CONT");
    writes.forEach(CompletableFuture::join);

    Stores.await("answer").until(() -> tryRead().isPresent());
    Duration waited = Duration.ofNanos(System.nanoTime() - begun);
    assertThat(waited.toSeconds())
        .as("Retry-After asks for 1 s, not " + waited)
        .isGreaterThanOrEqualTo(1);
    commit(store, read(store).orElseThrow().version(), "two");
  }

  private static boolean isBusy(WriteOutcome outcome) {
    return outcome instanceof WriteOutcome.Unknown unknown
        && unknown.cause().getMessage().contains("answered 429");
  }

  @Test
  void aMissingRightIsNamedWithTheRuleToAdd() throws Exception {
    long version = commit(store, 0, "one");
    server.allow(List.of("get", "list", "watch", "create"));

    BackendException cause = cause(write(store, version, "two"));

    assertTrue(cause.isRefusal());
    assertThat(cause.getMessage())
        .contains("Add this rule to the Role of this process in the namespace");
    assertThat(cause.getMessage()).contains("cannot patch resource \"leases\"");
    server.allow(List.of("get", "list", "watch", "create", "patch"));
    commit(store, version, "two");
  }

  @Test
  void theWarningAboutAMissingRightEndsWithTheNextChange() throws Exception {
    long version = commit(store, 0, "one");
    Queue<Long> hints = new ConcurrentLinkedQueue<>();
    server.allow(List.of("get", "watch", "create", "patch"));
    Registration watch = store.watch(LEDGER, hints::add);
    try (watch) {
      Stores.await("warning").until(() -> !warnings().isEmpty());
      server.allow(List.of("get", "list", "watch", "create", "patch"));
      Stores.await("first hint").until(() -> !hints.isEmpty());

      long next = commit(store, version, "two");

      Stores.await("hint for the change").until(() -> hints.contains(next));
      assertEquals(List.of(), warnings());
    }
  }

  private List<String> warnings() {
    return store.warnings("n1").toCompletableFuture().join();
  }

  @Test
  void hintsContinueAfterTheRecoveryOfARestoredBackup() throws Exception {
    long first = commit(store, 0, "one");
    processes.stop();
    copy(server.data(), directory.resolve("backup"));
    processes.start();
    Stores.await("answer").until(() -> tryRead().isPresent());
    Queue<Long> hints = new ConcurrentLinkedQueue<>();
    store.watch(LEDGER, hints::add); // Ends with the store.
    Stores.await("first hint").until(() -> !hints.isEmpty());
    long version = first;
    for (int i = 0; i < 50; i++) { // More versions than a start of the server uses.
      version = commit(store, version, "lost");
    }
    long last = version;
    Stores.await("last hint").until(() -> hints.contains(last));
    processes.stop();
    Files.move(server.data(), directory.resolve("lost"));
    Files.move(directory.resolve("backup"), server.data());
    processes.start();

    Stores.await("refusal").until(() -> refusedRead().isRefusal());
    String message = refusedRead().getMessage();
    assertThat(message).contains("restored from a backup");
    assertTrue(cause(write(store, first, "wrong")).isRefusal());

    Stores.join(Stores.inspect(store).save(new byte[] {1}));
    Stores.join(Stores.inspect(store).finish(last + 10_000_000_000L));
    assertEquals(Optional.empty(), Stores.inspect(store).findings().cause());
    hints.clear();

    assertEquals("one", text(read(store)));
    long next = commit(store, read(store).orElseThrow().version(), "new");
    assertThat(next).isGreaterThan(last);
    // The server is silent about all versions before the one at which a watch continues.
    Stores.await("hint after the restoration").until(() -> !hints.isEmpty());
    commitUntilAHintHasTheVersion(next, hints);
  }

  /*
   * A change that occurs while the watch lists again gets a hint without a version. The attempts are
   * far fewer than the lost versions, so a watch that continues at its old position stays silent.
   */
  private void commitUntilAHintHasTheVersion(long current, Queue<Long> hints) {
    long version = current;
    int attempts = 0;
    do {
      hints.clear();
      long newer = commit(store, version, "newer");
      assertThat(newer).isGreaterThan(version);
      Stores.await("hint for a new version")
          .until(() -> hints.contains(newer) || hints.contains(Hint.UNKNOWN));
      version = newer;
    } while (!hints.contains(version) && ++attempts < 10);
    assertThat(hints).contains(version);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}

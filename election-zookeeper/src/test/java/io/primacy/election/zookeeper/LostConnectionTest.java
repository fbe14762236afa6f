package io.primacy.election.zookeeper;

import static io.primacy.election.zookeeper.Nodes.bytes;
import static io.primacy.election.zookeeper.Nodes.committed;
import static io.primacy.election.zookeeper.Nodes.get;
import static io.primacy.election.zookeeper.Nodes.key;
import static io.primacy.election.zookeeper.Nodes.read;
import static io.primacy.election.zookeeper.Nodes.text;
import static io.primacy.election.zookeeper.Nodes.unknown;
import static io.primacy.election.zookeeper.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.internal.wire.TcpProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class LostConnectionTest {

  /** Of the far backend. Shorter than the client needs to notice a silent connection. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final Duration SLACK = Duration.ofMillis(1_500);

  @AutoClose private static final TestEnsemble ensemble = TestEnsemble.of(1);

  private TcpProxy proxy;
  private ZookeeperBackend near;
  private ZookeeperBackend far;

  @BeforeEach
  void open() throws Exception {
    String namespace = "n" + UUID.randomUUID();
    proxy = new TcpProxy(ensemble.clientPorts().get(0));
    near = Nodes.open(ensemble.connect(), namespace, Nodes.CALL_TIMEOUT);
    far = Nodes.open(proxy.connect(), namespace, TIMEOUT);
    await("the connection").until(() -> isConnected(far));
  }

  @AfterEach
  void close() throws Exception {
    proxy.close();
    near.close();
    far.close();
  }

  @Test
  void aWriteWhoseAnswerIsLostIsUnknownAndAReadShowsItsOutcome() throws Exception {
    long first = firstWrite();
    proxy.dropAnswers();
    WriteOutcome outcome = write(far, "ledger", first, "two");
    assertInstanceOf(BackendException.class, unknown(outcome));
    assertThat(unknown(outcome).getMessage()).contains("no answer within 2000 ms");
    await("the write").until(() -> sees(near, "two"));
    StoredRecord stored = read(near, "ledger").orElseThrow();
    assertThat(stored.version()).isGreaterThan(first);

    proxy.heal();
    await("the answer").until(() -> answer(far).equals(Optional.of(stored)));
    Nodes.commit(far, "ledger", stored.version(), "three");
  }

  @Test
  void aWriteIsUnknownAtOnceWhenItsConnectionBreaks() throws Exception {
    long first = firstWrite();
    proxy.dropAnswers();
    CompletionStage<WriteOutcome> write = far.write(key("ledger"), first, bytes("two"));
    await("the write").until(() -> sees(near, "two"));
    proxy.heal();
    String cause = unknown(get(write)).getMessage();
    assertThat(cause).endsWith("ended without an answer (CONNECTIONLOSS). Read the record back.");
  }

  @Test
  void everyCallEndsWithinItsTimeoutWithoutAnAnswer() throws Exception {
    long first = committed(write(near, "ledger", 0, "one"));
    proxy.dropAll();
    List<CompletionStage<WriteOutcome>> writes = new ArrayList<>();
    List<CompletionStage<Optional<StoredRecord>>> reads = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      long called = System.nanoTime();
      writes.add(far.write(key("ledger"), first, bytes("two")));
      reads.add(far.read(key("ledger")));
      assertThat(since(called)).as("a call returns without waiting").isLessThan(TIMEOUT);
    }
    Timer timer = new Timer();
    for (CompletionStage<WriteOutcome> write : writes) {
      unknown(get(write));
    }
    for (CompletionStage<Optional<StoredRecord>> read : reads) {
      var failure = assertThrows(ExecutionException.class, () -> get(read));
      assertInstanceOf(BackendException.class, failure.getCause());
    }
    timer.assertEndedWith();
  }

  @Test
  void aTimeoutWithoutAnyServerNamesTheServers() throws Exception {
    try (var nowhere = Nodes.open("127.0.0.1:1", "test", TIMEOUT)) {
      Timer timer = new Timer();
      String cause = unknown(write(nowhere, "ledger", 0, "one")).getMessage();
      timer.assertEndedWith();
      assertThat(cause)
          .matches(
              "Request 'write /primacy/test/elections/ledger' failed: no answer within 2000"
                  + " ms; 127.0.0.1:1: not connected for \\d+ ms. Check that a majority of the"
                  + " servers are running and reachable.");
      assertThrows(ExecutionException.class, () -> read(nowhere, "ledger"));
    }
  }

  @Test
  void callsToAServerThatIsTooOldSaySo() throws Exception {
    try (MovableAddress old = new MovableAddress()) {
      old.imitateOldServer();
      old.leadTo(ensemble);
      try (var backend = Nodes.open(old.toString(), "empty", Nodes.CALL_TIMEOUT)) {
        assertThatThrownBy(() -> get(backend.listOwnRecords(1)))
            .hasMessageContaining("3.6 or later");
      }
      try (var backend = Nodes.open(old.toString(), "empty", TIMEOUT)) {
        backend.watch(key("ledger"), version -> {});
        await()
            .untilAsserted(() ->
                assertThatThrownBy(() -> read(backend, "ledger"))
                    .hasMessageContaining("3.6 or later"));
      }
    }
  }

  @Test
  void anOldServerWhoseRefusalIsLostDoesNotLookEmpty() throws Exception {
    try (MovableAddress old = new MovableAddress()) {
      old.imitateOldServer();
      old.loseRefusals();
      old.leadTo(ensemble);
      try (var backend = Nodes.open(old.toString(), "empty", Nodes.CALL_TIMEOUT)) {
        assertThatThrownBy(() -> get(backend.listOwnRecords(1)))
            .hasMessageContainingAll("ended without an answer", "3.6 or later");
      }
    }
  }

  @Test
  void anEarlyCallWaitsForTheConnection() throws Exception {
    try (var fresh = Nodes.open(ensemble.connect())) {
      committed(write(fresh, "ledger", 0, "one"));
    }
  }

  @Test
  void closingEndsOpenCallsAndIsBoundedWithoutAnAnswer() throws Exception {
    proxy.dropAll();
    CompletionStage<WriteOutcome> write = far.write(key("ledger"), 0, bytes("one"));
    Timer timer = new Timer();
    far.close();
    far.close();
    timer.assertEndedWith();
    assertEquals(
        "this backend is closed. Open a new one.",
        unknown(get(write)).getMessage().replaceAll(".*failed: ", ""));
    unknown(write(far, "ledger", 0, "later"));
    assertThrows(ExecutionException.class, () -> read(far, "ledger"));
    far.watch(key("ledger"), version -> {}).close();
  }

  @Test
  void anExpiredSessionIsReplaced() throws Exception {
    long first = committed(write(near, "ledger", 0, "one"));
    ZookeeperSession expired = far.connection().session().orElseThrow();
    Operator.expire(ensemble.connect(), expired.zooKeeper());
    await("a new session").until(() -> isConnected(far) && session(far) != expired);
    Nodes.commit(far, "ledger", first, "two");
  }

  /* Through the far backend, which must know the record before answers are lost. */
  private long firstWrite() throws Exception {
    Nodes.commit(far, "ledger", 0, "one");
    return read(near, "ledger").orElseThrow().version();
  }

  @Test
  void oneWarningIsLoggedWhenTheServerChangesTheSessionTimeout() throws Exception {
    try (var logged = Nodes.captureWarnings();
        var backend =
            Nodes.open(
                ensemble.connect(),
                "n" + UUID.randomUUID(),
                Nodes.CALL_TIMEOUT,
                "session-timeout",
                "30s")) {
      committed(write(backend, "ledger", 0, "one"));
      ZookeeperSession expired = session(backend);
      Operator.expire(ensemble.connect(), expired.zooKeeper());
      await("a new session").until(() -> isConnected(backend) && session(backend) != expired);
      List<String> warnings =
          logged.messages().stream()
              .filter(text -> text.startsWith("Requested a session timeout"))
              .toList();
      assertEquals(1, warnings.size());
      assertThat(warnings.get(0)).contains("the server grants 10000 ms: its tickTime is 500 ms");
    }
  }

  private static boolean sees(ZookeeperBackend backend, String value) {
    return answer(backend).filter(stored -> text(stored).equals(value)).isPresent();
  }

  private static Optional<StoredRecord> answer(ZookeeperBackend backend) {
    return backend
        .read(key("ledger"))
        .toCompletableFuture()
        .exceptionally(failure -> Optional.empty())
        .join();
  }

  private static boolean isConnected(ZookeeperBackend backend) {
    return backend.connection().session().isPresent();
  }

  private static ZookeeperSession session(ZookeeperBackend backend) {
    return backend.connection().session().orElse(null);
  }

  private static Duration since(long start) {
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** A timer of Java for the same timeout, which is as late as the machine is busy. */
  private static final class Timer {

    private final CompletableFuture<Long> end =
        CompletableFuture.supplyAsync(
            System::nanoTime,
            CompletableFuture.delayedExecutor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));

    void assertEndedWith() {
      Duration late = end.isDone() ? since(end.join()) : Duration.ZERO;
      assertThat(late).as(() -> "later than the timeout by " + late).isLessThan(SLACK);
    }
  }
}

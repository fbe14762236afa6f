package io.primacy.election.zookeeper;

import static io.primacy.election.zookeeper.Nodes.commit;
import static io.primacy.election.zookeeper.Nodes.committed;
import static io.primacy.election.zookeeper.Nodes.key;
import static io.primacy.election.zookeeper.Nodes.read;
import static io.primacy.election.zookeeper.Nodes.text;
import static io.primacy.election.zookeeper.Nodes.unknown;
import static io.primacy.election.zookeeper.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class ThreeServersTest {

  @AutoClose private static final TestEnsemble ensemble = TestEnsemble.of(3);

  private final String namespace = "n" + UUID.randomUUID();
  private ZookeeperBackend a;
  private ZookeeperBackend b;

  @BeforeEach
  void open() {
    a = Nodes.open(ensemble.connect(), namespace, Nodes.CALL_TIMEOUT);
    b = Nodes.open(ensemble.connect(), namespace, Nodes.CALL_TIMEOUT);
  }

  @AfterEach
  void close() {
    a.close();
    b.close();
  }

  @Test
  void writesContinueAfterTheLeadingServerIsKilled() throws Exception {
    long version = commit(a, "ledger", 0, "one");
    AtomicInteger hints = new AtomicInteger();
    b.watch(key("ledger"), hinted -> hints.incrementAndGet());
    int killed = ensemble.leader();
    ensemble.kill(killed);
    assertThat(commit(a, "ledger", version, "two")).isGreaterThan(version);
    await("the other node sees it").until(() -> sees(b, "two"));
    assertThat(hints.get()).isGreaterThan(0);
    assertThat(Nodes.get(a.voters())).hasSize(3);
    awaitServers(killed, State.UNREACHABLE, State.UP_TO_DATE);
    ensemble.start(killed);
    ensemble.awaitServing();
  }

  @Test
  void nothingIsCommittedWithoutAMajorityAndNoRecordIsLost() throws Exception {
    long version = commit(a, "ledger", 0, "one");
    int leader = ensemble.leader();
    int other = (leader + 1) % 3;
    ensemble.kill(leader);
    ensemble.kill(other);
    try (var hasty = Nodes.open(ensemble.connect(), namespace, Nodes.SHORT_TIMEOUT)) {
      unknown(write(hasty, "ledger", version, "never"));
    }
    awaitServers((leader + 2) % 3, State.NOT_READY, State.UNREACHABLE);
    ensemble.start(leader);
    ensemble.start(other);
    ensemble.awaitServing();
    await("the record").until(() -> sees(a, "one") || sees(a, "never"));
    long found = read(a, "ledger").orElseThrow().version();
    assertThat(commit(a, "ledger", found, "two")).isGreaterThan(version);
    assertEquals("two", text(read(a, "ledger").orElseThrow()));
  }

  @Test
  void aVersionWrittenByOneNodeIsValidForAnotherAtOnce() throws Exception {
    commit(a, "a", 0, "connected"); // Another test may have restarted servers a moment ago.
    commit(b, "b", 0, "connected");
    long version = 0;
    for (int i = 0; i < 30; i++) {
      version = committed(write(i % 2 == 0 ? a : b, "ledger", version, "v" + i));
    }
    assertThat(version).isGreaterThan(0);
  }

  private void awaitServers(int server, State ofServer, State ofOthers) {
    List<State> expected =
        IntStream.range(0, 3).mapToObj(i -> i == server ? ofServer : ofOthers).toList();
    await("the servers are " + expected)
        .until(
            () -> Nodes.get(a.voters()).stream().map(VoterStatus::state).toList(),
            expected::equals);
  }

  private static boolean sees(ZookeeperBackend backend, String value) {
    return backend
        .read(key("ledger"))
        .toCompletableFuture()
        .thenApply(found -> found.filter(stored -> text(stored).equals(value)).isPresent())
        .exceptionally(failure -> false)
        .join();
  }
}

package io.primacy.election.zookeeper;

import static io.primacy.election.zookeeper.Nodes.committed;
import static io.primacy.election.zookeeper.Nodes.key;
import static io.primacy.election.zookeeper.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class ClosingTest {

  @AutoClose private static final TestEnsemble ensemble = TestEnsemble.of(1);

  @Test
  void aClosedBackendLeavesNoThreadAndNoConnection() throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    ZookeeperBackend backend =
        Nodes.open(ensemble.connect(), "n" + UUID.randomUUID(), Nodes.CALL_TIMEOUT);
    committed(write(backend, "ledger", 0, "one"));
    backend.watch(key("ledger"), version -> {});
    backend.close();
    awaitOnly(before);
    await("only the connection of this query").until(() -> connections() == 1);
  }

  @Test
  void aBackendThatNeverConnectedLeavesNoThread() throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    Nodes.open("127.0.0.1:1").close();
    awaitOnly(before);
  }

  @Test
  void anExpiryThatIsReportedAfterClosingStartsNoNewClient() throws Exception {
    ZookeeperBackend backend =
        Nodes.open(ensemble.connect(), "n" + UUID.randomUUID(), Nodes.SHORT_TIMEOUT);
    ZookeeperSession session =
        await().until(backend.connection()::session, Optional::isPresent).orElseThrow();
    CompletableFuture<Thread> blocked = new CompletableFuture<>();
    CompletableFuture<Void> closed = new CompletableFuture<>();
    session.catchUp(
        () -> {
          blocked.complete(Thread.currentThread());
          closed.join();
        },
        code -> blocked.completeExceptionally(new AssertionError(code)));
    Thread events = Nodes.get(blocked);

    session.zooKeeper().getTestable().injectSessionExpiration();
    backend.close();
    closed.complete(null);

    await("the last event").until(() -> !events.isAlive());
    assertThat(backend.connection().isLatest(session)).isTrue();
  }

  private static void awaitOnly(Set<Thread> before) {
    await("no other threads").until(() -> others(before), List::isEmpty);
  }

  private static List<Thread> others(Set<Thread> before) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.isAlive() && !before.contains(thread))
        .filter(thread -> !thread.getName().startsWith("ForkJoinPool-")) // JUnit's.
        .toList();
  }

  private static long connections() {
    return ensemble.ask(0, "cons").lines().filter(line -> line.contains("/127.0.0.1")).count();
  }
}

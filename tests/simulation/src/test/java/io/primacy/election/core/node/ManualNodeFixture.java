package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Contender;
import io.primacy.election.ElectionException;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardWorker;
import io.primacy.election.Timing;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.election.tck.sim.ManualStore;
import io.primacy.election.tck.sim.TestProvider;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** A node and its store, for tests that advance the time themselves with {@link #pass}. */
abstract class ManualNodeFixture {

  final ManualLoop loop = new ManualLoop();
  final ManualLoop threads = new ManualLoop();
  /* Runs the callbacks. Closing the node does not close it. */
  final Executor threadsThatStay = task -> runOrQueue(task);
  final ManualStore store = new ManualStore();
  boolean atOnce; // Callbacks run on the calling thread instead of being queued.
  int rejections; // How many of the next callbacks the executor rejects.
  final Node node = open("n1");

  final Contender nobody = Contender.withoutWork();

  final ShardWorker idle =
      new ShardWorker() {
        @Override
        public void granted(OwnedShard owned) {}

        @Override
        public void revoked(OwnedShard owned, EndReason reason) {}
      };

  void runOrQueue(Runnable task) {
    if (rejections > 0) {
      rejections--;
      throw new RejectedExecutionException("thrown by a test");
    }
    if (atOnce) {
      task.run();
    } else {
      threads.execute(task);
    }
  }

  Node open(String name) {
    return open(name, Timing.ofLease(Duration.ofSeconds(4)));
  }

  Node open(String name, Timing timing) {
    return Node.open(
        ElectionsConfig.builder()
            .node(name)
            .timing(timing)
            .provider(new TestProvider(store))
            .build(),
        loop.environment(threadsThatStay));
  }

  void pass(long millis) {
    for (long i = 0; i < millis; i += 10) {
      loop.pass(10);
      threads.pass(10);
    }
  }

  static String failure(CompletionStage<?> stage) {
    assertTrue(stage.toCompletableFuture().isDone());
    CompletionException failed =
        assertThrows(CompletionException.class, () -> stage.toCompletableFuture().join());
    assertEquals(ElectionException.class, failed.getCause().getClass());
    return failed.getCause().getMessage();
  }

  String text(RecordKey key) {
    return new String(store.get(key).value(), StandardCharsets.UTF_8);
  }

  static String candidate(String node, int priority) {
    return "candidate node="
        + node
        + " incarnation=3 lease=4000ms priority="
        + priority
        + " eligible=true arrival="
        + (10 - priority)
        + "\n";
  }

  /** Adds a candidate with priority 1 that renews its session. */
  void addLiving(String node, RecordKey election) {
    store.put(election, text(election) + candidate(node, 1));
    renew(node);
    renew(node);
  }

  int sequence;

  void renew(String node) {
    putSession(node, "open");
    pass(20);
  }

  void putSession(String node, String state) {
    store.put(
        new RecordKey("sessions", node),
        "primacy/1\nsession incarnation=3 floor=2 run="
            + node
            + " sequence="
            + ++sequence
            + " lease=4000ms state="
            + state
            + "\n");
  }
}

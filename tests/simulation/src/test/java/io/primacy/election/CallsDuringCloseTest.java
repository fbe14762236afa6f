package io.primacy.election;

import static io.primacy.testing.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Directives.Directive;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.OwnThread;
import io.primacy.testing.Seeds;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stage that is requested while its node closes must complete, with a result or a failure. */
class CallsDuringCloseTest {

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Actor OPERATOR = new Actor("operator", "a test");

  @Test
  void aGroupThatIsJoinedBeforeTheLoopHasBegunToCloseIsLeftAgain() {
    VirtualTime time = VirtualTime.seeded(Seeds.shifted(1));
    try (SimulatedStore store = SimulatedStore.in(time)) {
      Elections node = store.elections("n1");
      store.holdRequests();
      node.closeAsync();
      CompletableFuture<Void> joined = join(node, "orders").joined().toCompletableFuture();

      time.advance(PATIENCE);

      assertThat(joined).isCompletedExceptionally();
    }
  }

  @Test
  @Tag("slow")
  void everyAsynchronousCallCompletes() throws Exception {
    for (int seed = 0; seed < 30; seed++) {
      try (SimulatedStore store = SimulatedStore.in(Environment.system())) {
        Map<String, CompletableFuture<?>> stages =
            race(store.elections("n1"), new Random(Seeds.shifted(seed)));

        await("the stages of seed " + seed)
            .atMost(PATIENCE)
            .untilAsserted(
                () -> assertThat(stages.keySet()).allMatch(call -> stages.get(call).isDone()));
      }
    }
  }

  /** Makes all calls in a random order while another thread closes, and once more afterwards. */
  private static Map<String, CompletableFuture<?>> race(Elections node, Random random)
      throws Exception {
    LeaderElection election = node.election("ledger");
    election.campaign(Candidacy.plain());
    Leadership leadership = election.awaitLeadership(PATIENCE);
    HeldLock lock = node.locks("coins").tryLock(Set.of("a"), "test", PATIENCE).orElseThrow();
    Map<Class<?>, Supplier<Object>> targets =
        Map.of(
            Elections.class, () -> node,
            LeaderElection.class, () -> election,
            Leadership.class, () -> leadership,
            JobHistory.class, () -> election.jobs(Set.of("ledger")),
            Operations.class, node::operations,
            Locks.class, () -> node.locks("coins"),
            HeldLock.class, () -> lock,
            Shards.class, () -> join(node, "orders" + random.nextInt(1_000_000)));
    List<Method> calls = asynchronousMethods(targets.keySet());
    Collections.shuffle(calls, random);
    Map<Class<?>, Object> arguments = arguments(leadership);

    Map<String, CompletableFuture<?>> stages = new TreeMap<>();
    int closeAt = random.nextInt(calls.size());
    for (int i = 0; i < 2 * calls.size(); i++) {
      if (i == closeAt) {
        OwnThread.start(node::closeAsync);
      } else if (i == calls.size()) {
        node.close();
      }
      Method method = calls.get(i % calls.size());
      Supplier<Object> target =
          method.getName().equals("campaign") // An election has only one contender.
              ? () -> node.election("other" + method.getParameterCount())
              : targets.get(method.getDeclaringClass());
      stages.put(i + ": " + method, call(method, target, arguments));
    }
    return stages;
  }

  /* failed() waits for a failure, which a close is not. */
  private static List<Method> asynchronousMethods(Set<Class<?>> types) {
    return new ArrayList<>(
        types.stream()
            .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
            .filter(method -> method.getReturnType() == CompletionStage.class)
            .filter(method -> !method.getName().equals("failed"))
            .sorted(Comparator.comparing(Method::toString))
            .toList());
  }

  private static CompletableFuture<?> call(
      Method method, Supplier<Object> target, Map<Class<?>, Object> arguments)
      throws IllegalAccessException, InvocationTargetException {
    Object[] values =
        Arrays.stream(method.getParameterTypes())
            .map(type -> requireNonNull(arguments.get(type), type.getName()))
            .toArray();
    try {
      CompletionStage<?> stage = (CompletionStage<?>) method.invoke(target.get(), values);
      return stage.thenAccept(CallsDuringCloseTest::releaseIfLock).toCompletableFuture();
    } catch (ElectionException closed) { // A closed node refuses a new shard group at once.
      return CompletableFuture.failedFuture(closed);
    }
  }

  /* The node would wait for it until the drain limit. */
  private static void releaseIfLock(Object result) {
    if (result instanceof Optional<?> found && found.orElse(null) instanceof HeldLock lock) {
      lock.release();
    }
  }

  private static Map<Class<?>, Object> arguments(Leadership leadership) {
    Map<Class<?>, Object> byType = new HashMap<>();
    byType.put(String.class, "ledger");
    byType.put(boolean.class, true);
    byType.put(long.class, 1L);
    byType.put(Duration.class, PATIENCE);
    byType.put(Optional.class, Optional.empty());
    byType.put(Set.class, Set.of("b"));
    byType.put(IntConsumer.class, (IntConsumer) progress -> {});
    byType.put(Actor.class, OPERATOR);
    byType.put(Candidacy.class, Candidacy.plain());
    byType.put(Contender.class, Contender.withoutWork());
    byType.put(Directive.class, Directive.prefer("n1", OPERATOR, 1));
    byType.put(Directive.Kind.class, Directive.Kind.PAUSE);
    byType.put(FencingToken.class, leadership.token());
    byType.put(
        JobRun.class,
        new JobRun("n1", leadership.token().value(), 1, JobRun.Result.RUNNING, 0, 0, 0));
    byType.put(Leadership.class, leadership);
    byType.put(RecordKey.class, new RecordKey("elections", "ledger"));
    return byType;
  }

  private static Shards join(Elections node, String group) {
    return node.shards(
        group,
        2,
        name ->
            new ShardWorker() {
              @Override
              public void granted(OwnedShard shard) {}

              @Override
              public void revoked(OwnedShard shard, EndReason reason) {}
            });
  }
}

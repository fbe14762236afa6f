package io.primacy.election.tck;

import static io.primacy.election.tck.ElectionMutantHarness.mutant;

import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.Locks;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;

/** Defects in locks. */
final class LockMutants {

  private LockMutants() {}

  static List<Mutant> all() {
    return List.of(
        locking(
            "shares its locks with no other node",
            (node, set, keys, wait) -> node.locks(set + node.node()).tryLockAsync(keys, "", wait)),
        locking(
            "locks only the first key of a request",
            (node, set, keys, wait) ->
                node.locks(set).tryLockAsync(Set.of(Collections.min(keys)), "", wait)),
        locking(
            "reports a lost lock as held",
            (node, set, keys, wait) ->
                node.locks(set)
                    .tryLockAsync(keys, "", wait)
                    .thenApply(lock -> lock.map(LockMutants::heldUntilClosed))),
        locking("polls for a lock instead of waiting in line", LockMutants::poll),
        locking("lets requests without a wait refuse each other", LockMutants::tryEachKey),
        new Mutant(
            "never lets a distant node take its turn",
            time ->
                new StoreMutantHarness(
                    time, (backend, context, harness) -> new NoTurns(backend, context))));
  }

  /** Requests a lock on a correct node, with a defect. */
  private interface Requesting {
    CompletionStage<Optional<HeldLock>> request(
        Elections right, String set, Set<String> keys, Duration wait);
  }

  private static Mutant locking(String name, Requesting wrong) {
    return mutant(
        name,
        (right, time) ->
            new MutantElections(right, (election, all) -> election) {
              @Override
              public Locks locks(String set) {
                return new WrongLocks(right, set, wrong);
              }
            });
  }

  private record WrongLocks(Elections right, String name, Requesting wrong) implements Locks {

    @Override
    public CompletionStage<Optional<HeldLock>> tryLockAsync(
        Set<String> keys, String owner, Duration wait) {
      return wrong.request(right, name, keys, wait);
    }

    @Override
    public Optional<HeldLock> tryLock(Set<String> keys, String owner, Duration wait) {
      throw new UnsupportedOperationException("The rules do not block");
    }

    @Override
    public Lock asLock(String key) {
      throw new UnsupportedOperationException("The rules do not block");
    }
  }

  private static HeldLock heldUntilClosed(HeldLock right) {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    InvocationHandler wrong =
        (proxy, method, arguments) -> {
          if (method.getName().equals("close")) {
            closed.complete(null);
          }
          return method.getName().equals("isHeld")
              ? !closed.isDone()
              : method.invoke(right, arguments);
        };
    return (HeldLock)
        Proxy.newProxyInstance(
            HeldLock.class.getClassLoader(), new Class<?>[] {HeldLock.class}, wrong);
  }

  /** Each attempt withdraws its claim, so the request loses its place. */
  private static CompletionStage<Optional<HeldLock>> poll(
      Elections node, String set, Set<String> keys, Duration wait) {
    Duration attempt = Duration.ofMillis(3);
    return node.locks(set)
        .tryLockAsync(keys, "", attempt)
        .thenCompose(lock ->
            lock.isPresent() || wait.compareTo(attempt) <= 0
                ? CompletableFuture.completedStage(lock)
                : poll(node, set, keys, wait.minus(attempt)));
  }

  /** Tries the keys independently first, so two requests can each take one and both give up. */
  private static CompletionStage<Optional<HeldLock>> tryEachKey(
      Elections node, String set, Set<String> keys, Duration wait) {
    Locks locks = node.locks(set);
    if (!wait.isZero()) {
      return locks.tryLockAsync(keys, "", wait);
    }
    var tries =
        keys.stream()
            .map(key -> locks.tryLockAsync(Set.of(key), "", wait).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(tries.toArray(CompletableFuture<?>[]::new))
        .thenCompose(done -> {
          List<HeldLock> held = tries.stream().flatMap(one -> one.join().stream()).toList();
          held.forEach(HeldLock::close);
          return held.size() == keys.size()
              ? locks.tryLockAsync(keys, "", wait)
              : CompletableFuture.completedStage(Optional.empty());
        });
  }

  /** Empties each request for a turn, so that no other node pauses. */
  private static final class NoTurns extends MutantBackend {

    NoTurns(ElectionBackend backend, BackendContext context) {
      super(backend, context);
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value) {
      return super.write(key, expectedVersion, key.name().endsWith(".turn") ? new byte[0] : value);
    }
  }
}

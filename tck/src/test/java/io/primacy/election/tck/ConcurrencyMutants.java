package io.primacy.election.tck;

import static io.primacy.election.tck.WriteMutants.mutant;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Defects that show only when many calls or changes overlap. */
final class ConcurrencyMutants {

  private ConcurrencyMutants() {}

  static List<Mutant> all() {
    return List.of(
        mutant("starts the timeout when a call gets one of 64 connections", Pooled::new),
        mutant("forgets the calls that wait for a connection when it closes", Forgetting::new),
        mutant("sends the writes of its offline queue after a restart", OfflineQueue::new),
        mutant("matches responses to the oldest open read", MatchingByOrder::new),
        mutant("drops hints when more than 256 are queued", Overflowing::new),
        mutant("merges hints and keeps the version of the first", Merging::new),
        mutant("fails reads with the exception of its library", RawFailures::new));
  }

  /** A backend with timers of its own. */
  private abstract static class Timed extends MutantBackend {
    final EventLoop loop;

    Timed(ElectionBackend right, BackendContext context) {
      super(right, context);
      this.loop = context.environment().newLoop("mutant");
    }

    @Override
    public void close() {
      super.close();
      loop.close();
    }
  }

  private static class Pooled extends MutantBackend {
    final Deque<Runnable> waiting = new ArrayDeque<>();
    private int freeConnections = 64;

    Pooled(ElectionBackend right, BackendContext context, StoreMutantHarness harness) {
      super(right, context);
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      return withConnection(() -> right.read(key));
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      return withConnection(() -> right.write(key, expected, value));
    }

    private <T> CompletionStage<T> withConnection(Supplier<CompletionStage<T>> call) {
      CompletableFuture<Void> connected = new CompletableFuture<>();
      if (freeConnections > 0) {
        freeConnections--;
        connected.complete(null);
      } else {
        waiting.add(() -> connected.complete(null));
      }
      return connected.thenCompose(any -> call.get()).whenComplete((result, failure) -> release());
    }

    private void release() {
      if (waiting.isEmpty()) {
        freeConnections++;
      } else {
        waiting.remove().run();
      }
    }
  }

  private static final class Forgetting extends Pooled {
    Forgetting(ElectionBackend right, BackendContext context, StoreMutantHarness harness) {
      super(right, context, harness);
    }

    @Override
    public void close() {
      waiting.clear();
      super.close();
    }
  }

  /** Has the queue only once it has been connected. */
  private static final class OfflineQueue extends MutantBackend {
    private final StoreMutantHarness harness;
    private final boolean wasConnected;

    OfflineQueue(ElectionBackend right, BackendContext context, StoreMutantHarness harness) {
      super(right, context);
      this.harness = harness;
      this.wasConnected = !harness.isAway(context.node());
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      if (wasConnected && harness.isAway(context.node())) {
        harness.onNextStart(() -> right.write(key, expected, value));
      }
      return right.write(key, expected, value);
    }
  }

  /** Forgets a read that has timed out, but keeps the connection on which its response arrives. */
  private static final class MatchingByOrder extends Timed {
    private final Deque<CompletableFuture<Optional<StoredRecord>>> open = new ArrayDeque<>();
    private final StoreMutantHarness harness;
    private final ElectionBackend patient;
    private boolean wasHeld;

    MatchingByOrder(ElectionBackend right, BackendContext context, StoreMutantHarness harness) {
      super(right, context);
      this.harness = harness;
      this.patient =
          harness
              .storeItself()
              .open(
                  new BackendContext(
                      context.namespace(),
                      context.node(),
                      context.settings(),
                      Duration.ofMinutes(1),
                      context.lease(),
                      context.environment()));
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      // Under other faults, the client would notice the broken connection.
      wasHeld |= harness.suffers(context.node(), Fault.HOLD_REQUESTS);
      if (!wasHeld) {
        return right.read(key);
      }
      CompletableFuture<Optional<StoredRecord>> read = new CompletableFuture<>();
      open.add(read);
      loop.schedule(context.callTimeout(), () -> giveUp(read));
      patient
          .read(key)
          .thenAccept(
              found -> Optional.ofNullable(open.poll()).ifPresent(it -> it.complete(found)));
      return read;
    }

    @SuppressWarnings("ReferenceEquality") // Two reads may be equal.
    private void giveUp(CompletableFuture<?> read) {
      open.removeIf(each -> each == read);
      read.completeExceptionally(new BackendException("timed out"));
    }

    @Override
    public void close() {
      List.copyOf(open).forEach(this::giveUp);
      patient.close();
      super.close();
    }
  }

  private static final class Overflowing extends Timed {
    private final List<Runnable> queued = new ArrayList<>();

    Overflowing(ElectionBackend right, BackendContext context, StoreMutantHarness harness) {
      super(right, context);
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      return right.watch(
          key,
          version -> {
            if (queued.size() < 256) {
              queued.add(() -> hint.mayHaveChanged(version));
              loop.schedule(Duration.ofMillis(1), () -> queued.remove(0).run());
            }
          });
    }
  }

  private static final class Merging extends Timed {
    Merging(ElectionBackend right, BackendContext context, StoreMutantHarness harness) {
      super(right, context);
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      AtomicBoolean isWaiting = new AtomicBoolean();
      return right.watch(
          key,
          version -> {
            if (version == Hint.UNKNOWN) {
              hint.mayHaveChanged(version);
            } else if (!isWaiting.getAndSet(true)) {
              loop.schedule(
                  Duration.ofMillis(20),
                  () -> {
                    isWaiting.set(false);
                    hint.mayHaveChanged(version);
                  });
            }
          });
    }
  }

  private static final class RawFailures extends MutantBackend {
    RawFailures(ElectionBackend right, BackendContext context, StoreMutantHarness harness) {
      super(right, context);
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      return right
          .read(key)
          .exceptionallyCompose(failure -> CompletableFuture.failedStage(new TimeoutException()));
    }
  }
}

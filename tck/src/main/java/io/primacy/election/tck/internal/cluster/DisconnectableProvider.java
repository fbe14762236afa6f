package io.primacy.election.tck.internal.cluster;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.WritePurpose;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a provider so that a rule can disconnect a node from any store without the harness's help.
 * While the node is disconnected, its calls do not reach the backend, and it receives no results
 * and no hints.
 */
final class DisconnectableProvider implements ElectionProvider {

  private final ElectionProvider provider;
  private final EventLoop timers;
  private final CallLog calls;
  private final List<Hint> watchers = new ArrayList<>(); // Guarded by this.
  private volatile boolean connected = true; // Written by the rule.

  DisconnectableProvider(ElectionProvider provider, EventLoop timers, CallLog calls) {
    this.provider = provider;
    this.timers = timers;
    this.calls = calls;
  }

  void disconnect() {
    connected = false;
  }

  /** Connects the node again and sends a hint to all watches. Lost calls stay lost. */
  void reconnect() {
    connected = true;
    List<Hint> toHint;
    synchronized (this) {
      toHint = List.copyOf(watchers);
    }
    toHint.forEach(hint -> timers.execute(() -> hint.mayHaveChanged(Hint.UNKNOWN)));
  }

  @Override
  public String name() {
    return provider.name();
  }

  @Override
  public List<Setting<?>> settings() {
    return provider.settings();
  }

  @Override
  public Set<Capability> capabilities() {
    return provider.capabilities();
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    return new Connection(provider.open(context), context);
  }

  private final class Connection implements ElectionBackend {

    private final ElectionBackend backend;
    private final BackendContext context;

    Connection(ElectionBackend backend, BackendContext context) {
      this.backend = backend;
      this.context = context;
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      return forwardIfConnected(
          () -> backend.read(key), response -> response.completeExceptionally(timeoutException()));
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value) {
      return write(key, expectedVersion, value, WritePurpose.OTHER);
    }

    @Override
    public CompletionStage<WriteOutcome> write(
        RecordKey key, long expectedVersion, byte[] value, WritePurpose purpose) {
      return forwardIfConnected(
          () -> backend.write(key, expectedVersion, value, purpose),
          response -> response.complete(new WriteOutcome.Unknown(timeoutException())));
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      synchronized (DisconnectableProvider.this) {
        watchers.add(hint);
      }
      Registration registration = backend.watch(key, version -> forwardIfConnected(hint, version));
      return () -> {
        registration.close();
        synchronized (DisconnectableProvider.this) {
          watchers.remove(hint);
        }
      };
    }

    @Override
    public void close() {
      backend.close();
      synchronized (DisconnectableProvider.this) {
        watchers.clear();
      }
    }

    private <T> CompletionStage<T> forwardIfConnected(
        Supplier<CompletionStage<T>> call, Consumer<CompletableFuture<T>> onTimeout) {
      CompletableFuture<T> response = new CompletableFuture<>();
      Registration timer = timers.schedule(context.callTimeout(), () -> onTimeout.accept(response));
      if (connected) {
        calls
            .measure(call)
            .whenComplete((result, failure) -> complete(response, timer, result, failure));
      }
      return response;
    }

    private <T> void complete(
        CompletableFuture<T> response, Registration timer, T result, @Nullable Throwable failure) {
      if (!connected) {
        return;
      }
      timer.close();
      if (failure == null) {
        response.complete(result);
      } else {
        response.completeExceptionally(failure);
      }
    }

    private void forwardIfConnected(Hint hint, long version) {
      if (connected) {
        hint.mayHaveChanged(version);
      }
    }

    private BackendException timeoutException() {
      return new BackendException(
          "No answer within " + context.callTimeout() + ": the test disconnected the node");
    }
  }
}

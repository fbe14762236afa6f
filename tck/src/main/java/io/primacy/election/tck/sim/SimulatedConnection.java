package io.primacy.election.tck.sim;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The connection of one node to a simulated store. It keeps the order of messages in each direction
 * and loses them during a fault.
 */
final class SimulatedConnection implements ElectionBackend {

  /** The store's end of the connection. */
  interface Server {
    Optional<StoredRecord> read(String namespace, RecordKey key);

    WriteOutcome write(String namespace, RecordKey key, long expectedVersion, byte[] value);

    void onDisconnected(SimulatedConnection connection);
  }

  private final Server store;
  private final SimulatedNetwork network;
  private final BackendContext context;
  private final EventLoop loop;

  private final ArrayDeque<Runnable> requests = new ArrayDeque<>(); // Guarded by this.
  private final ArrayDeque<Runnable> responses = new ArrayDeque<>(); // Guarded by this.
  // The failure handler of each call in progress. Guarded by this.
  private final Set<Consumer<BackendException>> openCalls = new LinkedHashSet<>();
  private final Set<Watch> watches = new LinkedHashSet<>(); // Guarded by this.
  private boolean closed; // Guarded by this.

  SimulatedConnection(
      Server store, SimulatedNetwork network, BackendContext context, EventLoop loop) {
    this.store = store;
    this.network = network;
    this.context = context;
    this.loop = loop;
  }

  @Override
  public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
    CompletableFuture<Optional<StoredRecord>> response = new CompletableFuture<>();
    call(() -> store.read(context.namespace(), key), response, response::completeExceptionally);
    return response;
  }

  @Override
  public CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value) {
    CompletableFuture<WriteOutcome> response = new CompletableFuture<>();
    network.countSent(context.node(), value);
    call(
        () -> store.write(context.namespace(), key, expectedVersion, value),
        response,
        cause -> response.complete(new WriteOutcome.Unknown(cause)));
    return response;
  }

  @Override
  public Registration watch(RecordKey key, Hint hint) {
    Watch watch = new Watch(key, hint);
    synchronized (this) {
      if (!closed) {
        watches.add(watch);
      }
    }
    return () -> {
      synchronized (this) {
        watches.remove(watch);
      }
    };
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      watches.clear();
    }
    store.onDisconnected(this);
    failOpenCalls("The backend was closed during the call");
  }

  String node() {
    return context.node();
  }

  /** Sends a hint with the current version to the watches of a key. */
  void onRecordChanged(String namespace, RecordKey key, long version) {
    if (namespace.equals(context.namespace())) {
      sendHints(version, watch -> watch.key.equals(key));
    }
  }

  /** Sends a hint to all watches, because changes may have been missed. */
  void onReconnected() {
    sendHints(Hint.UNKNOWN, watch -> true);
  }

  /** Drops the connection and opens a new one. Calls in progress have an unknown outcome. */
  void reset() {
    synchronized (this) {
      dropMessages(requests);
      dropMessages(responses);
    }
    failOpenCalls("The connection was lost");
    onReconnected();
  }

  private void failOpenCalls(String reason) {
    List<Consumer<BackendException>> toFail;
    synchronized (this) {
      toFail = new ArrayList<>(openCalls);
      openCalls.clear();
    }
    toFail.forEach(call -> call.accept(new BackendException(reason)));
  }

  private void sendHints(long version, Predicate<Watch> filter) {
    List<Watch> toHint;
    synchronized (this) {
      toHint = watches.stream().filter(filter).toList();
    }
    toHint.forEach(watch -> sendResponse(() -> deliver(watch, version)));
  }

  private void deliver(Watch watch, long version) {
    boolean active;
    synchronized (this) {
      active = watches.contains(watch);
    }
    if (active) {
      watch.hint.mayHaveChanged(version);
    }
  }

  private <T> void call(
      Supplier<T> operation,
      CompletableFuture<T> response,
      Consumer<BackendException> failureHandler) {
    synchronized (this) {
      if (closed) {
        failureHandler.accept(
            new BackendException("The backend is closed; open the elections again"));
        return;
      }
      openCalls.add(failureHandler);
    }
    Registration timer =
        loop.schedule(
            context.callTimeout(),
            () ->
                failureHandler.accept(
                    new BackendException("No answer within " + context.callTimeout())));
    CompletionStage<T> stage = response;
    stage.whenComplete((_, _) -> {
      synchronized (this) {
        openCalls.remove(failureHandler);
      }
      timer.close();
    });
    Runnable request =
        () -> {
          T result = operation.get();
          sendResponse(() -> response.complete(result));
        };
    send(requests, () -> network.losesRequests(node()), () -> network.receive(request));
  }

  private void sendResponse(Runnable message) {
    send(responses, () -> network.losesAnswers(node()), message);
  }

  private void send(ArrayDeque<Runnable> queue, BooleanSupplier isDropped, Runnable message) {
    synchronized (this) {
      queue.add(message);
    }
    loop.schedule(network.latency(node()), () -> deliverOldest(queue, isDropped));
  }

  /*
   * Delivers the oldest message, unless a fault drops it. Random latencies make the timers fire out
   * of order, so a timer does not belong to a particular message.
   */
  private void deliverOldest(ArrayDeque<Runnable> queue, BooleanSupplier isDropped) {
    Runnable message;
    synchronized (this) {
      message = queue.remove();
    }
    if (!isDropped.getAsBoolean()) {
      message.run();
    }
  }

  /*
   * Replaces the messages with no-ops instead of removing them, because each pending timer removes
   * one.
   */
  private static void dropMessages(ArrayDeque<Runnable> queue) {
    int count = queue.size();
    queue.clear();
    queue.addAll(Collections.nCopies(count, () -> {}));
  }

  /* This is not a record, because two watches with the same key and callback must stay distinct. */
  private static final class Watch {
    final RecordKey key;
    final Hint hint;

    Watch(RecordKey key, Hint hint) {
      this.key = key;
      this.hint = hint;
    }
  }
}

package io.primacy.election.zookeeper;

import io.primacy.election.spi.WritePurpose;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;

/**
 * Sends the writes of one ZooKeeper client. Once {@link #MAX_IN_FLIGHT} transactions are in flight,
 * further writes wait, and are batched into the next transaction. The renewal of a node's lease
 * never waits, because on a slow ensemble the lease could expire meanwhile.
 */
/*
 * A transaction costs the ensemble one round of votes and one flushed log entry in each server,
 * however many writes it contains.
 *
 * A transaction takes effect completely or not at all. If the ensemble refuses one of several
 * writes, none has changed anything, and each is retried separately, so that each gets its own
 * answer. A transaction without an answer may have taken effect and is never retried.
 */
final class WriteBatcher {

  /** Two transactions may overlap, so that a write need not wait for the previous round trip. */
  static final int MAX_IN_FLIGHT = 2;

  static final int MAX_BATCH_WRITES = 64;

  /** The maximum size of a batch. A server refuses a packet of more than about a megabyte. */
  static final int MAX_BATCH_BYTES = 128 * 1024;

  /**
   * One write.
   *
   * @param call the call that the write belongs to; the write is dropped if the call has already
   *     ended
   * @param operations take effect together or not at all
   * @param bytes their approximate size
   */
  record Write(
      CompletableFuture<?> call,
      List<Op> operations,
      int bytes,
      WritePurpose purpose,
      Consumer<List<OpResult>> onSuccess,
      Consumer<Code> onFailure) {}

  private final MultiSender sender;
  private final ArrayDeque<Write> waiting = new ArrayDeque<>(); // Guarded by this.
  private int inFlight; // Guarded by this.

  WriteBatcher(MultiSender sender) {
    this.sender = sender;
  }

  void add(Write write) {
    if (write.purpose == WritePurpose.RENEW_SESSION) {
      sendAlone(write);
      return;
    }
    synchronized (this) {
      waiting.add(write);
    }
    sendNext();
  }

  synchronized boolean isBusy() {
    return inFlight > 0;
  }

  private void sendNext() {
    List<Write> batch;
    synchronized (this) {
      if (inFlight >= MAX_IN_FLIGHT) {
        return;
      }
      batch = takeWaiting();
      inFlight += batch.isEmpty() ? 0 : 1;
    }
    if (!batch.isEmpty()) {
      send(batch);
    }
  }

  /* Called with the lock held. */
  private List<Write> takeWaiting() {
    List<Write> taken = new ArrayList<>();
    int bytes = 0;
    while (!waiting.isEmpty() && taken.size() < MAX_BATCH_WRITES) {
      Write next = waiting.peek();
      if (!taken.isEmpty() && bytes + next.bytes > MAX_BATCH_BYTES) {
        break;
      }
      waiting.remove();
      if (!next.call.isDone()) {
        bytes += next.bytes;
        taken.add(next);
      }
    }
    return taken;
  }

  private void sendAlone(Write write) {
    if (write.call.isDone()) {
      return;
    }
    synchronized (this) {
      inFlight++;
    }
    send(List.of(write));
  }

  private void send(List<Write> batch) {
    boolean sent = false;
    try {
      sender.send(
          batch.stream().flatMap(write -> write.operations.stream()).toList(),
          (rc, path, context, results) -> onResponse(batch, rc, Optional.ofNullable(results)));
      sent = true;
    } finally {
      if (!sent) {
        decrementInFlight();
      }
    }
  }

  private synchronized void decrementInFlight() {
    inFlight--;
  }

  private void onResponse(List<Write> batch, int rc, Optional<List<OpResult>> results) {
    decrementInFlight(); // This comes first, so that an error below does not block later writes.
    Code code = ZookeeperErrors.code(rc);
    // An error with results means that the server rejected the whole transaction, so each write can
    // safely be retried separately.
    boolean retrySeparately = code != Code.OK && results.isPresent() && batch.size() > 1;
    if (retrySeparately) {
      batch.forEach(this::sendAlone);
    }
    sendNext();
    if (retrySeparately) {
      return;
    }
    int from = 0;
    for (Write write : batch) {
      int to = from + write.operations.size();
      if (code == Code.OK) {
        write.onSuccess.accept(results.orElseThrow().subList(from, to));
      } else {
        write.onFailure.accept(code);
      }
      from = to;
    }
  }
}

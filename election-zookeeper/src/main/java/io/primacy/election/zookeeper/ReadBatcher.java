package io.primacy.election.zookeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.jspecify.annotations.Nullable;

/**
 * Batches the reads of one session while many are outstanding. A node with many elections reads
 * them all at startup, and a request costs a server far more than one more read within a request.
 */
/*
 * A batch is sized so that its response fits even with maximum-size records. But someone else may
 * have written a larger znode, and then the ZooKeeper client closes the connection. So once a
 * batch has failed as a whole, this session stops batching.
 */
final class ReadBatcher {

  /** With fewer outstanding reads than this, each is sent immediately as its own request. */
  static final int BATCHING_THRESHOLD = 32;

  /**
   * A request to read one znode.
   *
   * @param onResult receives the data or the error of this read
   */
  record Read(String path, Consumer<OpResult> onResult) {}

  private final MultiSender sender;
  private final int maxBatchSize;

  // All guarded by this.
  private final List<Read> waiting = new ArrayList<>();
  private int outstanding;
  private boolean batchFailed;

  /**
   * @param maxBatchSize how many maximum-size records fit into one response
   */
  ReadBatcher(MultiSender sender, int maxBatchSize) {
    this.sender = sender;
    this.maxBatchSize = maxBatchSize;
  }

  /**
   * Returns whether the read was added to a batch; otherwise the caller must send it separately.
   */
  boolean offer(Read read) {
    List<Read> batch;
    synchronized (this) {
      if (outstanding < BATCHING_THRESHOLD
          || batchFailed
          || maxBatchSize < 2
          || !ClientVersion.SUPPORTS_BATCHED_READS) {
        return false;
      }
      waiting.add(read);
      batch = waiting.size() == maxBatchSize ? takeWaiting() : List.of();
    }
    send(batch);
    return true;
  }

  /** Counts a read that the caller sent separately. */
  synchronized void onSingleReadSent() {
    outstanding++;
  }

  /** Called when a read that was sent separately has finished. */
  void onSingleReadFinished() {
    onReadsFinished(1);
  }

  synchronized boolean isBusy() {
    return outstanding > 0;
  }

  private void onReadsFinished(int reads) {
    List<Read> batch;
    synchronized (this) {
      outstanding -= reads;
      batch = outstanding < BATCHING_THRESHOLD ? takeWaiting() : List.of();
    }
    send(batch);
  }

  /* Called with the lock held. */
  private List<Read> takeWaiting() {
    List<Read> taken = List.copyOf(waiting);
    waiting.clear();
    outstanding += taken.size();
    return taken;
  }

  private void send(List<Read> batch) {
    if (!batch.isEmpty()) {
      sender.send(
          batch.stream().map(read -> Op.getData(read.path)).toList(),
          (rc, path, context, results) -> onBatchResponse(batch, results));
    }
  }

  private void onBatchResponse(List<Read> batch, @Nullable List<OpResult> results) {
    synchronized (this) {
      batchFailed |= results == null;
    }
    onReadsFinished(batch.size());
    for (int i = 0; i < batch.size(); i++) {
      // Report any failure of the batch as a connection loss, which makes the reader retry.
      batch
          .get(i)
          .onResult
          .accept(
              results == null
                  ? new OpResult.ErrorResult(Code.CONNECTIONLOSS.intValue())
                  : results.get(i));
    }
  }
}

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
  static final int MANY = 32;

  /**
   * A request to read one znode.
   *
   * @param answered receives the data or the error of this read
   */
  record Read(String path, Consumer<OpResult> answered) {}

  private final MultiSender sender;
  private final int maxBatchSize;

  // All guarded by this.
  private final List<Read> waiting = new ArrayList<>();
  private int unanswered;
  private boolean failed;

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
      if (unanswered < MANY || failed || maxBatchSize < 2 || !ClientVersion.BATCHES_READS) {
        return false;
      }
      waiting.add(read);
      batch = waiting.size() == maxBatchSize ? takeWaiting() : List.of();
    }
    send(batch);
    return true;
  }

  /** Counts a read that the caller sent separately. */
  synchronized void sentAlone() {
    unanswered++;
  }

  /** Called when a read that was sent separately has finished. */
  void endedAlone() {
    ended(1);
  }

  synchronized boolean isBusy() {
    return unanswered > 0;
  }

  private void ended(int reads) {
    List<Read> batch;
    synchronized (this) {
      unanswered -= reads;
      batch = unanswered < MANY ? takeWaiting() : List.of();
    }
    send(batch);
  }

  /* Called with the lock held. */
  private List<Read> takeWaiting() {
    List<Read> taken = List.copyOf(waiting);
    waiting.clear();
    unanswered += taken.size();
    return taken;
  }

  private void send(List<Read> batch) {
    if (!batch.isEmpty()) {
      sender.send(
          batch.stream().map(read -> Op.getData(read.path)).toList(),
          (rc, path, context, results) -> answered(batch, results));
    }
  }

  private void answered(List<Read> batch, @Nullable List<OpResult> results) {
    synchronized (this) {
      failed |= results == null;
    }
    ended(batch.size());
    for (int i = 0; i < batch.size(); i++) {
      // Report any failure of the batch as a connection loss, which makes the reader retry.
      batch
          .get(i)
          .answered
          .accept(
              results == null
                  ? new OpResult.ErrorResult(Code.CONNECTIONLOSS.intValue())
                  : results.get(i));
    }
  }
}

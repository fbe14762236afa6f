package io.primacy.election.zookeeper;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.jspecify.annotations.Nullable;

/**
 * Lets reads of one session share a request while many others have no answer. A node with many
 * elections reads them all when it starts, and a request costs a server far more than a read in it.
 */
/*
 * The answer to a shared request has room for the largest records. But somebody else can have
 * written larger znodes, and then ZooKeeper's client closes the connection. So this session shares
 * nothing more after a shared request has failed as a whole.
 */
final class ReadBatcher {

  /** Fewer reads are each sent at once, as a request of their own. */
  static final int MANY = 32;

  /**
   * One read.
   *
   * @param answered receives the data or the error of this read
   */
  record Read(String path, Consumer<OpResult> answered) {}

  private final MultiSender sender;
  private final int mostInRequest;

  // All guarded by this.
  private final List<Read> waiting = new ArrayList<>();
  private int unanswered;
  private boolean failed;

  /**
   * @param mostInRequest how many of the largest records fit into an answer
   */
  ReadBatcher(MultiSender sender, int mostInRequest) {
    this.sender = sender;
    this.mostInRequest = mostInRequest;
  }

  /** Returns whether it has taken the read; otherwise the caller sends it alone. */
  boolean offer(Read read) {
    List<Read> batch;
    synchronized (this) {
      if (unanswered < MANY || failed || mostInRequest < 2) {
        return false;
      }
      waiting.add(read);
      batch = waiting.size() == mostInRequest ? takeWaiting() : List.of();
    }
    send(batch);
    return true;
  }

  /** The caller has sent a read alone. */
  synchronized void sentAlone() {
    unanswered++;
  }

  /** Such a read has ended. */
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
      // Whatever the reason: after this code, the reader tries again.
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

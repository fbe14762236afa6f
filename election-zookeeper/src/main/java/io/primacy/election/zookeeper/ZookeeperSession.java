package io.primacy.election.zookeeper;

import io.primacy.election.spi.ElectionBackend.Hint;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.AsyncCallback.MultiCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.WatcherType;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ZKConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * One ZooKeeper session, from its first connection to its expiry. It is distinct from a node's
 * session, which Primacy keeps in a record.
 *
 * <p>Requests are queued and never block or retry. Answers arrive in the order of the requests, on
 * ZooKeeper's event thread. A request without an answer fails with {@link Code#CONNECTIONLOSS} or a
 * similar code. The event thread only logs exceptions from callbacks, so this class also passes
 * each {@link Error} to an error handler.
 */
/*
 * Within a session, a client cannot connect to a server that lags behind its last answer. A new
 * session has no such protection: its server may lag behind the last session's, because a server
 * can create local sessions without consulting the others. Therefore, each session begins with a
 * no-op transaction, and the results of reads are discarded until that transaction is answered. A
 * server answers a transaction when it has applied all earlier ones, which include everything that
 * an earlier session has seen. A sync is not sufficient, because it does not require a majority.
 */
final class ZookeeperSession {

  /** An upper bound on a response's size, excluding the znode's data. */
  static final int METADATA = 1024;

  private final ZooKeeper zooKeeper;
  private final String root;
  private final List<ACL> acl;
  private final Consumer<Error> failed;
  private final int largestAnswer;
  private final WriteBatcher writes;
  private final ReadBatcher reads;
  private final AtomicBoolean catchingUp = new AtomicBoolean();

  private volatile boolean caughtUp; // Written by ZooKeeper's event thread.

  /**
   * Creates the session without sending anything.
   *
   * @param failed receives errors, on ZooKeeper's event thread
   */
  ZookeeperSession(ZooKeeper zooKeeper, String root, List<ACL> acl, Consumer<Error> failed) {
    this.zooKeeper = zooKeeper;
    this.root = root;
    this.acl = acl;
    this.failed = failed;
    int usual = ZKClientConfig.CLIENT_MAX_PACKET_LENGTH_DEFAULT;
    this.largestAnswer =
        Math.min(usual, zooKeeper.getClientConfig().getInt(ZKConfig.JUTE_MAXBUFFER, usual));
    this.writes = new WriteBatcher(this::transact);
    this.reads =
        new ReadBatcher(this::transact, largestAnswer / (Layout.Content.LARGEST + METADATA));
  }

  /**
   * Returns the maximum response size. A larger response makes the client close the connection,
   * which fails all other calls too.
   */
  int largestAnswer() {
    return largestAnswer;
  }

  private void transact(List<Op> operations, MultiCallback answered) {
    zooKeeper.multi(
        operations,
        (rc, path, context, results) -> {
          try {
            answered.processResult(rc, path, context, results);
          } catch (Error e) {
            failed.accept(e);
            throw e;
          }
        },
        null);
  }

  ZooKeeper zooKeeper() {
    return zooKeeper;
  }

  /** Returns whether a read or a write is still waiting for its response. */
  boolean isBusy() {
    return reads.isBusy() || writes.isBusy();
  }

  /** Runs {@code onSuccess} once the server has applied all transactions that precede this call. */
  void catchUp(Runnable then, Consumer<Code> refused) {
    transact(
        List.of(Op.check(root, -1)),
        (rc, path, context, results) -> {
          Code code = ZookeeperErrors.code(rc);
          // A rejection by the ensemble is enough, because it is ordered like any transaction.
          if (ZookeeperErrors.isOrdered(code)) {
            caughtUp = true;
            then.run();
          } else {
            refused.accept(code);
          }
        });
  }

  /** Reads a znode's metadata, which includes the size of its data. */
  void readStat(String path, Consumer<Optional<Stat>> then, Consumer<Code> refused) {
    beginToCatchUp();
    reads.sentAlone();
    zooKeeper.exists(
        path,
        false,
        (int rc, String asked, Object context, Stat stat) -> {
          try {
            reads.endedAlone();
            answerRead(
                ZookeeperErrors.code(rc),
                null,
                stat,
                znode -> then.accept(znode.map(Znode::stat)),
                refused);
          } catch (Error e) {
            failed.accept(e);
            throw e;
          }
        },
        null);
  }

  void read(String path, Consumer<Optional<Znode>> then, Consumer<Code> refused) {
    beginToCatchUp();
    reads.sentAlone();
    zooKeeper.getData(
        path,
        false,
        (int rc, String asked, Object context, byte[] data, Stat stat) -> {
          try {
            reads.endedAlone();
            answerRead(ZookeeperErrors.code(rc), data, stat, then, refused);
          } catch (Error e) {
            failed.accept(e);
            throw e;
          }
        },
        null);
  }

  /** Adds the read to a batch if many reads are outstanding. Returns false if it was not added. */
  boolean readShared(String path, Consumer<Optional<Znode>> then, Consumer<Code> refused) {
    beginToCatchUp();
    return reads.offer(
        new ReadBatcher.Read(
            path,
            result -> {
              if (result instanceof OpResult.GetDataResult found) {
                answerRead(Code.OK, found.getData(), found.getStat(), then, refused);
              } else {
                Code code = ZookeeperErrors.code(((OpResult.ErrorResult) result).getErr());
                answerRead(code, null, new Stat(), then, refused);
              }
            }));
  }

  private void beginToCatchUp() {
    if (!caughtUp && catchingUp.compareAndSet(false, true)) {
      catchUp(() -> catchingUp.set(false), code -> catchingUp.set(false));
    }
  }

  private void answerRead(
      Code code,
      byte @Nullable [] data,
      Stat stat,
      Consumer<Optional<Znode>> then,
      Consumer<Code> refused) {
    if (code == Code.OK && caughtUp) {
      then.accept(Optional.of(new Znode(data == null ? new byte[0] : data, stat)));
    } else if (code == Code.NONODE && caughtUp) {
      then.accept(Optional.empty());
    } else {
      // A result from before the catch-up may be stale. Reporting a connection loss makes the
      // caller retry.
      refused.accept(code == Code.OK || code == Code.NONODE ? Code.CONNECTIONLOSS : code);
    }
  }

  void commit(WriteBatcher.Write write) {
    writes.add(write);
  }

  Op creation(String path, byte[] data) {
    return Op.create(path, data, acl, CreateMode.PERSISTENT);
  }

  /** Creates an empty znode. */
  void create(String path, Runnable then, Consumer<Code> refused) {
    zooKeeper.create(
        path,
        new byte[0],
        acl,
        CreateMode.PERSISTENT,
        (rc, asked, context, made) -> answer(rc, then, refused),
        null);
  }

  void delete(String path, Consumer<Code> refused) {
    zooKeeper.delete(path, -1, (rc, asked, context) -> answer(rc, () -> {}, refused), null);
  }

  /** Sets a persistent watch, which reports each change. */
  void watch(String path, Watcher watcher, Runnable then, Consumer<Code> refused) {
    zooKeeper.addWatch(
        path,
        watcher,
        AddWatchMode.PERSISTENT,
        (rc, asked, context) -> answer(rc, then, refused),
        null);
  }

  /**
   * Sets a one-time watch, which reports only the next change.
   *
   * @param then receives the version that the record had when the watch was set, or {@link
   *     Hint#UNKNOWN} without a record
   */
  void watchOnce(String path, Watcher watcher, LongConsumer then, Consumer<Code> refused) {
    watchStat(
        path, watcher, stat -> then.accept(stat.map(Stat::getMzxid).orElse(Hint.UNKNOWN)), refused);
  }

  /**
   * Like {@link #watchOnce}, but passes on all metadata that the znode had when the watch was set.
   */
  void watchStat(
      String path, Watcher watcher, Consumer<Optional<Stat>> then, Consumer<Code> refused) {
    zooKeeper.exists(
        path,
        watcher,
        (int rc, String asked, Object context, Stat stat) -> {
          if (ZookeeperErrors.code(rc) == Code.NONODE) {
            answer(Code.OK.intValue(), () -> then.accept(Optional.empty()), refused);
          } else {
            answer(rc, () -> then.accept(Optional.of(stat)), refused);
          }
        },
        null);
  }

  /** Removes the watch of a path. A session has at most one watch for each path. */
  void unwatch(String path, Consumer<Code> refused) {
    // Remove all watches, because the server keeps its watch if the client removes just one
    // watcher.
    zooKeeper.removeAllWatches(
        path, WatcherType.Any, true, (rc, asked, context) -> answer(rc, () -> {}, refused), null);
  }

  private void answer(int rc, Runnable then, Consumer<Code> refused) {
    try {
      Code code = ZookeeperErrors.code(rc);
      if (code == Code.OK) {
        then.run();
      } else {
        refused.accept(code);
      }
    } catch (Error e) {
      failed.accept(e);
      throw e;
    }
  }

  /** The data and metadata of a znode, as a server returned them. */
  static final class Znode {

    private final byte[] data;
    private final Stat stat;

    private Znode(byte[] data, Stat stat) {
      this.data = data;
      this.stat = stat;
    }

    byte[] data() {
      return data;
    }

    Stat stat() {
      return stat;
    }
  }
}

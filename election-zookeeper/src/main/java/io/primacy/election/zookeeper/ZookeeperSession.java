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
  static final int MAX_METADATA_BYTES = 1024;

  private final ZooKeeper zooKeeper;
  private final String root;
  private final Consumer<Error> errorHandler;
  private final int maxResponseBytes;
  private final WriteBatcher writes;
  private final ReadBatcher reads;
  private final AtomicBoolean catchingUp = new AtomicBoolean();

  private volatile boolean caughtUp; // Written by ZooKeeper's event thread.

  /**
   * Creates the session without sending anything.
   *
   * @param errorHandler receives errors, on ZooKeeper's event thread
   */
  ZookeeperSession(ZooKeeper zooKeeper, String root, Consumer<Error> errorHandler) {
    this.zooKeeper = zooKeeper;
    this.root = root;
    this.errorHandler = errorHandler;
    int defaultMaxBytes = ZKClientConfig.CLIENT_MAX_PACKET_LENGTH_DEFAULT;
    this.maxResponseBytes =
        Math.min(
            defaultMaxBytes,
            zooKeeper.getClientConfig().getInt(ZKConfig.JUTE_MAXBUFFER, defaultMaxBytes));
    this.writes = new WriteBatcher(this::sendMulti);
    this.reads =
        new ReadBatcher(
            this::sendMulti,
            maxResponseBytes / (Layout.Content.MAX_ZNODE_BYTES + MAX_METADATA_BYTES));
  }

  /**
   * Returns the maximum response size. A larger response makes the client close the connection,
   * which fails all other calls too.
   */
  int maxResponseBytes() {
    return maxResponseBytes;
  }

  private void sendMulti(List<Op> operations, MultiCallback callback) {
    zooKeeper.multi(
        operations,
        (rc, path, context, results) -> {
          try {
            callback.processResult(rc, path, context, results);
          } catch (Error e) {
            errorHandler.accept(e);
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
  void catchUp(Runnable onSuccess, Consumer<Code> onFailure) {
    sendMulti(
        List.of(Op.check(root, -1)),
        (rc, path, context, results) -> {
          Code code = ZookeeperErrors.code(rc);
          // A rejection by the ensemble is enough, because it is ordered like any transaction.
          if (ZookeeperErrors.isOrdered(code)) {
            caughtUp = true;
            onSuccess.run();
          } else {
            onFailure.accept(code);
          }
        });
  }

  /** Reads a znode's metadata, which includes the size of its data. */
  void readStat(String path, Consumer<Optional<Stat>> onSuccess, Consumer<Code> onFailure) {
    catchUpIfNeeded();
    reads.onSingleReadSent();
    zooKeeper.exists(
        path,
        /* watch= */ false,
        (int rc, String requestPath, Object context, Stat stat) -> {
          try {
            reads.onSingleReadFinished();
            dispatchReadResult(
                ZookeeperErrors.code(rc),
                null,
                stat,
                znode -> onSuccess.accept(znode.map(Znode::stat)),
                onFailure);
          } catch (Error e) {
            errorHandler.accept(e);
            throw e;
          }
        },
        null);
  }

  void read(String path, Consumer<Optional<Znode>> onSuccess, Consumer<Code> onFailure) {
    catchUpIfNeeded();
    reads.onSingleReadSent();
    zooKeeper.getData(
        path,
        /* watch= */ false,
        (int rc, String requestPath, Object context, byte[] data, Stat stat) -> {
          try {
            reads.onSingleReadFinished();
            dispatchReadResult(ZookeeperErrors.code(rc), data, stat, onSuccess, onFailure);
          } catch (Error e) {
            errorHandler.accept(e);
            throw e;
          }
        },
        null);
  }

  /** Adds the read to a batch if many reads are outstanding. Returns false if it was not added. */
  boolean tryBatchedRead(
      String path, Consumer<Optional<Znode>> onSuccess, Consumer<Code> onFailure) {
    catchUpIfNeeded();
    return reads.offer(
        new ReadBatcher.Read(
            path,
            result -> {
              if (result instanceof OpResult.GetDataResult found) {
                dispatchReadResult(Code.OK, found.getData(), found.getStat(), onSuccess, onFailure);
              } else {
                Code code = ZookeeperErrors.code(((OpResult.ErrorResult) result).getErr());
                dispatchReadResult(code, null, new Stat(), onSuccess, onFailure);
              }
            }));
  }

  private void catchUpIfNeeded() {
    if (!caughtUp && catchingUp.compareAndSet(/* expectedValue= */ false, /* newValue= */ true)) {
      catchUp(() -> catchingUp.set(false), code -> catchingUp.set(false));
    }
  }

  private void dispatchReadResult(
      Code code,
      byte @Nullable [] data,
      Stat stat,
      Consumer<Optional<Znode>> onSuccess,
      Consumer<Code> onFailure) {
    if (code == Code.OK && caughtUp) {
      onSuccess.accept(Optional.of(new Znode(data == null ? new byte[0] : data, stat)));
    } else if (code == Code.NONODE && caughtUp) {
      onSuccess.accept(Optional.empty());
    } else {
      // A result from before the catch-up may be stale. Reporting a connection loss makes the
      // caller retry.
      onFailure.accept(code == Code.OK || code == Code.NONODE ? Code.CONNECTIONLOSS : code);
    }
  }

  void commit(WriteBatcher.Write write) {
    writes.add(write);
  }

  /** Reads a znode's ACL; empty if the znode is missing. */
  void readAcl(String path, Consumer<Optional<List<ACL>>> onSuccess, Consumer<Code> onFailure) {
    catchUpIfNeeded();
    zooKeeper.getACL(
        path,
        null,
        (rc, requestPath, context, acl, stat) -> {
          boolean isMissing = ZookeeperErrors.code(rc) == Code.NONODE;
          Code code = isMissing ? Code.OK : ZookeeperErrors.code(rc);
          dispatchResult(
              (code == Code.OK && !caughtUp ? Code.CONNECTIONLOSS : code).intValue(),
              () -> onSuccess.accept(isMissing ? Optional.empty() : Optional.of(acl)),
              onFailure);
        },
        null);
  }

  /** Creates an empty znode. */
  void create(String path, List<ACL> acl, Runnable onSuccess, Consumer<Code> onFailure) {
    zooKeeper.create(
        path,
        new byte[0],
        acl,
        CreateMode.PERSISTENT,
        (rc, requestPath, context, createdPath) -> dispatchResult(rc, onSuccess, onFailure),
        null);
  }

  void delete(String path, Consumer<Code> onFailure) {
    zooKeeper.delete(
        path, -1, (rc, requestPath, context) -> dispatchResult(rc, () -> {}, onFailure), null);
  }

  /** Sets a persistent watch, which reports each change. */
  void watch(String path, Watcher watcher, Runnable onSuccess, Consumer<Code> onFailure) {
    zooKeeper.addWatch(
        path,
        watcher,
        AddWatchMode.PERSISTENT,
        (rc, requestPath, context) -> dispatchResult(rc, onSuccess, onFailure),
        null);
  }

  /**
   * Sets a one-time watch, which reports only the next change.
   *
   * @param onSuccess receives the version that the record had when the watch was set, or {@link
   *     Hint#UNKNOWN} without a record
   */
  void watchOnce(String path, Watcher watcher, LongConsumer onSuccess, Consumer<Code> onFailure) {
    watchStat(
        path,
        watcher,
        stat -> onSuccess.accept(stat.map(Stat::getMzxid).orElse(Hint.UNKNOWN)),
        onFailure);
  }

  /**
   * Like {@link #watchOnce}, but passes on all metadata that the znode had when the watch was set.
   */
  void watchStat(
      String path, Watcher watcher, Consumer<Optional<Stat>> onSuccess, Consumer<Code> onFailure) {
    zooKeeper.exists(
        path,
        watcher,
        (int rc, String requestPath, Object context, Stat stat) -> {
          if (ZookeeperErrors.code(rc) == Code.NONODE) {
            dispatchResult(Code.OK.intValue(), () -> onSuccess.accept(Optional.empty()), onFailure);
          } else {
            dispatchResult(rc, () -> onSuccess.accept(Optional.of(stat)), onFailure);
          }
        },
        null);
  }

  /** Removes the watch of a path. A session has at most one watch for each path. */
  void unwatch(String path, Consumer<Code> onFailure) {
    // Remove all watches, because the server keeps its watch if the client removes just one
    // watcher.
    zooKeeper.removeAllWatches(
        path,
        WatcherType.Any,
        /* local= */ true,
        (rc, requestPath, context) -> dispatchResult(rc, () -> {}, onFailure),
        null);
  }

  private void dispatchResult(int rc, Runnable onSuccess, Consumer<Code> onFailure) {
    try {
      Code code = ZookeeperErrors.code(rc);
      if (code == Code.OK) {
        onSuccess.run();
      } else {
        onFailure.accept(code);
      }
    } catch (Error e) {
      errorHandler.accept(e);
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

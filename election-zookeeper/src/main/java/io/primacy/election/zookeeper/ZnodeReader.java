package io.primacy.election.zookeeper;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.EventLoop;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Stat;

/**
 * Reads records, and remembers the last version of each record that this process has seen.
 *
 * <p>A read that loses its connection, or that a busy server refuses, is retried until the call
 * that needs it has ended. A read never returns a version older than the remembered one.
 */
final class ZnodeReader {

  /** Limits the memory for versions. A write of a forgotten record costs one more round trip. */
  static final int MAX_VERSIONS = 32_768;

  /** No znode has this version: ZooKeeper counts from 0, and -1 would match any version. */
  static final int NO_DATA_VERSION = Integer.MIN_VALUE;

  /** Lets ZooKeeper's client notice that the connection is lost before the next attempt. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final ZookeeperConnection connection;
  private final ZookeeperErrors errors;
  private final EventLoop loop;
  private final Consumer<String> exists;

  private final Map<String, CachedVersion> versions = // Guarded by itself.
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, CachedVersion> eldest) {
          return size() > MAX_VERSIONS;
        }
      };

  /**
   * @param exists receives the path of each record that is found, before the caller gets the record
   */
  ZnodeReader(
      ZookeeperConnection connection,
      ZookeeperErrors errors,
      EventLoop loop,
      Consumer<String> exists) {
    this.exists = exists;
    this.connection = connection;
    this.errors = errors;
    this.loop = loop;
  }

  /** Reads a record from the connected server, which may lag behind the others. */
  void read(
      CompletableFuture<?> call,
      String path,
      Consumer<Optional<Found>> then,
      Consumer<BackendException> failed) {
    new Read(call, path, false, then, failed).send();
  }

  /** Reads a record's state as of this call or later, even if the connected server lags. */
  void readCurrent(
      CompletableFuture<?> call,
      String path,
      Consumer<Optional<Found>> then,
      Consumer<BackendException> failed) {
    new Read(call, path, true, then, failed).send();
  }

  /*
   * Returns what is known about a znode's size, and marks it as possibly too large until the read
   * is answered. The znode may have grown, and an oversized response makes the client close the
   * connection, so an unanswered read is taken as a sign of that.
   */
  private Size beginToRead(String path) {
    synchronized (versions) {
      CachedVersion seen = versions.get(path);
      if (seen == null) {
        return Size.UNKNOWN;
      }
      versions.put(
          path, new CachedVersion(seen.version(), seen.dataVersion(), seen.markId(), false));
      return seen.readable() ? Size.FITS : Size.MAY_BE_TOO_LARGE;
    }
  }

  /** What is known about the size of a znode. */
  private enum Size {
    UNKNOWN,
    FITS,
    MAY_BE_TOO_LARGE
  }

  /** What a write needs to replace this version, if it is the last one seen. */
  Optional<CachedVersion> cached(String path, long version) {
    synchronized (versions) {
      return Optional.ofNullable(versions.get(path))
          .filter(seen -> seen.version() == version && seen.dataVersion() != NO_DATA_VERSION);
    }
  }

  /**
   * Makes the next write of each record read it first. A server that has left its ensemble has the
   * same marks, but counts its own writes, so there the same dataVersion means other content.
   */
  void distrustVersions() {
    synchronized (versions) {
      versions.replaceAll(
          (path, seen) ->
              new CachedVersion(seen.version(), NO_DATA_VERSION, seen.markId(), seen.readable()));
    }
  }

  /** Remembers a version unless a later one is known. Returns the later one. */
  CachedVersion remember(String path, CachedVersion version) {
    synchronized (versions) {
      return versions.merge(path, version, (a, b) -> a.version() > b.version() ? a : b);
    }
  }

  /**
   * What a conditional write must know about the record that it replaces.
   *
   * @param version the zxid of the transaction that wrote it
   * @param dataVersion the znode's own counter, which restarts at 0 when the znode is created again
   * @param markId the id of the mark, which is deleted with the znode
   * @param readable whether the last read or write of its data was answered
   */
  record CachedVersion(long version, int dataVersion, long markId, boolean readable) {}

  /** A record that was read. */
  record Found(StoredRecord stored, CachedVersion version) {}

  /** One read, with its retries. */
  private final class Read {

    private final CompletableFuture<?> call;
    private final String path;
    private final boolean current;
    private final Consumer<Optional<Found>> then;
    private final Consumer<BackendException> failed;

    Read(
        CompletableFuture<?> call,
        String path,
        boolean current,
        Consumer<Optional<Found>> then,
        Consumer<BackendException> failed) {
      this.call = call;
      this.path = path;
      this.current = current;
      this.then = then;
      this.failed = failed;
    }

    void send() {
      connection.whenConnected(
          call,
          session -> {
            if (current) {
              session.catchUp(() -> read(session), this::refused);
            } else {
              read(session);
            }
          });
    }

    private void read(ZookeeperSession session) {
      Size size = beginToRead(path);
      if (size != Size.MAY_BE_TOO_LARGE
          && session.readShared(path, answerFrom(session), this::refused)) {
        return;
      }
      if (size == Size.FITS) {
        session.read(path, answerFrom(session), this::refused);
      } else {
        session.readStat(
            path,
            stat -> ifLatest(session, () -> readUnlessTooLarge(session, stat)),
            this::refused);
      }
    }

    private void readUnlessTooLarge(ZookeeperSession session, Optional<Stat> stat) {
      if (stat.isEmpty()) {
        then.accept(Optional.empty());
        return;
      }
      int length = stat.get().getDataLength();
      if (length <= session.largestAnswer() - ZookeeperSession.METADATA) {
        beginToRead(path);
        session.read(path, answerFrom(session), this::refused);
      } else if (length > Layout.Content.LARGEST) {
        found(stat.get(), Layout.Content.unread(length), false);
      } else {
        failed.accept(
            new BackendException(
                ("Request 'read %s' failed: the record has %d bytes, and ZooKeeper's client accepts"
                        + " answers of %d. Remove primacy.election.zookeeper.client.jute.maxbuffer or the"
                        + " system property jute.maxbuffer.")
                    .formatted(path, length, session.largestAnswer())));
      }
    }

    private Consumer<Optional<ZookeeperSession.Znode>> answerFrom(ZookeeperSession session) {
      return znode -> ifLatest(session, () -> answered(znode));
    }

    /*
     * Discards an answer from an earlier session, which may be older than what the latest session
     * has seen.
     */
    private void ifLatest(ZookeeperSession session, Runnable answered) {
      if (connection.isLatest(session)) {
        answered.run();
      } else {
        refused(Code.SESSIONMOVED);
      }
    }

    private void refused(Code code) {
      if (!ZookeeperErrors.isTemporary(code)) {
        failed.accept(errors.refused("read", path, code));
      } else if (!call.isDone()) {
        loop.schedule(PAUSE, this::send);
      }
    }

    private void answered(Optional<ZookeeperSession.Znode> znode) {
      if (znode.isEmpty()) {
        then.accept(Optional.empty());
      } else {
        found(znode.get().stat(), Layout.Content.decode(znode.get().data()), true);
      }
    }

    private void found(Stat stat, Layout.Content content, boolean readable) {
      exists.accept(path);
      long version = stat.getMzxid();
      CachedVersion found =
          new CachedVersion(version, stat.getVersion(), content.markId(), readable);
      CachedVersion newest = remember(path, found);
      long latest = newest.version();
      if (latest > version) {
        if (newest.dataVersion() == NO_DATA_VERSION) {
          connection.foundOlderRecord(path);
        }
        failed.accept(
            new BackendException(
                ("Request 'read %s' failed: the record has version %d, but this process has seen"
                        + " version %d. The ensemble has lost data or was replaced by another one."
                        + " Find the cause, then restart this process.")
                    .formatted(path, version, latest)));
        return;
      }
      then.accept(Optional.of(new Found(new StoredRecord(version, content.value()), found)));
    }
  }
}

package io.primacy.election.zookeeper;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.zookeeper.VersionCache.CachedVersion;
import io.primacy.election.zookeeper.VersionCache.Size;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Stat;

/**
 * Reads records, and remembers their versions in the {@link VersionCache}.
 *
 * <p>A read that loses its connection, or that a busy server refuses, is retried until the call
 * that needs it has ended. A read never returns a version older than the remembered one.
 */
final class ZnodeReader {

  /** Lets ZooKeeper's client notice that the connection is lost before the next attempt. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final ZookeeperConnection connection;
  private final ZookeeperErrors errors;
  private final EventLoop loop;
  private final Consumer<String> exists;
  private final VersionCache versions;
  private final Supplier<EnsembleState> ensemble;

  /**
   * @param exists receives the path of each record that is found, before the caller gets the record
   */
  ZnodeReader(
      ZookeeperConnection connection,
      ZookeeperErrors errors,
      EventLoop loop,
      VersionCache versions,
      Supplier<EnsembleState> ensemble,
      Consumer<String> exists) {
    this.versions = versions;
    this.ensemble = ensemble;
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
      Size size = versions.beginToRead(path);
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
        versions.beginToRead(path);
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

    /*
     * The ensemble is intact, and only this process is wrong. It cannot forget what it has seen, so
     * the application or the supervisor must start again. Only an Error on the loop ends elections.
     */
    private void failElections() {
      loop.execute(
          () -> {
            throw new InternalError(
                "This process has seen a version of "
                    + path
                    + " on a standalone ZooKeeper server that the ensemble does not have");
          });
    }

    private void found(Stat stat, Layout.Content content, boolean readable) {
      exists.accept(path);
      long version = stat.getMzxid();
      CachedVersion found =
          new CachedVersion(version, stat.getVersion(), content.markId(), readable);
      CachedVersion newest = versions.remember(path, found);
      long latest = newest.version();
      if (latest > version) {
        if (!newest.trusted() && ensemble.get().mayBeAheadOfEnsemble()) {
          failElections();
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

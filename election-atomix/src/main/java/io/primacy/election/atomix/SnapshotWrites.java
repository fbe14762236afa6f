package io.primacy.election.atomix;

import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import io.atomix.protocols.raft.storage.snapshot.SnapshotDescriptor;
import io.atomix.protocols.raft.storage.snapshot.SnapshotReader;
import io.atomix.protocols.raft.storage.snapshot.SnapshotStore;
import io.atomix.protocols.raft.storage.snapshot.SnapshotWriter;
import io.atomix.storage.StorageException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Watches over the snapshots that Atomix writes to a voter's directory. Atomix drops the exception
 * of a failed write and takes no further snapshot. It also does not wait for a write when it
 * closes, although the directory may then pass to the next voter.
 */
final class SnapshotWrites {

  private static final Logger LOG = System.getLogger(SnapshotWrites.class.getName());

  private final Path directory;
  private final ReentrantLock writing = new ReentrantLock();
  private volatile boolean closed;
  private boolean isFailureLogged; // A leader repeats its snapshot. Guarded by writing.

  SnapshotWrites(Path directory) {
    this.directory = directory;
  }

  /** Returns a view of a snapshot whose writes to the disk go through this object. */
  Snapshot watch(Snapshot snapshot, SnapshotStore store) {
    return new Watched(snapshot, store);
  }

  /** Refuses further writes, and waits for a limited time for one that is under way. */
  void close(Duration timeout) {
    closed = true;
    try {
      if (writing.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        writing.unlock();
      } else {
        LOG.log(Level.WARNING, "The voter stops while it still writes a snapshot to " + directory);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Snapshot write(long index, Supplier<Snapshot> step) {
    writing.lock();
    try {
      if (closed) {
        throw new StorageException("the voter has stopped");
      }
      return step.get();
    } catch (RuntimeException e) {
      if (!closed && !isFailureLogged) {
        isFailureLogged = true;
        LOG.log(
            Level.ERROR,
            "The snapshot of entry "
                + index
                + " could not be stored in "
                + directory
                + " ("
                + e
                + "). Without snapshots, the voter's log keeps growing. Free or repair the disk,"
                + " then restart this process.");
      }
      throw e;
    } finally {
      writing.unlock();
    }
  }

  private final class Watched extends Snapshot {

    private final Snapshot delegate;

    Watched(Snapshot delegate, SnapshotStore store) {
      super(
          SnapshotDescriptor.builder()
              .withIndex(delegate.index())
              .withTimestamp(delegate.timestamp().unixTimestamp())
              .build(),
          store);
      this.delegate = delegate;
    }

    @Override
    public Snapshot persist() {
      return new Watched(write(index(), delegate::persist), store);
    }

    @Override
    public Snapshot complete() {
      return write(index(), delegate::complete);
    }

    @Override
    public SnapshotWriter openWriter() {
      return delegate.openWriter();
    }

    @Override
    public SnapshotReader openReader() {
      return delegate.openReader();
    }

    @Override
    public boolean isPersisted() {
      return delegate.isPersisted();
    }

    @Override
    public void close() {
      delegate.close();
    }

    @Override
    public void delete() {
      delegate.delete();
    }
  }
}

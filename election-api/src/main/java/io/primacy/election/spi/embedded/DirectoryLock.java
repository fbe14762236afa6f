package io.primacy.election.spi.embedded;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An exclusive lock on a file, against other processes and other parts of this one.
 *
 * <p>On POSIX systems, a process loses its lock when it closes any channel of that file. So a
 * channel that finds the file locked by this process stays open as a spare, which the next attempt
 * uses. A list of the held locks would not do, because another class loader has its own. If that
 * class loader is unloaded, though, the JDK closes its spare, and the lock is lost.
 */
final class DirectoryLock implements AutoCloseable {

  // At most one channel for each file, by its file key. Guarded by the class.
  private static final Map<Object, FileChannel> SPARES = new HashMap<>();

  private final Object fileKey;
  private final FileChannel channel;

  private DirectoryLock(Object fileKey, FileChannel channel) {
    this.fileKey = fileKey;
    this.channel = channel;
  }

  /** Locks a file, and creates it if necessary. Returns empty if it is already locked. */
  static synchronized Optional<DirectoryLock> tryAcquire(Path file, FileAttribute<?>[] attributes)
      throws IOException {
    try {
      Files.createFile(file, attributes);
    } catch (FileAlreadyExistsException _) {
      // The file remains when a voter stops.
    }
    Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    Object fileKey = key == null ? file.toRealPath() : key; // Windows has no file keys.
    FileChannel spare = SPARES.remove(fileKey);
    FileChannel channel = spare == null ? FileChannel.open(file, StandardOpenOption.WRITE) : spare;
    try {
      if (channel.tryLock() != null) {
        return Optional.of(new DirectoryLock(fileKey, channel));
      }
    } catch (OverlappingFileLockException _) {
      SPARES.put(fileKey, channel);
      return Optional.empty();
    } catch (IOException e) {
      closeQuietly(channel);
      throw e;
    }
    closeQuietly(channel);
    return Optional.empty();
  }

  /** Releases the lock. Idempotent. */
  @Override
  public void close() {
    synchronized (DirectoryLock.class) {
      if (channel.isOpen()) { // Otherwise the file may have a new holder.
        Optional.ofNullable(SPARES.remove(fileKey)).ifPresent(DirectoryLock::closeQuietly);
        closeQuietly(channel);
      }
    }
  }

  private static void closeQuietly(FileChannel file) {
    try {
      file.close();
    } catch (IOException _) {
      // The lock is released when the process exits, at the latest.
    }
  }
}

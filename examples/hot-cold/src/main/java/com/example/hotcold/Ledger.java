package com.example.hotcold;

import io.primacy.election.FencingToken;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Stands in for your database: a shared file that counts entries, and refuses a former leader's
 * writes. For a real database, {@code primacy-fence-jdbc} does this check.
 */
final class Ledger {

  private final Path path;

  Ledger(Path path) {
    this.path = path.toAbsolutePath();
  }

  /** Books an entry, and returns its number. */
  synchronized long book(FencingToken token) throws IOException, StaleTokenException {
    Files.createDirectories(path.getParent());
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rwd")) {
      // Held until the file closes, so the check and the write are one step. A leader that freezes
      // here blocks its successor; Primacy's JDBC fence would end its transaction instead.
      file.getChannel().lock();
      long entry = 1;
      if (file.length() > 0) {
        FencingToken highest = new FencingToken(file.readLong());
        if (token.compareTo(highest) < 0) {
          throw new StaleTokenException(highest);
        }
        entry = file.readLong() + 1;
      }
      file.seek(0);
      file.write(ByteBuffer.allocate(2 * Long.BYTES).putLong(token.value()).putLong(entry).array());
      return entry;
    }
  }

  /** The ledger has seen a higher token. */
  static final class StaleTokenException extends Exception {
    private static final long serialVersionUID = 1;

    final transient FencingToken highest;

    StaleTokenException(FencingToken highest) {
      this.highest = highest;
    }
  }
}

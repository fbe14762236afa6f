package io.primacy.election.raft;

import io.primacy.election.spi.embedded.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Stores whether the votes of this voter count. A voter with an empty log may have lost entries
 * that it acknowledged. It is admitted when it has all entries of a leader that others have
 * elected. The file is next to the log, so that it is lost with it.
 */
final class Admission {

  private static final String FILE = "admitted";

  private final Path log;
  private volatile boolean admitted;

  private Admission(Path log) {
    this.log = log;
    this.admitted = Files.exists(log.resolve(FILE));
  }

  static Admission in(Path log) {
    return new Admission(log);
  }

  boolean isAdmitted() {
    return admitted;
  }

  /** Stores the admission permanently. Idempotent. */
  void admit() throws IOException {
    if (admitted) {
      return;
    }
    byte[] text = "has had everything there was\n".getBytes(StandardCharsets.UTF_8);
    DataDirectory.replace(log, FILE, text);
    admitted = true;
  }
}

package io.primacy.election.raft;

import io.primacy.election.spi.BackendException;
import java.nio.file.Path;

/** Creates the exception for a voter's log, a snapshot or metadata that cannot be read. */
final class DamagedLog {

  private DamagedLog() {}

  static BackendException exception(Path directory, String damage) {
    return new BackendException(
        "The log in "
            + directory
            + " is damaged: "
            + damage
            + ". Nothing was changed. While the other voters are running, start this one with"
            + " an empty directory; it then gets everything from them. See"
            + " docs/stores/raft.md.");
  }
}

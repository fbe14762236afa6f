package io.primacy.voters.seeded;

import io.primacy.election.spi.ElectionBackend;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** A running voter that reports to a {@link Probe}. */
public interface ObservedVoter {

  ElectionBackend backend();

  /** True only if its votes count. */
  boolean isAdmitted();

  /** Keeps its disk from answering, without blocking the caller. */
  void stallDisk(CompletableFuture<?> until);

  void breakConnections();

  /** Appends an entry to the log in this folder, after the voter has stopped. */
  void append(Path log, TornWrite write) throws IOException;
}

package io.primacy.election.raft;

import io.primacy.election.spi.embedded.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Records whether this voter's votes count. A voter with an empty log may have lost entries that it
 * acknowledged, so it is admitted only once it has caught up with a leader that the others elected.
 * The marker file is stored next to the log, so that losing the log also loses the admission.
 */
final class Admission {

  private static final String MARKER_FILE = "admitted";
  private static final int MAX_REMEMBERED_TERMS = 1000;

  private final Path logDirectory;
  private volatile boolean admitted;
  private volatile boolean storing;
  private final NavigableSet<Long> termsVotedIn = new ConcurrentSkipListSet<>();

  private Admission(Path logDirectory) {
    this.logDirectory = logDirectory;
    this.admitted = Files.exists(logDirectory.resolve(MARKER_FILE));
  }

  static Admission load(Path logDirectory) {
    return new Admission(logDirectory);
  }

  boolean isAdmitted() {
    return admitted;
  }

  /** Remembers a vote that was cast before admission, for {@link #isFounderOf}. */
  void recordVote(long term) {
    if (!admitted && termsVotedIn.add(term) && termsVotedIn.size() > MAX_REMEMBERED_TERMS) {
      termsVotedIn.pollFirst();
    }
  }

  /**
   * Returns whether this voter, not yet admitted, voted in the term in which the cluster wrote its
   * first entry. Only that exact term counts, because each new cluster begins at a {@linkplain
   * ClusterId#randomTerm random term}.
   */
  boolean isFounderOf(ClusterId cluster) {
    return !admitted && cluster.isInFirstLogEntry() && termsVotedIn.contains(cluster.term());
  }

  /** Stores the admission permanently. Idempotent. */
  void admit() throws IOException {
    if (admitted) {
      return;
    }
    storing = true;
    try {
      writeMarker();
    } finally {
      storing = false;
    }
    admitted = true;
  }

  private synchronized void writeMarker() throws IOException {
    // Only the existence of the file matters. Its content is never read.
    byte[] text = "has had everything there was\n".getBytes(StandardCharsets.UTF_8);
    DataDirectory.replace(logDirectory, MARKER_FILE, text);
  }

  /** Returns whether {@link #admit} is waiting for the disk. */
  boolean isBeingStored() {
    return storing;
  }
}

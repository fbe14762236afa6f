package io.primacy.election.raft;

import io.primacy.election.raft.Command.RequestId;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Optional;
import org.jgroups.protocols.raft.LogEntry;

/**
 * Distinguishes a cluster from an earlier one with the same name and members.
 *
 * <p>A leader whose log has no id appends one before anything else. The entry is an ordinary write,
 * so it is replicated and kept in snapshots like any record.
 *
 * @param number the id itself, chosen at random
 * @param index the index of the log entry that contains the id
 * @param term the term of that entry
 */
record ClusterId(long number, long index, long term) {

  /**
   * The path under which the id is stored. It is not a valid record path, so no client can write it
   * and no namespace contains it.
   */
  static final String PATH = "cluster id";

  static final int BYTES = 3 * Long.BYTES;

  /**
   * The lower bound of random terms. Logs that previews 1 to 3 founded count from 1, and never
   * reach it.
   */
  private static final long MIN_RANDOM_TERM = 1L << 32;

  private static final long MAX_RANDOM_TERM = 1L << 62;
  private static final SecureRandom RANDOM = new SecureRandom();

  static ClusterId random(long index, long term) {
    return new ClusterId(RANDOM.nextLong(), index, term);
  }

  /**
   * Returns the first term for a new cluster. Raft considers entries with the same index and term
   * equal. If all clusters began at term 1, the uncommitted entries of an interrupted attempt to
   * found a cluster would pass for those of the next attempt, instead of being replaced.
   */
  static long randomTerm() {
    return RANDOM.nextLong(MIN_RANDOM_TERM, MAX_RANDOM_TERM);
  }

  /** Returns whether a term was counted from a {@link #randomTerm}. */
  static boolean isInRandomRange(long term) {
    return term >= MIN_RANDOM_TERM;
  }

  /**
   * Returns the id that a log entry writes, if any. The entry's format needs no check, because a
   * log holds only formats that this release reads.
   */
  static Optional<ClusterId> fromEntry(LogEntry entry) {
    try {
      Command command = Command.decode(entry.command(), entry.offset(), entry.length());
      return command.path().equals(PATH)
          ? decode(ByteBuffer.wrap(command.value()))
          : Optional.empty();
    } catch (IllegalArgumentException _) {
      return Optional.empty(); // LogApplier reports damaged entries.
    }
  }

  static Optional<ClusterId> decode(ByteBuffer in) {
    return in.remaining() < BYTES
        ? Optional.empty()
        : Optional.of(new ClusterId(in.getLong(), in.getLong(), in.getLong()));
  }

  byte[] encode() {
    return ByteBuffer.allocate(BYTES).putLong(number).putLong(index).putLong(term).array();
  }

  Command command() {
    return Command.write(new RequestId(number, 1), PATH, 0, encode());
  }

  /** Returns whether the log began with this id, rather than gaining it in an upgrade. */
  boolean isInFirstLogEntry() {
    return index == 1;
  }

  @Override
  public String toString() {
    return "%016x".formatted(number);
  }
}

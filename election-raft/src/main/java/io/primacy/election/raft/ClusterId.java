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
 * so earlier releases replicate it and keep it in their snapshots without knowing what it means.
 *
 * @param number chosen at random
 * @param index of the log entry that contains the id
 * @param term of that entry
 */
record ClusterId(long number, long index, long term) {

  /** Not a valid path, so no client can write it and no namespace contains it. */
  static final String PATH = "cluster id";

  static final int BYTES = 3 * Long.BYTES;

  /** Earlier releases count terms from 1, and never get this far. */
  private static final long LOWEST_RANDOM_TERM = 1L << 32;

  private static final long HIGHEST_RANDOM_TERM = 1L << 62;
  private static final SecureRandom RANDOM = new SecureRandom();

  static ClusterId random(long index, long term) {
    return new ClusterId(RANDOM.nextLong(), index, term);
  }

  /**
   * The first term of a new cluster. Raft considers entries with the same index and term equal. If
   * all clusters began at term 1, the uncommitted entries of an interrupted founding would pass for
   * those of the next one, instead of being replaced.
   */
  static long randomTerm() {
    return RANDOM.nextLong(LOWEST_RANDOM_TERM, HIGHEST_RANDOM_TERM);
  }

  /** Whether a term was counted from a {@link #randomTerm}. */
  static boolean isRandom(long term) {
    return term >= LOWEST_RANDOM_TERM;
  }

  /** The id that a log entry writes, if any. A log holds only formats that are known here. */
  static Optional<ClusterId> in(LogEntry entry) {
    try {
      Command command = Command.decode(entry.command(), entry.offset(), entry.length());
      return command.path().equals(PATH)
          ? decode(ByteBuffer.wrap(command.value()))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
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

  /** Whether the log began with this id, rather than gaining it in an upgrade. */
  boolean isOfFounding() {
    return index == 1;
  }

  @Override
  public String toString() {
    return "%016x".formatted(number);
  }
}

package io.primacy.election.raft;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jgroups.Address;
import org.jgroups.raft.util.Utils;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.Util;

/**
 * The formats of the commands in the log and of snapshots. Both share one format number, and a
 * voter reads all formats up to its newest one.
 *
 * <p>A voter announces its newest format as an attribute of its JGroups address, an {@link
 * ExtendedUUID} that all other voters see. The announcement therefore lasts only as long as the
 * process, and a voter that restarts with a different release announces that release's format.
 * Nothing else is stored: the log itself shows whether a format is in use.
 *
 * <p>To add a format, raise {@link #NEWEST}, and make {@link Command} and {@link ReplicatedRecords}
 * omit the new fields when they write an older format. A new kind of command is a new format, too.
 */
final class Formats {

  /** The newest format that this release reads. */
  static final int NEWEST = 2;

  /** The oldest format, which every voter reads. */
  static final int OLDEST = 2;

  private static final byte[] ANNOUNCEMENT_KEY = Util.stringToBytes("format");

  private Formats() {}

  /**
   * Returns the format of the next command: the newest one that all voters have announced. A voter
   * that is not connected could come back after a rollback, so no newer format is adopted while it
   * is away. A format that is in use stays in use, because each voter must read it anyway.
   *
   * @param inUse the newest format of all applied commands
   * @param voters the names of all voters
   * @param announced the formats of the connected voters
   */
  static int next(int inUse, Collection<String> voters, Map<String, Integer> announced) {
    int common =
        voters.stream()
            .mapToInt(voter -> announced.getOrDefault(voter, OLDEST))
            .min()
            .orElse(OLDEST);
    return Math.max(inUse, common);
  }

  /** Returns a random JGroups address that announces the given format. */
  static Address announcement(int newest) {
    return ExtendedUUID.randomUUID().put(ANNOUNCEMENT_KEY, new byte[] {(byte) newest});
  }

  /** Returns the formats that voters announce, by name. */
  static Map<String, Integer> announced(List<Address> voters) {
    return voters.stream()
        .collect(Collectors.toMap(Utils::extractRaftId, Formats::announced, Math::min));
  }

  private static int announced(Address voter) {
    byte[] format = voter instanceof ExtendedUUID known ? known.get(ANNOUNCEMENT_KEY) : null;
    return format == null || format.length == 0 ? OLDEST : format[0];
  }

  static boolean isKnown(int format, int newest) {
    return format >= OLDEST && format <= newest;
  }

  /** Returns the error message for an unknown format, with the remedy. */
  static String unknownFormatMessage(String description, int format) {
    String explanation =
        format < OLDEST
            ? "which no release of Primacy writes: while all other voters run, move this voter's log-dir away and start it with an empty one"
            : "which only a newer version of Primacy reads: install that version again";
    return description + " has format " + format + ", " + explanation + ". Nothing was changed.";
  }
}

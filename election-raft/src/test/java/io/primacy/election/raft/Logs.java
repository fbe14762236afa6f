package io.primacy.election.raft;

import io.primacy.election.raft.Command.RequestId;
import java.io.IOException;
import java.util.Arrays;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.util.ByteArrayDataOutputStream;

/** Entries and snapshots for tests of a single voter. */
final class Logs {

  private Logs() {}

  /** Returns one barrier for each term. */
  static LogEntries entries(long... terms) {
    LogEntries entries = new LogEntries();
    for (long term : terms) {
      entries.add(new LogEntry(term, barrier(term)));
    }
    return entries;
  }

  static byte[] barrier(long client) {
    return Command.barrier(new RequestId(client, 1)).encode(Formats.NEWEST);
  }

  /** Returns a snapshot without records. */
  static byte[] snapshot(long index) throws IOException {
    ReplicatedRecords records = new ReplicatedRecords(Formats.NEWEST);
    records.skip(index);
    ByteArrayDataOutputStream out = new ByteArrayDataOutputStream(64, true);
    out.writeInt(0); // The library's own part: no members.
    records.writeTo(out);
    return Arrays.copyOf(out.buffer(), out.position());
  }
}

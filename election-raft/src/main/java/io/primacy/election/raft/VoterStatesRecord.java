package io.primacy.election.raft;

import io.primacy.election.VoterStatus;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes the states of all voters as a virtual record, which a voter generates on request instead
 * of storing it. A client then needs to reach only one voter.
 */
final class VoterStatesRecord {

  /** The path of an uncached report, for operator commands, which act on the result. */
  static final String FRESH_PATH = "primacy/voters.report/fresh";

  /**
   * The path of a report that is cached for up to one failure timeout. Nodes read it, because
   * hundreds of them may poll regularly.
   */
  static final String RECENT_PATH = "primacy/voters.report/recent";

  private VoterStatesRecord() {}

  static StoredRecord encode(List<VoterStatus> voters) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeInt(voters.size());
      for (VoterStatus voter : voters) {
        out.writeUTF(voter.name());
        out.writeUTF(voter.node().orElse(""));
        out.writeUTF(voter.state().name());
        out.writeUTF(voter.detail());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new StoredRecord(1, bytes.toByteArray());
  }

  /** Decodes a report, or returns empty if this release cannot read it. */
  static Optional<List<VoterStatus>> decode(StoredRecord record) {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(record.value()));
    List<VoterStatus> voters = new ArrayList<>();
    try {
      for (int left = in.readInt(); left > 0; left--) {
        voters.add(
            new VoterStatus(
                in.readUTF(),
                Optional.of(in.readUTF()).filter(node -> !node.isEmpty()),
                VoterStatus.State.valueOf(in.readUTF()),
                in.readUTF()));
      }
      return Optional.of(voters);
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}

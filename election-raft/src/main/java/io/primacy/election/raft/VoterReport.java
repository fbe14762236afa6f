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
 * The states of all voters as a virtual record, so that a client needs to reach only one of them. A
 * voter of an earlier release answers that there is no such record.
 */
final class VoterReport {

  /** For commands, which act on the answer. */
  static final String FRESH = "primacy/voters.report/fresh";

  /** For nodes, hundreds of which may ask regularly. At most a failure timeout old. */
  static final String RECENT = "primacy/voters.report/recent";

  private VoterReport() {}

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

  /** Empty if this release cannot read it. */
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
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}

package io.primacy.election.raft;

import io.primacy.election.raft.Wire.Frame;
import java.io.DataInputStream;
import java.io.IOException;

/**
 * What a voter tells its clients about itself. A reader ignores further fields, so that a later
 * release can add some.
 *
 * @param open whether the voter serves reads
 * @param detail why the voter does not serve reads; empty if it does
 * @param clusterId the {@link ClusterId} of its log; empty if it is not known
 * @param node the name of the node that it runs in; empty if it is not known
 * @param voter its name in {@code members}; empty if it is not known
 * @param process a random id that tells two processes of one voter apart; empty if it is not known
 * @param awaitsAdmission whether it has yet to catch up for its {@link Admission}
 */
record VoterState(
    boolean open,
    String detail,
    String clusterId,
    String node,
    String voter,
    String process,
    boolean awaitsAdmission) {

  static VoterState decode(Frame frame) throws IOException {
    DataInputStream in = frame.content();
    boolean open = in.readBoolean();
    return new VoterState(
        open,
        in.readUTF(),
        in.readUTF(),
        in.readUTF(),
        in.readUTF(),
        in.readUTF(),
        in.readBoolean());
  }

  byte[] encode() {
    return Frame.encode(
        Frame.Kind.STATE,
        out -> {
          out.writeBoolean(open);
          out.writeUTF(detail);
          out.writeUTF(clusterId);
          out.writeUTF(node);
          out.writeUTF(voter);
          out.writeUTF(process);
          out.writeBoolean(awaitsAdmission);
        });
  }
}

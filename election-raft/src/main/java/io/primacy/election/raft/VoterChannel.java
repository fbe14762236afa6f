package io.primacy.election.raft;

import java.util.List;
import org.jgroups.JChannel;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;

/**
 * A channel that leaves its protocols as they were configured. JGroups' own constructor overwrites
 * their attributes with system properties such as {@code jgroups.bind_addr}, which are meant for
 * the application's own channel.
 */
final class VoterChannel extends JChannel {

  /**
   * @param protocols from bottom to top
   */
  VoterChannel(List<Protocol> protocols) throws Exception {
    super(/* create_protocol_stack= */ false);
    prot_stack = new ProtocolStack().setChannel(this);
    for (Protocol protocol : protocols) {
      prot_stack.addProtocol(protocol);
      protocol.setProtocolStack(prot_stack);
    }
    prot_stack.init();
    // Diagnostics would listen at a port of their own, without TLS.
    prot_stack.getTransport().getDiagnosticsHandler().setEnabled(false);
  }
}

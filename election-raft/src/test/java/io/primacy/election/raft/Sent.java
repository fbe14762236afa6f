package io.primacy.election.raft;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import org.jgroups.Header;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;

/** What a voter says to the others. */
final class Sent extends Protocol {

  private final List<Header> headers = new CopyOnWriteArrayList<>();
  private final LongAdder bytes = new LongAdder();
  private final int others;

  private Sent(int others) {
    this.others = others;
  }

  static Sent by(JChannel channel) throws Exception {
    Sent sent = new Sent(channel.getView().size() - 1);
    channel
        .getProtocolStack()
        .insertProtocol(sent, ProtocolStack.Position.BELOW, SafeElection.class);
    return sent;
  }

  <T extends Header> List<T> headers(Class<T> type) {
    return headers.stream().filter(type::isInstance).map(type::cast).toList();
  }

  long bytes() {
    return bytes.sum();
  }

  @Override
  public Object down(Message message) {
    // The transport sends a broadcast to each of the others.
    long copies = message.getDest() == null ? others : 1;
    bytes.add(copies * message.size());
    headers.addAll(message.getHeaders().values());
    return super.down(message);
  }
}

package io.primacy.election.raft;

import java.util.Iterator;
import java.util.Optional;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.stack.Protocol;
import org.jgroups.util.MessageBatch;
import org.jspecify.annotations.Nullable;

/**
 * Drops all messages of voters whose log belongs to another cluster. It sits directly above the
 * transport, so to Raft such a voter is behind a network partition: it cannot vote, raise the term,
 * confirm an entry or receive one.
 *
 * <p>This filter adds a {@link LogOrigin}, which identifies the sender's cluster, to each outgoing
 * message, and checks the origin of each incoming one. A message without an origin could be from
 * any cluster, so it is dropped too.
 */
final class ClusterFilter extends Protocol {

  private final Supplier<LogOrigin> localOrigin;
  private final ForeignVoters foreignVoters;

  ClusterFilter(Supplier<LogOrigin> localOrigin, ForeignVoters foreignVoters) {
    setId(LogOrigin.HEADER_ID);
    this.localOrigin = localOrigin;
    this.foreignVoters = foreignVoters;
  }

  @Override
  public @Nullable Object down(Message message) {
    return down_prot.down(localOrigin.get().addTo(message));
  }

  @Override
  public @Nullable Object up(Message message) {
    return passes(message) ? up_prot.up(message) : null;
  }

  @Override
  public void up(MessageBatch batch) {
    for (Iterator<Message> messages = batch.iterator(); messages.hasNext(); ) {
      if (!passes(messages.next())) {
        messages.remove();
      }
    }
    if (!batch.isEmpty()) {
      up_prot.up(batch);
    }
  }

  private boolean passes(Message message) {
    Address sender = message.getSrc();
    if (sender == null || foreignVoters.recognizeAsForeign(sender)) {
      return false;
    }
    Optional<LogOrigin> remote = LogOrigin.of(message);
    if (remote.isEmpty()) {
      return false;
    }
    boolean conflicts = localOrigin.get().conflictsWith(remote.get());
    if (conflicts) {
      foreignVoters.add(sender, remote.get());
    }
    return !conflicts;
  }
}

package io.primacy.election.raft;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.FailureDetection;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.jgroups.util.MessageBatch;
import org.jspecify.annotations.Nullable;

/**
 * Stops suspecting a voter of having failed as soon as a message from it arrives.
 *
 * <p>JGroups withdraws a suspicion only if missing heartbeats caused it, not if a connection was
 * reset. A voter would keep such a suspicion until the view changes, and would exclude the healthy
 * suspect on becoming the coordinator.
 */
final class Suspicions extends Protocol {

  private final Set<Address> suspects = ConcurrentHashMap.newKeySet();

  private Suspicions() {}

  /** Returns a copy of the stack with this protocol added. Both lists run from bottom to top. */
  static List<Protocol> addTo(List<Protocol> stack) {
    Suspicions suspicions = new Suspicions();
    List<Protocol> corrected = new ArrayList<>();
    for (Protocol protocol : stack) {
      if (protocol instanceof FailureDetection) {
        corrected.add(suspicions.new SignsOfLife());
      } else if (protocol instanceof GMS) {
        corrected.add(suspicions);
      }
      corrected.add(protocol);
    }
    return corrected;
  }

  @Override
  public @Nullable Object up(Event event) {
    // The event is passed up first, so that GMS (the membership protocol) receives a SUSPECT before
    // its UNSUSPECT. A busy GMS can still apply them in reverse order, because it queues a SUSPECT
    // but applies an UNSUSPECT at once.
    Object result = up_prot.up(event);
    if (event.getType() == Event.SUSPECT) {
      suspects.addAll(
          event.getArg() instanceof Address suspect
              ? List.of(suspect)
              : event.<Collection<Address>>getArg());
    }
    return result;
  }

  @Override
  public @Nullable Object down(Event event) {
    if (event.getType() == Event.VIEW_CHANGE) {
      suspects.retainAll(event.<View>getArg().getMembers());
    }
    return down_prot.down(event);
  }

  private void withdrawSuspicion(@Nullable Address sender) {
    if (sender != null && suspects.remove(sender)) {
      up_prot.up(new Event(Event.UNSUSPECT, sender));
    }
  }

  /**
   * Withdraws any suspicion of a message's sender. Two followers exchange only heartbeats, which
   * the failure detector consumes, so this protocol must sit below that detector.
   */
  private final class SignsOfLife extends Protocol {

    @Override
    public @Nullable Object up(Message message) {
      withdrawSuspicion(message.getSrc());
      return up_prot.up(message);
    }

    @Override
    public void up(MessageBatch batch) {
      withdrawSuspicion(batch.sender());
      up_prot.up(batch);
    }
  }
}

package io.primacy.election.core.locks;

import io.primacy.election.core.election.ElectionRules;
import io.primacy.election.core.election.NodeScope;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.safety.Lease;
import io.primacy.election.core.safety.Peer.Status;
import io.primacy.election.core.session.Decider;
import io.primacy.election.core.session.LeaseGuard;
import io.primacy.election.core.session.Session;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Gives the lock classes access to this node's session and to the status of other nodes' sessions.
 * Confined to the event loop.
 */
final class LockHost {

  /** This node's session, while it is open and its lease is valid. */
  record OwnSession(Holder holder, Lease lease, LeaseGuard guard, long recordVersion) {}

  private final NodeScope node;

  LockHost(NodeScope node) {
    this.node = node;
  }

  Optional<OwnSession> ownSession() {
    Session session = node.ownSession();
    return session
        .self()
        .map(self -> new Holder(self.node(), self.incarnation(), self.leaseMillis()))
        .map(holder ->
            new OwnSession(holder, session.lease(), session.guard(), session.recordVersion()));
  }

  /**
   * Creates a watch that runs the listener when the {@link #status} of a watched node may have
   * changed.
   */
  SessionWatch newWatch(Runnable listener) {
    return new SessionWatch(listener);
  }

  /** Watches the sessions of other nodes for one {@link LockBucket}. */
  final class SessionWatch implements Decider {

    private final Runnable listener;
    private Set<String> watched = Set.of();

    private SessionWatch(Runnable listener) {
      this.listener = listener;
    }

    /** Replaces the watched nodes. */
    void watch(Set<String> nodes) {
      Set<String> others = new TreeSet<>(nodes);
      others.remove(node.node());
      watched = node.peers().follow(this, watched, others);
    }

    @Override
    public void decide() {
      listener.run();
    }
  }

  /** Returns the status of a holder's session, or {@code Unseen} without an {@link #ownSession}. */
  Status status(Holder holder) {
    ElectionRules rules = node.rules();
    return rules.self().map(self -> rules.status(holder, self)).orElseGet(Status.Unseen::new);
  }

  /** Closes a watched session if it has expired, or schedules another check for its expiry time. */
  void closeIfExpired(Holder holder, Status status) {
    switch (status) {
      case Status.Expired expired -> node.peers().closeSession(holder.node(), expired);
      case Status.PossiblyLeading alive when alive.renewalPostpones() ->
          node.peers().decideAt(holder.node(), alive.until());
      case Status.PossiblyLeading _, Status.Gone _, Status.Unseen _ -> {}
    }
  }
}

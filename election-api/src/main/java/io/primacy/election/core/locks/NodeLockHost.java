package io.primacy.election.core.locks;

import io.primacy.election.ElectionException;
import io.primacy.election.SessionView;
import io.primacy.election.core.election.ElectionRules;
import io.primacy.election.core.election.NodeScope;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.safety.Peer.Status;
import io.primacy.election.core.session.Decider;
import io.primacy.election.core.session.Session;
import io.primacy.election.core.store.CoreContext;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Connects the locks of a node with its session, and with what it knows of other nodes. */
public final class NodeLockHost implements LockHost, NodeScope.Part {

  private final NodeScope node;
  private final NodeLocks locks;

  public NodeLockHost(Supplier<String> namespace, NodeScope node, CoreContext context) {
    this.node = node;
    this.locks = new NodeLocks(namespace, this, context);
  }

  public NodeLocks locks() {
    return locks;
  }

  @Override
  public void wantSession() {
    node.ownSession().want();
  }

  @Override
  public Optional<OwnSession> ownSession() {
    Session session = node.ownSession();
    return session
        .self()
        .map(self -> new Holder(self.node(), self.incarnation(), self.leaseMillis()))
        .map(holder -> new OwnSession(holder, session.lease(), session.recordVersion()));
  }

  @Override
  public SessionView sessionView() {
    return node.session();
  }

  @Override
  public SessionWatch newWatch(Runnable changed) {
    return new Watch(changed);
  }

  private final class Watch implements SessionWatch, Decider {

    private final Runnable changed;
    private Set<String> watched = Set.of();

    Watch(Runnable changed) {
      this.changed = changed;
    }

    @Override
    public void watch(Set<String> nodes) {
      Set<String> others = new TreeSet<>(nodes);
      others.remove(node.node());
      watched = node.peers().follow(this, watched, others);
    }

    @Override
    public void decide() {
      changed.run();
    }
  }

  @Override
  public Status status(Holder holder) {
    ElectionRules rules = node.rules();
    return rules.self().map(self -> rules.status(holder, self)).orElseGet(Status.Unseen::new);
  }

  @Override
  public Peer peer(String name) {
    return node.peers().peer(name);
  }

  @Override
  public void closeIfExpired(Holder holder, Status status) {
    if (status instanceof Status.Expired expired) {
      node.peers().closeSession(holder.node(), expired);
    } else if (status instanceof Status.PossiblyLeading alive && alive.renewalPostpones()) {
      node.peers().decideAt(holder.node(), alive.until());
    }
  }

  @Override
  public void becameIdle() {
    node.settled(this);
  }

  @Override
  public Optional<ElectionException> whyEnded() {
    return node.whyEnded();
  }

  @Override
  public <T> CompletionStage<T> callUntilClosed(Consumer<CompletableFuture<T>> task) {
    return node.callUntilClosed(task);
  }

  @Override
  public boolean isIdle() {
    return locks.isIdle();
  }

  /** Holding a lock does not shorten an adaptive lease. */
  @Override
  public boolean leads() {
    return false;
  }
}

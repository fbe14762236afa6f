package io.primacy.election.zookeeper;

import io.primacy.election.spi.EventLoop;
import java.util.Optional;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which transaction created the namespace's znode. All servers of an ensemble agree on
 * that, and those of another do not, so it identifies the ensemble without storing anything.
 */
final class NamespaceIdentity {

  private final String path;
  private final EventLoop loop;

  // All guarded by this.
  private @Nullable Follower follower;
  private Optional<Creation> known = Optional.empty();
  private Optional<Creation> confirmed = Optional.empty(); // As a member of an ensemble showed it.
  private boolean onMember;

  NamespaceIdentity(String path, EventLoop loop) {
    this.path = path;
    this.loop = loop;
  }

  String path() {
    return path;
  }

  synchronized boolean isKnown() {
    return known.isPresent();
  }

  /** Whether a server that shows this znode, or none, can be of the ensemble used so far. */
  synchronized boolean matches(Optional<Stat> found) {
    return known.isEmpty() || known.equals(found.map(Creation::new));
  }

  /** Watches the znode on an accepted connection, because an operator may delete it. */
  void follow(ZookeeperSession session) {
    Follower current;
    synchronized (this) {
      if (follower == null || follower.session != session) {
        follower = new Follower(session);
      }
      current = follower;
      onMember = false;
    }
    current.read();
  }

  /** The server of that connection has turned out to be a member of an ensemble. */
  synchronized void confirm() {
    onMember = true;
    confirmed = known;
  }

  /** Forgets what only a standalone server has shown, which would rule out the real ensemble. */
  synchronized void forgetUnconfirmed() {
    follower = null;
    known = confirmed;
  }

  private synchronized void learn(Follower source, Optional<Creation> seen) {
    if (source == follower) {
      known = seen;
      confirmed = onMember ? seen : confirmed;
    }
  }

  private record Creation(long zxid, long time) {

    Creation(Stat stat) {
      this(stat.getCzxid(), stat.getCtime());
    }
  }

  /** The watch of one session. */
  private final class Follower implements Watcher {

    private final ZookeeperSession session;

    Follower(ZookeeperSession session) {
      this.session = session;
    }

    void read() {
      session.watchStat(path, this, stat -> learn(this, stat.map(Creation::new)), this::refused);
    }

    /* After a lost connection or a failed login, the next connection reads it again. */
    private void refused(Code code) {
      if (code == Code.NOAUTH) {
        learn(this, Optional.empty()); // Its deletion would go unnoticed.
      } else if (ZookeeperErrors.isTemporary(code) && !ZookeeperErrors.isConnectionLoss(code)) {
        loop.schedule(Attempts.FIRST_PAUSE, this::read);
      }
    }

    @Override
    public void process(WatchedEvent event) {
      if (event.getType() == EventType.NodeDeleted) {
        learn(this, Optional.empty());
      }
      if (event.getType() != EventType.None) {
        read();
      }
    }
  }
}

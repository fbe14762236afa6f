package io.primacy.election.zookeeper;

import io.primacy.election.spi.EventLoop;
import io.primacy.election.zookeeper.ServerAnswer.Creation;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;

/** Watches the namespace's znode in one session, because an operator may delete it. */
final class NamespaceWatch implements Watcher {

  /** The pause before a read of that znode is repeated. */
  static final Duration RETRY_DELAY = Duration.ofMillis(250);

  private final ZookeeperSession session;
  private final String path;
  private final EventLoop loop;
  private final Consumer<Optional<Creation>> listener;

  NamespaceWatch(
      ZookeeperSession session,
      String path,
      EventLoop loop,
      Consumer<Optional<Creation>> listener) {
    this.session = session;
    this.path = path;
    this.loop = loop;
    this.listener = listener;
  }

  void read() {
    session.watchStat(path, this, stat -> listener.accept(stat.map(Creation::new)), this::refused);
  }

  /* After a lost connection or a failed login, the next connection reads it again. */
  private void refused(Code code) {
    if (code == Code.NOAUTH) {
      listener.accept(Optional.empty()); // Its deletion would go unnoticed.
    } else if (ZookeeperErrors.isTemporary(code) && !ZookeeperErrors.isConnectionLoss(code)) {
      loop.schedule(RETRY_DELAY, this::read);
    }
  }

  @Override
  public void process(WatchedEvent event) {
    if (event.getType() == EventType.NodeDeleted) {
      listener.accept(Optional.empty());
    }
    if (event.getType() != EventType.None) {
      read();
    }
  }
}

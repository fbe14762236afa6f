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

/**
 * Watches the namespace's znode during one ZooKeeper session. {@link EnsembleRules} recognizes the
 * ensemble by that znode, and so has to learn when it is created, or deleted by an operator.
 */
final class NamespaceWatch implements Watcher {

  /** The delay before a failed read of the namespace's znode is retried. */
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

  void readAndWatch() {
    session.watchStat(
        path, this, stat -> listener.accept(stat.map(Creation::new)), this::onReadFailed);
  }

  /*
   * A lost connection or a failed login needs no retry, because the next connection reads the znode
   * again.
   */
  private void onReadFailed(Code code) {
    if (code == Code.NOAUTH) {
      // The znode is reported as absent, because without a watch its deletion would go unnoticed.
      listener.accept(Optional.empty());
    } else if (ZookeeperErrors.isTemporary(code) && !ZookeeperErrors.isConnectionLoss(code)) {
      loop.schedule(RETRY_DELAY, this::readAndWatch);
    }
  }

  @Override
  public void process(WatchedEvent event) {
    if (event.getType() == EventType.NodeDeleted) {
      listener.accept(Optional.empty());
    }
    if (event.getType() != EventType.None) {
      readAndWatch();
    }
  }
}

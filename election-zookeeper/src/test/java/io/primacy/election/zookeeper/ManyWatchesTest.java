package io.primacy.election.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.Registration;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a node with many records sets a watch, with a client whose answers the test supplies. */
final class ManyWatchesTest {

  private final VirtualTime time = VirtualTime.seeded(1);
  private final ConnectionLog connectionLog = Nodes.connectionLog();
  private final RecordWatches watches =
      new RecordWatches(Nodes.errors(connectionLog), connectionLog, time.newLoop("test"));
  private final List<String> hints = new ArrayList<>();
  private ScriptedZookeeper zooKeeper;
  private ZookeeperSession session;

  @BeforeEach
  void watchMany() throws Exception {
    zooKeeper = new ScriptedZookeeper();
    session = new ZookeeperSession(zooKeeper, "/primacy", error -> {});
    watches.onConnected(session);
    for (int i = 0; i < 32; i++) {
      watch("/" + i);
      zooKeeper.answer("addWatch /" + i, Code.OK);
    }
    hints.clear();
  }

  @AfterEach
  void close() {
    zooKeeper.close();
  }

  @Test
  void aFurtherWatchWaitsUntilTheReadsHaveEnded() {
    watch("/new");
    read();
    time.advance(Duration.ofMillis(500));
    zooKeeper.answer("multi", Code.OK);
    zooKeeper.answer("getData", Code.NONODE);
    assertEquals(Optional.empty(), zooKeeper.next());

    time.advance(Duration.ofMillis(100));

    zooKeeper.answer("addWatch /new", Code.OK);
    assertEquals(List.of("/new"), hints);
  }

  @Test
  void aWatchWaitsForAtMostASecond() {
    watch("/new");
    read();

    time.advance(Duration.ofSeconds(1));

    zooKeeper.answer("multi", Code.OK);
    zooKeeper.answer("getData", Code.NONODE);
    zooKeeper.answer("addWatch /new", Code.OK);
  }

  /** Another node can hand this election over as soon as this one has written to the record. */
  @Test
  void aWatchDoesNotWaitIfTheRecordExists() {
    watch("/old");

    watches.onRecordFound("/old");
    watches.onRecordFound("/old");

    zooKeeper.answer("addWatch /old", Code.OK);
    time.advance(Duration.ofSeconds(2));
    assertEquals(Optional.empty(), zooKeeper.next());
  }

  @Test
  void eachWatchIsSetOnceUnlessItIsClosedBefore() {
    watch("/closed").close();
    watch("/first");
    time.advance(Duration.ofSeconds(1));
    watch("/second");
    time.advance(Duration.ofSeconds(1));

    zooKeeper.answer("addWatch /first", Code.OK);
    zooKeeper.answer("addWatch /second", Code.OK);
    assertEquals(Optional.empty(), zooKeeper.next());
  }

  private Registration watch(String path) {
    return watches.add(path, version -> hints.add(path));
  }

  private void read() {
    session.read("/new", znode -> {}, code -> {});
  }
}

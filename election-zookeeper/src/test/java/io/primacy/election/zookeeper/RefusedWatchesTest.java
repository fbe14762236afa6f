package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What happens when a server refuses a watch, with a client whose answers the test supplies. */
final class RefusedWatchesTest {

  private static final Duration SOON = Duration.ofSeconds(1);

  private final VirtualTime time = VirtualTime.seeded(1);
  private final ConnectionLog connectionLog = Nodes.connectionLog();
  private final ZookeeperErrors errors = Nodes.errors(connectionLog);
  private final RecordWatches watches =
      new RecordWatches(errors, connectionLog, time.newLoop("test"));
  private final AtomicInteger hints = new AtomicInteger();
  private ScriptedZookeeper zooKeeper;
  private ZookeeperSession session;

  @BeforeEach
  void connect() throws Exception {
    zooKeeper = new ScriptedZookeeper();
    session = new ZookeeperSession(zooKeeper, "/primacy", error -> {});
    watches.onConnected(session);
  }

  @AfterEach
  void close() {
    zooKeeper.close();
  }

  @Test
  void aWatchThatABusyServerRefusesIsSetSoon() {
    watch("/a");
    zooKeeper.answer("addWatch /a", Code.THROTTLEDOP);
    assertEquals(Optional.empty(), zooKeeper.next());

    time.advance(SOON);

    zooKeeper.answer("addWatch /a", Code.OK);
    assertEquals(1, hints.get());
  }

  @Test
  void aWatchThatIsAlwaysRefusedIsTriedLessAndLessOften() {
    watch("/a");
    int attempts = 0;
    for (int second = 0; second < 3_600; second++) {
      while (zooKeeper.next().isPresent()) {
        zooKeeper.answer("addWatch /a", Code.NOAUTH);
        attempts++;
      }
      time.advance(Duration.ofSeconds(1));
    }
    assertEquals(true, attempts >= 60 && attempts <= 80, attempts + " attempts in an hour");
  }

  @Test
  void aClosedRegistrationIsNotTriedAgain() {
    var registration = watches.add("/a", version -> hints.incrementAndGet());
    zooKeeper.answer("addWatch /a", Code.THROTTLEDOP);
    registration.close();
    time.advance(SOON);
    assertEquals(Optional.empty(), zooKeeper.next());
  }

  @Test
  void aServerWithoutPersistentWatchesGetsOrdinaryOnes() {
    watch("/a");
    watch("/b");
    zooKeeper.answer("addWatch /a", Code.MARSHALLINGERROR);
    zooKeeper.answer("addWatch /b", Code.MARSHALLINGERROR);
    zooKeeper.answer("exists /a", Code.OK);
    zooKeeper.answer("exists /b", Code.NONODE);
    assertEquals(2, hints.get());
    watch("/c");
    zooKeeper.answer("exists /c", Code.OK);
  }

  /* The client sets its watches again, and does not report that the new server refuses them. */
  @Test
  void watchesThatAnotherServerDoesNotSupportAreReplaced() {
    watch("/a");
    watch("/b");
    zooKeeper.answer("addWatch /a", Code.OK);
    zooKeeper.answer("addWatch /b", Code.OK);

    watches.onConnected(session);

    String first = zooKeeper.next().orElseThrow();
    String other = first.equals("addWatch /a") ? "exists /b" : "exists /a";
    zooKeeper.answer(first, Code.MARSHALLINGERROR);
    zooKeeper.answer(other, Code.OK);
    zooKeeper.answer(first.replace("addWatch", "exists"), Code.OK);
    assertEquals(Optional.empty(), zooKeeper.next());
  }

  /* Commands hide the log, so the calls that lose their connection must name the cause. */
  @Test
  void aServerThatIsTooOldIsBlamedForLostCallsUntilAWatchSucceeds() {
    watch("/a");
    zooKeeper.answer("addWatch /a", Code.UNIMPLEMENTED);
    assertThat(connectionLog.knownCause().orElseThrow()).contains("ZooKeeper 3.6 or later");
    assertThat(errors.explain("write", "/a", Code.CONNECTIONLOSS)).contains("3.6 or later");

    time.advance(SOON);
    zooKeeper.answer("addWatch /a", Code.OK);

    assertThat(connectionLog.knownCause()).isEmpty();
  }

  private void watch(String path) {
    watches.add(path, version -> hints.incrementAndGet());
  }
}

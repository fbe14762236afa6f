package io.primacy.election.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ZookeeperSessionTest {

  private ScriptedZookeeper zooKeeper;
  private ZookeeperSession session;
  private final List<String> results = new ArrayList<>();
  private final List<Error> errors = new ArrayList<>();

  @BeforeEach
  void open() throws Exception {
    zooKeeper = new ScriptedZookeeper();
    session = new ZookeeperSession(zooKeeper, "/primacy", errors::add);
  }

  @AfterEach
  void close() {
    zooKeeper.close();
  }

  @Test
  void aReadIsAcceptedAfterTheSessionHasCaughtUp() {
    read();
    zooKeeper.answer("multi", Code.OK);
    zooKeeper.answer("getData", Code.OK);
    read();
    zooKeeper.answer("getData", Code.NONODE);
    assertEquals(List.of("found", "absent"), results);
  }

  @Test
  void aRefusedTransactionAlsoProvesThatTheSessionHasCaughtUp() {
    read();
    zooKeeper.answer("multi", Code.NOAUTH);
    zooKeeper.answer("getData", Code.OK);
    assertEquals(List.of("found"), results);
  }

  /* A server answers this without the others, so it can lag behind them. */
  @Test
  void aBusyServerHasNotCaughtUp() {
    read();
    zooKeeper.answer("multi", Code.THROTTLEDOP);
    zooKeeper.answer("getData", Code.OK);
    assertEquals(List.of("CONNECTIONLOSS"), results);

    read();
    zooKeeper.answer("multi", Code.OK);
    zooKeeper.answer("getData", Code.OK);
    assertEquals(List.of("CONNECTIONLOSS", "found"), results);
  }

  @Test
  void aReadFailsWhenTheSessionCannotCatchUp() {
    read();
    read();
    zooKeeper.answer("multi", Code.CONNECTIONLOSS);
    zooKeeper.answer("getData", Code.OK);
    zooKeeper.answer("getData", Code.NONODE);
    assertEquals(List.of("CONNECTIONLOSS", "CONNECTIONLOSS"), results);

    read();
    zooKeeper.answer("multi", Code.OK);
    zooKeeper.answer("getData", Code.NONODE);
    assertEquals(List.of("CONNECTIONLOSS", "CONNECTIONLOSS", "absent"), results);
  }

  @Test
  void anErrorInACallbackIsReported() {
    OutOfMemoryError error = new OutOfMemoryError("thrown by a test");
    session.read(
        "/primacy/test/elections/ledger",
        znode -> {
          throw error;
        },
        code -> {});
    zooKeeper.answer("multi", Code.OK);
    assertThrows(OutOfMemoryError.class, () -> zooKeeper.answer("getData", Code.OK));
    assertEquals(List.of(error), errors);
  }

  private void read() {
    session.read(
        "/primacy/test/elections/ledger",
        znode -> results.add(znode.isPresent() ? "found" : "absent"),
        code -> results.add(code.name()));
  }
}

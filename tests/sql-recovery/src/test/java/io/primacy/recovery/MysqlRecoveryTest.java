package io.primacy.recovery;

import static io.primacy.recovery.CheckedNodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.recovery.CheckedNodes.Node;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsMysql
final class MysqlRecoveryTest extends RecoveryScenarios {

  @Override
  Server startServer() {
    return new Mysql(MysqlServer.start());
  }

  @Test
  void aReplicaThatWasAlwaysWritableGetsNoWriteWhileItsPrimaryIsDown() throws Exception {
    createTables();
    Server replica = started(primary.replica());
    replica.sql("SET GLOBAL read_only = 0");
    replica.catchUp(primary);
    Node node = cluster.start("n1", url(primary, replica));
    cluster.awaitAll();
    replica.catchUp(primary);
    replica.stopReplication();
    String checksum = replica.sql("CHECKSUM TABLE primacy_record", 2);

    primary.crash();

    node.awaitReport("may still be a replica");
    cluster.requireNoNewLeader();
    assertFalse(replica.isMarked());
    assertEquals(checksum, replica.sql("CHECKSUM TABLE primacy_record", 2));

    primary.restart();
    cluster.awaitLeaderAbove(cluster.lastToken() - 1);
    assertEquals(Optional.empty(), get(node.elections.operations().lastRecovery()));
  }

  @Test
  @Tag("soak")
  void theGrantsForElectionsSufficeForARecovery() throws Exception {
    createTables();
    primary.sql(
        "CREATE USER node; GRANT SELECT, INSERT, UPDATE ON primacy_record TO node;"
            + " GRANT SELECT, UPDATE ON primacy_server TO node");
    Server replica = started(primary.replica());
    startTwo(url(primary, replica), "user", "node");
    replica.catchUp(primary);

    primary.crash();
    replica.promote();

    requireRecovery("has moved to this server");
  }

  @Test
  @Tag("soak")
  void nodesRecoverMariadbAfterARestartWithANewServerId() throws Exception {
    assumeFalse(MysqlServer.isMysql(), "MySQL is known by its server_uuid");
    primary.sql("SET GLOBAL server_id = 7"); // The restart undoes it.
    startTwo(url(primary));

    primary.crash();
    primary.restart();

    requireRecovery("it is the same server as before");
  }

  @Test
  @Tag("soak")
  void aRecreatedContainerRaisesTheTokensAndNeedsNoOperator() throws Exception {
    createTables();
    long before = cluster.lastToken();
    primary.sql(
        "UPDATE primacy_record SET value = REPLACE(value, 'hostname=', 'hostname=old') WHERE path = 'server'");

    startTwo(url(primary), "recovery", "manual");

    Node leader = cluster.awaitLeaderAbove(before + 1_000_000);
    assertEquals(Optional.empty(), get(leader.elections.operations().lastRecovery()));
    assertEquals("1", primary.sql("SELECT writes FROM primacy_record WHERE path = 'raised'"));
  }
}

package io.primacy.recovery;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.postgres.PostgresServer;
import io.primacy.recovery.CheckedNodes.Node;
import org.junit.jupiter.api.Test;

final class PostgresRecoveryTest extends RecoveryScenarios {

  @Override
  Server startServer() {
    return new Postgres(PostgresServer.start());
  }

  @Test
  void aRecoveryNeedsOneMoreGrantThanAnElection() throws Exception {
    createTables();
    primary.sql(
        """
        CREATE ROLE node LOGIN;
        GRANT USAGE ON SCHEMA primacy TO node;
        GRANT SELECT, INSERT, UPDATE ON primacy.record TO node;
        GRANT SELECT, UPDATE ON primacy.server TO node;
        GRANT SELECT, USAGE ON SEQUENCE primacy.version TO node;
        """);
    Server standby = started(primary.replica());
    Node node = cluster.start("n1", url(primary, standby), "user", "node");
    cluster.awaitAll();
    standby.catchUp(primary);
    primary.crash();
    standby.promote();

    String report = node.awaitReport("GRANT UPDATE ON SEQUENCE");
    cluster.requireNoNewLeader();
    assertTrue(standby.isMarked());
    standby.sql(report.substring(report.indexOf('\n') + 1));

    requireRecovery("has moved to this server");
  }
}

package io.primacy.recovery;

import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.recovery.CheckedNodes.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsMysql
final class MysqlAdviceTest extends AdviceScenarios {

  @Override
  Server startServer() {
    return new Mysql(MysqlServer.start());
  }

  @Override
  void removeData(Server copy) throws Exception {
    copy.sql(
        "DELETE FROM primacy_record; DELETE FROM primacy_server;"
            + " CREATE USER writer; GRANT SELECT, INSERT, UPDATE ON app.* TO writer");
  }

  @Test
  @Tag("soak")
  void aReplicaThatWasAlwaysWritableIsAccepted() throws Exception {
    startLeader(url(primary));
    cluster.stopNodes();
    Server replica = started(primary.replica());
    replica.sql("SET GLOBAL read_only = 0");
    replica.catchUp(primary);
    Node node = startLeader(url(primary, replica));
    failOver(replica);
    long before = cluster.lastToken();

    runAdvisedCommand(node.awaitReport("may still be a replica"), replica);

    cluster.awaitLeaderAbove(before);
  }
}

package io.primacy.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A MariaDB dump on another server with the default server_id. */
@NeedsMysql
final class MysqlSuccessorTest extends SuccessorScenarios {

  @BeforeAll
  static void requireMariadb() {
    assumeFalse(MysqlServer.isMysql(), "MySQL is known by its server_uuid");
  }

  @Override
  void startServers() {
    primary = closing(new Mysql(MysqlServer.start("--server-id=1")));
    successor = closing(new Mysql(MysqlServer.start("--server-id=1")));
  }

  @Override
  long versionsPerMilli() {
    return 3000;
  }

  @Override
  void copy() throws Exception {
    primary.dumpInto(successor);
  }

  @Override
  void failOver() {
    primary.crash();
  }

  @Test
  void aServerThatWasAcceptedIsNoLongerTakenForANewOne() throws Exception {
    leadOnce();
    copy();
    failOver();
    cluster.acceptByForce(url(successor));

    cluster.start("n1", url(successor));
    cluster.awaitAll();

    assertThat(successor.sql("SELECT path FROM primacy_record WHERE path = 'raised'")).isEmpty();
  }
}

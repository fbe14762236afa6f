package io.primacy.recovery;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import org.junit.jupiter.api.BeforeAll;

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
  void copy() throws Exception {
    primary.dumpInto(successor);
  }

  @Override
  void failOver() {
    primary.crash();
  }
}

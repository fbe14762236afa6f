package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.mysql.MysqlServer;
import java.sql.Connection;
import java.sql.SQLFeatureNotSupportedException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters with several writable servers are refused, because a lock on one server does not block
 * writes on another. The tests use real servers.
 */
@Tag("service")
class SeveralPrimariesTest {

  @Test
  void aGaleraClusterIsRefused() throws Exception {
    assumeTrue(MysqlServer.hasGalera(), ".ci/database-servers unpacks Galera");
    try (MysqlServer server = MysqlServer.startGalera()) {
      requireRefusal(server, "wsrep_on = ON");
    }
  }

  @Test
  void aGroupWithSeveralPrimariesIsRefused() throws Exception {
    assumeTrue(MysqlServer.isMysql(), "MariaDB has no Group Replication");
    try (MysqlServer server =
        MysqlServer.start(
            "--plugin-load-add=group_replication.so",
            "--loose-group-replication-start-on-boot=OFF",
            "--loose-group-replication-single-primary-mode=OFF")) {
      requireRefusal(server, "group_replication_single_primary_mode = ON, or remove the fence");
    }
  }

  private static void requireRefusal(MysqlServer server, String reason) throws Exception {
    try (Connection connection = server.dataSource().getConnection()) {
      for (String message :
          new String[] {
            assertThrows(SQLFeatureNotSupportedException.class, () -> JdbcFence.migrate(connection))
                .getMessage(),
            assertThrows(
                    SQLFeatureNotSupportedException.class,
                    () -> JdbcFence.of(server.dataSource(), "ledger").enter(token(1), "n1"))
                .getMessage()
          }) {
        assertThat(message).contains(reason);
      }
    }
  }
}

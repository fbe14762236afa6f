package io.primacy.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Former holders that are shut out in the wrong place can still write in the right one. */
@Tag("service")
final class DirectConnectionsTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  /** A pool that shows the server's URL, but has connections to another one. */
  private static DataSource leadingTo(String url) {
    return new DelegatingDataSource(new DriverManagerDataSource(server.url())) {
      @Override
      public Connection getConnection() throws SQLException {
        return new DriverManagerDataSource(url).getConnection();
      }
    };
  }

  @Test
  void thereAreNoneIfThePoolHasAnotherServerOrDurability() throws SQLException {
    try (PostgresServer twin = PostgresServer.start()) {
      assertThat(DirectConnections.forPool(leadingTo(twin.url()))).isEmpty();
    }
    String otherDurability = server.url() + "&options=-c%20synchronous_commit=remote_apply";
    assertThat(DirectConnections.forPool(leadingTo(otherDurability))).isEmpty();
  }

  @Test
  void thereIsNoneForACallerThatWasRoutedToAnotherDatabaseOrSchema() throws SQLException {
    DataSource pool = leadingTo(server.url());
    DirectConnections direct = DirectConnections.forPool(pool).orElseThrow();
    String otherDatabase = server.url().replaceFirst("/[^/?]*[?]", "/template1?");
    try (Connection caller = pool.getConnection();
        Connection elsewhere = leadingTo(otherDatabase).getConnection()) {
      direct.openFor(caller).orElseThrow().close();
      caller.setSchema("north");
      assertThat(direct.openFor(caller)).isEmpty();
      assertThat(direct.openFor(elsewhere)).isEmpty();
    }
  }
}

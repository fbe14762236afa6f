package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.postgres.PostgresServer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the refusal of a pgJDBC that cannot abort a connection, and of no other driver. */
@Timeout(120)
@Tag("service")
class PgjdbcVersionTest {

  private static final String PGJDBC = "PostgreSQL JDBC Driver";

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @BeforeEach
  void createTables() throws SQLException {
    Ledger.on(server);
  }

  @ParameterizedTest
  @ValueSource(strings = {"42.7.5", "42.6.12", "42.2.29", "42.2.29.jre7"})
  void anOldDriverNeitherMigratesNorEnters(String version) throws Exception {
    try (Connection connection = hidden(reporting(PGJDBC, version)).getConnection()) {
      assertThatThrownBy(() -> JdbcFence.migrate(connection))
          .isInstanceOf(SQLFeatureNotSupportedException.class)
          .hasMessageContainingAll("pgJDBC " + version, "42.7.6", "org.postgresql:postgresql");
    }
    assertThatThrownBy(() -> enter(hidden(reporting(PGJDBC, version))))
        .hasMessageContaining("pgJDBC " + version);
    assertThat(JdbcFence.of(server.dataSource(), Ledger.ELECTION).floor()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    PGJDBC + ", 42.7.6",
    PGJDBC + ", 42.7.10",
    PGJDBC + ", 42.10.0",
    PGJDBC + ", 43.0.0",
    PGJDBC + ", 5.0.0",
    PGJDBC + ", 42.7.3-fork-1",
    "Amazon Web Services (AWS) Advanced JDBC Wrapper, 2.6.0",
    "Another Driver, 42.2.0"
  })
  void anyOtherDriverEnters(String name, String version) throws Exception {
    assertThat(enter(hidden(reporting(name, version)))).isNotNull();
  }

  @Test
  void theDriverBehindAWrapperCounts() throws Exception {
    assertThat(enter(reporting(PGJDBC, "42.7.5"))).isNotNull();
  }

  private static FenceEntry enter(DataSource source) throws Exception {
    return JdbcFence.of(source, Ledger.ELECTION).enter(token(1), "n1");
  }

  private static DataSource hidden(DataSource source) {
    return Pool.hidingTheDriver(source);
  }

  /* The data source lends one connection, whose metadata names another driver. */
  private static DataSource reporting(String name, String version) throws SQLException {
    Connection real = server.dataSource().getConnection();
    DatabaseMetaData metaData =
        answering(
            DatabaseMetaData.class,
            real.getMetaData(),
            Map.of("getDriverName", name, "getDriverVersion", version));
    Connection connection = answering(Connection.class, real, Map.of("getMetaData", metaData));
    return answering(DataSource.class, server.dataSource(), Map.of("getConnection", connection));
  }

  private static <T> T answering(Class<T> type, T real, Map<String, Object> answers) {
    return type.cast(
        Proxy.newProxyInstance(
            PgjdbcVersionTest.class.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              try {
                Object answer = answers.get(method.getName());
                return answer != null ? answer : method.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}

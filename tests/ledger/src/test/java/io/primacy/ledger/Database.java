package io.primacy.ledger;

import static io.primacy.testing.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.util.List;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The test's own access to the example's tables. */
final class Database implements AutoCloseable {

  private final HikariDataSource pool = new HikariDataSource();
  private final JdbcTemplate jdbc = new JdbcTemplate(pool);

  /** Creates the example's user, database and tables, given a superuser's URL. */
  Database(String adminUrl) throws IOException {
    JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(adminUrl));
    admin.execute("create user payments");
    admin.execute("create database payments owner payments");
    pool.setJdbcUrl(adminUrl.substring(0, adminUrl.lastIndexOf('/')) + "/payments");
    pool.setUsername("payments");
    pool.setMaximumPoolSize(2);
    for (String script : List.of("schema.sql", "audit.sql")) {
      jdbc.execute(new ClassPathResource(script).getContentAsString(UTF_8));
    }
  }

  String url() {
    return pool.getJdbcUrl();
  }

  void update(String statement, Object... arguments) {
    jdbc.update(statement, arguments);
  }

  /** Counts the rows of a table, which a {@code where} clause may follow. */
  long count(String rows) {
    return Long.parseLong(strings("select count(*) from " + rows).get(0));
  }

  List<String> strings(String query) {
    return await("the database answers " + query)
        .ignoreExceptionsInstanceOf(DataAccessException.class)
        .until(() -> jdbc.queryForList(query, String.class), rows -> true);
  }

  @Override
  public void close() {
    pool.close();
  }
}

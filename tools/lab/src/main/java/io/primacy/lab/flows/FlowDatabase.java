package io.primacy.lab.flows;

import io.primacy.mysql.MysqlServer;
import java.util.Locale;
import java.util.Map;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A database that can contain the flows and the elections, and how it differs from the others. */
enum FlowDatabase {
  POSTGRES("pg_sleep"),
  MYSQL("sleep");

  private static final String MYSQL_USER = "primacy";

  private final String sleep;

  FlowDatabase(String sleep) {
    this.sleep = sleep;
  }

  static FlowDatabase of(String url) {
    return url.startsWith("jdbc:postgresql:") ? POSTGRES : MYSQL;
  }

  DataSource dataSource(String url) {
    if (this == MYSQL) {
      return MysqlServer.dataSource(url);
    }
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(url);
    return source;
  }

  /** The settings of the store. In MySQL, the URL must not contain the user. */
  Map<String, String> settings(String url) {
    return this == MYSQL
        ? Map.of(
            "election.mysql.url",
            url.replace("&user=" + MYSQL_USER, ""),
            "election.mysql.user",
            MYSQL_USER)
        : Map.of("election.postgres.url", url);
  }

  /** A statement that takes as long as the work of a flow. */
  String work() {
    return "select " + sleep + "(0.05)";
  }

  /** The name of the provider, and the value of the option {@code --backend}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}

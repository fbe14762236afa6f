package io.primacy.election.service.health.internal;

import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.JdbcAccess;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Setting;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Checks that a database accepts a new connection and runs a statement on it. */
final class JdbcCheck implements DescribedCheck {

  private static final Setting<String> QUERY =
      Setting.text("query", "the statement to run").withDefault("select 1").verbatim();

  static final CheckConfig.Type TYPE =
      new CheckConfig.Type(
          "jdbc",
          settings(),
          Schedule.DEFAULT,
          settings -> new JdbcCheck(JdbcAccess.of(settings), settings.get(QUERY)));

  private final JdbcAccess access;
  private final String query;

  JdbcCheck(JdbcAccess access, String query) {
    this.access = access;
    this.query = query;
  }

  @Override
  public List<String> servers() {
    return NameLookup.hostsOf(access.url());
  }

  @Override
  public HealthCheck.Result check(Duration timeout) {
    try {
      access.with(timeout, statement -> statement.execute(query));
      return HealthCheck.Result.healthy("ran '" + query + "'");
    } catch (SQLException e) {
      return HealthCheck.Result.unhealthy(FailureReason.of(e) + " (tried to " + action() + ")");
    }
  }

  /*
   * Adds advice if the URL lists several servers, because one unresponsive server uses up the
   * check's whole timeout. Trying the servers in parallel would avoid that, but the check would
   * then pass on a node whose application, with the same driver and URL, cannot connect.
   */
  @Override
  public String describeAttempt() {
    return access.hostsForDisplay().filter(hosts -> hosts.contains(",")).isPresent()
        ? action()
            + "; a silent server leaves no time for the next, so list the nearest first, or with"
            + " PostgreSQL use loadBalanceHosts and hostRecheckSeconds"
        : action();
  }

  private String action() {
    return "run '" + query + "'" + access.hostsForDisplay().map(hosts -> " on " + hosts).orElse("");
  }

  private static List<Setting<?>> settings() {
    List<Setting<?>> all = new ArrayList<>(JdbcAccess.SETTINGS);
    all.add(QUERY);
    return all;
  }
}

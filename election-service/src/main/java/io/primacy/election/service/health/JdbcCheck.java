package io.primacy.election.service.health;

import io.primacy.election.spi.Setting;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that a database accepts a new connection and runs a statement on it. */
final class JdbcCheck implements DescribedCheck {

  private static final Setting<String> QUERY =
      Setting.text("query", "the statement to run").withDefault("select 1").verbatim();

  static final CheckType TYPE =
      new CheckType(
          "jdbc",
          settings(),
          Schedule.DEFAULT,
          settings -> new JdbcCheck(JdbcAccess.of(settings), settings.get(QUERY)));

  /** Only the hosts of a URL are shown, because its other parts can contain a password. */
  private static final Pattern HOSTS = Pattern.compile("^[a-z0-9:]+//([^/?;@]+)(?:[/?;][^@]*)?$");

  private final JdbcAccess access;
  private final String query;

  JdbcCheck(JdbcAccess access, String query) {
    this.access = access;
    this.query = query;
  }

  @Override
  public HealthCheck.Result check(Duration limit) {
    try {
      access.with(limit, statement -> statement.execute(query));
      return HealthCheck.Result.healthy("ran '" + query + "'");
    } catch (SQLException e) {
      return HealthCheck.Result.unhealthy(FailureReason.of(e) + " (tried to " + attempt() + ")");
    }
  }

  @Override
  public String attempt() {
    Matcher hosts = HOSTS.matcher(access.url());
    return "run '" + query + "'" + (hosts.find() ? " on " + hosts.group(1) : "");
  }

  private static List<Setting<?>> settings() {
    List<Setting<?>> all = new ArrayList<>(JdbcAccess.SETTINGS);
    all.add(QUERY);
    return all;
  }
}

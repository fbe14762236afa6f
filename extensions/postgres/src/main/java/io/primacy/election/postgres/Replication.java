package io.primacy.election.postgres;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a primary's settings prove that a failover keeps every commit.
 *
 * <p>Suppose that commits wait for the standby "near", but not for "far". After a promotion,
 * nothing shows which of the two the new primary was. So the nodes store the verdict beforehand, in
 * the column {@code server.replicated}, and recover the store if the promoted standby has "false"
 * there. That also holds if "far" was cut off first, because it never receives a later verdict.
 *
 * @param setting the value of {@code synchronous_standby_names}
 * @param standbys the names of the connected standbys. They must tell which standbys are
 *     synchronous, because {@code sync_state} is visible only with {@code pg_monitor}
 * @param falseStandbys the names of the {@link FalseStandbys}
 * @param version the version as PostgreSQL numbers it: 170004 is 17.4
 * @param isVisible whether this role may list the standbys, which hardened servers forbid
 */
record Replication(
    String setting,
    List<String> standbys,
    List<String> falseStandbys,
    int version,
    boolean isVisible) {

  static final String STANDBYS =
      "pg_stat_replication r WHERE state IS DISTINCT FROM 'backup' AND NOT "
          + FalseStandbys.IS_FALSE_STANDBY;

  /** The three columns for {@link #read}, which every role may query. */
  static final String COLUMNS =
      "current_setting('synchronous_standby_names'), current_setting('server_version_num')::int,"
          + " has_table_privilege('pg_stat_replication', 'SELECT')"
          + " AND has_table_privilege('pg_replication_slots', 'SELECT')";

  private static final String SELECT_CLIENTS =
      ("SELECT ARRAY(SELECT application_name FROM " + STANDBYS + "),")
          + (" ARRAY(SELECT name FROM (" + FalseStandbys.SELECT_NAMES + ") AS f(name)")
          + " WHERE name IS NOT NULL ORDER BY 1)";

  /*
   * For each major version, the last minor version that can confirm commits without a standby just
   * after startup.
   */
  private static final Map<Integer, Integer> LAST_MINOR_WITH_EARLY_CONFIRM =
      Map.of(14, 17, 15, 12, 16, 8, 17, 4);

  /** Reads the {@link #COLUMNS}, with which the row must begin. Call {@link #withClients} next. */
  static Replication read(ResultSet row) throws SQLException {
    return new Replication(
        row.getString(1),
        /* standbys= */ List.of(),
        /* falseStandbys= */ List.of(),
        row.getInt(2),
        row.getBoolean(3));
  }

  /**
   * Adds the standbys only if they matter, because listing them copies the state of all sessions.
   */
  Replication withClients(PostgresConnection database) throws SQLException {
    if (!commitsWait() || !isVisible) {
      return this;
    }
    List<Replication> found = new ArrayList<>();
    database.query(
        SELECT_CLIENTS,
        row ->
            found.add(new Replication(setting, names(row, 1), names(row, 2), version, isVisible)));
    return found.getFirst();
  }

  private static List<String> names(ResultSet row, int column) throws SQLException {
    return List.of((String[]) row.getArray(column).getArray());
  }

  boolean commitsWait() {
    return !setting.isEmpty();
  }

  boolean isLossless() {
    return commitsWait() && doubt().isEmpty() && falseStandbyProblem().isEmpty();
  }

  Optional<String> falseStandbyProblem() {
    return FalseStandbys.problem(setting, falseStandbys);
  }

  /** Returns why a promoted standby can lack commits although they wait, and the remedy. */
  Optional<String> doubt() {
    if (!commitsWait()) {
      return Optional.empty();
    }
    if (!isVisible) {
      return Optional.of(
          "this role cannot see the standbys. Grant it SELECT on pg_stat_replication and pg_replication_slots.");
    }
    StandbyNames names = StandbyNames.parse(setting);
    String remedy = " Name all standbys by their application_name, as in 'ANY 1 (a, b)'.";
    if (names.matchesAll()) {
      // Such a client can connect between two checks, and not every kind can be recognized.
      return Optional.of(
          "synchronous_standby_names = '%s' also matches clients such as backups.%s"
              .formatted(setting, remedy));
    }
    long listed = standbys.stream().filter(names::matches).count();
    // Without ANY, the listed standbys beyond the needed number are asynchronous spares.
    long asynchronous =
        standbys.size() - (names.isQuorum() ? listed : Math.min(listed, names.needed()));
    if (asynchronous > 0) {
      return Optional.of(
          "with synchronous_standby_names = '%s', commits do not wait for %d of %d standbys.%s"
              .formatted(setting, asynchronous, standbys.size(), remedy));
    }
    int major = version / 10_000;
    int minor = version % 10_000;
    int lastAffectedMinor = LAST_MINOR_WITH_EARLY_CONFIRM.getOrDefault(major, -1);
    return minor > lastAffectedMinor
        ? Optional.empty()
        : Optional.of(
            ("version %1$d.%2$d can confirm commits without its standby shortly after it has"
                    + " started. Update it to %1$d.%3$d or later.")
                .formatted(major, minor, lastAffectedMinor + 1));
  }
}

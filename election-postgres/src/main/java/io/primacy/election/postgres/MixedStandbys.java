package io.primacy.election.postgres;

import io.primacy.election.spi.StoreRecovery.Policy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Detects a primary that has both synchronous and asynchronous standbys. That mix is dangerous:
 * after a promotion, nothing shows which kind of standby the new primary was, and Primacy assumes
 * that it has every commit.
 */
final class MixedStandbys {

  private static final String SELECT_NAMES =
      "SELECT application_name FROM pg_stat_replication r WHERE state IS DISTINCT FROM 'backup' AND NOT "
          + FalseStandbys.IS_FALSE_STANDBY;

  private MixedStandbys() {}

  /**
   * Returns the names of the connected standbys. Callers must infer from the names which standbys
   * are synchronous, because {@code sync_state} is visible only with {@code pg_monitor}.
   */
  static List<String> connected(PostgresConnection database) throws SQLException {
    List<String> names = new ArrayList<>();
    database.query(SELECT_NAMES, row -> names.add(row.getString(1)));
    return names;
  }

  /**
   * Returns a warning if commits wait for some of the standbys, but not for others.
   *
   * @param setting the value of {@code synchronous_standby_names}
   */
  static Optional<String> problem(String setting, List<String> connected, Policy policy) {
    StandbyNames standbys = StandbyNames.parse(setting);
    long listed = connected.stream().filter(standbys::matches).count();
    // Without ANY, the listed standbys beyond the needed number are asynchronous spares.
    boolean isQuorum = setting.strip().toLowerCase(Locale.ROOT).matches("(?s)any\\s.*");
    long asynchronous =
        connected.size() - (isQuorum ? listed : Math.min(listed, standbys.needed()));
    if (setting.isBlank() || asynchronous == 0 || policy == Policy.MANUAL) {
      return Optional.empty();
    }
    return Optional.of(
        ("PostgreSQL has both synchronous and asynchronous standbys: with synchronous_standby_names = '%s',"
                + " commits do not wait for %d of %d. Promoting an asynchronous one while the old primary still"
                + " serves nodes can give two leaders. Always stop or isolate the old primary first, or set"
                + " primacy.election.postgres.recovery = manual, so that every promotion waits for an operator.")
            .formatted(setting, asynchronous, connected.size()));
  }
}

package io.primacy.election.postgres;

import io.primacy.election.internal.stores.StoreWarning;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds settings under which a failure can lose or block commits, the server can be impersonated,
 * or Primacy's schema hides the application's tables. A failover that the nodes answer with a
 * recovery is not marked as unsafe.
 */
final class PostgresWarnings {

  private static final String TWO_STANDBYS_ADVICE =
      "Run two standbys, and set synchronous_standby_names = 'ANY 1 (a, b)' with their names.";

  /* A role that only reads never raises anything. Both functions return NULL without the tables. */
  private static final String WRITES_BUT_MAY_NOT_RAISE =
      "SELECT count(*) WHERE has_table_privilege(to_regclass('%1$s.record'), 'UPDATE')"
          + " AND NOT has_sequence_privilege(to_regclass('%1$s.version'), 'UPDATE')";

  private PostgresWarnings() {}

  static List<String> find(PostgresConnection database, ConnectionSource source)
      throws SQLException {
    List<String> warnings = new ArrayList<>();
    ServerSettings server = ServerSettings.read(database);
    Replication replication = server.replication();
    boolean trustsStorage = source.storage().trustsStorage();

    source.primary("survey").rivalWarning(database).ifPresent(warnings::add);
    if (!trustsStorage
        && (server.skipsSync()
            || database.text("SELECT current_setting('full_page_writes')").equals("off"))) {
      warnings.add(
          StoreWarning.unsafe(
              "PostgreSQL runs with fsync or full_page_writes off: if its machine crashes, it"
                  + " loses commits, and two nodes can lead. Turn both on."));
    }
    String defaultSyncCommit =
        database.text("SELECT reset_val FROM pg_settings WHERE name = 'synchronous_commit'");
    if (defaultSyncCommit.equals("off")
        || (defaultSyncCommit.equals("local") && replication.commitsWait())) {
      warnings.add(
          StoreWarning.unsafe(
              "The default of synchronous_commit is "
                  + defaultSyncCommit
                  + ": a failure of the primary can lose the application's last commits."
                  + " Primacy's commits are safe, because it uses its own setting. Set"
                  + " synchronous_commit = on."));
    }
    // Standbys do not matter if the storage replicates commits.
    if (!trustsStorage) {
      warnings.addAll(aboutFailovers(database, replication, source.failoverAdvice()));
    }
    if (ServerKey.isMissing(database)) {
      warnings.add(ServerKey.problem(database.schema()));
    }
    SearchPath.read(database).problem().ifPresent(warnings::add);
    if (!database.route().isVerified() && !database.route().isLoopback()) {
      warnings.add(
          "The connection to PostgreSQL does not verify the server's certificate: an attacker on"
              + " the network can impersonate the database. Add sslmode=verify-full to its URL.");
    }
    return warnings;
  }

  private static List<String> aboutFailovers(
      PostgresConnection database, Replication replication, String failoverAdvice)
      throws SQLException {
    List<String> warnings = new ArrayList<>();
    int standbys =
        replication.isVisible()
            ? (int) database.number("SELECT count(*) FROM " + Replication.STANDBYS)
            : 0;
    if (replication.isVisible()) {
      replicationWarning(replication.setting(), standbys, failoverAdvice).ifPresent(warnings::add);
    }
    replication.falseStandbyProblem().map(StoreWarning::unsafe).ifPresent(warnings::add);
    replication
        .doubt()
        .map(doubt ->
            "Nothing proves that a PostgreSQL failover keeps every commit: "
                + doubt
                + " Until then, each failover counts as asynchronous. "
                + failoverAdvice)
        .ifPresent(warnings::add);
    if ((standbys > 0 || replication.commitsWait())
        && database.number(WRITES_BUT_MAY_NOT_RAISE) > 0) {
      PostgresRecoverySql.missingGrant(database)
          .map(grant ->
              "This role may not raise the fencing tokens, so its nodes cannot lead after a"
                  + " failover. Ask an administrator to run this in the database:\n"
                  + grant)
          .ifPresent(warnings::add);
    }
    return warnings;
  }

  /**
   * Returns a warning if a failover can lose commits, or if losing one standby would block all
   * writes.
   *
   * @param names the setting synchronous_standby_names
   * @param connected the number of standbys, synchronous or not
   */
  static Optional<String> replicationWarning(String names, int connected, String failoverAdvice) {
    if (names.isBlank()) {
      return connected == 0
          ? Optional.empty()
          : Optional.of(
              "PostgreSQL has standbys, and commits do not wait for any: a failover can lose the"
                  + " last commits. "
                  + failoverAdvice
                  + " "
                  + TWO_STANDBYS_ADVICE);
    }
    StandbyNames standbys = StandbyNames.parse(names);
    int needed = standbys.needed();
    int usable = standbys.matchesAll() ? connected : Math.min(connected, standbys.names().size());
    return usable > needed
        ? Optional.empty()
        : Optional.of(
            "PostgreSQL commits wait for "
                + needed
                + " of "
                + usable
                + " synchronous standbys: if one fails, all writes stop, including the"
                + " application's, unless a failover manager adjusts synchronous_standby_names. "
                + TWO_STANDBYS_ADVICE);
  }
}

package io.primacy.election.postgres;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Detects clients that stream PostgreSQL's WAL but are not standbys: subscribers, change data
 * capture, archives and backups. PostgreSQL counts them as synchronous standbys if {@code
 * synchronous_standby_names} matches their name. It then confirms commits that no standby has.
 */
final class FalseStandbys {

  /**
   * An SQL condition that is true if a row of {@code pg_stat_replication AS r} is such a client. A
   * role without pg_monitor privileges sees only a client's name and slot, so the condition uses
   * nothing else. Barman gives pg_receivewal and pg_basebackup names of its own.
   */
  static final String IS_FALSE_STANDBY =
      "(r.application_name IN ('pg_receivewal', 'barman_receive_wal', 'pg_basebackup',"
          + " 'barman_streaming_backup') OR EXISTS ("
          + "SELECT FROM pg_replication_slots WHERE active_pid = r.pid"
          + " AND (slot_type = 'logical' OR starts_with(slot_name, 'pg_basebackup_'))))";

  /*
   * Includes inactive slots, because their clients can connect at any time. By default, a client
   * has the same name as its slot.
   */
  static final String SELECT_NAMES =
      "SELECT application_name FROM pg_stat_replication r WHERE "
          + IS_FALSE_STANDBY
          + " UNION SELECT slot_name::text FROM pg_replication_slots"
          + " WHERE slot_type = 'logical' AND NOT active";

  private FalseStandbys() {}

  /**
   * Returns a warning for the administrator if commits can wait for such a client instead of a
   * standby.
   *
   * @param setting the value of {@code synchronous_standby_names}
   * @param names the clients' names
   */
  static Optional<String> problem(String setting, List<String> names) {
    StandbyNames standbys = StandbyNames.parse(setting);
    String matchingNames =
        names.stream()
            .filter(standbys::matches)
            .map(name -> '"' + name + '"')
            .collect(Collectors.joining(", "));
    return matchingNames.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "synchronous_standby_names = '"
                + setting
                + "' matches clients that are not standbys: "
                + matchingNames
                + ". PostgreSQL can confirm commits that only they have, and a failover loses"
                + " those. Name the standbys instead, by the application_name in"
                + " their primary_conninfo.");
  }
}

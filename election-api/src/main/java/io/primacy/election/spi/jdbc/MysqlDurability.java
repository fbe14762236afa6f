package io.primacy.election.spi.jdbc;

import io.primacy.election.spi.Setting;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What makes the commits of a MySQL or MariaDB server survive its failure. Both the MySQL store and
 * the fence use this to decide whether a server can lose commits.
 */
public enum MysqlDurability {
  /**
   * Like {@link #REPLICATION}, except that the store refuses Amazon Aurora, which needs a choice.
   */
  AUTO,
  /** Commits are kept by the disk of the server, and by its replicas if it has any. */
  REPLICATION,
  /** Commits are kept by the underlying storage, whatever the settings of the server are. */
  MANAGED;

  /** The setting {@code election.mysql.durability}. */
  public static final Setting<MysqlDurability> SETTING =
      Setting.of(
              "durability",
              "managed if the storage below the database keeps all commits during a failover",
              "write auto, replication or managed",
              MysqlDurability::parse)
          .withDefault(AUTO);

  /*
   * The safe values of innodb_flush_log_at_trx_commit. Only MariaDB has 3, which syncs even more
   * often than 1.
   */
  private static final Set<String> SYNCS_EACH_COMMIT = Set.of("1", "3");

  private static final Set<String> OFF = Set.of("OFF", "0");

  /** Returns whether a server's underlying storage is trusted to keep its commits. */
  public boolean trustsStorage() {
    return this == MANAGED;
  }

  /**
   * Returns the system variable that must be set to 1, if the server can lose confirmed commits in
   * a power failure.
   *
   * @param variables the system variables of the server, by their names in lower case
   */
  public Optional<String> unsyncedVariable(Map<String, String> variables) {
    if (trustsStorage()) {
      return Optional.empty();
    }
    String flush = "innodb_flush_log_at_trx_commit";
    if (!SYNCS_EACH_COMMIT.contains(variables.getOrDefault(flush, "1"))) {
      return Optional.of(flush);
    }
    String sync = "sync_binlog";
    boolean hasBinaryLog = !OFF.contains(variables.getOrDefault("log_bin", "OFF"));
    return hasBinaryLog && !variables.getOrDefault(sync, "1").equals("1")
        ? Optional.of(sync)
        : Optional.empty();
  }

  private static MysqlDurability parse(String name) {
    return Arrays.stream(values())
        .filter(value -> value.name().equalsIgnoreCase(name))
        .findAny()
        .orElseThrow(IllegalArgumentException::new);
  }
}

package io.primacy.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.jdbc.MysqlDurability;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which servers are refused, by their settings. */
class MysqlSettingsTest {

  private static final Map<String, String> SAFE =
      Map.of(
          "version", "11.4.5-MariaDB-log",
          "read_only", "OFF",
          "wsrep_on", "OFF",
          "group_replication_single_primary_mode", "ON",
          "innodb_flush_log_at_trx_commit", "1",
          "log_bin", "ON",
          "sync_binlog", "1");

  @Test
  void aServerThatSyncsItsCommitsIsAccepted() {
    assertEquals("", danger(SAFE));
    assertEquals("", danger(with("innodb_flush_log_at_trx_commit", "3")));
    assertEquals("", danger(with("read_only", "0")));
    assertEquals("", danger(Map.of("version", "9.7.4")));
  }

  @Test
  void theBinaryLogMattersOnlyIfItIsWritten() {
    Map<String, String> settings = with("sync_binlog", "0");
    settings.put("log_bin", "OFF");
    assertEquals("", danger(settings));
  }

  @Test
  void theStorageOfAuroraIsNotTrustedUnasked() {
    Map<String, String> settings = with("innodb_flush_log_at_trx_commit", "0");
    settings.put("aurora_version", "3.08.0");
    assertThat(danger(settings)).contains("Set innodb_flush_log_at_trx_commit = 1.");
  }

  @Test
  void managedStorageExcusesOnlyCommitsThatAreNotSynced() {
    assertEquals("", danger(with("sync_binlog", "0"), MysqlDurability.MANAGED));
    String galera = danger(with("wsrep_on", "ON"), MysqlDurability.MANAGED);
    assertThat(galera).contains("Galera");
  }

  @ParameterizedTest
  @CsvSource({
    "wsrep_on, ON, Galera",
    "group_replication_single_primary_mode, OFF, several primaries",
    "read_only, ON, replica",
    "read_only, NO_LOCK, replica",
    "innodb_flush_log_at_trx_commit, 2, Set innodb_flush_log_at_trx_commit = 1.",
    "sync_binlog, 0, Set sync_binlog = 1.",
    "sync_binlog, 100, Set sync_binlog = 1.",
    "version, 8.0.11-TiDB-v8.5.0, neither MySQL nor MariaDB",
  })
  void anUnsafeServerIsRefusedWithAReason(String setting, String value, String reason) {
    String danger = danger(with(setting, value));
    assertThat(danger).contains(reason);
  }

  private static String danger(Map<String, String> settings) {
    return danger(settings, MysqlDurability.AUTO);
  }

  private static String danger(Map<String, String> settings, MysqlDurability durability) {
    try {
      MysqlSettings.requireSafe(settings, durability);
      return "";
    } catch (SQLException e) {
      assertEquals(
          settings.getOrDefault("read_only", "OFF").equals("OFF") ? "0A000" : "25006",
          e.getSQLState());
      return e.getMessage();
    }
  }

  private static Map<String, String> with(String setting, String value) {
    Map<String, String> settings = new HashMap<>(SAFE);
    settings.put(setting, value);
    return settings;
  }
}

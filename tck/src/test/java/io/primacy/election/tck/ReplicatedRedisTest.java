package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.NeedsLinux;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asynchronous replication is refused, whatever the harness overlooks. Needs redis-server. */
@Tag("soak")
@NeedsLinux("ServersHarness sends signals")
class ReplicatedRedisTest {

  @TempDir Path reports;

  @Test
  void sentinelIsRefused() {
    requireRefused(new RedisHarness(3, false));
  }

  @Test
  void sentinelIsRefusedIfTheHarnessNamesAFollower() {
    requireRefused(
        new RedisHarness(3, false) {
          @Override
          protected Server leader() {
            return servers().get(0);
          }
        });
  }

  @Test
  void sentinelIsRefusedIfTheHarnessFreezesNothing() {
    requireRefused(
        new RedisHarness(3, false) {
          @Override
          public Outage freezeOneServer() {
            return () -> {};
          }
        });
  }

  @Test
  void readsFromTheReplicaOfAPairAreRefused() {
    requireRefused(new RedisHarness(2, true));
  }

  @Test
  void aPairThatStopsWithoutItsPrimaryPasses() {
    KitRuns.run(new RedisHarness(2, false), "READ-6,CALL-8", reports);

    assertReport(
        "1 passed, 0 failed, 1 not claimed", "Replication is partly untested.", "servers: 2");
  }

  @Test
  void aServerThatKeepsRunningWasNotStopped() {
    KitRuns.run(
        new RedisHarness(3, false) {
          @Override
          public Outage stopOneServer() {
            return () -> {};
          }
        },
        "HEAL-6",
        reports);

    assertReport("0 passed", "STOP_ONE_SERVER: all servers kept running");
  }

  @Test
  void nodesThatBypassTheProxiesPassNoNetworkRule() {
    KitRuns.run(
        new RedisHarness(1, false) {
          @Override
          public Map<String, String> settings(String node) {
            return Map.of("servers", connect());
          }
        },
        "CALL-6,FAULT-3,FAULT-13",
        reports);

    assertReport("0 passed, 0 failed, 3 inconclusive", "Replication is untested.");
  }

  private void requireRefused(BackendHarness harness) {
    KitRuns.run(harness, "READ-6", reports);

    assertReport("READ-6 failed: A read of ", "but an earlier call of this client returned");
  }

  private void assertReport(String... parts) {
    assertThat(reports.resolve("redis.md")).content().contains(parts);
  }
}

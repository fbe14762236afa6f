package io.primacy.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The ledger's database fails over while the elections, in ZooKeeper, notice nothing. Every worker
 * must book again without a person, and no old token may write after a newer one.
 */
@Tag("soak")
@NeedsLinux("Debian's Patroni and HAProxy")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
final class DatabaseFailoverTest {

  private static final int TARGET_SECONDS = 20;

  /* By default, Patroni promotes a standby up to this long after the primary has fallen silent. */
  private static final Duration PATRONI_TTL = Duration.ofSeconds(30);

  private final Verdict verdict = new Verdict();

  @TempDir private Path servers;
  @TempDir private Path files;
  private Entries entries;

  @Test
  void behindHaproxyEveryWorkerSoonLeavesASilentPatroniPrimary() throws Exception {
    try (Patroni patroni = new Patroni(Patroni.Replication.ASYNCHRONOUS, servers)) {
      PostgresLedger ledger = start(patroni);
      try (WorkerPair workers = new WorkerPair(patroni.poolSettings(), files)) {
        deploy(workers);

        freezeDuringQueries(patroni, ledger);
        judgeAgainstTarget("a silent primary", patroni.failOver());
        patroni.replaceStandby();

        freezeDuringQueries(patroni, ledger);
        Thread.sleep(PATRONI_TTL.toMillis());
        judgeAgainstTarget("a primary that was silent for 30 s", patroni.failOver());

        verdict.assertClean("Patroni's failovers");
      }
    }
  }

  @Test
  void behindHaproxyEveryWorkerSoonFollowsASwitchoverAndACrashOfMariadb() throws Exception {
    try (MariadbPair mariadb = new MariadbPair();
        WorkerPair workers = new WorkerPair(mariadb.poolSettings(), files)) {
      start(mariadb);
      deploy(workers);

      judgeAgainstTarget("a switchover of MariaDB", mariadb.switchOver());

      mariadb.killPrimary();
      judgeAgainstTarget("a crash of MariaDB", mariadb.failOver());

      verdict.assertClean("MariaDB's failovers");
    }
  }

  @Test
  void behindHaproxyEveryWorkerSoonLeavesASilentMariadbPrimary() throws Exception {
    try (MariadbPair mariadb = new MariadbPair();
        WorkerPair workers = new WorkerPair(mariadb.poolSettings(), files)) {
      start(mariadb);
      deploy(workers);

      mariadb.freezePrimary();
      judgeAgainstTarget("a silent MariaDB primary", mariadb.failOver());

      verdict.assertClean("MariaDB's failover");
    }
  }

  @Test
  void haproxyAdmitsNobodyWhileTwoServersAcceptWrites() throws IOException {
    try (MariadbPair mariadb = new MariadbPair()) {
      mariadb.start();

      mariadb.setReplicaReadOnly(false);
      Timeline.waitFor("the proxy refuses clients")
          .during(Duration.ofSeconds(2))
          .until(() -> !mariadb.proxyAdmitsClients());

      mariadb.setReplicaReadOnly(true);
      Timeline.waitFor("the proxy admits clients again").until(mariadb::proxyAdmitsClients);
    }
  }

  @Test
  void withAListOfServersEveryWorkerBooksAgainAfterFailoversAndRestores() throws Exception {
    try (Patroni patroni = new Patroni(Patroni.Replication.ASYNCHRONOUS, servers)) {
      PostgresLedger ledger = start(patroni);
      try (WorkerPair workers = new WorkerPair(patroni.poolSettingsWithoutProxy(), files)) {
        applyFaults(patroni, ledger, workers);

        verdict.assertClean("The database's failovers");
        assertThat(workers.log().lines().filter(line -> line.contains("has lost commits")))
            .anyMatch(line -> line.contains("retrying"))
            .anyMatch(line -> line.contains("payments/payments"))
            .anyMatch(line -> line.contains("locks:"));
      }
    }
  }

  private void applyFaults(Patroni patroni, PostgresLedger ledger, WorkerPair workers)
      throws Exception {
    Path withoutFenceRows = ledger.backUp(files.resolve("empty.dump"));
    deploy(workers);
    Path withOldTokens = ledger.backUp(files.resolve("early.dump"));

    patroni.switchOver();
    judge("a switchover", Instant.now());

    freezeDuringQueries(patroni, ledger);
    judge("a silent primary without a proxy", patroni.failOver());
    patroni.replaceStandby();

    patroni.stallReplication();
    workers.deploy();
    judge("a deployment", Instant.now());
    patroni.killPrimary();
    judge("a failover that loses the fence entries", patroni.failOver());

    ledger.restore(withOldTokens);
    judge("a restore with old tokens", Instant.now());
    ledger.restore(withoutFenceRows);
    judge("a restore without the fence's rows", Instant.now());
  }

  private PostgresLedger start(Patroni patroni) throws Exception {
    patroni.start();
    PostgresLedger ledger = new PostgresLedger(patroni);
    entries = new Entries(ledger::source, "entries-postgres.sql");
    return ledger;
  }

  private void start(MariadbPair mariadb) throws Exception {
    mariadb.start();
    entries = new Entries(mariadb::ledger, "entries-mariadb.sql");
  }

  private void deploy(WorkerPair workers) throws IOException {
    workers.deploy();
    assertThat(entries.awaitBookings(Instant.now())).as("idle workers at the start").isEmpty();
  }

  private static void freezeDuringQueries(Patroni patroni, PostgresLedger ledger) throws Exception {
    Connection blocker = ledger.blockAllWorkers();
    patroni.freezePrimary();
    blocker.abort(Runnable::run);
  }

  private void judgeAgainstTarget(String fault, Instant promoted) {
    judge(fault, promoted);
    verdict.forbid(
        "Workers that took over %d s after %s".formatted(TARGET_SECONDS, fault),
        entries.secondsUntilBooking(promoted).entrySet().stream()
            .filter(worker -> worker.getValue() > TARGET_SECONDS)
            .map(Object::toString)
            .toList());
  }

  private void judge(String fault, Instant ended) {
    Timeline.note("Applied " + fault);
    verdict.forbid("Idle workers after " + fault, entries.awaitBookings(ended));
    verdict.forbid("Late writes after " + fault, entries.lateWrites());
    Timeline.note(
        "Seconds until the next booking after %s: %s"
            .formatted(fault, entries.secondsUntilBooking(ended)));
  }
}

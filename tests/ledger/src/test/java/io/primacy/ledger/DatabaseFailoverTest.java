package io.primacy.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * The ledger's database fails over while the elections, in ZooKeeper, notice nothing. Every worker
 * must book again without a person, and no old token may write after a newer one.
 */
@Tag("soak")
@NeedsLinux("Debian's Patroni and HAProxy")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
final class DatabaseFailoverTest {

  private final Verdict verdict = new Verdict();

  @TempDir private Path servers;
  @TempDir private Path files;
  private Entries entries;

  @Test
  void everyWorkerBooksAgainAndNoOldTokenWritesAfterANewerOne() throws Throwable {
    try (Patroni patroni = new Patroni(Patroni.Replication.ASYNCHRONOUS, servers)) {
      patroni.start();
      entries = new Entries(patroni);
      try (WorkerPair workers = new WorkerPair(urlOfTheManual(patroni), files)) {
        applyFaults(patroni, workers);

        verdict.assertClean("The database's failovers");
        assertThat(workers.log().lines().filter(line -> line.contains("has lost commits")))
            .anyMatch(line -> line.contains("retrying"))
            .anyMatch(line -> line.contains("payments/payments"))
            .anyMatch(line -> line.contains("locks:"));
      }
    }
  }

  private void applyFaults(Patroni patroni, WorkerPair workers) throws Throwable {
    Path withoutFenceRows = entries.backUp(files.resolve("empty.dump"));
    workers.deploy();
    assertThat(entries.awaitBookings()).as("idle workers at the start").isEmpty();
    Path withOldTokens = entries.backUp(files.resolve("early.dump"));

    judge("a switchover", patroni::switchOver);

    judge(
        "a silent primary",
        () -> {
          Connection blocker = entries.blockAllWorkers();
          patroni.freezePrimary();
          blocker.abort(Runnable::run);
          patroni.failOver();
        });
    patroni.replaceStandby();

    patroni.stallReplication();
    judge("a deployment", workers::deploy);
    judge(
        "a failover that loses the fence entries",
        () -> {
          patroni.killPrimary();
          patroni.failOver();
        });

    judge("a restore with old tokens", () -> entries.restore(withOldTokens));
    judge("a restore without the fence's rows", () -> entries.restore(withoutFenceRows));
  }

  private void judge(String fault, Executable strike) throws Throwable {
    Timeline.note("Applying " + fault);
    Instant began = Instant.now();
    strike.execute();
    List<String> idle = entries.awaitBookings();
    verdict.forbid("Idle workers after " + fault, idle);
    verdict.forbid("Late writes after " + fault, entries.lateWrites());
    Timeline.note(
        "Without a booking after %s: %s, still idle: %s"
            .formatted(fault, entries.longestPauses(began), idle));
  }

  private static String urlOfTheManual(Patroni patroni) throws IOException {
    Properties printed = new Properties();
    printed.load(new StringReader(Manual.example("spring-boot.md", "//db1,db2/")));
    return printed.getProperty("spring.datasource.url").replace("db1,db2", patroni.hosts())
        + "&user=payments";
  }
}

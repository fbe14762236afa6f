package io.primacy.ledger;

import io.primacy.postgres.PostgresServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs two processes of examples/spring-boot through deployments and failures, and judges only what
 * ends up in the books. This module's README describes the options.
 */
final class LedgerTest {

  static final long FIRST_SEED = Long.getLong("ledger.first", 1);
  static final String EVERY_SECOND = "* * * * * *";

  /** Without a delay, a database outage alone can use up a message's ten deliveries. */
  static final Duration REDELIVERY_DELAY = Duration.ofMillis(500);

  private static final int STARTS_PER_SEED = 3;

  @AutoClose private PostgresServer server;
  @AutoClose private Database database;
  @AutoClose private JmsBroker broker;

  @BeforeEach
  void startServers(@TempDir Path directory) throws Exception {
    server = PostgresServer.start();
    database = new Database(server.url());
    broker = new JmsBroker(directory, REDELIVERY_DELAY);
  }

  @Test
  @Tag("service")
  void oneSeed() throws Exception {
    try (InstancePair cluster = new InstancePair(database.url(), broker.url(), EVERY_SECOND)) {
      cluster.prepare(2 + STARTS_PER_SEED);
      cluster.replenish();
      new Scenario(cluster, database, broker)
          .run(
              FIRST_SEED,
              List.of(
                  Fault.rollingDeployment(),
                  Fault.leaderCrashes(),
                  Fault.leaderFreezes(),
                  Fault.databaseRestarts(server)));
    }
  }

  /* There are four clients for each pooled connection, also when an instance has just started. */
  @Test
  @Tag("soak")
  void aDeploymentFailsNoRequestOfFortyClients() throws Exception {
    try (InstancePair cluster = new InstancePair(database.url(), broker.url(), EVERY_SECOND)) {
      cluster.prepare(4);
      cluster.replenish();
      new Scenario(cluster, database, broker, 40)
          .run(FIRST_SEED, List.of(Fault.rollingDeployment()));
    }
  }

  /* Each seed continues with the processes and the books of the one before. */
  @Test
  @Tag("soak")
  void manySeeds() throws Exception {
    List<Fault> faults =
        List.of(
            Fault.rollingDeployment(),
            Fault.leaderCrashes(),
            Fault.leaderFreezes(),
            Fault.leaderStalls(),
            Fault.databaseRestarts(server));
    try (InstancePair cluster = new InstancePair(database.url(), broker.url(), EVERY_SECOND)) {
      cluster.replenish();
      cluster.awaitLeader();
      cluster.launcher().archiveLibraries();
      Scenario scenario = new Scenario(cluster, database, broker);
      for (int i = 0; i < Integer.getInteger("ledger.seeds", 3); i++) {
        cluster.prepare(STARTS_PER_SEED);
        scenario.run(FIRST_SEED + i, faults);
      }
    }
  }

  /* Primacy records only schedules of a minute or more, so the seeds do not cover repeatUnfinished. */
  @Test
  @Tag("soak")
  void aRecordedRunIsCompletedWithoutWaitingForTheNext() throws Exception {
    InvoiceWorkload invoices = new InvoiceWorkload(database);
    Random random = new Random(FIRST_SEED);
    try (InstancePair cluster = new InstancePair(database.url(), broker.url(), "0 * * * * *")) {
      cluster.replenish();
      for (Fault fault :
          List.of(Fault.leaderStops(), Fault.leaderCrashes(), Fault.leaderFreezes())) {
        cluster.awaitLeader();
        invoices.add(100);
        invoices.awaitProgress();
        fault.action().run(cluster, random);
        invoices.awaitDone();

        Verdict verdict = new Verdict();
        invoices.judge(verdict);
        CommitOrder.judge(database, verdict);
        verdict.forbid(
            "runs that were left for the next minute",
            database.strings(
                """
                select run from invoice join commit_order on reference = 'invoice-' || id
                group by run having count(distinct extract(minute from at)) > 1
                """));
        verdict.assertClean("A run in which " + fault.name());
      }
    }
  }
}

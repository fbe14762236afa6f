package io.primacy.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.ledger.Patroni.Replication;
import io.primacy.testing.NeedsLinux;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the ledger scenario across planned Patroni switchovers, without an operator's help. */
@Tag("soak")
@NeedsLinux("Debian's Patroni and HAProxy")
final class SwitchoverTest {

  private static final int SWITCHOVERS = Integer.getInteger("ledger.switchovers", 3);

  @TempDir private Path servers;
  @TempDir private Path queues;
  @AutoClose private JmsBroker broker;

  @Test
  void theLedgerSurvivesSwitchoversWithSynchronousReplication() throws Exception {
    run(Replication.SYNCHRONOUS);
  }

  @Test
  void theLedgerSurvivesSwitchoversWithAsynchronousReplication() throws Exception {
    run(Replication.ASYNCHRONOUS);
  }

  private void run(Replication replication) throws Exception {
    try (Patroni patroni = new Patroni(replication, servers)) {
      patroni.start();
      broker = new JmsBroker(queues, LedgerTest.REDELIVERY_DELAY);
      try (Database database = new Database(patroni.url());
          InstancePair cluster =
              new InstancePair(database.url(), broker.url(), LedgerTest.EVERY_SECOND)) {
        cluster.replenish();
        Fault switchover =
            new Fault(
                "switchover",
                Fault.Impact.REQUESTS_MAY_FAIL,
                (instances, random) -> switchOver(replication, patroni, instances, database));

        new Scenario(cluster, database, broker)
            .run(LedgerTest.FIRST_SEED, Collections.nCopies(SWITCHOVERS, switchover));

        assertThat(database.strings("select timeline from primacy.server"))
            .containsExactly(String.valueOf(1 + SWITCHOVERS));
      }
    }
  }

  private static void switchOver(
      Replication replication, Patroni patroni, InstancePair cluster, Database database)
      throws Exception {
    try (Downtime primary = new Downtime(patroni::hasPrimary);
        Downtime leader = new Downtime(() -> cluster.leader().isPresent())) {
      long journals = database.count("journal");
      patroni.switchOver();
      Duration withoutPrimary = primary.stop();
      // The leader from before may just be using up its lease.
      Timeline.waitFor("an instance leads for a whole lease")
          .during(InstancePair.LEASE)
          .until(() -> cluster.leader().isPresent());
      Timeline.note(
          "%s switchover: %d ms without a primary, %d ms without a leader, %d new leaderships"
              .formatted(
                  replication,
                  withoutPrimary.toMillis(),
                  leader.stop().toMillis(),
                  database.count("journal") - journals));
    }
  }
}

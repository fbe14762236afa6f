package io.primacy.ledger;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.awaitility.core.ConditionTimeoutException;

/** Applies faults to a cluster under load, and judges the outcome. */
final class Scenario {

  private final InstancePair cluster;
  private final Database database;
  private final TransferWorkload transfers;
  private final List<Workload> workloads;

  Scenario(InstancePair cluster, Database database, JmsBroker broker) {
    this(cluster, database, broker, Integer.getInteger("ledger.clients", 4));
  }

  Scenario(InstancePair cluster, Database database, JmsBroker broker, int transferClients) {
    this.cluster = cluster;
    this.database = database;
    transfers = new TransferWorkload(database, cluster, transferClients);
    workloads =
        List.of(new InvoiceWorkload(database), new ReceiptWorkload(database, broker), transfers);
  }

  /** Applies each fault once. The seed chooses their order, moments and durations. */
  void run(long seed, List<Fault> faults) throws Exception {
    // Random's first values are alike for consecutive seeds.
    Random random = new Random(new SplittableRandom(seed).nextLong());
    List<Fault> order = new ArrayList<>(faults);
    Collections.shuffle(order, random);
    String name = "Seed " + seed + " " + order.stream().map(Fault::name).toList();
    Timeline.note(name);

    Verdict verdict = new Verdict();
    try {
      applyUnderLoad(order, random);
      workloads.forEach(Workload::awaitDone);
    } catch (ConditionTimeoutException e) {
      verdict.forbid("standstills", List.of(e.getMessage()));
    }
    for (Workload workload : workloads) {
      workload.judge(verdict);
    }
    CommitOrder.judge(database, verdict);
    Timeline.note(
        "So far: %d journals, %d invoices, %d bookings, %d transfers"
            .formatted(
                database.count("journal"),
                database.count("invoice"),
                database.count("booking"),
                database.count("transfer")));
    verdict.assertClean(name);
    Timeline.note("Seed " + seed + " passed");
  }

  private void applyUnderLoad(List<Fault> faults, Random random) throws Exception {
    Clients clients = new Clients(workloads, random);
    try {
      workloads.forEach(Workload::awaitProgress);
      for (Fault fault : faults) {
        Fault.sleepUpTo(Duration.ofSeconds(2), random);
        Timeline.note("Fault: " + fault.name());
        if (fault.impact() == Fault.Impact.REQUESTS_MAY_FAIL) {
          transfers.excuseFailures();
        }
        fault.action().run(cluster, random);
        cluster.awaitLeader();
        workloads.forEach(Workload::awaitProgress);
        transfers.requireSuccess();
      }
    } finally {
      clients.stop();
    }
  }
}

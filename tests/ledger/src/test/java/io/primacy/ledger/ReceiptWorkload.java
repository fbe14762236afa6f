package io.primacy.ledger;

import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Every message that has left the queue is booked once. */
final class ReceiptWorkload implements Workload {

  private static final String QUEUE = "receipts";
  private static final String BOOKINGS = "booking where reference like 'receipt-%'";
  private static final int BACKLOG = 10;

  private final Database database;
  private final JmsBroker broker;
  private final Set<String> sent = ConcurrentHashMap.newKeySet();

  ReceiptWorkload(Database database, JmsBroker broker) {
    this.database = database;
    this.broker = broker;
  }

  /* Keeps a backlog, so that the listener is always busy and has prefetched messages. */
  @Override
  public void submit(Random random) {
    for (long waiting = broker.unacknowledged(QUEUE); waiting < BACKLOG; waiting++) {
      String receipt = String.valueOf(sent.size());
      broker.send(QUEUE, String.valueOf(random.nextInt(1, 1000)), Map.of("receipt", receipt));
      sent.add("receipt-" + receipt);
    }
  }

  @Override
  public void awaitProgress() {
    long before = database.count(BOOKINGS);
    Timeline.waitFor("a receipt is booked").until(() -> database.count(BOOKINGS) > before);
  }

  @Override
  public void awaitDone() {
    Timeline.waitFor("the queue is empty").until(() -> broker.unacknowledged(QUEUE) == 0);
  }

  @Override
  public void judge(Verdict verdict) {
    Set<String> missing = new TreeSet<>(sent);
    database.strings("select reference from " + BOOKINGS).forEach(missing::remove);
    verdict.forbid(
        "messages not booked (%d are still queued)".formatted(broker.unacknowledged(QUEUE)),
        missing);
    verdict.forbid(
        "messages booked twice",
        database.strings("select reference from " + BOOKINGS + " group by 1 having count(*) > 1"));
  }
}

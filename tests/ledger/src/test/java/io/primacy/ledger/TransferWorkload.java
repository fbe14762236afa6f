package io.primacy.ledger;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Every confirmed transfer is stored, the balances add up, and a deployment fails no request. */
final class TransferWorkload implements Workload {

  private static final int OPENING_BALANCE = 1_000_000;

  private final Database database;
  private final InstancePair cluster;
  private final int clients;
  private final int accounts;
  private final AtomicLong ids = new AtomicLong();
  private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
  private final Map<Instance, Long> latestConfirmed = new ConcurrentHashMap<>();
  private final Queue<String> failed = new ConcurrentLinkedQueue<>();
  private volatile long excusedUpTo;

  TransferWorkload(Database database, InstancePair cluster, int clients) {
    this.database = database;
    this.cluster = cluster;
    this.clients = clients;
    accounts = 2 * clients; // So few that requests often wait for a lock.
    database.update(
        "insert into account select generate_series(0, ?), ?", accounts - 1, OPENING_BALANCE);
  }

  /** Lets requests fail until {@link #requireSuccess}, including those in flight. */
  void excuseFailures() {
    excusedUpTo = Long.MAX_VALUE;
  }

  /** Every request that begins from now on must succeed. */
  void requireSuccess() {
    excusedUpTo = Math.min(excusedUpTo, ids.get());
  }

  @Override
  public int clients() {
    return clients;
  }

  /* Like a load balancer, tries the other instance if one that is stopping takes no more requests. */
  @Override
  public void submit(Random random) throws InterruptedException {
    long id = ids.incrementAndGet();
    int from = random.nextInt(accounts);
    int to = (from + random.nextInt(1, accounts)) % accounts;
    String path =
        "/transfers/%d?from=%d&to=%d&cents=%d".formatted(id, from, to, random.nextInt(1, 100));
    List<String> answers = new ArrayList<>();
    for (Instance instance : cluster.shuffled(random)) {
      try {
        HttpResponse<String> response = instance.request("PUT", path);
        if (response.statusCode() == 200) {
          confirmed.add(String.valueOf(id));
          latestConfirmed.merge(instance, id, Math::max);
          return;
        }
        answers.add(instance + ": " + response.statusCode() + " " + response.body());
        if (response.statusCode() != 503) {
          break;
        }
      } catch (IOException e) {
        answers.add(instance + ": " + e);
      }
      if (!instance.isStopping()) {
        break;
      }
    }
    if (id > excusedUpTo) {
      failed.add("transfer " + id + " " + answers);
    }
  }

  @Override
  public void awaitProgress() {
    long before = ids.get();
    Timeline.waitFor("each instance confirms a new transfer")
        .until(() ->
            cluster.instances().stream()
                .allMatch(instance -> latestConfirmed.getOrDefault(instance, 0L) > before));
  }

  @Override
  public void awaitDone() {
    // The clients have waited for their responses.
  }

  @Override
  public void judge(Verdict verdict) {
    verdict.forbid("requests that failed without an outage", failed);
    Set<String> missing = new TreeSet<>(confirmed);
    database.strings("select id from transfer").forEach(missing::remove);
    verdict.forbid("confirmed transfers that are not stored", missing);
    verdict.forbid(
        "accounts whose balance does not match their transfers",
        database.strings(
            """
            select id from account a where cents <> %d
              + (select coalesce(sum(cents), 0) from transfer where payee = a.id)
              - (select coalesce(sum(cents), 0) from transfer where payer = a.id)
            """
                .formatted(OPENING_BALANCE)));
  }
}

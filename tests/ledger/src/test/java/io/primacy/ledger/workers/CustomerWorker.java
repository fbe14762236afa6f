package io.primacy.ledger.workers;

import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.NotLeadingException;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.ledger.workers.Flows.Flow;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.StampedLock;
import javax.sql.DataSource;

/** The worker of docs/develop/shard-requests.md. */
final class CustomerWorker implements ShardWorker, HealthCheck {
  private static final int THREADS = 4;

  private final Elections elections;
  private final DataSource database; // With connection and socket timeouts.
  private final DataSource unpooled; // The same database, login and timeouts, for the health check.
  private final Flows flows;
  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
  private final Map<OwnedShard, Entry> entries = new ConcurrentHashMap<>();

  /** Each transaction holds a read lock, so that revoked can wait for them all. */
  private record Entry(FenceEntry fence, StampedLock inUse) {}

  CustomerWorker(Elections elections, DataSource database, DataSource unpooled, Flows flows) {
    this.elections = elections;
    this.database = database;
    this.unpooled = unpooled;
    this.flows = flows;
  }

  Shards join() throws Exception {
    for (int i = 0; i < THREADS; i++) {
      threads.submit(this::completeFlows);
    }
    Shards customers = elections.shards(ShardGroup.numbered("customers", 50), shard -> this);
    customers
        .joined()
        .toCompletableFuture()
        .get(); // Waits for the store. Throws if this node is refused.
    return customers;
  }

  @Override
  public Result check(Duration limit) throws SQLException {
    try (Connection connection = unpooled.getConnection()) {
      return connection.isValid(1) ? Result.healthy("connected") : Result.unhealthy("no answer");
    }
  }

  @Override
  public void close() { // The service closes its checks after it has handed over the shards.
    threads.shutdownNow();
  }

  private record Task(OwnedShard owned, Flow flow) {}

  private final BlockingQueue<Task> tasks = new LinkedBlockingQueue<>();

  @Override
  public void granted(OwnedShard owned) throws Exception {
    FenceEntry fence = JdbcFence.of(database, owned.election()).enter(owned, elections);
    entries.put(owned, new Entry(fence, new StampedLock()));
    List<Flow> unfinished = flows.unfinished(owned.shard());
    unfinished.forEach(flow -> owned.locks().restore(flow.id(), flow.coins()));
    owned.locks().ready(); // Until now, tryHold waits.
    unfinished.forEach(flow -> tasks.add(new Task(owned, flow)));
  }

  /**
   * Returns false if another flow holds one of the coins. After an exception, repeat the request.
   */
  boolean accept(OwnedShard owned, Flow flow) throws Exception {
    if (!owned
        .locks()
        .tryHold(flow.id(), flow.coins())) { // All coins or none. The same flow can repeat it.
      return false;
    }
    try {
      transact(owned, connection -> flows.store(connection, owned.shard(), flow));
      tasks.add(new Task(owned, flow));
      return true;
    } catch (Throwable e) {
      owned.fail(e); // Keeps the coins locked, because the flow might have been stored.
      throw e;
    }
  }

  private Void completeFlows() throws InterruptedException {
    while (!threads.isShutdown()) {
      Task task = tasks.take();
      if (!entries.containsKey(task.owned())) {
        continue; // The shard has moved, and the next owner resumes the flow.
      }
      try {
        transact(task.owned(), connection -> flows.complete(connection, task.flow()));
        task.owned().locks().release(task.flow().id());
      } catch (Throwable e) {
        task.owned().fail(e); // The next owner resumes the flow.
      }
    }
    return null;
  }

  private <T> T transact(OwnedShard owned, FenceEntry.Work<T> work) throws Exception {
    Entry entry = entries.get(owned);
    long stamp = entry == null ? 0 : entry.inUse().tryReadLock();
    if (stamp == 0) { // The shard has just moved.
      throw NotLeadingException.before(owned.election(), owned.token());
    }
    try {
      return retrying(entry.fence(), work);
    } finally {
      entry.inUse().unlockRead(stamp);
    }
  }

  private static <T> T retrying(FenceEntry fence, FenceEntry.Work<T> work) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        return fence.transact(work);
      } catch (
          SQLException
              e) { // Deadlocks and serialization failures have a state that begins with 40.
        boolean temporary =
            e instanceof SQLTransientException || String.valueOf(e.getSQLState()).startsWith("40");
        if (!temporary || attempt == 5) {
          throw e;
        }
        Thread.sleep(ThreadLocalRandom.current().nextLong(50L << attempt));
      }
    }
  }

  @Override
  public void revoked(OwnedShard owned, EndReason reason) {
    Entry entry = entries.remove(owned);
    if (entry != null) {
      entry.inUse().writeLock(); // Waits for the open transactions, and admits no more.
    }
  }
}

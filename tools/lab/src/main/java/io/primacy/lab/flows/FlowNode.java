package io.primacy.lab.flows;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.fence.jdbc.StaleTokenException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A node of the active/active example. All nodes process the flows of customers at the same time.
 * Each customer is a shard, so only one node at a time processes its flows. {@link Transfers}
 * involve two shards, and use locks.
 */
public final class FlowNode {

  static final int CUSTOMERS = 50;

  private FlowNode() {}

  /** Arguments: the name of the node and the URL of the database. */
  public static void main(String[] arguments) throws InterruptedException {
    String node = arguments[0];
    FlowDatabase type = FlowDatabase.of(arguments[1]);
    DataSource database = type.dataSource(arguments[1]);
    ElectionsConfig.Builder config =
        ElectionsConfig.builder()
            .node(node)
            .provider(InstalledBackends.providers().get(type.toString()))
            .lease(Duration.ofSeconds(2));
    type.settings(arguments[1]).forEach(config::set);
    Map<String, Integer> customers =
        IntStream.rangeClosed(1, CUSTOMERS)
            .mapToObj(i -> "customer-" + i)
            .collect(Collectors.toMap(Function.identity(), customer -> 1));
    Elections elections = Elections.open(config.build());
    Shards shards =
        elections.shards(
            ShardGroup.named("customers", customers).withRebalanceAfter(Duration.ofSeconds(5)),
            customer -> new CustomerWorker(database, type.work(), elections));
    // This never returns. SIGTERM closes the elections, which hands over all shards.
    new Transfers(node, database, type.work(), elections.locks("accounts")).processAll(shards);
  }

  /** Processes the flows of one customer while this node owns its shard. */
  private static final class CustomerWorker implements ShardWorker {

    /** After an error of the database. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final DataSource database;
    private final String work;
    private final Elections elections;
    private @Nullable Thread thread;

    CustomerWorker(DataSource database, String work, Elections elections) {
      this.database = database;
      this.work = work;
      this.elections = elections;
    }

    @Override
    public void granted(OwnedShard owned) throws Exception {
      // From now on, the database rejects transactions of former owners of this shard.
      FenceEntry fence = JdbcFence.of(database, owned.election()).enter(owned, elections);
      Thread started = new Thread(() -> processAll(owned, fence), owned.shard());
      started.setUncaughtExceptionHandler((dead, cause) -> owned.fail(cause));
      started.start();
      thread = started;
    }

    @Override
    public void revoked(OwnedShard owned, EndReason reason) throws InterruptedException {
      Thread running = thread;
      if (running != null) {
        running.interrupt();
        running.join();
      }
    }

    private void processAll(OwnedShard owned, FenceEntry fence) {
      boolean more = true;
      while (more && owned.isHeld() && !Thread.interrupted()) {
        try {
          more = fence.transact(connection -> processNext(connection, owned.shard()));
        } catch (StaleTokenException _) {
          more = false; // Another node owns the shard.
        } catch (Exception e) {
          System.err.println(
              elections.node() + " repeats a flow of " + owned.shard() + ": " + e.getMessage());
          more = pauseBeforeRetry();
        }
      }
    }

    /** Returns false if the thread was interrupted because the shard is revoked. */
    private static boolean pauseBeforeRetry() {
      try {
        Thread.sleep(PAUSE);
        return true;
      } catch (InterruptedException _) {
        return false;
      }
    }

    /** Processes one flow in a transaction. Returns whether there was one. */
    private boolean processNext(Connection connection, String customer) throws SQLException {
      long flow;
      try (PreparedStatement next =
          connection.prepareStatement(
              "select id from flow where customer = ? and runs = 0 order by id limit 1")) {
        next.setString(1, customer);
        try (ResultSet rows = next.executeQuery()) {
          if (!rows.next()) {
            return false;
          }
          flow = rows.getLong(1);
        }
      }
      try (PreparedStatement working = connection.prepareStatement(work)) {
        working.execute();
      }
      try (PreparedStatement done =
          connection.prepareStatement("update flow set runs = runs + 1, node = ? where id = ?")) {
        done.setString(1, elections.node());
        done.setLong(2, flow);
        done.executeUpdate();
      }
      return true;
    }
  }
}

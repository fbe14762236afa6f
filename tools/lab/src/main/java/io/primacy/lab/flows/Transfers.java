package io.primacy.lab.flows;

import io.primacy.election.HeldLock;
import io.primacy.election.Locks;
import io.primacy.election.Shards;
import io.primacy.fence.jdbc.LockFence;
import io.primacy.lab.cluster.Pause;
import io.primacy.lab.cluster.Threads;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.sql.DataSource;

/**
 * Transfers money between two customers. The owner of the payer's shard does the work, but the
 * payee may belong to another node, so it locks both accounts.
 *
 * <p>It deliberately reads the balances without row locks and overwrites them later. Only the lock
 * and its fence keep two transfers from spending the same money.
 */
final class Transfers {

  private static final int THREADS = 4;
  private static final Duration WAIT = Duration.ofSeconds(10);
  private static final Duration POLLING = Duration.ofMillis(200);

  private record Transfer(long id, String payer, String payee, long amount) {}

  private final String node;
  private final DataSource database;
  private final String work;
  private final Locks accounts;
  private final LockFence fence;

  /**
   * Prepares the transfers of one node.
   *
   * @param work a statement that takes as long as the work of a transfer
   */
  Transfers(String node, DataSource database, String work, Locks accounts) {
    this.node = node;
    this.database = database;
    this.work = work;
    this.accounts = accounts;
    this.fence = LockFence.of(database);
  }

  /** Processes the transfers of this node's customers until the process ends. */
  void processAll(Shards customers) throws InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS, Threads.named("transfer"));
    while (true) {
      List<Callable<Object>> own = new ArrayList<>();
      for (Transfer transfer : pending()) {
        own.add(Executors.callable(() -> processIfOwn(transfer, customers)));
      }
      threads.invokeAll(own);
      Pause.take(POLLING);
    }
  }

  private List<Transfer> pending() {
    List<Transfer> pending = new ArrayList<>();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "select id, payer, payee, amount from transfer where runs = 0 order by id")) {
      while (rows.next()) {
        pending.add(
            new Transfer(rows.getLong(1), rows.getString(2), rows.getString(3), rows.getLong(4)));
      }
    } catch (SQLException e) {
      System.err.println(node + " cannot read the transfers: " + e.getMessage());
    }
    return pending;
  }

  /** A transfer that fails stays pending, and the next round finds it again. */
  private void processIfOwn(Transfer transfer, Shards customers) {
    if (!customers.owned().contains(transfer.payer())) {
      return;
    }
    try {
      Optional<HeldLock> granted =
          accounts.tryLock(
              Set.of(transfer.payer(), transfer.payee()), "transfer " + transfer.id(), WAIT);
      if (granted.isPresent()) {
        try (HeldLock lock = granted.get()) {
          // From now on, the database rejects transactions of former holders of these accounts.
          fence.enter(lock).transact(connection -> book(connection, transfer));
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      System.err.println(
          node + " could not finish transfer " + transfer.id() + ": " + e.getMessage());
    }
  }

  /** Books or declines a transfer. Returns false if another node has already done so. */
  private boolean book(Connection connection, Transfer transfer) throws SQLException {
    if (number(connection, "select runs from transfer where id = ?", transfer.id()) > 0) {
      return false;
    }
    String balance = "select balance from account where customer = ?";
    long payer = number(connection, balance, transfer.payer());
    long payee = number(connection, balance, transfer.payee());
    execute(connection, work);
    long booked = payer >= transfer.amount() ? transfer.amount() : 0;
    String overwrite = "update account set balance = ? where customer = ?";
    execute(connection, overwrite, payer - booked, transfer.payer());
    execute(connection, overwrite, payee + booked, transfer.payee());
    execute(
        connection,
        "update transfer set runs = runs + 1, booked = booked + ? where id = ?",
        booked,
        transfer.id());
    return true;
  }

  private static long number(Connection connection, String query, Object key) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      statement.setObject(1, key);
      try (ResultSet rows = statement.executeQuery()) {
        rows.next();
        return rows.getLong(1);
      }
    }
  }

  private static void execute(Connection connection, String sql, Object... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      statement.execute();
    }
  }
}

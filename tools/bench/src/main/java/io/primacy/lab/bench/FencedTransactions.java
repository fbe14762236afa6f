package io.primacy.lab.bench;

import static java.util.Objects.requireNonNull;

import io.primacy.election.FencingToken;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Threads;
import io.primacy.postgres.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * The cost of checking the fencing token: transactions without a check, with a check at the commit,
 * and with a check at the beginning. MariaDB requires both checks. The last one is what Spring
 * uses, so it is also measured with several connections.
 */
final class FencedTransactions extends Measurement {

  private static final int EACH = 10_000;
  private static final int EACH_QUICK = 500;
  private static final int BLOCK = 50; // Short, so that other load affects all variants alike.
  private static final int WARM_UP = 20;
  private static final int WARM_UP_QUICK = 5;

  private static final int ACCOUNTS = 100_000;

  private static final List<Integer> CONNECTIONS = List.of(1, 8, 32);
  private static final int BRANCHES = 100; // More than there are connections, as in pgbench.
  private static final int SHARED_BLOCK = 960; // Divisible by every connection count.
  private static final int ROUNDS = 30;
  private static final int ROUNDS_QUICK = 3;

  private static final String INSERT = "one insert";
  private static final String TPC_B = "TPC-B, five statements";
  private static final String STARTER = "TPC-B in Spring Boot, 32 connections";
  private static final String STARTER_SHARE = STARTER + ", share of the throughput without a fence";
  private static final int STARTER_MINUTES = 10;

  /** The statements of a transaction. */
  private interface Work {
    void run() throws SQLException;
  }

  /** When the token of a transaction is checked. */
  private enum Fence {
    NONE("no fence"),
    ROW("only a lock on a row"),
    COMMIT("checked with the commit"),
    GUARD("guarded at the beginning"),
    BOTH("guarded, and checked at the commit");

    static final List<Fence> ON_POSTGRES = List.of(NONE, ROW, COMMIT, GUARD);
    static final List<Fence> ON_MYSQL = List.of(NONE, BOTH);
    static final List<Fence> IN_SPRING = List.of(NONE, GUARD);

    private final String title;

    Fence(String title) {
      this.title = title;
    }
  }

  FencedTransactions() {
    super("fence", "Fenced transactions");
  }

  @Override
  String about() {
    return """
    One connection to a PostgreSQL server that flushes each commit. The variants take turns \
    in blocks of %d transactions, and each value is the mean of a block. *TPC-B* has the \
    five statements of `pgbench`. A fence must lock a row until the commit; *%s* shows what \
    that alone costs: `select ... for share` in the same round trip as the commit, without \
    any check. In the rows with a number of connections, these connections share blocks of \
    %d transactions on %d branches, and each value is the duration of a block divided by its \
    transactions. *%s* is what `@LeaderOnly(fenced = true)` sends to the database.\
    """
        .formatted(BLOCK, Fence.ROW.title, SHARED_BLOCK, BRANCHES, Fence.GUARD.title);
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    List<Comparison> all = new ArrayList<>();
    all.add(comparison("Transaction with one insert", INSERT, Fence.ON_POSTGRES));
    all.add(comparison("TPC-B transaction", TPC_B, Fence.ON_POSTGRES));
    for (int connections : CONNECTIONS) {
      all.add(comparison(timeWith(connections), timeWith(connections), Fence.IN_SPRING));
      all.add(comparison(shareWith(connections), shareWith(connections), List.of(Fence.GUARD)));
    }
    all.add(comparison(STARTER, STARTER, Fence.IN_SPRING));
    all.add(comparison(STARTER_SHARE, STARTER_SHARE, List.of(Fence.GUARD)));
    return all;
  }

  private static String timeWith(int connections) {
    return "TPC-B, " + connections + (connections == 1 ? " connection" : " connections");
  }

  private static String shareWith(int connections) {
    return timeWith(connections) + ", share of the throughput without a fence";
  }

  /** The rows for {@link #measureInserts}. */
  static Comparison insertsOnMysql() {
    return comparison("Transaction with one insert", INSERT, Fence.ON_MYSQL);
  }

  private static Comparison comparison(String title, String quantity, List<Fence> fences) {
    return Comparison.of(
        title,
        quantity,
        fences.stream().map(fence -> Row.ours(fence.title, Lease.NONE)).toArray(Row[]::new));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    Samples samples = new Samples();
    try (PostgresServer server = PostgresServer.start();
        Connection connection = server.dataSource().getConnection()) {
      FenceEntry entry = prepare(server, connection);
      Teller teller = new Teller(connection, entry, 42);
      measure(teller, INSERT, teller::insert, Fence.ON_POSTGRES, quick, samples, progress);
      measure(teller, TPC_B, () -> teller.transfer(1), Fence.ON_POSTGRES, quick, samples, progress);
      for (int connections : CONNECTIONS) {
        try (Bank bank = new Bank()) {
          bank.open(server.dataSource(), entry, connections);
          measureTogether(bank, connections, quick, samples, progress);
        }
      }
      progress.at(0, 1, STARTER);
      measureStarter(server, quick ? ROUNDS_QUICK : ROUNDS, samples);
    }
    return samples.figures();
  }

  private static void measureStarter(PostgresServer server, int rounds, Samples samples)
      throws Exception {
    Path log = ScratchFolders.create().resolve("transfers.log");
    Process process =
        ApplicationStart.application(
                "io.primacy.bank.Transfers", all -> true, server, "--rounds=" + rounds)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      if (!process.waitFor(STARTER_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
        throw new IllegalStateException("The application did not finish its transfers; see " + log);
      }
    } finally {
      process.destroyForcibly().onExit().join();
    }
    for (String line : Files.readAllLines(log)) {
      String[] words = line.split(" ", -1);
      if (words[0].equals("ROUND")) {
        double unfenced = Double.parseDouble(words[1]);
        double fenced = Double.parseDouble(words[2]);
        samples.add(Fence.NONE.title, STARTER, "ms", unfenced);
        samples.add(Fence.GUARD.title, STARTER, "ms", fenced);
        samples.add(Fence.GUARD.title, STARTER_SHARE, "%", 100 * unfenced / fenced);
      }
    }
  }

  private static void measureTogether(
      Bank bank, int connections, boolean quick, Samples samples, Progress progress)
      throws Exception {
    int rounds = quick ? ROUNDS_QUICK : ROUNDS;
    List<Fence> order = new ArrayList<>(Fence.IN_SPRING);
    for (int round = quick ? -1 : -3; round < rounds; round++) {
      progress.at(Math.max(0, round), rounds, timeWith(connections));
      Collections.rotate(order, 1);
      Map<Fence, Double> times = new EnumMap<>(Fence.class);
      for (Fence fence : order) {
        times.put(fence, bank.block(fence));
      }
      if (round >= 0) {
        times.forEach((fence, time) ->
            samples.add(fence.title, timeWith(connections), "ms", time / SHARED_BLOCK));
        double share =
            100 * requireNonNull(times.get(Fence.NONE)) / requireNonNull(times.get(Fence.GUARD));
        samples.add(Fence.GUARD.title, shareWith(connections), "%", share);
      }
    }
  }

  /** Measures the shortest possible transaction in MariaDB. */
  static void measureInserts(DataSource mysql, boolean quick, Samples samples, Progress progress)
      throws Exception {
    try (Connection connection = mysql.getConnection()) {
      Teller teller = new Teller(connection, enter(mysql, connection), 42);
      measure(teller, INSERT, teller::insert, Fence.ON_MYSQL, quick, samples, progress);
    }
  }

  private static FenceEntry prepare(PostgresServer server, Connection connection) throws Exception {
    try (Statement statement = connection.createStatement()) {
      statement.execute("set idle_in_transaction_session_timeout = '60s'"); // Required by commit().
      for (String table : List.of("account", "teller", "branch")) {
        statement.execute("create table " + table + " (id int primary key, balance bigint)");
        statement.execute(
            "insert into " + table + " select i, 0 from generate_series(1, " + ACCOUNTS + ") i");
      }
      statement.execute("vacuum analyze");
    }
    return enter(server.dataSource(), connection);
  }

  /** Begins a leadership, and prepares the connection for transactions. */
  private static FenceEntry enter(DataSource source, Connection connection) throws Exception {
    JdbcFence.migrate(connection);
    try (Statement statement = connection.createStatement()) {
      statement.execute("create table line (id serial primary key, token bigint, word text)");
    }
    FenceEntry entry = JdbcFence.of(source, "ledger").enter(new FencingToken(41), "n1");
    connection.setAutoCommit(false);
    return entry;
  }

  private static void measure(
      Teller teller,
      String what,
      Work work,
      List<Fence> fences,
      boolean quick,
      Samples samples,
      Progress progress)
      throws Exception {
    int blocks = (quick ? EACH_QUICK : EACH) / BLOCK;
    int warmUp = quick ? WARM_UP_QUICK : WARM_UP;
    List<Fence> order = new ArrayList<>(fences);
    for (int block = -warmUp; block < blocks; block++) {
      progress.at(Math.max(0, block), blocks, what);
      Collections.rotate(order, 1); // Each variant takes a turn at going first.
      for (Fence fence : order) {
        double time = teller.block(fence, work, BLOCK);
        if (block >= 0) {
          samples.add(fence.title, what, "ms", time / BLOCK);
        }
      }
    }
  }

  /** Tellers that work at the same time, each with a connection and a thread. */
  private static final class Bank implements AutoCloseable {
    private final ExecutorService threads = Executors.newCachedThreadPool(Threads.named("teller"));
    private final List<Teller> tellers = new ArrayList<>();

    void open(DataSource source, FenceEntry entry, int connections) throws SQLException {
      for (int i = 0; i < connections; i++) {
        Connection connection = source.getConnection();
        tellers.add(new Teller(connection, entry, i));
        connection.setAutoCommit(false);
      }
    }

    /** Runs a block; returns milliseconds. */
    double block(Fence fence) throws Exception {
      List<Callable<Double>> shares = new ArrayList<>();
      for (Teller teller : tellers) {
        shares.add(() ->
            teller.block(fence, () -> teller.transfer(BRANCHES), SHARED_BLOCK / tellers.size()));
      }
      long begun = System.nanoTime();
      for (Future<Double> share : threads.invokeAll(shares)) {
        share.get();
      }
      return (System.nanoTime() - begun) / 1e6;
    }

    @Override
    public void close() throws SQLException {
      threads.shutdownNow();
      for (Teller teller : tellers) {
        teller.connection.close();
      }
    }
  }

  /** Runs the transactions of one connection. */
  private static final class Teller {
    private final Random random;
    private final Connection connection;
    private final FenceEntry entry;

    Teller(Connection connection, FenceEntry entry, long seed) {
      this.random = new Random(seed);
      this.connection = connection;
      this.entry = entry;
    }

    /** Runs a block; returns milliseconds. */
    double block(Fence fence, Work work, int transactions) throws Exception {
      long begun = System.nanoTime();
      for (int i = 0; i < transactions; i++) {
        if (fence == Fence.GUARD || fence == Fence.BOTH) {
          entry.guardUntilReleased(connection);
        }
        work.run();
        if (fence == Fence.COMMIT || fence == Fence.BOTH) {
          entry.commit(connection);
        } else if (fence == Fence.ROW) {
          run("select 1 from primacy_fence where election = ? for share; commit", "ledger");
        } else {
          connection.commit();
        }
        if (fence == Fence.BOTH) {
          entry.release(connection);
        }
      }
      return (System.nanoTime() - begun) / 1e6;
    }

    void insert() throws SQLException {
      run("insert into line (token, word) values (?, ?)", entry.token().value(), "a line");
    }

    void transfer(int branches) throws SQLException {
      int account = 1 + random.nextInt(ACCOUNTS);
      int amount = random.nextInt(10_000) - 5_000;
      run("update account set balance = balance + ? where id = ?", amount, account);
      run("select balance from account where id = ?", account);
      run(
          "update teller set balance = balance + ? where id = ?",
          amount,
          1 + account % (10 * branches));
      run("update branch set balance = balance + ? where id = ?", amount, 1 + account % branches);
      run("insert into line (token, word) values (?, ?)", entry.token().value(), "moved " + amount);
    }

    private void run(String sql, Object... arguments) throws SQLException {
      try (PreparedStatement statement = connection.prepareStatement(sql)) {
        for (int i = 0; i < arguments.length; i++) {
          statement.setObject(i + 1, arguments[i]);
        }
        statement.execute();
      }
    }
  }
}

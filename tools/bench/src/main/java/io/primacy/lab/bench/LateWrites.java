package io.primacy.lab.bench;

import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.lab.bench.LibraryParticipant.Behavior;
import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Pause;
import io.primacy.postgres.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/** The transactions that a leader still commits after it was frozen and replaced. */
final class LateWrites extends Measurement {

  /** The name of the figures. */
  static final String QUANTITY = "writes after another one led";

  private static final Duration SESSION = Duration.ofSeconds(2);

  private static final Duration START_LIMIT = Duration.ofMinutes(1);
  private static final Duration POLLING = Duration.ofMillis(100);

  /* The number of groups per library that run concurrently, to shorten the measurement. */
  private static final int AT_ONCE = 2;

  private static final int ROUNDS = 15;

  LateWrites() {
    super("frozen", "Writes of a leader that was frozen and replaced");
  }

  @Override
  String about() {
    return """
    The election is on ZooKeeper, and the leader writes to PostgreSQL in a loop: it asks its \
    library whether it leads, inserts a row, works for %d ms, commits, and waits for %1$d \
    ms. It is frozen until another process leads. A *late write* is a transaction that it \
    commits after that. Primacy checks the lease on every call, so only the open transaction \
    can still commit; `fence-jdbc` rejects that one too. A fence that you write yourself \
    could do the same for LeaderLatch.\
    """
        .formatted(LibraryParticipant.TRANSACTION.toMillis());
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    Lease lease = Lease.of(SESSION);
    return List.of(
        Comparison.of(
            "Late writes",
            QUANTITY,
            Row.primacy(SESSION),
            Row.rival("LeaderLatch", lease),
            Row.uncompared("Primacy with fence", lease)));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    int rounds = quick ? 1 : ROUNDS;
    Samples samples = new Samples();
    List<ElectionLibrary> libraries = new ArrayList<>();
    List<Group> groups = new ArrayList<>();
    Path folder = ScratchFolders.create();
    try (PostgresServer database = PostgresServer.start();
        ZooKeeperServer server = new ZooKeeperServer();
        Steps steps = new Steps()) {
      createTable(database.url());
      try {
        for (int i = 0; i < (quick ? 1 : AT_ONCE); i++) {
          for (ElectionLibrary library : ElectionLibraries.withFence()) {
            String election = library.name().replace(' ', '-') + i;
            libraries.add(library);
            groups.add(
                new Group(
                    List.of(election + "-a", election + "-b"),
                    SESSION,
                    node ->
                        new LibraryParticipant(
                            library,
                            server.connect(),
                            node,
                            SESSION,
                            election,
                            Behavior.WRITES,
                            database.url(),
                            folder)));
          }
        }
        freeze(groups, libraries, database.url(), QUANTITY, rounds, steps, samples, progress);
      } finally {
        groups.forEach(Group::close);
      }
    }
    return samples.figures();
  }

  /**
   * Freezes the leader of each group in each round, and adds the numbers of its late writes.
   *
   * @param libraries those of the groups, in the same order
   * @param url of the database to which all leaders write
   */
  static void freeze(
      List<Group> groups,
      List<ElectionLibrary> libraries,
      String url,
      String quantity,
      int rounds,
      Steps steps,
      Samples samples,
      Progress progress)
      throws Exception {
    steps.forEach(groups, Group::prepare);
    steps.forEach(groups, group -> awaitFirstWrite(group, url));
    for (int round = 0; round < rounds; round++) {
      progress.at(round, rounds, "frozen");
      List<Callable<OptionalLong>> freezes = new ArrayList<>();
      for (Group group : groups) {
        Duration before = steps.randomPart(group.session());
        freezes.add(() -> freeze(group, before, url));
      }
      List<OptionalLong> writes = steps.together(freezes);
      for (int i = 0; i < writes.size(); i++) {
        samples.addWrites(libraries.get(i).name(), quantity, writes.get(i));
      }
    }
  }

  /**
   * Waits for the leader's first write. While all processes are starting, opening the database
   * connection can take longer than a lease.
   */
  private static void awaitFirstWrite(Group group, String url) throws Exception {
    long deadline = System.nanoTime() + START_LIMIT.toNanos();
    while (written(url, group.leader().node()) == 0 && System.nanoTime() - deadline < 0) {
      Pause.take(POLLING);
    }
  }

  /** Prepares a database for {@link Behavior#WRITES}. */
  static void createTable(String url) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute("create table written (node text)");
      // The fence requires this timeout on PostgreSQL. It is longer than the leader is frozen.
      if (url.startsWith("jdbc:postgresql:")) {
        statement.execute(
            "alter database postgres set idle_in_transaction_session_timeout = '60s'");
      }
      JdbcFence.migrate(connection);
    }
  }

  /**
   * Freezes the leader for a while. It is a candidate again afterwards.
   *
   * @return the number of its late writes; empty if no other process led, because then the run
   *     shows nothing
   */
  private static OptionalLong freeze(Group group, Duration before, String url) throws Exception {
    Pause.take(before);
    LibraryParticipant leader = group.leader();
    AtomicLong whileFrozen = new AtomicLong();
    boolean replaced = group.freeze(leader, () -> whileFrozen.set(written(url, leader.node())));
    if (whileFrozen.get() == 0) {
      throw new IllegalStateException(leader.node() + " wrote nothing; see " + leader.log());
    }
    long late = written(url, leader.node()) - whileFrozen.get();
    return replaced ? OptionalLong.of(late) : OptionalLong.empty();
  }

  /** The number of transactions that a process has committed. */
  private static long written(String url, String node) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        PreparedStatement count =
            connection.prepareStatement("select count(*) from written where node = ?")) {
      count.setString(1, node);
      try (ResultSet rows = count.executeQuery()) {
        rows.next();
        return rows.getLong(1);
      }
    }
  }
}

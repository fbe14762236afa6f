package io.primacy.lab.bench;

import io.primacy.lab.bench.LibraryParticipant.Behavior;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Pause;
import io.primacy.mysql.MysqlServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The libraries that keep elections in MariaDB. Also measures the load of idle nodes, and the cost
 * of the fence.
 */
final class MysqlElections extends DatabaseElections {

  private static final Duration LEASE = Duration.ofSeconds(10); // The default.
  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final Duration QUICK_IDLE = Duration.ofSeconds(5);
  private static final String STATEMENTS = "two idle nodes, statements";

  MysqlElections() {
    super(Backend.MYSQL);
  }

  @Override
  String about() {
    return """
    The method is the same as on PostgreSQL. MariaDB has no notifications, so Primacy polls \
    every 100 ms. *Statements* are all that the server receives in %d s, one library after the \
    other. The insert is measured as in *%s*.\
    """
        .formatted(IDLE.toSeconds(), new FencedTransactions().title());
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    List<Comparison> all = new ArrayList<>(super.comparisons(quick));
    all.add(
        comparison("Statements of two idle nodes", STATEMENTS, LEASE)
            .withoutVerdictFor(SHEDLOCK)
            .countedFor(quick ? QUICK_IDLE : IDLE));
    all.add(FencedTransactions.insertsOnMysql());
    return all;
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    Samples samples = new Samples();
    try (MysqlServer server = MysqlServer.start()) {
      use(server.url());
      List<Figure> figures = new ArrayList<>(super.run(quick, progress));
      for (ElectionLibrary library : libraries()) {
        progress.at(0, 1, "idle, " + library.name());
        try (Group group = group(library, "idle", LEASE, Behavior.PLAIN)) {
          group.prepare();
          double statements = statementsPerSecond(server, quick ? QUICK_IDLE : IDLE);
          samples.add(library.name(), STATEMENTS, "per second", statements);
        }
      }
      FencedTransactions.measureInserts(server.dataSource(), quick, samples, progress);
      figures.addAll(samples.figures());
      return figures;
    }
  }

  private static double statementsPerSecond(MysqlServer server, Duration time)
      throws SQLException, InterruptedException {
    try (Connection connection = server.dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      long begun = System.nanoTime();
      long before = statements(statement);
      Pause.take(time);
      long received = statements(statement) - before - 1; // Excludes the status query itself.
      return received * 1e9 / (System.nanoTime() - begun);
    }
  }

  private static long statements(Statement statement) throws SQLException {
    try (ResultSet row = statement.executeQuery("show global status like 'Questions'")) {
      row.next();
      return row.getLong(2);
    }
  }
}

package io.primacy.lab.flows;

import static java.util.Objects.requireNonNull;

import io.primacy.election.internal.text.Plural;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.ParentWatch;
import io.primacy.lab.cluster.Suspension;
import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Platform;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code flows}: runs the active/active example. */
@Command(
    name = "flows",
    description = {
      "Run the active/active example: three nodes process 20 flows for each of 50 customers, and one"
          + " node is killed. Then they transfer money between customers under locks, while one node"
          + " is killed and another is frozen.",
      "Takes about a minute. The exit code is 0 only if each flow was processed exactly once, and no"
          + " money was lost or spent twice."
    },
    mixinStandardHelpOptions = true)
public final class FlowsCommand implements Callable<Integer> {

  private static final int FLOWS = 20 * FlowNode.CUSTOMERS;
  private static final int TRANSFERS_PER_ROUND = 200;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration POLLING = Duration.ofMillis(20);

  @Option(
      names = "--backend",
      paramLabel = "NAME",
      defaultValue = "postgres",
      description =
          "The database of the flows and the elections: ${COMPLETION-CANDIDATES}. Default:"
              + " ${DEFAULT-VALUE}.")
  private FlowDatabase backend = FlowDatabase.POSTGRES;

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException, SQLException, InterruptedException {
    PrintWriter out = requireNonNull(spec).commandLine().getOut();
    if (backend == FlowDatabase.MYSQL) {
      Optional<String> missing = MysqlServer.missing();
      if (missing.isPresent()) {
        throw new ParameterException(spec.commandLine(), Platform.reason(missing.get()));
      }
      try (MysqlServer server = MysqlServer.start()) {
        return run(server.url(), server.dataSource(), out);
      }
    }
    try (PostgresServer server = PostgresServer.start()) {
      return run(server.url(), server.dataSource(), out);
    }
  }

  private static int run(String url, DataSource source, PrintWriter out)
      throws IOException, SQLException, InterruptedException {
    try (Connection connection = source.getConnection();
        Statement database = connection.createStatement()) {
      JdbcFence.migrate(connection);
      database.execute(
          "create table flow (id serial primary key, customer varchar(20), runs int default 0,"
              + " node varchar(20))");
      database.execute(
          IntStream.range(0, FLOWS)
              .mapToObj(i -> "('customer-" + (1 + i % FlowNode.CUSTOMERS) + "')")
              .collect(Collectors.joining(", ", "insert into flow (customer) values ", "")));
      return run(url, database, out);
    }
  }

  private static int run(String url, Statement database, PrintWriter out)
      throws IOException, SQLException, InterruptedException {
    Bank bank = Bank.open(database);
    List<Process> nodes = new ArrayList<>();
    try {
      for (String node : List.of("n1", "n2", "n3")) {
        nodes.add(start(node, url));
      }
      await("flows", () -> processed(database), FLOWS / 3);
      nodes.get(1).destroyForcibly();
      println(out, "n2 was killed when " + processed(database) + " flows were processed.");
      await("flows", () -> processed(database), FLOWS);
      boolean eachFlowOnce = report(database, out);
      nodes.set(1, start("n2", url));
      transfer(bank, nodes, url, out);
      List<Check> checks = bank.audit();
      checks.forEach(check -> println(out, check.text(Ansi.AUTO)));
      return eachFlowOnce && checks.stream().allMatch(Check::held) ? ExitCode.OK : ExitCode.NO;
    } finally {
      nodes.forEach(Process::destroyForcibly);
    }
  }

  private static void transfer(Bank bank, List<Process> nodes, String url, PrintWriter out)
      throws IOException, SQLException, InterruptedException {
    beginRound(bank);
    nodes.get(2).destroyForcibly().waitFor();
    println(out, "n3 was killed when " + bank.decided() + " transfers were decided.");
    nodes.set(2, start("n3", url));
    await("transfers", bank::decided, bank.ordered());

    beginRound(bank);
    Suspension frozen = Suspension.of(nodes.get(0));
    try {
      println(out, "n1 was frozen when " + bank.decided() + " transfers were decided.");
      await("transfers", bank::decided, bank.ordered());
    } finally {
      frozen.end();
    }
    println(out, "n1 was resumed after the others had taken over its work.");

    // This round gives any stale transaction of n1 time to do harm.
    beginRound(bank);
    await("transfers", bank::decided, bank.ordered());
  }

  /** Orders transfers, and returns when the nodes are in the middle of them. */
  private static void beginRound(Bank bank) throws SQLException, InterruptedException {
    int before = bank.ordered();
    bank.order(TRANSFERS_PER_ROUND);
    await("transfers", bank::decided, before + TRANSFERS_PER_ROUND / 4);
  }

  private static Process start(String node, String url) throws IOException {
    return JavaCommand.of(ParentWatch.class)
        .options("-Xshare:auto", "-XX:TieredStopAtLevel=1", "-Xmx256m", "-Dprimacy.log=ERROR")
        .options(InstalledBackends.jvmOptions())
        .arguments(FlowNode.class.getName(), node, url)
        .toProcessBuilder()
        .redirectOutput(Redirect.INHERIT)
        .redirectError(Redirect.INHERIT)
        .start();
  }

  private interface Progress {
    long done() throws SQLException;
  }

  private static void await(String what, Progress progress, long count)
      throws SQLException, InterruptedException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (progress.done() < count) {
      if (System.nanoTime() - deadline > 0) {
        throw new CommandException(
            ExitCode.NO,
            "Only " + progress.done() + " " + what + " were processed within " + LIMIT + ".");
      }
      Thread.sleep(POLLING);
    }
  }

  private static long processed(Statement database) throws SQLException {
    return number(database, "select count(*) from flow where runs > 0");
  }

  private static long number(Statement database, String query) throws SQLException {
    try (ResultSet rows = database.executeQuery(query)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  private static boolean report(Statement database, PrintWriter out) throws SQLException {
    try (ResultSet rows =
        database.executeQuery("select node, count(*) from flow group by node order by node")) {
      while (rows.next()) {
        println(out, rows.getString(1) + " processed " + Plural.of(rows.getLong(2), "flow") + ".");
      }
    }
    long once = number(database, "select count(*) from flow where runs = 1");
    println(out, once + " of " + FLOWS + " flows were processed exactly once.");
    return once == FLOWS;
  }

  private static void println(PrintWriter out, String line) {
    out.println(line);
    out.flush();
  }
}

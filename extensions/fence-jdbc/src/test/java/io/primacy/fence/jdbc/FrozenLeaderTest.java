package io.primacy.fence.jdbc;

import static io.primacy.fence.jdbc.Ledger.token;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Suspends a leader's process with SIGSTOP while its transaction holds row locks. After another
 * leader has taken over, the process resumes and tries to commit.
 */
@Timeout(300)
@Tag("service")
class FrozenLeaderTest {

  private static final Duration IDLE = Duration.ofSeconds(2);

  @ParameterizedTest
  @ValueSource(strings = {"transact", "commit"})
  void theCommitOfASuspendedMasterFailsAfterAnotherHasEntered(String way) throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      String idle = "&options=-c%20idle_in_transaction_session_timeout=" + IDLE.toMillis();
      replaceSuspended(Ledger.on(server), server.url() + idle, way);
    }
  }

  @Test
  void theCommitOfASuspendedMasterFailsOnMariaDb() throws Exception {
    try (MysqlServer server = MysqlServer.start()) {
      replaceSuspended(Ledger.on(server.url()), server.url(), "transact");
    }
  }

  private static void replaceSuspended(Ledger ledger, String url, String way) throws Exception {
    ledger.run("create table balance (amount bigint not null)");
    ledger.run("insert into balance values (100)");
    Process master = start(url, way);
    try (BufferedReader says = master.inputReader();
        BufferedWriter tell = master.outputWriter()) {
      assertEquals("inside", says.readLine());
      Processes.signal("STOP", master.pid());
      awaitStopped(master);
      tell.write("commit\n"); // It finds this when it goes on.
      tell.flush();

      JdbcFence fence = ledger.fence();
      long begun = System.nanoTime();
      FenceEntry entry = fence.enter(token(42), "n2");
      entry.transact(connection -> withdraw(connection, 1));
      long took = System.nanoTime() - begun;
      // Without a guard at its beginning it is the database that ends the transaction.
      Duration bound = fence.longestEnter().plus(way.equals("commit") ? IDLE : Duration.ZERO);
      assertThat(took).as(() -> took / 1e6 + " ms").isLessThan(bound.toNanos());
      System.out.printf(
          "fence: the new master wrote %.0f ms after it was elected (%s)%n", took / 1e6, way);

      Processes.signal("CONT", master.pid());
      assertEquals(
          "Token 41 of election ledger is stale: node n2 has entered with token 42. End this"
              + " leadership and do not write under it.",
          says.readLine());
      assertEquals(List.of("42 took 1"), ledger.lines());
    } finally {
      master.destroyForcibly().waitFor();
    }
  }

  /** What both masters do: the row they update is the same. */
  private static Void withdraw(Connection connection, long amount) throws Exception {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate("update balance set amount = amount - " + amount);
    }
    Ledger.write(connection, token(amount == 1 ? 42 : 41), "took " + amount);
    return null;
  }

  static final class Master {
    private Master() {}

    public static void main(String[] arguments) throws Exception {
      DataSource source = source(arguments[0]);
      FenceEntry entry = JdbcFence.of(source, Ledger.ELECTION).enter(token(41), "n1");
      try {
        if (arguments[1].equals("commit")) {
          commit(source, entry);
        } else {
          entry.transact(Master::work);
        }
        System.out.println("committed");
      } catch (StaleTokenException e) {
        System.out.println(e.getMessage());
      }
    }

    private static DataSource source(String url) {
      if (!url.startsWith("jdbc:postgresql:")) {
        return MysqlServer.dataSource(url);
      }
      PGSimpleDataSource source = new PGSimpleDataSource();
      source.setUrl(url);
      return source;
    }

    private static void commit(DataSource source, FenceEntry entry) throws Exception {
      try (Connection connection = source.getConnection()) {
        connection.setAutoCommit(false);
        entry.commit(connection); // So that the next does nothing for the first time.
        work(connection);
        entry.commit(connection);
      }
    }

    private static int work(Connection connection) throws Exception {
      withdraw(connection, 50);
      System.out.println("inside");
      return System.in.read();
    }
  }

  private static Process start(String url, String way) throws Exception {
    return JavaCommand.of(Master.class)
        .arguments(url, way)
        .toProcessBuilder()
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private static void awaitStopped(Process process) throws Exception {
    await("the process is stopped")
        .atMost(Duration.ofSeconds(30))
        .until(() -> state(process).startsWith("T"));
  }

  private static String state(Process process) throws Exception {
    Process ps =
        new ProcessBuilder("ps", "-o", "state=", "-p", Long.toString(process.pid())).start();
    try (BufferedReader output = ps.inputReader()) {
      return String.valueOf(output.readLine());
    }
  }
}

package io.primacy.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.LeaderElection;
import io.primacy.election.NodeView;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.JavaCommand;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** Runs the program of docs/start/plain-java.md, with its settings for PostgreSQL. */
@Timeout(300)
class EmbeddingExampleTest {

  private static final long MOST_MILLIS = 1_500; // The lease of the example is 10 s.
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  /** Shows that the JVM has waited for the task, and why the leadership ended. */
  private static final String SLEEP_AND_REPORT =
      """
      try {
        Thread.sleep(1000);
      } catch (InterruptedException e) {
        System.out.println("Stopped: " + leadership.ending().toCompletableFuture().join());
        throw e;
      }
      """;

  @TempDir private Path directory;

  @Test
  void theExampleCompilesAsShown() throws IOException {
    compile(example());
  }

  @Test
  @Tag("service")
  void anotherNodeTakesOverAtOnceWhenTheExampleIsStoppedWithSigterm() throws Exception {
    assertHandsOverAtSigterm(example());
  }

  /** The main thread then closes the elections at the same time as they close themselves. */
  @Test
  @Tag("service")
  void anotherNodeTakesOverAtOnceWhenTheApplicationHasItsOwnHook() throws Exception {
    String waiting = "throw elections.failed().toCompletableFuture().get();";
    String withHook =
        """
        var stop = new java.util.concurrent.CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(stop::countDown));
        stop.await();
        """;
    assertThat(example()).contains(waiting);
    assertHandsOverAtSigterm(example().replace(waiting, withHook));
  }

  private void assertHandsOverAtSigterm(String source) throws Exception {
    try (PostgresServer server = PostgresServer.start();
        Elections other =
            Elections.open(
                ElectionsConfig.builder()
                    .node("n2")
                    .provider(new PostgresProvider(createDatabase(server)))
                    .build())) {
      compile(
          source
              .replace("localhost/", "localhost:" + server.port() + "/")
              .replace("Thread.sleep(1000);", SLEEP_AND_REPORT));
      Process example =
          JavaCommand.of("Payments")
              .classPath(directory + File.pathSeparator + CLASS_PATH)
              .toProcessBuilder()
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      try (BufferedReader output = example.inputReader()) {
        assertThat(output.readLine()).matches("Paying with token \\d+");
        LeaderElection ledger = other.election("payments");
        ledger.campaign(Candidacy.plain()).toCompletableFuture().get(120, TimeUnit.SECONDS);

        example.toHandle().destroy(); // SIGTERM

        assertThat(output.lines().dropWhile(line -> line.startsWith("Paying")))
            .containsExactly("Stopped: CLOSED");
        assertTrue(example.waitFor(120, TimeUnit.SECONDS));
        NodeView session =
            other.operations().node("payments-1").toCompletableFuture().get(120, TimeUnit.SECONDS);
        assertFalse(session.open(), "no node has to wait for the lease");
        ledger.awaitLeadership(Duration.ofSeconds(20));
        ElectionView.Transition last = lastTransition(ledger);
        assertThat(last.gapMillis().orElseThrow()).as(last::toString).isLessThan(MOST_MILLIS);
      } finally {
        example.destroyForcibly();
      }
    }
  }

  private static PGSimpleDataSource createDatabase(PostgresServer server) throws SQLException {
    try (Connection connection = server.dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE ROLE payments LOGIN");
      statement.execute("CREATE DATABASE payments OWNER payments");
    }
    PGSimpleDataSource database = new PGSimpleDataSource();
    database.setUrl("jdbc:postgresql://localhost:" + server.port() + "/payments");
    database.setUser("payments");
    return database;
  }

  private static ElectionView.Transition lastTransition(LeaderElection election) {
    List<ElectionView.Transition> transitions = election.view().orElseThrow().transitions();
    return transitions.getLast();
  }

  private static String example() throws IOException {
    String page = Files.readString(Path.of("..", "..", "docs", "start", "plain-java.md"));
    String[] blocks = page.split("```java\n", -1);
    String program = blocks[1].split("```", -1)[0];
    String onPostgres = blocks[2].split("```", -1)[0];
    return program.substring(0, program.indexOf("ElectionsConfig config ="))
        + onPostgres
        + program.substring(program.indexOf("try (Elections"));
  }

  private void compile(String source) throws IOException {
    Path file = Files.writeString(directory.resolve("Payments.java"), source);
    assertEquals(
        0,
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-proc:none", "-cp", CLASS_PATH, file.toString()));
  }
}

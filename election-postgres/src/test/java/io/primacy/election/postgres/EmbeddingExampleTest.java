package io.primacy.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.LeaderElection;
import io.primacy.election.NodeView;
import io.primacy.postgres.PostgresServer;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

@Timeout(300)
@Tag("service")
class EmbeddingExampleTest {

  private static final long MOST_MILLIS = 1_500; // The lease of the example is 10 s.
  private static final Path SOURCE =
      Path.of("src/test/java/io/primacy/election/postgres/EmbeddingExample.java");

  @Test
  void theExampleOfTheReadmeLeadsAndCloses() throws Exception {
    BlockingQueue<String> appended = new LinkedBlockingQueue<>();
    CountDownLatch stop = new CountDownLatch(1);
    try (PostgresServer server = PostgresServer.start()) {
      EmbeddingExample.Worker worker =
          new EmbeddingExample.Worker((token, entry) -> appended.add(token.value() + " " + entry));
      Thread serving = new Thread(() -> serve(server.dataSource(), worker, stop));
      serving.start();
      String entry = appended.poll(120, TimeUnit.SECONDS);
      assertTrue(entry != null && entry.matches("\\d+ opened"), () -> "appended: " + entry);
      stop.countDown();
      serving.join(TimeUnit.SECONDS.toMillis(20));
      assertEquals(Thread.State.TERMINATED, serving.getState());
    }
  }

  @Test
  void anotherNodeTakesOverAtOnceWhenTheExampleIsStoppedWithSigterm() throws Exception {
    assertHandsOverAtSigterm("waits");
  }

  /** The main thread then closes the elections at the same time as they close themselves. */
  @Test
  void anotherNodeTakesOverAtOnceWhenTheApplicationHasItsOwnHook() throws Exception {
    assertHandsOverAtSigterm("hook");
  }

  private static void assertHandsOverAtSigterm(String mode) throws Exception {
    try (PostgresServer server = PostgresServer.start();
        Elections other =
            Elections.open(
                ElectionsConfig.builder()
                    .node("n2")
                    .provider(new PostgresProvider(server.dataSource()))
                    .build())) {
      Process example =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-cp",
                  System.getProperty("java.class.path"),
                  EmbeddingExampleTest.class.getName(),
                  server.url(),
                  mode)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      try (BufferedReader output = example.inputReader()) {
        assertEquals("opened", output.readLine());
        LeaderElection ledger = other.election("payments");
        ledger.campaign(Candidacy.plain()).toCompletableFuture().get(120, TimeUnit.SECONDS);

        example.toHandle().destroy(); // SIGTERM

        assertEquals("stopped: CLOSED", output.readLine());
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

  private static ElectionView.Transition lastTransition(LeaderElection election) {
    List<ElectionView.Transition> transitions = election.view().orElseThrow().transitions();
    return transitions.get(transitions.size() - 1);
  }

  /** Runs the example as a process of its own. */
  public static void main(String[] arguments) throws InterruptedException {
    CountDownLatch stop = new CountDownLatch(1);
    if (arguments[1].equals("hook")) {
      Runtime.getRuntime().addShutdownHook(new Thread(stop::countDown));
    }
    PGSimpleDataSource dataSource = new PGSimpleDataSource();
    dataSource.setUrl(arguments[0]);
    EmbeddingExample.serve(
        dataSource, new EmbeddingExample.Worker((token, entry) -> System.out.println(entry)), stop);
  }

  @ParameterizedTest
  @ValueSource(strings = {"README.md", "docs/start/plain-java.md"})
  void theDocumentationContainsTheExampleUnchanged(String page) throws Exception {
    String source = Files.readString(SOURCE);
    String begin = "// " + page + ": begin\n";
    String region =
        source
            .substring(
                source.indexOf(begin) + begin.length(), source.indexOf("// " + page + ": end"))
            .stripIndent()
            .strip();
    assertThat(Files.readString(Path.of("..", page)))
        .as(() -> page + " should show:\n" + region)
        .contains("```java\n" + region + "\n```");
  }

  private static void serve(DataSource dataSource, Contender worker, CountDownLatch stop) {
    try {
      EmbeddingExample.serve(dataSource, worker, stop);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.primacy.election.node.operate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.Leadership;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.run.NodeCommand;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.Await;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands for operators, with two nodes in this process. The first one is the only voter. */
@Tag("service")
class OperatorCommandsTest {

  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path directory;
  private int port;
  private String logDirectory;
  private Path config;
  private Elections n1;
  private Elections n2;

  @BeforeEach
  void openNodes() throws Exception {
    port = FreePorts.inRows(1, 2).get(0);
    logDirectory = "log-dir = \"" + directory.resolve("log") + "\"";
    config = config("n1", "10s", logDirectory); // No node loses it on a busy machine.
    n1 = Elections.open(NodeConfig.read(config).elections());
    n2 = Elections.open(NodeConfig.read(config("n2", "10s", "")).elections());
    var _ = get(n1.operations().election("ledger")); // The voter answers now.
  }

  @AfterEach
  void closeNodes() {
    n2.close();
    n1.close();
  }

  @Test
  void stepDownDoesNotConcernALeaderThatFollowedBeforeTheConfirmation() throws Exception {
    campaign(n1, () -> {});
    n1.election("ledger").awaitLeadership(LIMIT);
    campaign(n2, () -> {});

    Answer answer =
        confirmAfter(
            () ->
                assertEquals(
                    HandoverOutcome.HANDED_OVER, get(n1.election("ledger").handOver("n2"))),
            "step-down",
            "ledger",
            "--reason",
            "test");

    assertEquals(1, answer.code(), answer.out() + answer.err());
    assertThat(answer.out()).contains("it is another node. ledger is led by n2");
  }

  @ParameterizedTest
  @CsvSource({"0, true", "60, true", "0, false"})
  void aDrainSucceedsIfAllRunsEndBeforeTheConfirmation(String startTimeout, boolean hasSuccessor)
      throws Exception {
    Candidacy once = NodeCommand.markOnce(Candidacy.plain());
    get(n1.election("ledger").campaign(once));
    n1.election("ledger").awaitLeadership(LIMIT);
    if (hasSuccessor) {
      get(n2.election("ledger").campaign(once));
    }
    Runnable endRuns =
        () -> {
          get(n1.election("ledger").withdraw());
          if (hasSuccessor) {
            Await.await().until(() -> n2.election("ledger").leadership().isPresent());
            get(n2.election("ledger").withdraw());
          }
        };

    Answer answer =
        confirmAfter(endRuns, "drain", "n1", "--start-timeout", startTimeout, "--reason", "test");

    assertEquals(0, answer.code(), answer.out() + answer.err());
  }

  @Test
  void aFailedHandoverOfADrillHasNoTimeWithoutALeader() throws Exception {
    Contender disablesItsSuccessor =
        new Contender() {
          @Override
          public void granted(Leadership leadership) {}

          @Override
          public void revoked(Leadership leadership, EndReason reason) {
            if (reason != EndReason.CLOSED) {
              get(n2.election("ledger").eligible(false));
            }
          }
        };
    get(n1.election("ledger").campaign(Candidacy.plain(), disablesItsSuccessor));
    n1.election("ledger").awaitLeadership(LIMIT);
    campaign(n2, () -> {});

    Answer answer = run("drill", "ledger", "--reason", "test", "--yes", "--json");

    assertEquals(1, answer.code(), answer.out() + answer.err());
    assertThat(answer.out()).contains("\"without_leader_ms\":null");
  }

  @Test
  void allCommandsNameTheWorkThatHoldsUpAHandover() throws Exception {
    CompletableFuture<Void> mayStop = new CompletableFuture<>();
    Contender slow =
        new Contender() {
          @Override
          public void granted(Leadership leadership) {}

          @Override
          public void revoked(Leadership leadership, EndReason reason) {
            mayStop.join();
          }
        };
    ElectionsConfig impatient = NodeConfig.read(config("n3", "10s", "")).elections();
    try (Elections n3 = Elections.open(impatient.withDrainLimit(Duration.ofMillis(100)))) {
      get(n3.election("ledger").campaign(Candidacy.plain(), slow));
      n3.election("ledger").awaitLeadership(LIMIT);
      campaign(n2, () -> {});

      for (String command :
          List.of(
              "handover ledger n2 --reason test --yes",
              "step-down ledger --reason test --yes",
              "drain n3 --reason test --yes",
              "status ledger",
              "doctor")) {
        Answer answer = run(command.split(" "));

        String output = (answer.out() + answer.err()).replaceAll("\\s+", " ");
        assertEquals(1, answer.code(), output);
        assertThat(output).contains(slow.getClass().getName(), "kill the process of n3");
      }
      assertThat(run("status", "ledger", "--json").out())
          .contains("\"held_up_by\":\"the contender");
      mayStop.complete(null);
      n2.election("ledger").awaitLeadership(LIMIT);
    } finally {
      mayStop.complete(null);
    }
  }

  /** Runs a command, and the action while its question is on the screen. */
  private Answer confirmAfter(Runnable action, String... command) {
    InputStream before = System.in;
    System.setIn(
        new ByteArrayInputStream("y\n".getBytes(UTF_8)) {
          @Override
          public synchronized int read(byte[] into, int offset, int length) {
            if (pos == 0) {
              action.run();
            }
            return super.read(into, offset, length);
          }
        });
    try {
      return run(command);
    } finally {
      System.setIn(before);
    }
  }

  @Test
  void aWaitingSingleRunIsNotTheStandbyOfAService() throws Exception {
    campaign(n1, () -> {});
    n1.election("ledger").awaitLeadership(LIMIT);
    get(n2.election("ledger").campaign(NodeCommand.markOnce(Candidacy.plain())));

    Answer answer = run("stop-check", "n1", "--ignore-voters");

    assertEquals(1, answer.code(), answer.out() + answer.err());
    assertThat(answer.out()).contains("would have no leader");
    assertThat(run("doctor").out().replaceAll("\\s+", " ")).contains("only n1 can lead");
  }

  @Test
  void drainingTheLastNodeReportsWhyNoOtherLeads() throws Exception {
    campaign(n1, () -> {});
    n1.election("ledger").awaitLeadership(LIMIT);
    campaign(n2, () -> {});
    assertEquals(0, run("step-down", "ledger", "--reason", "test", "--yes").code());

    Answer answer = run("drain", "n2", "--reason", "test", "--yes");

    assertEquals(1, answer.code(), answer.out() + answer.err());
    String why = "no node leads ledger. n1 is cooling down until";
    assertThat(answer.err()).contains(why);

    assertThat(run("explain", "ledger").out().replaceAll("\\s+", " "))
        .contains("after its 'step-down'", "'primacy resume ledger --node n1 --reason");
    assertThat(run("resume", "ledger", "--node", "n1", "--reason", "test").out())
        .contains("the cool-down of n1 is over");
    n1.election("ledger").awaitLeadership(Duration.ofSeconds(30));
  }

  @ParameterizedTest
  @CsvSource({
    "drain n1, 0, n1 leads no election",
    "drain n1 --start-timeout 1, 1, n2 is still starting"
  })
  void aDrainWaitsForTheWorkOnlyOnRequest(String command, int code, String text) throws Exception {
    campaign(n1, () -> {});
    n1.election("ledger").awaitLeadership(LIMIT);
    campaign(n2, () -> get(n2.election("ledger").leadership().orElseThrow().ending()));

    Answer answer = run((command + " --reason test --yes").split(" ", -1));

    assertEquals(code, answer.code(), answer.out() + answer.err());
    assertThat(answer.out() + answer.err()).contains(text);
    assertEquals(List.of(Directive.Kind.DRAIN), directives());
  }

  @Test
  void aRepeatedDrainNoticesThatTheSuccessorsWorkHasDied() throws Exception {
    campaign(n1, () -> {});
    n1.election("ledger").awaitLeadership(LIMIT);
    campaign(n2, () -> {});
    String[] drain = "drain n1 --start-timeout 2m --reason test --yes".split(" ", -1);
    assertEquals(0, run(drain).code());
    assertEquals(0, run(drain).code());

    var successor = n2.election("ledger").awaitLeadership(LIMIT);
    Internals.election(n2, "ledger").orElseThrow().fail(successor.token(), "no such table");
    get(successor.ended());
    n2.election("ledger").awaitLeadership(LIMIT);
    Answer retrying = run(drain);
    assertEquals(1, retrying.code());
    assertThat(retrying.err()).contains("no such table", "undrain n1");

    get(n2.election("ledger").withdraw());
    assertThat(run(drain).err()).contains("No live node leads");
  }

  @Test
  void aDrillFailsIfTheOtherNodeCannotStart() throws Exception {
    campaign(n1, () -> {});
    n1.election("ledger").awaitLeadership(LIMIT);
    campaign(
        n2,
        () -> {
          throw new IllegalStateException("thrown by a test");
        });

    Answer answer = run("drill", "ledger", "--hold", "60", "--reason", "test", "--yes");

    assertEquals(1, answer.code(), answer.out() + answer.err());
    assertThat(answer.out()).contains("The drill failed. ledger is led by n1.");
  }

  @Test
  void aDrillNamesTheNodeWhoseProgramFailsAfterItsLaunch() throws Exception {
    campaign(n1, () -> {});
    n1.election("ledger").awaitLeadership(LIMIT);
    get(n2.election("ledger").campaign(NodeCommand.EXEC.mark(Candidacy.plain())));
    ElectionView before = get(n1.operations().election("ledger"));
    assertThat(run("handover", "ledger", "n2", "--reason", "test", "--yes").out())
        .contains("only means that its program was launched");
    WorkStart start = new WorkStart("n2", WorkStart.Result.ACTIVE, 0, Optional.empty(), true);
    Duration held = Duration.ofSeconds(3);
    assertThat(start.afterLeading(held, before, get(n2.operations().election("ledger"))))
        .isEqualTo(start);

    get(n2.election("ledger").change(new Candidacy(0, false, Map.of("health", "exit code 1"))));
    n1.election("ledger").awaitLeadership(LIMIT);
    WorkStart ended = start.afterLeading(held, before, get(n1.operations().election("ledger")));

    assertThat(ended.isBad()).isTrue();
    assertThat(ended.describe()).startsWith("n2 lost the election after 3000 ms (exit code 1)");
  }

  @Test
  void aHandoverIsNotDoneWhileTheWorkIsStarting() throws Exception {
    campaign(n1, () -> {});
    n1.election("ledger").awaitLeadership(LIMIT);
    CompletableFuture<Void> ready = new CompletableFuture<>();
    campaign(n2, ready::join);
    try {
      Answer answer =
          run("handover", "ledger", "n2", "--start-timeout", "1", "--reason", "test", "--yes");

      assertEquals(1, answer.code(), answer.out() + answer.err());
      assertThat(answer.out()).contains("The work of n2 is still starting");
      assertThat(run("status", "ledger").out()).contains("work: starting");
    } finally {
      ready.complete(null);
    }
    Await.await().until(() -> run("status", "ledger").out().contains("work: active"));
  }

  @Test
  void aDrillHandsBackAndFailsIfTheOtherNodeNeverBecomesActive() throws Exception {
    campaign(n1, () -> {});
    n1.election("ledger").awaitLeadership(LIMIT);
    campaign(n2, () -> get(n2.election("ledger").leadership().orElseThrow().ending()));

    Answer answer = run("drill", "ledger", "--start-timeout", "2", "--reason", "test", "--yes");

    assertEquals(1, answer.code(), answer.out() + answer.err());
    assertThat(answer.out())
        .contains("The work of n2 is still starting", "The drill failed. ledger is led by n1.");
  }

  @Test
  void anUnreadableRecordDoesNotPreventTheChangeOfOtherElections() throws Exception {
    assertEquals(0, run("drain", "--reason", "test", "--yes").code());
    assertEquals(0, run("pause", "--all", "--for", "1h", "--reason", "test", "--yes").code());
    damage("books");

    requireBooksReported(run("undrain", "--reason", "test"));
    assertEquals(List.of(Directive.Kind.PAUSE), directives());
    requireBooksReported(run("resume", "--all", "--reason", "test"));
    assertEquals(List.of(), directives());
    requireBooksReported(run("drain", "--reason", "test", "--yes"));
    assertEquals(List.of(Directive.Kind.DRAIN), directives());
    requireBooksReported(run("pause", "--all", "--for", "1h", "--reason", "test", "--yes"));
    assertEquals(2, directives().size());
  }

  @Test
  void theRecordOfAShardCanBeReplaced() throws Exception {
    damage("books.17");
    config = config("n1", "2s", logDirectory); // 'repair' waits for a lease.
    String saved = directory.resolve("saved").toString();
    String[] repair = {"repair", "books.17", "--reason", "test", "--yes", "--save", saved};

    Answer repaired = run(repair);
    assertEquals(0, repaired.code(), repaired.out() + repaired.err());
    Answer readable = run(repair);
    assertEquals(1, readable.code(), readable.out() + readable.err());
    Answer unknown = run("repair", "bokks", "--reason", "test", "--yes");
    assertEquals(2, unknown.code(), unknown.out() + unknown.err());
    assertThat(unknown.err()).contains("Closest: books.");
  }

  private static void requireBooksReported(Answer answer) {
    assertEquals(1, answer.code(), answer.out() + answer.err());
    assertThat(answer.err())
        .contains("Replace it with 'primacy repair books --reason damaged-record'.");
  }

  private List<Directive.Kind> directives() {
    return get(n1.operations().election("ledger")).directives().all().stream()
        .map(Directive::kind)
        .toList();
  }

  private static void campaign(Elections node, Runnable start) {
    get(
        node.election("ledger")
            .campaign(
                Candidacy.plain(),
                new Contender() {
                  @Override
                  public void granted(Leadership leadership) {
                    start.run();
                  }

                  @Override
                  public void revoked(Leadership leadership, EndReason reason) {}
                }));
  }

  @Test
  void doctorWarnsBeforeARecordOrTheStoreIsFull() throws Exception {
    assertThat(run("doctor").out()).doesNotContain(" % ");

    ElectionsConfig visitor = NodeConfig.read(config).clientConfig();
    try (ElectionBackend backend =
        visitor.provider().open(visitor.backendContext(Environment.system()))) {
      String large = "primacy/1\nelection epoch=1 reborn=0ms\n" + "remark a=b\n".repeat(5_000);
      get(backend.write(new RecordKey("elections", "books"), 0, large.getBytes(UTF_8)));
      for (int i = 0; i < 220; i++) {
        get(backend.write(new RecordKey("sessions", "retired-" + i), 0, new byte[64_000]));
      }
    }

    String found = run("doctor").out().replaceAll("\\s+", " ");
    assertThat(found).contains("size of election books: its record is 89 % full");
    assertThat(found).matches(".*The records use 8\\d % of primacy.election.raft.storage-limit.*");
  }

  private Answer run(String... command) {
    return Commands.run(
        Stream.concat(Stream.of(command), Stream.of("--config", config.toString()))
            .toArray(String[]::new));
  }

  private void damage(String election) throws Exception {
    RecordKey key = new RecordKey("elections", election);
    ElectionsConfig visitor = NodeConfig.read(config).clientConfig();
    try (ElectionBackend backend =
        visitor.provider().open(visitor.backendContext(Environment.system()))) {
      long version = get(backend.read(key)).map(StoredRecord::version).orElse(0L);
      WriteOutcome outcome = get(backend.write(key, version, "something else".getBytes(UTF_8)));
      assertTrue(outcome instanceof WriteOutcome.Committed, outcome.toString());
    }
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private Path config(String node, String lease, String ofVoter) throws Exception {
    return Files.writeString(
        directory.resolve(node + "-" + lease + ".conf"),
        """
        primacy {
          election {
            node = %s, provider = raft, timing.lease = %s
            raft { members = "n1=127.0.0.1:%d", %s }
          }
          elections = [ { name = ledger }, { name = books } ]
        }
        """
            .formatted(node, lease, port, ofVoter));
  }
}

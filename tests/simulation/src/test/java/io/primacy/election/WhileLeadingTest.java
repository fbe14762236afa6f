package io.primacy.election;

import static io.primacy.election.RecordingContender.PATIENCE;
import static io.primacy.election.RecordingContender.get;
import static io.primacy.election.RecordingContender.lead;
import static io.primacy.testing.Await.await;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.WorkFailure;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@link Contender#whileLeading} on real nodes. {@code TaskContenderTest} has the races. */
class WhileLeadingTest {

  /** No limit ends a leadership or a wait before the test times out. */
  private static final Timing PATIENT = withDrainLimit(Duration.ofMinutes(5));

  private static final String LOGGER = "io.primacy.election.core.election.TaskContender";

  private final ThreadedCluster cluster = new ThreadedCluster();
  private final List<Elections> nodes = new ArrayList<>();
  private final BlockingQueue<Run> runs = new LinkedBlockingQueue<>();

  /** Completes at the end of the test, at the latest. */
  private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

  /** One call of a task. */
  private record Run(Leadership leadership, Thread thread, CompletableFuture<Void> interrupted) {}

  @AfterEach
  void close() {
    mayEnd.complete(null);
    nodes.forEach(Elections::close);
  }

  @Test
  void aHandoverInterruptsTheTaskAndWaitsForIt() throws Exception {
    LeaderElection old = campaign(open("old", PATIENT), this::ignoreInterrupt);
    Run run = nextRun();
    LeaderElection next = campaign(open("next", PATIENT), this::workUntilInterrupted);

    var outcome = old.handOver("next");
    get(run.interrupted());

    assertThat(runs.poll(300, MILLISECONDS)).as("the next leader's task").isNull();
    assertThat(run.leadership().isHeld()).as("may finish its action").isTrue();
    mayEnd.complete(null);
    assertThat(nextRun().leadership()).isSameAs(lead(next));
    assertThat(run.thread().isAlive()).isFalse();
    assertThat(get(outcome)).isEqualTo(HandoverOutcome.HANDED_OVER);
  }

  @Test
  void aTaskThatIgnoresTheInterruptHoldsUpTheHandoverPastTheDrainLimit() throws Exception {
    Timing timing = withDrainLimit(Duration.ofMillis(100));
    LeaderElection old = campaign(open("old", timing), this::ignoreInterrupt);
    Run run = nextRun();
    LeaderElection next = campaign(open("next", timing), this::workUntilInterrupted);

    assertThat(get(old.handOver("next"))).isEqualTo(HandoverOutcome.HELD_UP);

    assertThat(run.leadership().isHeld()).isFalse();
    assertThat(runs.poll(300, MILLISECONDS)).as("the next leader's task").isNull();
    mayEnd.complete(null);
    assertThat(nextRun().leadership()).isSameAs(lead(next));
  }

  @Test
  @Tag("slow")
  void aLostLeaseInterruptsTheTaskAndTheNextTaskOfTheNodeWaitsForIt() throws Exception {
    var connection = cluster.store.connect();
    Elections node = cluster.open("n1", connection);
    nodes.add(node);
    campaign(node, this::ignoreInterrupt);
    Run run = nextRun();

    connection.cutOff = true;
    get(run.interrupted());
    connection.cutOff = false;

    assertThat(run.leadership().isHeld()).isFalse();
    assertThat(runs.poll(1_000, MILLISECONDS)).isNull();
    mayEnd.complete(null);
    nextRun();
    assertThat(run.thread().isAlive()).isFalse();
    assertThat(failure(node)).isEmpty();
  }

  @Test
  void aTaskThatReturnsPassesTheLeadershipOnWithoutAFailure() throws Exception {
    Elections old = open("old", PATIENT);
    campaign(
        old,
        leadership -> {
          begin(leadership);
          mayEnd.get();
        });
    Run run = nextRun();
    LeaderElection next = campaign(open("next", PATIENT), this::workUntilInterrupted);

    mayEnd.complete(null);

    assertThat(get(run.leadership().ended())).isEqualTo(EndReason.NOT_ELIGIBLE);
    await("the other node leads").until(() -> next.leadership().isPresent());
    assertThat(failure(old)).isEmpty();
  }

  @Test
  void aLoneNodeRunsAShortTaskAgainButOnlyAfterARenewalInterval() throws Exception {
    List<Long> starts = new CopyOnWriteArrayList<>();
    campaign(
        open("n1", PATIENT),
        leadership -> {
          starts.add(System.nanoTime());
          begin(leadership);
        });

    Run first = nextRun();
    Run second = nextRun();

    assertThat(second.leadership().token()).isGreaterThan(first.leadership().token());
    assertThat(Duration.ofNanos(starts.get(1) - starts.get(0)))
        .isGreaterThanOrEqualTo(PATIENT.renewEvery());
  }

  static List<Throwable> failures() {
    return List.of(
        new IOException("thrown by a test"),
        new AssertionError("thrown by a test"),
        new OutOfMemoryError("thrown by a test"),
        new InterruptedException("thrown by a test, but not because the leadership ends"));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void whateverTheTaskThrowsCountsAsFailedWork(Throwable thrown) throws Exception {
    try (LogCapture log = LogCapture.of(Level.WARNING, LOGGER)) {
      Elections old = open("old", PATIENT);
      campaign(
          old,
          leadership -> {
            begin(leadership);
            mayEnd.get();
            if (thrown instanceof Error error) {
              throw error;
            }
            throw (Exception) thrown;
          });
      Run run = nextRun();
      LeaderElection next = campaign(open("next", PATIENT), this::workUntilInterrupted);

      mayEnd.complete(null);

      assertThat(get(run.leadership().ended())).isEqualTo(EndReason.CONTENDER_FAILED);
      lead(next);
      assertThat(failure(old).orElseThrow().error()).isEqualTo(thrown.toString());
      await("the exception is logged")
          .until(() -> log.records().stream().map(LogRecord::getThrown).anyMatch(thrown::equals));
    }
  }

  @Test
  void theInterruptOfAHandoverIsNoFailureAndASecondLeadershipGetsANewThread() throws Exception {
    Elections node = open("old", PATIENT);
    LeaderElection old = campaign(node, this::workUntilInterrupted);
    Run first = nextRun();
    LeaderElection next = campaign(open("next", PATIENT), this::workUntilInterrupted);

    assertThat(get(old.handOver("next"))).isEqualTo(HandoverOutcome.HANDED_OVER);
    nextRun();
    assertThat(get(next.handOver("old"))).isEqualTo(HandoverOutcome.HANDED_OVER);

    Run second = nextRun();
    assertThat(second.leadership()).isSameAs(lead(old));
    assertThat(second.thread()).isNotSameAs(first.thread());
    assertThat(second.interrupted()).isNotDone();
    assertThat(failure(node)).isEmpty();
  }

  @Test
  void theTaskMayCloseTheElectionsEvenWhileItStops() throws Exception {
    Elections node = open("n1", PATIENT);
    LeaderElection election =
        campaign(
            node,
            leadership -> {
              try {
                workUntilInterrupted(leadership);
              } finally {
                node.close(); // No further interrupt would end a wait.
              }
            });
    Run run = nextRun();

    var _ = election.withdraw();

    assertThat(run.thread().join(PATIENCE)).isTrue();
    get(node.closeAsync());
  }

  @Test
  void aTaskThatClosesTheElectionsIsAwaitedAndDoesNotRunAgain() throws Exception {
    Elections node = open("old", PATIENT);
    CountDownLatch standby = new CountDownLatch(1);
    campaign(
        node,
        leadership -> {
          standby.await();
          node.close();
          ignoreInterrupt(leadership);
        });
    Leadership leadership = lead(node.election("ledger"));
    LeaderElection next = campaign(open("next", PATIENT), this::workUntilInterrupted);

    standby.countDown();
    get(nextRun().interrupted());

    assertThat(runs.poll(300, MILLISECONDS)).as("the next leader's task").isNull();
    mayEnd.complete(null);
    assertThat(get(leadership.ended())).isEqualTo(EndReason.CLOSED);
    assertThat(nextRun().leadership()).isSameAs(lead(next));
  }

  @Test
  void oneContenderRunsATaskForEachElection() throws Exception {
    Elections node = open("n1", PATIENT);
    Contender shared = Contender.whileLeading(this::workUntilInterrupted);
    get(node.election("ledger").campaign(Candidacy.plain(), shared));
    Run ledger = nextRun();
    get(node.election("mail").campaign(Candidacy.plain(), shared));
    Run mail = nextRun();

    get(node.election("ledger").withdraw());

    assertThat(ledger.thread().isAlive()).isFalse();
    assertThat(mail.interrupted()).isNotDone();
    get(node.election("mail").withdraw());
    assertThat(mail.thread().isAlive()).isFalse();
  }

  /* The contender sees an OwnedShard here, as it sees a wrapper under metrics or a migration. */
  @Test
  void aTaskThatFailsEndsOnlyItsOwnShard() throws Exception {
    Contender shared = Contender.whileLeading(this::workUntilInterrupted);
    ShardWorker worker =
        new ShardWorker() {
          @Override
          public void granted(OwnedShard owned) throws Exception {
            shared.granted(owned);
          }

          @Override
          public void revoked(OwnedShard owned, EndReason reason) throws Exception {
            shared.revoked(owned, reason);
          }
        };
    open("n1", PATIENT).shards("customers", 2, _ -> worker);
    Run failing = nextRun();
    Run other = nextRun();

    failing.thread().interrupt();

    assertThat(get(failing.leadership().ended())).isEqualTo(EndReason.CONTENDER_FAILED);
    assertThat(nextRun().leadership().election()).isEqualTo(failing.leadership().election());
    assertThat(other.interrupted()).isNotDone();
    assertThat(other.leadership().isHeld()).isTrue();
  }

  private static Timing withDrainLimit(Duration limit) {
    Timing base = ThreadedCluster.LONG;
    return new Timing(
        base.lease(),
        base.renewEvery(),
        base.callTimeout(),
        base.clockDrift(),
        base.margin(),
        base.stagger(),
        limit);
  }

  private Elections open(String name, Timing timing) {
    Elections node = cluster.open(name, cluster.store.connect(), timing);
    nodes.add(node);
    return node;
  }

  private static LeaderElection campaign(Elections node, Contender.Task task) {
    LeaderElection election = node.election("ledger");
    get(election.campaign(Candidacy.plain(), Contender.whileLeading(task)));
    return election;
  }

  private static Optional<WorkFailure> failure(Elections node) {
    return Internals.election(node, "ledger").orElseThrow().failure();
  }

  private Run begin(Leadership leadership) {
    Run run = new Run(leadership, Thread.currentThread(), new CompletableFuture<>());
    runs.add(run);
    return run;
  }

  private Run nextRun() throws InterruptedException {
    Run run = runs.poll(PATIENCE.toMillis(), MILLISECONDS);
    assertThat(run).as("a task starts").isNotNull();
    return run;
  }

  private void workUntilInterrupted(Leadership leadership) throws InterruptedException {
    Run run = begin(leadership);
    try {
      new CountDownLatch(1).await();
    } finally {
      run.interrupted().complete(null);
    }
  }

  private void ignoreInterrupt(Leadership leadership) {
    try {
      workUntilInterrupted(leadership);
    } catch (InterruptedException _) {
      mayEnd.join();
    }
  }
}

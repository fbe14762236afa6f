package io.primacy.spring.internal.methods;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.internal.text.LogWriter;
import io.primacy.spring.internal.methods.JobCall.Outcome;
import io.primacy.spring.internal.methods.LeadershipStage.Source;
import io.primacy.spring.internal.methods.RunningWork.Call;
import io.primacy.spring.internal.methods.RunningWork.Ticket;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.util.ClassUtils;

/** Orders of events that an application meets only in a race. */
final class RunningWorkTest {

  static final Method RUN = ClassUtils.getMethod(Runnable.class, "run");

  private final ManualLeadership leadership = new ManualLeadership("ledger", 1);
  private final RunningWork work = newWork();
  private final Gate gate = work.gate();
  private final List<Outcome> outcomes = new ArrayList<>();
  private final CompletableFuture<Boolean> stored = new CompletableFuture<>();

  @BeforeEach
  void open() {
    gate.enter(LeadershipStage.OPEN);
  }

  private RunningWork newWork() {
    return new RunningWork(leadership, Duration.ofMinutes(1), new LogWriter());
  }

  private JobCall newJob() {
    return new JobCall(
        leadership,
        outcome -> {
          outcomes.add(outcome);
          return stored;
        });
  }

  private void inCall(Consumer<Call> body) {
    Call call = requireNonNull(work.begin("run", () -> Source.OWN, null));
    try {
      body.accept(call);
    } finally {
      call.end();
    }
  }

  private Ticket reserve() {
    return work.reserve("queued", () -> Source.OWN);
  }

  private boolean begins(Source source, Ticket ticket) {
    Call call = work.begin("run", () -> source, ticket);
    if (call != null) {
      call.end();
    }
    return call != null;
  }

  private void interrupt() {
    work.interrupt("the leadership ends.", /* includeInterrupted= */ false);
  }

  /* The table of callers in the reference. Its columns are the stages, from STARTING to CLOSED. */
  @ParameterizedTest
  @CsvSource({
    "OWN,       RUN    RUN RUN    RUN    RUN    RUN    REFUSE",
    "FINISHING, WAIT   RUN RUN    RUN    REFUSE REFUSE REFUSE",
    "SCHEDULE,  REFUSE RUN REFUSE REFUSE REFUSE REFUSE REFUSE",
    "REQUEST,   REFUSE RUN REFUSE REFUSE REFUSE REFUSE REFUSE",
    "TIMER,     WAIT   RUN REFUSE REFUSE REFUSE REFUSE REFUSE",
    "MESSAGE,   WAIT   RUN RUN    REFUSE RUN    REFUSE REFUSE",
    "OTHER,     WAIT   RUN RUN    REFUSE REFUSE REFUSE REFUSE"
  })
  void eachCallerRunsWaitsOrIsRefusedAsDocumented(Source source, String verdicts) {
    assertThat(Arrays.stream(LeadershipStage.values()).map(stage -> stage.verdictOn(source).name()))
        .containsExactly(verdicts.split(" +"));
  }

  @ParameterizedTest
  @EnumSource(names = {"OPEN", "DRAINING"})
  void aCallIsRegisteredBeforeTheStageCanChange(LeadershipStage stage) {
    gate.enter(stage);
    Boolean isLocked = gate.admit("run", () -> Source.OTHER, same -> Thread.holdsLock(gate));
    assertThat(isLocked).isTrue();
  }

  @Test
  void nothingIsAdmittedAfterTheLease() {
    Ticket queued = reserve();
    inCall(call -> {
      leadership.expire();
      assertThat(reserve()).isNull();
    });
    assertThat(begins(Source.OWN, queued)).isFalse();
  }

  @Test
  void theLeaseIsCheckedAgainWhenTheCallerIsKnown() {
    gate.enter(LeadershipStage.DRAINING);
    Supplier<Source> slow =
        () -> {
          leadership.expire();
          return Source.OTHER;
        };
    assertThat(work.reserve("queued", slow)).isNull();
  }

  @ParameterizedTest
  @EnumSource(names = {"OPEN", "DRAINING"})
  void aHandoverWaitsForQueuedCallsAndFuturesButFirstOnlyForTheEarlyOnes(LeadershipStage stage) {
    gate.enter(stage);
    boolean isLate = stage == LeadershipStage.DRAINING;
    Ticket queued = reserve();
    assertThat(List.of(work.hasEarlyWorkEnded(), work.hasEnded())).containsExactly(isLate, false);
    queued.release();

    FutureTask<Void> first = new FutureTask<>(() -> null);
    FutureTask<Void> second = new FutureTask<>(() -> null);
    inCall(call -> List.of(first, second).forEach(future -> call.include(RUN, future)));
    second.run();
    assertThat(List.of(work.hasEarlyWorkEnded(), work.hasEnded())).containsExactly(isLate, false);
    first.run();
    assertThat(work.hasEnded()).isTrue();
  }

  /* Early work may need the calls of other threads, which the gate admits only until it ends. */
  @Test
  void whatEarlyWorkQueuesDuringAHandoverIsEarlyToo() {
    Ticket queued = reserve();
    gate.enter(LeadershipStage.DRAINING);
    Call call = requireNonNull(work.begin("run", () -> Source.OTHER, queued));
    Ticket next = reserve();
    call.end();
    assertThat(work.hasEarlyWorkEnded()).isFalse();
    next.release();
  }

  @Test
  void aHandoverWaitsUntilTheLatestRunOfAJobIsStored() {
    JobCall earlier = new JobCall(leadership, outcome -> CompletableFuture.completedFuture(true));
    for (JobCall job : List.of(earlier, newJob())) {
      inCall(call -> call.include("daily", job));
      job.run(() -> {});
    }
    assertThat(work.hasEarlyWorkEnded()).isFalse();
    stored.complete(true);
    assertThat(work.hasEnded()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"OPEN", "DRAINING"})
  void anInterruptReachesAllWorkAlthoughFuturesRefuseIt(LeadershipStage stage) {
    gate.enter(stage);
    List<Boolean> cancellations = new ArrayList<>();
    class Refusing extends CompletableFuture<Void> {
      @Override
      public boolean cancel(boolean interrupts) {
        cancellations.add(interrupts);
        completeExceptionally(new IllegalStateException("The work was stopped."));
        throw new UnsupportedOperationException("thrown by a test");
      }
    }
    JobCall job = newJob();
    inCall(call -> {
      call.include("daily", job);
      job.run(() -> {
        for (Refusing future : List.of(new Refusing(), new Refusing())) {
          call.include(RUN, future);
          job.include(future);
        }
      });
    });
    Ticket queued = reserve();
    gate.enter(LeadershipStage.CLOSED);

    interrupt();

    assertThat(cancellations).containsExactly(true, true);
    assertThat(outcomes).containsExactly(Outcome.INTERRUPTED);
    assertThat(begins(Source.OWN, queued)).isFalse();
  }

  @Test
  void aFutureThatAMethodReturnsAfterItsInterruptIsCancelled() {
    CompletableFuture<String> future = new CompletableFuture<>();
    inCall(call -> {
      interrupt();
      call.include(RUN, future);
    });
    assertThat(future).isCancelled();
  }

  @Test
  void anInterruptedCallBeginsNoMoreWorkAndLeavesItsThreadClean() {
    inCall(call -> {
      gate.enter(LeadershipStage.CLOSED);
      interrupt();
      assertThat(Thread.interrupted()).isTrue();
      assertThat(reserve()).isNull();
      JobCall job = newJob();
      call.include("daily", job);
      job.run(() -> outcomes.add(Outcome.SUCCEEDED));
      assertThat(outcomes).containsExactly(Outcome.INTERRUPTED);

      interrupt();
      assertThat(Thread.interrupted()).as("it may be cleaning up").isFalse();
      work.interrupt("the time is up.", /* includeInterrupted= */ true);
      assertThat(Thread.currentThread().isInterrupted()).isTrue();
    });
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void aCallGoesOnAfterItHasCalledAnotherElection() {
    inCall(call -> {
      requireNonNull(newWork().begin("other", () -> Source.OWN, null)).end();
      assertThat(RunningWork.innermost()).isSameAs(call);
    });
  }

  @ParameterizedTest
  @CsvSource({"false, FAILED", "true, INTERRUPTED"})
  void aRunEndsWithItsLastPartAndFailsIfAnyPartDoes(boolean losesLease, Outcome outcome) {
    JobCall job = newJob();
    FutureTask<Void> failing = new FutureTask<>(() -> null);
    CompletableFuture<Boolean> last = new CompletableFuture<>();
    job.run(() -> List.of(failing, last).forEach(job::include));
    assertThat(JobCall.take()).as("the next call on this thread").isNull();
    failing.cancel(false);
    job.poll();
    job.poll();
    assertThat(outcomes).isEmpty();

    if (losesLease) {
      leadership.expire();
    }
    last.complete(true);

    assertThat(outcomes).containsExactly(outcome);
  }

  @Test
  void onlyTheFirstMethodThatATaskCallsBelongsToItsRun() {
    JobCall job = newJob();
    job.run(
        () -> assertThat(Arrays.asList(JobCall.take(), JobCall.take())).containsExactly(job, null));
  }
}

package io.primacy.spring.internal.jobs;

import static io.primacy.spring.internal.jobs.LeaderJobsTest.recorded;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.methods.JobCall;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import reactor.core.publisher.Mono;

/** The record of a job covers its whole run, on whatever thread the work happens. */
@Tag("slow")
final class JobEndTest {

  private static final List<String> JOBS =
      List.of("blocking", "quiet", "async", "stage", "future", "mono");
  private static final String THREADS = "spring.task.scheduling.pool.size=3";

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @Component("jobs")
  static class Jobs {
    private final Set<String> begun = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<String> end = new CompletableFuture<>();

    CompletableFuture<String> awaitAll() throws InterruptedException {
      await("all jobs run").until(() -> begun.containsAll(JOBS));
      return end;
    }

    private CompletableFuture<String> begin(String job) {
      begun.add(job);
      return end.copy();
    }

    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly(repeatUnfinished = true)
    void blocking() throws Exception {
      begin("blocking").get();
    }

    @Scheduled(fixedDelayString = "P1D")
    @LeaderOnly(repeatUnfinished = true)
    void quiet() throws ExecutionException {
      try {
        begin("quiet").get();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Async
    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly(repeatUnfinished = true)
    void async() throws Exception {
      begin("async").get();
    }

    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly(repeatUnfinished = true)
    Future<String> stage() {
      return begin("stage");
    }

    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly(repeatUnfinished = true)
    Future<String> future() {
      FutureTask<String> task = new FutureTask<>(begin("future")::get);
      new Thread(task).start();
      return task;
    }

    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly(repeatUnfinished = true)
    Mono<String> mono() {
      return Mono.fromFuture(begin("mono"));
    }
  }

  @Configuration
  @EnableAsync
  @Import({LeaderJobsTest.Scheduling.class, Jobs.class})
  static class Application {}

  private static boolean allHave(Instance instance, Result result) {
    Map<String, JobRun> runs = recorded(instance);
    return runs.size() == JOBS.size()
        && runs.values().stream().allMatch(run -> run.result() == result);
  }

  @Test
  void aLateFailureIsRecorded() throws Exception {
    try (Instance instance = Instance.start(store, "n1", Application.class, THREADS)) {
      CompletableFuture<String> end = instance.bean(Jobs.class).awaitAll();
      assertThat(recorded(instance).values()).allMatch(run -> run.result() == Result.RUNNING);
      end.completeExceptionally(new IllegalStateException("thrown by a test"));
      await("the failures").until(() -> allHave(instance, Result.FAILED));
    }
  }

  /* Otherwise, the work counts as stuck in each outage that begins during a run. */
  @Test
  void aFormerLeaderDoesNotWaitForTheStoreToRecordAnEnd() throws Exception {
    JobCall call;
    try (Instance instance = Instance.start(store, "n1", LeaderJobsTest.Scheduling.class)) {
      call = new JobCall(instance.awaitLeadership(), outcome -> new CompletableFuture<>());
      call.run(() -> {});
    }
    assertThat(call.isSettled()).isTrue();
  }

  @Test
  void aRunThatADeploymentInterruptsIsRepeatedByTheNextLeader() throws Exception {
    String drain = "primacy.election.timing.drain-limit=1s";
    try (Instance first = Instance.start(store, "n1", Application.class, THREADS, drain)) {
      var _ = first.bean(Jobs.class).awaitAll();
      try (Instance second = Instance.start(store, "n2", Application.class, THREADS)) {
        first.stop();
        CompletableFuture<String> end = second.bean(Jobs.class).awaitAll();
        assertThat(recorded(second).values()).allMatch(run -> run.result() == Result.REPEATING);
        end.complete("done");
        await("the ends").until(() -> allHave(second, Result.SUCCEEDED));
      }
    }
  }
}

package io.primacy.spring.internal.jobs;

import static io.primacy.spring.internal.jobs.LeaderJobsTest.recorded;
import static io.primacy.testing.Await.await;
import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.service.internal.JobSnapshot;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * An application continues with the jobs that it ran with a released version, which was killed
 * while {@code pay} ran. The script {@code stored/write} in {@code tests/system} wrote the records.
 */
@Tag("slow")
final class StoredJobRecordsTest {

  private static final Path STORED = Path.of("../../tests/system/src/test/resources/stored");

  private static final Pattern JOB =
      Pattern.compile(
          "job name=(\\S+) node=(\\S+) token=(\\d+) at=(\\d+) result=(\\w+) took=(\\d+)ms"
              + " missed=(\\d+) settled=(\\d+)(?: schedule=(\\S+))?(?: next=(\\d+))?");

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final Map<String, JobRun> stored = new TreeMap<>();

  /** The jobs of {@code stored/programs/Payments.java}. */
  @Component("payments")
  static class Payments {
    private final List<String> runs = new CopyOnWriteArrayList<>();
    private final AtomicInteger ticks = new AtomicInteger();

    List<String> runs() {
      return runs.stream().sorted().toList();
    }

    int ticks() {
      return ticks.get();
    }

    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly
    void report() {
      runs.add("report");
    }

    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly
    void export() {
      runs.add("export");
    }

    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly
    void pay() {
      runs.add("pay");
    }

    @Scheduled(fixedRateString = "P1D", initialDelayString = "P1D")
    @LeaderOnly
    void clean() {
      runs.add("clean");
    }

    @Scheduled(fixedDelay = 20)
    @LeaderOnly
    void tick() {
      ticks.incrementAndGet();
    }
  }

  @Configuration
  @Import({LeaderJobsTest.Scheduling.class, Payments.class})
  static class Application {}

  private void restore(String folder) throws Exception {
    Path records = STORED.resolve(folder).resolve("records");
    ElectionsConfig config =
        ElectionsConfig.builder().node("tool").namespace("payments").provider(store).build();
    try (ElectionBackend tool = store.open(config.backendContext(Environment.system()));
        Stream<Path> files = Files.walk(records)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        RecordKey key =
            new RecordKey(file.getParent().getFileName().toString(), file.getFileName().toString());
        assertInstanceOf(
            WriteOutcome.Committed.class,
            tool.write(key, 0, Files.readAllBytes(file)).toCompletableFuture().get());
      }
    }
    Matcher job = JOB.matcher(Files.readString(records.resolve("jobs/payments")));
    while (job.find()) {
      stored.put(
          job.group(1),
          new JobRun(
              job.group(2),
              Long.parseLong(job.group(3)),
              Long.parseLong(job.group(4)),
              Result.valueOf(job.group(5).toUpperCase(Locale.ROOT)),
              Long.parseLong(job.group(6)),
              Long.parseLong(job.group(7)),
              Long.parseLong(job.group(8)),
              requireNonNullElse(job.group(9), ""),
              Long.parseLong(requireNonNullElse(job.group(10), "0")),
              false));
    }
    assertEquals(
        Set.of("payments.clean", "payments.export", "payments.pay", "payments.report"),
        stored.keySet());
  }

  @ParameterizedTest
  @ValueSource(strings = {"preview-2/jobs", "preview-3/jobs", "preview-14/jobs"})
  void onTheSameDayNoJobRunsAgainAndTheInterruptedRunIsUnfinished(String folder) throws Exception {
    restore(folder);
    try (Instance next = startAfter(Duration.ofHours(1))) {
      Payments payments = next.bean(Payments.class);
      await("the result").until(() -> has(next, "payments.pay", Result.UNFINISHED));
      // All jobs share one thread, so a job that was due has run after some more ticks.
      int ticks = payments.ticks();
      await("the leader works").until(() -> payments.ticks() > ticks + 5);

      assertEquals(List.of(), payments.runs());
      JobRun pay = stored.get("payments.pay");
      Map<String, JobRun> expected = new TreeMap<>(stored);
      expected.put(
          "payments.pay",
          new JobRun(
              "n1",
              pay.token(),
              pay.startedAt(),
              Result.UNFINISHED,
              0,
              0,
              pay.settledAt(),
              pay.schedule(),
              pay.nextAt(),
              false));
      assertEquals(expected, recorded(next));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "preview-2/jobs",
        "preview-3/jobs",
        "preview-5/removed-jobs",
        "preview-14/jobs",
        "preview-14/removed-jobs"
      })
  void twoDaysLaterEachJobRunsOnceAndHasMissedOneRun(String folder) throws Exception {
    restore(folder);
    try (Instance next = startAfter(Duration.ofHours(49))) {
      for (Map.Entry<String, JobRun> before : stored.entrySet()) {
        String job = before.getKey();
        JobRun run =
            await("a run of " + job)
                .until(
                    () -> recorded(next).getOrDefault(job, before.getValue()),
                    last -> last.node().equals("n2") && last.result() == Result.SUCCEEDED);

        assertEquals(1, run.missed(), job);
        assertThat(run.token()).as(run::toString).isGreaterThan(before.getValue().token());
      }
      assertEquals(List.of("clean", "export", "pay", "report"), next.bean(Payments.class).runs());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"preview-5/removed-jobs", "preview-14/removed-jobs"})
  void removedJobsAreStillKnownAsRemoved(String folder) throws Exception {
    restore(folder);
    try (Elections operator =
        Elections.open(
            ElectionsConfig.builder()
                .node("operator")
                .namespace("payments")
                .provider(store)
                .build())) {
      assertThat(Internals.administration(operator).jobs("payments").toCompletableFuture().get())
          .isNotEmpty()
          .isEqualTo(stored)
          .allSatisfy((job, run) ->
              assertThat(
                      new JobSnapshot(job, run, Optional.empty(), false, Instant.now()).isRemoved())
                  .isTrue());
    }
  }

  /** Starts an instance whose clock shows this time after the stored runs. */
  private Instance startAfter(Duration time) {
    long age = System.currentTimeMillis() - stored.get("payments.report").startedAt();
    store.machine("n2").stepWallClock(time.minusMillis(age));
    return Instance.start(store, "n2", Application.class);
  }

  private static boolean has(Instance instance, String job, Result result) {
    JobRun run = recorded(instance).get(job);
    return run != null && run.result() == result;
  }
}

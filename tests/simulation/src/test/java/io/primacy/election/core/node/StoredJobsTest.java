package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.JobHistory;
import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.election.Leadership;
import io.primacy.election.core.election.HeldLeadership;
import io.primacy.election.core.record.JobsRecord;
import io.primacy.election.core.record.Line;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The last runs of jobs: only the leader writes them, and no start is overwritten. */
class StoredJobsTest extends ManualNodeFixture {

  private static final RecordKey JOBS = new RecordKey("jobs", "ledger");
  private static final String LINE =
      "job name=report node=n1 token=1 at=5 result=succeeded took=7ms missed=2 settled=5";

  private Leadership lead() {
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(1_000);
    return node.election("ledger").leadership().orElseThrow();
  }

  private static JobRun run(String by, long at, Result result) {
    return new JobRun(by, 1, at, result, 0, 0, at);
  }

  private JobHistory jobs(String... names) {
    JobHistory jobs = node.election("ledger").jobs(Set.of(names));
    pass(20);
    return jobs;
  }

  private JobRun now(CompletionStage<JobRun> changed) {
    pass(50);
    assertTrue(changed.toCompletableFuture().isDone());
    return changed.toCompletableFuture().join();
  }

  @Test
  void allNodesSeeTheRunsOfTheLeader() {
    Leadership leadership = lead();
    JobHistory jobs = jobs("report");
    JobHistory others = open("n2").election("ledger").jobs(Set.of());
    assertEquals(Optional.empty(), others.latest());
    pass(20);
    assertEquals(0, others.latest().orElseThrow().size());
    JobRun begun = run("n1", 5, Result.RUNNING);
    assertEquals(begun, now(jobs.replace(leadership, "report", Optional.empty(), begun)));
    assertEquals(begun, jobs.latest().orElseThrow().get("report"));
    JobRun ended = new JobRun("n1", 1, 5, Result.SUCCEEDED, 7, 2, 5);
    assertEquals(ended, now(jobs.replace(leadership, "report", Optional.of(begun), ended)));
    assertEquals("primacy/1\n" + LINE + "\n", text(JOBS));
    pass(50);
    assertEquals(ended, others.latest().orElseThrow().get("report"));
  }

  @Test
  void aStartThatTheLeaderHasNotSeenIsNotOverwritten() {
    Leadership leadership = lead();
    JobHistory jobs = jobs("report");
    JobRun begun = run("n1", 6, Result.RUNNING);
    // Another node writes just before this one, and reads do not show it yet.
    store.beforeWrites.add(() -> store.put(JOBS, "primacy/1\n" + LINE + "\n"));
    JobRun present = now(jobs.replace(leadership, "report", Optional.empty(), begun));
    assertEquals(new JobRun("n1", 1, 5, Result.SUCCEEDED, 7, 2, 5), present);
    assertEquals("primacy/1\n" + LINE + "\n", text(JOBS));
  }

  @Test
  void aFormerLeaderChangesNothing() {
    Leadership leadership = lead();
    JobHistory jobs = jobs("report");
    JobRun begun = run("n1", 6, Result.RUNNING);
    // Its write is refused by a change of another job, and it has lost the leadership meanwhile.
    store.beforeWrites.add(() -> {
      store.put(JOBS, "primacy/1\n" + LINE.replace("report", "other") + "\n");
      ((HeldLeadership) leadership).end();
    });
    CompletionStage<JobRun> late = jobs.replace(leadership, "report", Optional.empty(), begun);
    pass(50);
    assertEquals("The leadership of 'ledger' ended before the store was changed.", failure(late));
    assertThat(text(JOBS)).doesNotContain("report");
    late = jobs.replace(leadership, "report", Optional.empty(), begun);
    pass(50);
    assertThat(failure(late)).contains("ended");
  }

  @Test
  void changesOfManyJobsAreWrittenTogether() {
    Leadership leadership = lead();
    Set<String> names =
        IntStream.range(0, 100).mapToObj(i -> "job" + i).collect(Collectors.toSet());
    JobHistory jobs = jobs(names.toArray(String[]::new));
    JobRun begun = run("n1", 6, Result.RUNNING);
    List<CompletionStage<JobRun>> all =
        names.stream()
            .map(name -> jobs.replace(leadership, name, Optional.empty(), begun))
            .toList();
    all.forEach(each -> assertEquals(begun, now(each)));
    assertEquals(names, jobs.latest().orElseThrow().keySet());
    assertEquals(2, store.writes.get(JOBS));
  }

  @Test
  void anUnknownOutcomeIsClearedUpAndASilentStoreFailsTheCall() {
    Leadership leadership = lead();
    JobHistory jobs = jobs("report");
    JobRun begun = run("n1", 6, Result.RUNNING);
    store.outageAfterWrite = new IllegalStateException("connection lost");
    CompletionStage<JobRun> changed = jobs.replace(leadership, "report", Optional.empty(), begun);
    pass(20);
    assertFalse(changed.toCompletableFuture().isDone());
    store.readFailure = null;
    store.writeFailure = null;
    pass(500);
    assertEquals(begun, now(changed));
    store.silent = true;
    JobRun next = run("n1", 8, Result.RUNNING);
    changed = jobs.replace(leadership, "report", Optional.of(begun), next);
    pass(20_000);
    assertThat(failure(changed)).contains("did not confirm");
  }

  @Test
  void aDamagedRecordIsReportedAndNotReplaced() {
    Leadership leadership = lead();
    JobHistory jobs = jobs("report");
    for (String text :
        List.of(
            "something else",
            "primacy/2\n" + LINE,
            "primacy/1\n" + LINE + "\n" + LINE,
            "primacy/1\njob name=report")) {
      store.put(JOBS, text);
      pass(20);
      JobRun begun = run("n1", 6, Result.RUNNING);
      CompletionStage<JobRun> changed = jobs.replace(leadership, "report", Optional.empty(), begun);
      pass(50);
      String message = failure(changed);
      assertThat(message).startsWith("The record jobs/ledger cannot be read: ");
      assertThat(message).contains("Delete it in the store.");
      assertEquals(text, text(JOBS));
    }
    store.delete(JOBS);
    pass(20);
    JobRun begun = run("n1", 6, Result.RUNNING);
    assertEquals(begun, now(jobs.replace(leadership, "report", Optional.empty(), begun)));
  }

  @Test
  void dataFromALaterVersionIsKeptUntilTheNextRun() {
    Leadership leadership = lead();
    JobHistory jobs = jobs("report", "other");
    String later = LINE.replace("succeeded", "postponed") + " shard=3";
    store.put(JOBS, "primacy/1\nquota most=3\n" + later + "\n");
    pass(20);
    JobRun present = jobs.latest().orElseThrow().get("report");
    assertEquals(Result.OTHER, present.result());
    JobRun begun = run("n1", 6, Result.RUNNING);
    now(jobs.replace(leadership, "other", Optional.empty(), begun));
    assertThat(text(JOBS)).contains("\n" + later + "\nquota most=3\n");
    now(jobs.replace(leadership, "report", Optional.of(present), begun));
    assertThat(text(JOBS)).doesNotContain("shard");
    assertThat(text(JOBS)).contains("quota most=3");
  }

  @Test
  void aFullRecordLosesTheOldestJobThatTheApplicationNoLongerHas() {
    String long1 = "x".repeat(116);
    StringBuilder text = new StringBuilder("primacy/1");
    for (int i = 0; i < JobHistory.MOST_JOBS; i++) {
      JobRun run =
          new JobRun(
              "n".repeat(120),
              Line.MAX_COUNT,
              Line.MAX_COUNT,
              Result.UNFINISHED,
              Line.MAX_COUNT,
              Line.MAX_COUNT,
              1_000_000 + i);
      JobsRecord one = JobsRecord.EMPTY.withRun(long1 + (1000 + i), run, Set.of());
      text.append(new String(one.encode(), java.nio.charset.StandardCharsets.UTF_8).substring(9));
      text.setLength(text.length() - 1);
    }
    store.put(JOBS, text.append('\n').toString());
    assertThat(text.length()).isLessThan(StoredRecord.MAX_BYTES);
    Leadership leadership = lead();
    JobHistory jobs = jobs("report", long1 + 1000);
    now(jobs.replace(leadership, "report", Optional.empty(), run("n1", 6, Result.RUNNING)));
    Set<String> names = jobs.latest().orElseThrow().keySet();
    assertEquals(JobHistory.MOST_JOBS, names.size());
    assertThat(names).contains("report", long1 + 1000);
    assertThat(names).doesNotContain(long1 + 1001);
  }

  @Test
  void wrongNamesAndTooManyJobsAreRejected() {
    String message = assertThrows(IllegalArgumentException.class, () -> jobs("a b")).getMessage();
    assertThat(message).startsWith("'a b' cannot name a job");
    String[] many =
        IntStream.rangeClosed(0, JobHistory.MOST_JOBS)
            .mapToObj(i -> "j" + i)
            .toArray(String[]::new);
    message = assertThrows(IllegalArgumentException.class, () -> jobs(many)).getMessage();
    assertThat(message).startsWith("151 jobs: ");
  }

  @Test
  void anElectionWithoutJobsHasNoRecord() {
    lead();
    loop.pass(Duration.ofHours(1));
    assertNull(store.writes.get(JOBS));
    assertNull(store.reads.get(JOBS));
  }
}

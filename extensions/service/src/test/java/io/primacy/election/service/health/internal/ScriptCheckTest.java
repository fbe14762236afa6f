package io.primacy.election.service.health.internal;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Environment;
import io.primacy.testing.BlockedCommonPool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class ScriptCheckTest {

  @AutoClose final BlockedCommonPool pool = new BlockedCommonPool(); // No check may need it.

  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir Path directory;

  @Test
  void theExitCodeGivesTheResultAndTheFirstLineGivesTheReason() throws Exception {
    assertEquals(
        HealthCheck.Result.healthy("/bin/sh exited with code 0"), script("exit 0").check(LIMIT));
    assertEquals(
        HealthCheck.Result.unhealthy("/bin/sh exited with code 3: queue is full"),
        script("echo queue is full >&2; echo more; exit 3").check(LIMIT));
  }

  @Test
  void aProgramThatIsNotThereIsAFailure() {
    ScriptCheck check = new ScriptCheck(List.of(directory.resolve("gone").toString()));
    assertThrows(IOException.class, () -> check.check(LIMIT));
  }

  @Test
  void noAmountOfOutputIsKeptOrBlocks() throws Exception {
    HealthCheck.Result verdict = script("yes x | head -c 2000000; exit 0").check(LIMIT);
    assertEquals(HealthCheck.Result.healthy("/bin/sh exited with code 0: x"), verdict);
    String line = script("head -c 2000000 /dev/zero | tr '\\0' y").check(LIMIT).detail();
    assertEquals(HealthCheck.Result.LONGEST, line.length());
  }

  @Test
  void aProgramThatPrintsMuchDoesNotWaitForItsReader() throws Exception {
    long began = System.nanoTime();
    assertTrue(script("head -c 100000000 /dev/zero | tr '\\0' x").check(LIMIT).healthy());
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
    assertThat(seconds).isLessThan(15); // With a pause for each full pipe, 30 s.
  }

  @Test
  void aBackgroundProcessDoesNotDelayTheAnswerOfAScript() throws Exception {
    Path pid = directory.resolve("pid");
    long began = System.nanoTime();

    HealthCheck.Result verdict = script("sleep 50 & echo $! > " + pid + "; exit 0").check(LIMIT);

    assertTrue(verdict.healthy());
    assertTrue(System.nanoTime() - began < TimeUnit.SECONDS.toNanos(25));
    process(Files.readString(pid)).destroyForcibly();
  }

  @Test
  void aProgramThatTimesOutIsKilledWithItsDescendants() throws Exception {
    Path pids = directory.resolve("pids");
    String tree =
        "echo $$ >> PIDS; sh -c 'echo $$ >> PIDS; sleep 300 & echo $! >> PIDS; wait' & sleep 300 & "
            + "echo $! >> PIDS; wait";
    Schedule schedule = new Schedule(Duration.ofMinutes(1), Duration.ofSeconds(2), 1, 1);
    Heard heard = new Heard();
    ScriptCheck check = script(tree.replace("PIDS", pids.toString()));
    NamedCheck named = new NamedCheck("script", Set.of(), schedule, check);
    try (HealthMonitor health = new HealthMonitor(List.of(named), Environment.system(), heard)) {
      health.start();
      await().until(() -> lines(pids).size() == 4);
      List<ProcessHandle> tree4 = lines(pids).stream().map(ScriptCheckTest::process).toList();
      assertThat(tree4).as("all run").allMatch(ProcessHandle::isAlive);

      await().until(() -> tree4.stream().noneMatch(ProcessHandle::isAlive));

      await("the timeout is reported").until(() -> heard.of("script").size() >= 2);
      assertEquals(2, heard.of("script").size(), () -> "" + heard.of("script"));
      assertFalse(health.checks().get(0).healthy());
    }
  }

  private ScriptCheck script(String text) {
    return new ScriptCheck(List.of("/bin/sh", "-c", text));
  }

  private static List<String> lines(Path file) {
    try {
      return Files.exists(file) ? Files.readAllLines(file) : new ArrayList<>();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private static ProcessHandle process(String pid) {
    return ProcessHandle.of(Long.parseLong(pid.strip())).orElseThrow();
  }
}

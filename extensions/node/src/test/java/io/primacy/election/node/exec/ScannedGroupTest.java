package io.primacy.election.node.exec;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.internal.stores.Subprocess;
import io.primacy.testing.Fields;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.OwnThread;
import io.primacy.testing.Platform;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which processes count as the program's if this JVM is its node, and has no control group. */
@Timeout(300)
@NeedsLinux("subreapers")
class ScannedGroupTest {

  /* Both scripts print the id of a process that they start, and wait for the end of their input. */
  private static final String CHILD = "sh -c 'echo $$; exec sleep 600' & read word";
  private static final String ORPHAN = "echo $(sleep 600 >/dev/null & echo $!); read word";

  private final ProcessGroup group = ProcessGroup.withoutCgroup();
  private final List<ProcessHandle> started = new ArrayList<>();

  @BeforeEach
  void preventPeriodicSearches() throws Exception {
    Fields.set(group, "searching", true);
  }

  @AfterEach
  void killAll() {
    started.forEach(ProcessHandle::destroyForcibly);
    group.remove();
  }

  @Test
  void anOrphanThatNoScanHasSeenCountsAndIsKilledInEachRun() throws Exception {
    for (int run = 0; run < 2; run++) {
      Process main = program(ORPHAN);
      ProcessHandle orphan = printedBy(main);
      main.destroyForcibly().waitFor();

      assertThat(group.isEmpty()).isFalse();
      group.killAndAwait(() -> {});

      assertThat(ProcessGroup.isRunning(orphan)).isFalse();
      await("it is reaped").until(() -> !orphan.isAlive());
    }
  }

  @Test
  void aSearchDoesNotDelayTheKillOfANewOrphan() throws Exception {
    Platform.require(Files.exists(Path.of("/proc/thread-self/children")), "lists of children");
    ProcessHandle orphan = printedBy(program(ORPHAN));

    synchronized (group) { // As during a search on a busy machine.
      OwnThread.start(group::kill);
      await("the orphan ends").until(() -> !ProcessGroup.isRunning(orphan));
    }
  }

  @Test
  void aNestedNodeDoesNotHideItsHelpers() throws Exception {
    Process main = program("export PRIMACY_HELPER=" + group.id() + "0; " + ORPHAN);
    ProcessHandle orphan = printedBy(main);

    assertThat(group.members()).contains(orphan);
  }

  @Test
  void aRunningCheckDoesNotCountEvenWithoutTheHelperVariable() throws Exception {
    Process main = program("read word");
    printedBy(shell(CHILD, Map.of()));

    assertIsAlone(main);
  }

  @Test
  void anOrphanWithTheHelperVariableDoesNotCount() throws Exception {
    Process main = program("read word");
    ProcessHandle orphan = printedBy(shell(ORPHAN, group.nodeEnvironment()));
    await("it has started").until(() -> orphan.info().commandLine().orElse("").endsWith(" 600"));

    assertIsAlone(main);
  }

  @Test
  void anOrphanThatWasSeenBelowACheckDoesNotCount() throws Exception {
    Process main = program("read word");
    Process check = shell(CHILD, Map.of());
    printedBy(check);
    group.scan();
    check.destroyForcibly().waitFor();
    group.scan();

    assertIsAlone(main);
  }

  @Test
  void anOrphanThatIsOlderThanTheProgramDoesNotCount() throws Exception {
    printedBy(shell(ORPHAN, Map.of()));
    Thread.sleep(20); // Linux counts start times in ticks of 10 ms.
    Process main = program("read word");

    assertIsAlone(main);
  }

  @Test
  void aStopCommandCountsEvenIfAScanSawItBeforeItWasAdded() throws Exception {
    program("read word");
    // The confirmation closes its input, so it waits for its child instead.
    Process stopCommand = shell("read word; " + CHILD + "; wait", Map.of());
    group.scan();
    group.add(stopCommand.toHandle());
    StartShell.confirm(stopCommand);
    ProcessHandle child = printedBy(stopCommand);

    assertThat(group.members()).contains(child);
  }

  /* A scan loses a process whose files it cannot read, for example for lack of descriptors. */
  @Test
  void aMainProcessThatAScanHasLostIsNotTakenForACheck() throws Exception {
    Process main = program(CHILD);
    ProcessHandle child = printedBy(main);
    Fields.set(group, "known", Set.of(child));

    assertThat(group.members()).contains(main.toHandle());
  }

  /* The zombie could be that new process, whose exit code Java has yet to collect. */
  @Test
  @Tag("slow")
  void nothingIsReapedWhileAProcessIsBeingStarted(@TempDir Path directory) throws Exception {
    File pipe = directory.resolve("pipe").toFile();
    new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor();
    ProcessHandle orphan = printedBy(program(ORPHAN));
    OwnThread.start(
        new FutureTask<>(() -> Subprocess.start(new ProcessBuilder("true").redirectInput(pipe))));
    try {
      await("the start waits for its input").until(Subprocess::isStarting);

      orphan.destroyForcibly();

      await("it stays a zombie").during(Duration.ofSeconds(2)).until(orphan::isAlive);
    } finally {
      new FileOutputStream(pipe).close();
    }
    await("it is reaped").until(() -> !orphan.isAlive());
  }

  private void assertIsAlone(Process main) throws Exception {
    assertThat(group.members()).containsExactly(main.toHandle());
    assertThat(Fields.get(group, "tree", ProgramTree.class).orphans())
        .noneMatch(ProcessGroup::isRunning);
  }

  private Process program(String script) throws IOException {
    Process main = shell(script, Map.of());
    group.add(main.toHandle());
    return main;
  }

  private Process shell(String script, Map<String, String> environment) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", script);
    builder.environment().putAll(environment);
    Process shell = Subprocess.start(builder);
    started.add(shell.toHandle());
    return shell;
  }

  private ProcessHandle printedBy(Process shell) throws IOException {
    long pid = Long.parseLong(shell.inputReader().readLine());
    ProcessHandle process = ProcessHandle.of(pid).orElseThrow();
    started.add(process);
    return process;
  }
}

package io.primacy.election.node.exec;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.node.console.CommandException;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.OwnThread;
import io.primacy.testing.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessGroupTest {

  /* Prints the id of a process that it starts, and waits for the end of its input. */
  private static final String CHILD = "sleep 600 & echo $!; read word";

  private final List<ProcessHandle> started = new ArrayList<>();

  @AfterEach
  void killAll() {
    started.forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void aGroupIsAbandonedWhenAnotherServiceHasTheIdOfItsSupervisor() {
    long reused = ProcessHandle.current().pid(); // Exists, but not beside the group.
    assertTrue(isAbandoned("primacy-n1-" + reused, List.of("4711")));
  }

  @Test
  void onlyGroupsOfThisNodeCanBeAbandoned() {
    assertFalse(isAbandoned("primacy-n1-4711", List.of("17", "4711")));
    assertFalse(isAbandoned("primacy-n12-99", List.of("17")));
    assertFalse(isAbandoned("primacy-n1-x-99", List.of("17")));
    assertFalse(isAbandoned("cgroup.procs", List.of("17")));
  }

  @Test
  @NeedsLinux("sleep")
  void withoutCgroupKillEachSubgroupIsKilled(@TempDir Path group) throws Exception {
    List<Process> processes = new ArrayList<>();
    try {
      // This subgroup's list cannot be read, which must not spare the others.
      Files.createDirectories(group.resolve("a/cgroup.procs"));
      for (String subgroup : List.of("", "a/deep", "b")) {
        Process process = new ProcessBuilder("sleep", "600").start();
        processes.add(process);
        Path directory = Files.createDirectories(group.resolve(subgroup));
        Files.writeString(directory.resolve("cgroup.procs"), process.pid() + "\n");
      }

      ProcessGroup.of(group.toString()).kill();

      for (Process process : processes) {
        assertTrue(process.waitFor(2, TimeUnit.MINUTES));
      }
    } finally {
      processes.forEach(Process::destroyForcibly);
    }
  }

  @Test
  void aGroupIsKilledUntilItIsEmptyEvenAfterAnInterrupt(@TempDir Path parent) throws Exception {
    FakeControlGroup cgroup = new FakeControlGroup(parent);
    CompletableFuture<Boolean> isStillInterrupted =
        CompletableFuture.supplyAsync(
            () -> {
              Thread.currentThread().interrupt();
              cgroup.group().killAndAwait(() -> {});
              return Thread.interrupted();
            },
            OwnThread::start);

    cgroup.awaitKills(2);
    assertFalse(isStillInterrupted.isDone());
    cgroup.setPopulated(false);

    assertTrue(isStillInterrupted.get());
  }

  @Test
  void aGroupThatCannotBeReadIsNotEmpty(@TempDir Path group) throws IOException {
    Files.createDirectory(group.resolve("cgroup.events"));

    assertFalse(ProcessGroup.of(group.toString()).isEmpty());
  }

  @Test
  @Tag("slow")
  @NeedsLinux("control groups")
  void aNewSupervisorKillsTheProgramOfADeadOne() throws Exception {
    String owner = "test" + ProcessHandle.current().pid();
    ProcessGroup own;
    try {
      own = ProcessGroup.create(owner);
    } catch (IOException e) {
      throw Platform.lacks("the right to create control groups");
    }
    own.remove();
    Path directory = Path.of(own.id()).resolveSibling("primacy-" + owner + "-999999999");
    ProcessGroup abandoned = ProcessGroup.of(Files.createDirectory(directory).toString());
    try {
      ProcessHandle program = printedBy(shell(CHILD));
      abandoned.add(program);

      ProcessGroup.create(owner).remove();

      awaitEnd(program);
    } finally {
      abandoned.killAndAwait(() -> {});
      abandoned.remove();
    }
  }

  @Test
  void aNodeRefusesAGroupThatIsNoDirectory() {
    assertThrows(CommandException.class, () -> ProcessGroup.of("4711"));
  }

  @Test
  void aProcessWhoseMainThreadHasExitedIsFoundUntilItsLastThreadExits(@TempDir Path proc)
      throws IOException {
    Path worker = Files.createDirectories(proc.resolve("7/task/8"));
    Files.createDirectories(proc.resolve("7/task/7"));
    Files.writeString(proc.resolve("7/stat"), "7 (a) S (b) Z 1 7");
    Files.writeString(proc.resolve("7/task/7/stat"), "7 (a) S (b) Z 1 7");
    Files.writeString(worker.resolve("stat"), "8 (a) Z (b) S 1 7");
    assertTrue(LiveThread.exists(proc, 7));

    Files.writeString(worker.resolve("stat"), "8 (a) Z 1 7");
    assertFalse(LiveThread.exists(proc, 7));
  }

  private Process shell(String script) throws IOException {
    Process shell = new ProcessBuilder("sh", "-c", script).start();
    started.add(shell.toHandle());
    return shell;
  }

  private ProcessHandle printedBy(Process shell) throws IOException {
    long pid = Long.parseLong(shell.inputReader().readLine());
    ProcessHandle process = ProcessHandle.of(pid).orElseThrow();
    started.add(process);
    return process;
  }

  private static void awaitEnd(ProcessHandle process) {
    await("the process ends").until(() -> !ProcessGroup.isRunning(process));
  }

  private static boolean isAbandoned(String group, List<String> neighbours) {
    return ControlGroup.isAbandoned(Path.of("/sys/fs/cgroup", group), "primacy-n1-", neighbours);
  }
}

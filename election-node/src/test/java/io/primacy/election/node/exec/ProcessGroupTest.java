package io.primacy.election.node.exec;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.testing.Fields;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.OwnThread;
import io.primacy.testing.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessGroupTest {

  /* Both scripts print the id of a process that they start, and wait for the end of their input. */
  private static final String CHILD = "sleep 600 & echo $!; read word";
  private static final String ORPHAN = "echo $(sleep 600 >/dev/null & echo $!); read word";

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
  @Tag("slow")
  @NeedsLinux("/proc")
  void anOrphanThatNoScanHasSeenCountsAndIsKilled() throws Exception {
    ProcessGroup node = ProcessGroup.withoutCgroup();
    ProcessGroup supervisor = ProcessGroup.of(node.id());
    Process main = shell(node.shellCommand() + ORPHAN);
    ProcessHandle orphan = printedBy(main);
    node.add(main.toHandle());
    supervisor.trackAddedProcess(main.pid());
    main.destroyForcibly().waitFor();

    assertFalse(node.isEmpty());
    supervisor.kill();

    awaitEnd(orphan);
  }

  @Test
  @Tag("slow")
  @NeedsLinux("/proc")
  void childrenWithoutMarksAreFoundThroughTheirParentsInEachRun() throws Exception {
    ProcessGroup group = ProcessGroup.withoutCgroup();
    for (int run = 0; run < 2; run++) {
      await("the last search ends").until(() -> !Fields.get(group, "searching", Boolean.class));
      Process main = shell(CHILD);
      Process stopCommand = shell("read word");
      ProcessHandle child = printedBy(main);
      group.add(main.toHandle());
      group.add(stopCommand.toHandle());
      await("a search").until(() -> Fields.get(group, "known", Set.class).contains(child));

      group.killAndAwait(() -> {});

      assertFalse(ProcessGroup.isRunning(child));
    }
  }

  @Test
  @Tag("slow")
  @NeedsLinux("setpriv")
  void anOrphanOfAUserOfTheProgramIsKilled() throws Exception {
    Platform.require(Platform.isRoot(), "root");
    ProcessGroup group = ProcessGroup.withoutCgroup();
    String script = "exec setpriv --reuid=4712 --clear-groups sh -c '" + ORPHAN + "'";
    Process main = shell(group.shellCommand() + script);
    ProcessHandle orphan = printedBy(main);
    group.add(main.toHandle());
    group.scan();

    group.killAndAwait(() -> {});

    assertFalse(ProcessGroup.isRunning(orphan));
  }

  @Test
  @Tag("slow")
  @NeedsLinux("unshare")
  void theSupervisorFindsAnOrphanWithoutMarksByItsNamespace() throws Exception {
    ProcessGroup group = ProcessGroup.withoutCgroup();
    Platform.require(!group.launcher().isEmpty(), "root and the right to create namespaces");
    Process main = shell("exec unshare -u sh -c '" + ORPHAN + "'");
    ProcessHandle orphan = printedBy(main);
    group.trackAddedProcess(main.pid());

    group.killAndAwait(() -> {});

    assertFalse(ProcessGroup.isRunning(orphan));
  }

  @Test
  void aProcessWhoseMainThreadHasExitedIsFoundUntilItsLastThreadExits(@TempDir Path proc)
      throws IOException {
    Path worker = Files.createDirectories(proc.resolve("7/task/8"));
    Files.createDirectories(proc.resolve("7/task/7"));
    Files.writeString(Files.createDirectory(proc.resolve("self")).resolve("status"), "Uid:\t1000");
    Files.writeString(proc.resolve("7/stat"), "7 (a) S (b) Z 1 7");
    Files.writeString(proc.resolve("7/task/7/stat"), "7 (a) S (b) Z 1 7");
    Files.writeString(worker.resolve("stat"), "8 (a) Z (b) S 1 7");
    Files.writeString(worker.resolve("status"), "Uid:\t1000");
    Files.writeString(worker.resolve("environ"), "PRIMACY_GROUP=4711\0");
    assertTrue(LiveThread.of(proc, 7).isPresent());
    assertTrue(new MarkedProcesses(proc, "4711").contains(7));

    Files.writeString(worker.resolve("stat"), "8 (a) Z 1 7");
    assertFalse(LiveThread.of(proc, 7).isPresent());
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

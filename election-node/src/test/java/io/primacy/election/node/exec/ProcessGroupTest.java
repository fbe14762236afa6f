package io.primacy.election.node.exec;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessGroupTest {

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

  private static boolean isAbandoned(String group, List<String> neighbours) {
    return ControlGroup.isAbandoned(Path.of("/sys/fs/cgroup", group), "primacy-n1-", neighbours);
  }
}

package io.primacy.election.node.exec;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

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

  private static boolean isAbandoned(String group, List<String> neighbours) {
    return ControlGroup.isAbandoned(Path.of("/sys/fs/cgroup", group), "primacy-n1-", neighbours);
  }
}

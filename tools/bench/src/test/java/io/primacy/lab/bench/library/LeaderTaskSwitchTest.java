package io.primacy.lab.bench.library;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTaskSwitch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderTaskSwitchTest {

  private final List<String> calls = new ArrayList<>();
  private final LeaderTaskSwitch role =
      new LeaderTaskSwitch(
          new LeaderTask() {
            @Override
            public void start() {
              calls.add("start");
            }

            @Override
            public void stop() {
              calls.add("stop");
            }
          });

  @Test
  void onlyAChangedRoleStartsOrStopsTheTask() {
    role.update(false);
    role.update(true);
    role.update(true);
    assertTrue(role.isLeader());
    role.update(false);
    role.update(false);

    assertEquals(List.of("start", "stop"), calls);
    assertFalse(role.isLeader());
  }

  @Test
  void reportsAfterTheEndAreIgnored() {
    role.update(true);
    role.close();
    role.update(true);

    assertEquals(List.of("start", "stop"), calls);
    assertFalse(role.isLeader());
  }

  @Test
  void aTaskThatWasNotStartedIsNotStopped() {
    role.close();

    assertEquals(List.of(), calls);
  }
}

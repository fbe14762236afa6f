package io.primacy.election.service.health.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.service.health.Schedule;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DampedHealthTest {

  private static final int LENGTH = 10;

  @Test
  void anUnknownResultIsNotHealthy() {
    assertFalse(DampedHealth.UNKNOWN.isHealthy());
  }

  /* Every sequence of answers, against the rule said a second time, over the whole sequence. */
  @Test
  void healthChangesOnlyAfterEnoughConsecutiveResults() {
    for (int fall = 1; fall <= 4; fall++) {
      for (int rise = 1; rise <= 4; rise++) {
        Schedule schedule = new Schedule(Duration.ofSeconds(1), Duration.ofSeconds(1), fall, rise);
        for (int answers = 0; answers < 1 << LENGTH; answers++) {
          walk(schedule, answers);
        }
      }
    }
  }

  private static void walk(Schedule schedule, int answers) {
    DampedHealth condition = DampedHealth.UNKNOWN;
    boolean well = false;
    for (int i = 0; i < LENGTH; i++) {
      boolean good = (answers >> i & 1) == 1;
      condition = condition.after(good, schedule);
      int row = inARow(answers, i, good);
      well = i == 0 ? good : row >= (good ? schedule.rise() : schedule.fall()) ? good : well;
      assertEquals(well, condition.isHealthy(), schedule + " " + Integer.toBinaryString(answers));
    }
  }

  private static int inARow(int answers, int last, boolean good) {
    int row = 0;
    for (int i = last; i >= 0 && (answers >> i & 1) == 1 == good; i--) {
      row++;
    }
    return row;
  }
}

package io.primacy.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.primacy.lab.bench.Disturbance.Kind;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

class DisturbanceTest {

  private static final Duration HOUR = Duration.ofHours(1);

  private final List<Disturbance> plan = Disturbance.plan(HOUR, 6, 6, 8);

  @Test
  void processorsAreBusyForASixthOfTheTime() {
    assertEquals(
        HOUR.dividedBy(6),
        of(Kind.PROCESSORS_BUSY).stream()
            .map(Disturbance::length)
            .reduce(Duration.ZERO, Duration::plus));
  }

  /** Otherwise, a store could be silent for longer than the longest stall. */
  @Test
  void aStoreRecoversBetweenTwoStalls() {
    for (Kind kind : List.of(Kind.ZOOKEEPER_STALLS, Kind.POSTGRES_STALLS)) {
      List<Disturbance> stalls = of(kind);
      assertEquals(36, stalls.size());
      for (int i = 0; i < stalls.size(); i++) {
        Disturbance stall = stalls.get(i);
        assertThat(stall.length())
            .as(stall.toString())
            .isLessThanOrEqualTo(Disturbance.LONGEST_STALL);
        Duration next = i + 1 < stalls.size() ? stalls.get(i + 1).at() : HOUR;
        Duration pause = next.minus(stall.at()).minus(stall.length());
        assertThat(pause.toSeconds())
            .as(stall + " is followed after " + pause)
            .isGreaterThanOrEqualTo(8);
      }
    }
  }

  @Test
  void noStoreStallsWhileServersRestart() {
    assertThat(of(Kind.ZOOKEEPER_RESTARTS)).isNotEmpty();
    for (Disturbance restart : of(Kind.ZOOKEEPER_RESTARTS)) {
      Duration end = restart.at().plusSeconds(100);
      assertEquals(
          List.of(restart),
          plan.stream()
              .filter(one -> one.at().compareTo(restart.at()) >= 0)
              .filter(one -> one.at().compareTo(end) < 0)
              .toList());
    }
  }

  @Test
  void onlyTheSeedChangesThePlan() {
    assertEquals(plan, Disturbance.plan(HOUR, 6, 6, 8));
    assertNotEquals(plan, Disturbance.plan(HOUR, 6, 6, 9));
    assertEquals(plan, plan.stream().sorted(Comparator.comparing(Disturbance::at)).toList());
  }

  private List<Disturbance> of(Kind kind) {
    return plan.stream().filter(one -> one.kind() == kind).toList();
  }
}

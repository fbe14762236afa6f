package io.primacy.election.tck.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.testing.Seeds;
import io.primacy.testing.ShiftInFailures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Replaced pods of a deployment leave no session records behind. */
@ExtendWith(ShiftInFailures.class)
class PodReplacementTest {

  private static final int REPLICAS = 3;
  private static final int REPLACEMENTS = 1_000;

  /** A crashed pod keeps its name until the others have watched it for a lease of 10 s. */
  private static final int NAME_HELD_MILLIS = 11_000;

  private static final Duration SOON = Duration.ofMinutes(1);

  private record Pod(Machine machine, Elections elections) {}

  private final VirtualTime time = VirtualTime.seeded(Seeds.shifted(7));
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Random random = new Random(Seeds.shifted(7));

  @Test
  @Tag("slow")
  void aThousandReplacementsLeaveNoMoreRecordsThanNamesThatWereHeldAtOnce() {
    List<Long> crashes = new ArrayList<>();
    long millis = 0;
    int mostHeld = 0;
    ArrayDeque<Pod> pods = new ArrayDeque<>();
    for (int i = 0; i < REPLICAS; i++) {
      pods.add(start());
    }
    for (int i = 0; i < REPLACEMENTS; i++) {
      boolean crash = random.nextInt(4) == 0;
      if (crash) {
        pods.remove().machine().freeze(Duration.ofDays(10_000)); // It never runs again.
        crashes.add(millis);
      }
      pods.add(start());
      long freedBefore = millis - NAME_HELD_MILLIS;
      crashes.removeIf(at -> at < freedBefore);
      mostHeld = Math.max(mostHeld, pods.size() + crashes.size());
      requireDifferentNames(pods);
      if (!crash) {
        Elections ended = pods.remove().elections();
        ended.closeAsync();
      }
      int pause = random.nextInt(30_000);
      time.advance(Duration.ofMillis(pause));
      millis += pause;
    }
    long records =
        IntStream.rangeClosed(1, REPLACEMENTS + REPLICAS)
            .filter(number -> store.read("default", session(number)).isPresent())
            .count();
    assertThat(records).as(() -> records + " session records").isLessThanOrEqualTo(mostHeld);
  }

  private static RecordKey session(int number) {
    return new RecordKey("sessions", "payments-" + number);
  }

  private Pod start() {
    Machine machine = new Machine(time, time.newLoop("freezes"));
    Elections elections =
        Elections.open(
            ElectionsConfig.builder().application("payments").provider(store).build(), machine);
    elections.election("ledger").campaign(Candidacy.plain());
    assertTrue(
        time.runUntil(() -> !elections.session().remaining().isZero(), SOON),
        () -> elections.session().toString());
    return new Pod(machine, elections);
  }

  private static void requireDifferentNames(Iterable<Pod> pods) {
    Set<String> names = new HashSet<>();
    pods.forEach(
        pod -> assertTrue(names.add(pod.elections().node()), () -> "two pods are one of " + names));
  }
}

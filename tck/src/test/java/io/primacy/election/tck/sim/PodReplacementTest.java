package io.primacy.election.tck.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replaced pods of a deployment leave no session records behind. */
class PodReplacementTest {

  private static final int REPLICAS = 3;
  private static final int REPLACEMENTS = 1_000;
  private static final int MAX_AT_ONCE =
      REPLICAS + 1; // The next pod starts before the old one ends.
  private static final Duration SOON = Duration.ofMinutes(1);

  private record Pod(Machine machine, Elections elections) {}

  private final VirtualTime time = VirtualTime.seeded(7);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Random random = new Random(7);

  @Test
  @Tag("slow")
  void aThousandReplacementsLeaveNoMoreRecordsThanPodsThatRanAtOnce() {
    ArrayDeque<Pod> pods = new ArrayDeque<>();
    for (int i = 0; i < REPLICAS; i++) {
      pods.add(start());
    }
    for (int i = 0; i < REPLACEMENTS; i++) {
      boolean crash = random.nextInt(4) == 0;
      if (crash) {
        pods.remove().machine().freeze(Duration.ofDays(10_000)); // It never runs again.
      }
      pods.add(start());
      requireDifferentNames(pods);
      if (!crash) {
        Elections ended = pods.remove().elections();
        ended.closeAsync();
      }
      time.advance(Duration.ofMillis(random.nextInt(30_000)));
    }
    long records =
        IntStream.rangeClosed(1, REPLACEMENTS + REPLICAS)
            .filter(number -> store.read("default", session(number)).isPresent())
            .count();
    assertThat(records).as(() -> records + " session records").isLessThanOrEqualTo(MAX_AT_ONCE);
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

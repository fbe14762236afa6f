package io.primacy.lab.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.torture.FaultSchedule.Fault;
import io.primacy.lab.torture.FaultSchedule.Network;
import io.primacy.lab.torture.FaultSchedule.Target;
import io.primacy.lab.torture.FaultSchedule.Window;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FaultScheduleTest {

  private static final Duration LEASE = Duration.ofSeconds(2);

  @Test
  void onlyContainersAreDisconnected() {
    Set<String> here = texts(windows(new FaultSchedule(3, LEASE, 3, Network.LOOPBACK), 600));
    Set<String> contained = texts(windows(new FaultSchedule(3, LEASE, 3, Network.CONTAINERS), 600));

    assertEquals(
        Set.of(),
        here.stream().filter(w -> w.startsWith("disconnect")).collect(Collectors.toSet()));
    assertEquals(
        Set.of(
            "disconnect leader",
            "disconnect follower",
            "disconnect server leader",
            "disconnect server"),
        contained.stream().filter(w -> w.startsWith("disconnect")).collect(Collectors.toSet()));
  }

  @Test
  void proxiesDisturbTheConnectionsOfEachNodeAndOfAll() {
    Set<String> faults = texts(windows(new FaultSchedule(3, LEASE, 1, Network.PROXIES), 600));

    for (String fault : List.of("disconnect", "no answers", "close connections")) {
      for (String target : List.of("leader", "follower", "server leader")) {
        assertThat(faults).contains(fault + " " + target);
      }
    }
    assertThat(faults).contains("power off server leader");
  }

  @Test
  void theSameSeedGivesTheSameFaults() {
    assertEquals(
        windows(new FaultSchedule(7, LEASE, 3, Network.LOOPBACK), 500),
        windows(new FaultSchedule(7, LEASE, 3, Network.LOOPBACK), 500));
  }

  @Test
  void aWindowDoesNotDependOnPreviousRequests() {
    FaultSchedule schedule = new FaultSchedule(7, LEASE, 3, Network.LOOPBACK);
    Window asked = schedule.window(100);
    windows(schedule, 50);

    assertEquals(asked, schedule.window(100));
  }

  @Test
  void anotherSeedGivesOtherFaults() {
    Set<List<Window>> all = new HashSet<>();
    for (long seed = -50; seed < 50; seed++) {
      all.add(windows(new FaultSchedule(seed, LEASE, 3, Network.LOOPBACK), 12));
    }
    assertEquals(100, all.size());
  }

  /** Otherwise several runs with consecutive seeds repeat the same choices. */
  @Test
  void neighbouringSeedsShareNoChoices() {
    Set<Duration> shared = quietPeriods(7);
    shared.retainAll(quietPeriods(8));
    assertEquals(Set.of(LEASE.multipliedBy(2)), shared); // A long one has a fixed length.
  }

  private static Set<Duration> quietPeriods(long seed) {
    return windows(new FaultSchedule(seed, LEASE, 3, Network.LOOPBACK), 100).stream()
        .map(Window::quiet)
        .collect(Collectors.toSet());
  }

  @Test
  void durationsAreProportionalToTheLease() {
    FaultSchedule once = new FaultSchedule(7, LEASE, 3, Network.LOOPBACK);
    FaultSchedule twice = new FaultSchedule(7, LEASE.multipliedBy(2), 3, Network.LOOPBACK);
    for (int number = 1; number <= 50; number++) {
      Duration expected = once.window(number).quiet().multipliedBy(2);
      Duration found = twice.window(number).quiet();
      assertThat(expected.minus(found).abs().toMillis())
          .as(() -> expected + ", " + found)
          .isLessThanOrEqualTo(1);
    }
  }

  /** Otherwise an adaptive lease would meet only faults that are far shorter, or far longer. */
  @Test
  void faultsFitTheShortestAndTheLongestLeaseInTurn() {
    Duration longest = LEASE.multipliedBy(4);
    FaultSchedule fixed = new FaultSchedule(7, LEASE, 3, Network.LOOPBACK);
    FaultSchedule adaptive = new FaultSchedule(7, LEASE, longest, 3, Network.LOOPBACK);
    for (int number = 1; number <= 50; number++) {
      int factor = number % 2 == 0 ? 4 : 1;
      for (int i = 0; i < fixed.window(number).faults().size(); i++) {
        Duration expected = fixed.window(number).faults().get(i).duration().multipliedBy(factor);
        Duration found = adaptive.window(number).faults().get(i).duration();
        assertThat(expected.minus(found).abs().toMillis())
            .as(() -> expected + ", " + found)
            .isLessThanOrEqualTo(1);
      }
    }
  }

  @Test
  void onlyNodesWithAnAdaptiveLeaseForgetTheirInterruptions() {
    FaultSchedule fixed = new FaultSchedule(7, LEASE, 3, Network.LOOPBACK);
    FaultSchedule adaptive =
        new FaultSchedule(7, LEASE, LEASE.multipliedBy(4), 3, Network.LOOPBACK);

    assertTrue(IntStream.rangeClosed(1, 50).noneMatch(fixed::followsCalmWeek));
    assertEquals(
        List.of(1, 4, 7),
        IntStream.rangeClosed(1, 9).filter(adaptive::followsCalmWeek).boxed().toList());
  }

  @Test
  void calmWeeksMustShortenTheLease() {
    Duration longest = LEASE.multipliedBy(4);
    FaultSchedule adaptive = new FaultSchedule(7, LEASE, longest, 3, Network.LOOPBACK);
    List<Duration> leases = new ArrayList<>(Collections.nCopies(9, longest));
    leases.set(0, LEASE);
    leases.set(1, LEASE); // Does not follow a calm week.
    assertFalse(Torture.ofShortLeases(adaptive, leases).held());

    leases.set(6, LEASE.multipliedBy(2));
    assertTrue(Torture.ofShortLeases(adaptive, leases).held());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aDeckContainsEachFault(int servers) {
    int cards = servers == 1 ? 12 : 14;
    cards += ClusterProcess.CAN_FILL_DISKS ? 1 : 0;
    cards += ClusterProcess.canLimitThreads() ? 2 : 0;
    Set<String> ever = texts(windows(new FaultSchedule(3, LEASE, servers, Network.LOOPBACK), 600));
    Set<String> first =
        texts(windows(new FaultSchedule(3, LEASE, servers, Network.LOOPBACK), cards));

    assertEquals(ever, first);
    assertThat(ever).contains("kill -9 leader", "freeze follower", "power off leader", "power cut");
    assertEquals(servers > 1, ever.contains("kill -9 server"));
    assertEquals(ClusterProcess.CAN_FILL_DISKS, ever.contains("full disk server leader"));
    assertEquals(ClusterProcess.canLimitThreads(), ever.contains("no threads leader"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void simultaneousFaultsAffectDifferentProcesses(int servers) {
    List<Window> windows = windows(new FaultSchedule(3, LEASE, servers, Network.LOOPBACK), 600);
    for (Window window : windows) {
      Set<Target> targets = window.faults().stream().map(Fault::target).collect(Collectors.toSet());
      assertEquals(window.faults().size(), targets.size(), window::text);
      assertFalse(targets.contains(Target.ALL) && targets.size() > 1, window::text);
      assertFalse(
          servers == 1 && targets.stream().filter(Target::isServer).count() > 1, window::text);
    }
    assertThat(windows).anyMatch(window -> window.faults().size() == 2);
    assertNotEquals(2, windows.stream().mapToInt(window -> window.faults().size()).min().orElse(2));
  }

  @Test
  void faultsAreInTheOrderOfTheirEnds() {
    for (Window window : windows(new FaultSchedule(3, LEASE, 3, Network.LOOPBACK), 600)) {
      List<Duration> ends = window.faults().stream().map(Fault::duration).toList();
      assertEquals(ends.stream().sorted().toList(), ends);
    }
  }

  private static List<Window> windows(FaultSchedule schedule, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(schedule::window).toList();
  }

  private static Set<String> texts(List<Window> windows) {
    return windows.stream()
        .flatMap(window -> window.faults().stream())
        .map(Fault::text)
        .collect(Collectors.toSet());
  }
}

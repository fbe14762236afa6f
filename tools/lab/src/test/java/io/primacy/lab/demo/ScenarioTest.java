package io.primacy.lab.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.TestTimeline;
import io.primacy.lab.cluster.Timeline.Action;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The checks of each scenario, with correct and with wrong events. */
class ScenarioTest {

  private static final String COMMANDS = "all operator commands succeeded";
  private static final String NO_GAP = "at most 1.70 s without a leader (two store calls + 200 ms)";

  @Test
  void firstElectionPassesWhenOneNodeLeads() {
    assertEquals(
        List.of(),
        failed(
            Scenario.FIRST_ELECTION,
            new TestTimeline().scenario().candidate("n1", 1, 900).leads("n1", 1, 1000)));
  }

  @Test
  void firstElectionFailsWithTwoLeadersAndWithNone() {
    TestTimeline two = new TestTimeline().scenario().candidate("n1", 1, 900);
    for (int i = 1; i <= 10; i++) {
      two.append(i % 2 == 0 ? "n1" : "n2", i % 2 + 1, i, 1000 + 50L * i);
    }
    assertEquals(List.of("exactly one leader"), failed(Scenario.FIRST_ELECTION, two));
    assertEquals(
        List.of("exactly one leader", "at most 3.20 s without a leader (one lease + 200 ms)"),
        failed(Scenario.FIRST_ELECTION, new TestTimeline().scenario().candidate("n1", 1, 900)));
  }

  @Test
  void powerFailurePassesWhenTheOtherNodeLeadsInTime() {
    assertEquals(List.of(), failed(Scenario.POWER_FAILURE, led().leads("n2", 2, 4000)));
  }

  @Test
  void powerFailureFailsWhenTheNextLeaderIsLate() {
    assertEquals(
        List.of("at most 7.01 s without a leader (the worst case + 200 ms)"),
        failed(Scenario.POWER_FAILURE, led().leads("n2", 2, 1450 + 7100)));
  }

  @Test
  void powerFailureFailsWhenTheTokenDecreases() {
    assertEquals(
        List.of("the other node leads with a higher token"),
        failed(
            Scenario.POWER_FAILURE,
            new TestTimeline().leads("n1", 5, 1000).scenario().leads("n2", 4, 3000)));
  }

  @Test
  void powerFailureFailsWhenTheSameNodeLeads() {
    assertEquals(
        List.of("the other node leads with a higher token"),
        failed(Scenario.POWER_FAILURE, led().leads("n1", 2, 3000)));
  }

  @Test
  void powerFailureFailsWhenAnAppendIsRefused() {
    assertEquals(
        List.of("no append was refused"),
        failed(Scenario.POWER_FAILURE, led().leads("n2", 2, 3000).refused("n1", 1, 11, 3600)));
  }

  @Test
  void restartPassesWhenTheLeaderStaysAndTheNodeIsACandidate() {
    assertEquals(
        List.of(), failed(Scenario.RESTART, led().candidate("n2", 2, 1600).leads("n1", 1, 1500)));
  }

  @Test
  void restartFailsWhenTheNodeLeadsOrIsNotACandidate() {
    assertEquals(
        List.of("the leader and its token did not change", "the node is a candidate again"),
        failed(Scenario.RESTART, led().candidate("n2", 1, 1600).leads("n2", 2, 1700)));
  }

  @Test
  void freezePassesWhenTheLateAppendIsRefused() {
    assertEquals(List.of(), failed(Scenario.FREEZE, frozen().refused("n1", 1, 11, 5000)));
  }

  @Test
  void freezeFailsWithoutALateAppend() {
    assertEquals(
        List.of("the late append with token 1 was refused"), failed(Scenario.FREEZE, frozen()));
  }

  @Test
  void freezeFailsWhenTheLateAppendIsAccepted() {
    TestTimeline careless = frozen().append("n1", 1, 11, 5000).leads("n2", 2, 5050);
    assertEquals(
        List.of(
            "the other node leads with a higher token",
            "the late append with token 1 was refused",
            "no token was accepted after a higher token"),
        failed(Scenario.FREEZE, careless));
  }

  @Test
  void thePrintedLimitIsTheOneThatIsChecked() {
    long lastAppend = 1450;
    assertEquals(List.of(), failed(Scenario.TERMINATE, led().leads("n2", 2, lastAppend + 1700)));
    assertEquals(
        List.of(NO_GAP), failed(Scenario.TERMINATE, led().leads("n2", 2, lastAppend + 1701)));
  }

  @Test
  void terminateFailsWhenItTakesALease() {
    assertEquals(List.of(), failed(Scenario.TERMINATE, led().leads("n2", 2, 1500)));
    assertEquals(
        List.of("at most 1.70 s without a leader (two store calls + 200 ms)"),
        failed(Scenario.TERMINATE, led().leads("n2", 2, 4500)));
  }

  @Test
  void supervisedKillPassesOnlyIfTheSupervisorClosedTheSession() {
    assertEquals(
        List.of(), failedAfterTakeover(killedBefore().sessionClosed("n2", "closed", 7500)));

    List<String> notClosed = List.of("the supervisor closed the leader's session");
    assertEquals(notClosed, failedAfterTakeover(killedBefore()));
    assertEquals(
        notClosed, failedAfterTakeover(killedBefore().sessionClosed("n2", "not-open", 7500)));
    assertEquals(
        notClosed, failedAfterTakeover(killedBefore().sessionClosed("n1", "closed", 7500)));
  }

  private static List<String> failedAfterTakeover(TestTimeline killed) {
    return failed(Scenario.SUPERVISED_KILL, killed.leads("n1", 3, 8500).candidate("n2", 2, 9000));
  }

  @Test
  void supervisedKillFailsWhenTheNextLeaderIsLateOrMissing() {
    assertEquals(
        List.of("faster than without a supervisor", "the node is a candidate again"),
        failed(
            Scenario.SUPERVISED_KILL,
            killedBefore().sessionClosed("n2", "closed", 7500).leads("n1", 3, 11_000)));
    assertEquals(
        List.of(
            "exactly one leader",
            "the other node leads with a higher token",
            "faster than without a supervisor"),
        failed(
            Scenario.SUPERVISED_KILL,
            killedBefore().sessionClosed("n2", "closed", 7500).candidate("n2", 2, 9000)));
  }

  @Test
  void failbackPassesWhenThePreferredNodeLeads() {
    TestTimeline preferred = led().command("n2", "prefer", 0, 1600);
    assertEquals(List.of(), failed(Scenario.FAILBACK, preferred.leads("n2", 2, 1700)));
    assertEquals(
        List.of("the other node leads with a higher token", NO_GAP),
        failed(Scenario.FAILBACK, led().command("n2", "prefer", 0, 1600).leads("n1", 1, 1500)));
  }

  @Test
  void handoverFailsWhenTheCommandIsMissingOrFails() {
    assertEquals(
        List.of(),
        failed(
            Scenario.HANDOVER,
            led()
                .command("n1", "prefer", 0, 1500)
                .command("n2", "handover", 0, 1510)
                .leads("n2", 2, 1600)));
    assertEquals(
        List.of(COMMANDS),
        failed(Scenario.HANDOVER, led().command("n1", "prefer", 0, 1500).leads("n2", 2, 1600)));
    assertEquals(
        List.of(COMMANDS),
        failed(
            Scenario.HANDOVER,
            led()
                .command("n1", "prefer", 0, 1500)
                .command("n2", "handover", 1, 1510)
                .leads("n2", 2, 1600)));
  }

  @Test
  void rollingRestartFailsWithoutTwoRestartsAndWithTwoNewLeaders() {
    assertEquals(
        List.of(), failed(Scenario.ROLLING_RESTART, rolled("n2", "n1").leads("n2", 2, 1500)));
    assertEquals(
        List.of("both nodes are candidates again"),
        failed(Scenario.ROLLING_RESTART, rolled("n2").leads("n2", 2, 1500)));
    assertEquals(
        List.of("the other node leads with a higher token"),
        failed(
            Scenario.ROLLING_RESTART,
            rolled("n2", "n1").leads("n2", 2, 1500).leads("n1", 3, 2000)));
  }

  private static TestTimeline rolled(String... nodes) {
    TestTimeline timeline = led();
    for (String node : nodes) {
      timeline.candidate(node, 2, 1500);
    }
    for (int i = 0; i < 2; i++) {
      timeline
          .command("n2", "drain", 0, 1500)
          .command("n2", "stop-check", 0, 1500)
          .command("n2", "undrain", 0, 1500);
    }
    return timeline;
  }

  private static TestTimeline led() {
    return new TestTimeline().leads("n1", 1, 1000).scenario();
  }

  /* The first kill caused 2.55 s without a leader. The last append is at 7.45 s. */
  private static TestTimeline killedBefore() {
    return new TestTimeline()
        .leads("n1", 1, 1000)
        .process("n1", Action.POWERED_OFF, 1460)
        .leads("n2", 2, 4000)
        .append("n2", 2, 11, 7450)
        .scenario()
        .process("n2", Action.NODE_KILLED, 7460);
  }

  private static TestTimeline frozen() {
    return led().leads("n2", 2, 4000).candidate("n1", 2, 5100);
  }

  private static List<String> failed(Scenario scenario, TestTimeline timeline) {
    ScenarioEvents events = new ScenarioEvents(timeline.before(), timeline.during());
    return scenario.check(events).stream()
        .filter(check -> !check.held())
        .map(Check::claim)
        .toList();
  }
}

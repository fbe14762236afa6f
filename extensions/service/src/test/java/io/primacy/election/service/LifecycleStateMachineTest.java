package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.service.LifecycleStateMachine.Input.Outlook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests the states of an election's work, both exhaustively and in typical sequences. */
class LifecycleStateMachineTest {

  private static final int MOST_TOKENS = 3;
  private static final int MOST_STUCK = 2;

  private record Way(
      LifecycleStateMachine from, LifecycleStateMachine.Input input, LifecycleStateMachine to) {}

  @Test
  void aLeadershipGoesThroughItsStatesInOrder() {
    assertEquals(
        List.of("STANDBY", "ACTIVATING", "ACTIVE", "DRAINING", "PASSIVE", "PASSIVE", "STANDBY"),
        states(
            seen(0, Outlook.MAY_LEAD),
            new LifecycleStateMachine.Input.Elected(1, ""),
            new LifecycleStateMachine.Input.Started(1, ""),
            new LifecycleStateMachine.Input.Asked(1, ""),
            new LifecycleStateMachine.Input.Stopped(1, ""),
            new LifecycleStateMachine.Input.Over(1, ""),
            seen(2, Outlook.MAY_LEAD)));
  }

  @Test
  void aReplacedLeaderDoesNotDrain() {
    assertEquals(
        List.of("ACTIVATING", "ACTIVE", "PASSIVE", "PASSIVE", "STANDBY"),
        states(
            new LifecycleStateMachine.Input.Elected(1, ""),
            new LifecycleStateMachine.Input.Started(1, ""),
            new LifecycleStateMachine.Input.Over(1, ""),
            seen(2, Outlook.MAY_LEAD), // It could not lead: its work has not stopped.
            new LifecycleStateMachine.Input.Stopped(1, "")));
  }

  @Test
  void aLateDrainNoLongerCounts() {
    assertEquals(
        List.of("ACTIVATING", "ACTIVE", "DRAINING", "PASSIVE"),
        states(
            new LifecycleStateMachine.Input.Elected(1, ""),
            new LifecycleStateMachine.Input.Started(1, ""),
            new LifecycleStateMachine.Input.Asked(1, ""),
            new LifecycleStateMachine.Input.Over(1, "")));
  }

  @Test
  void aFailedStartLastsUntilTheBackOffIsSeenToBeOver() {
    assertEquals(
        List.of(
            "ACTIVATING",
            "FAILED",
            "FAILED",
            "FAILED",
            "FAILED",
            "FAILED",
            "FAILED",
            "FAILED",
            "FAILED",
            "STANDBY"),
        states(
            new LifecycleStateMachine.Input.Elected(1, ""),
            new LifecycleStateMachine.Input.StartFailed(1, ""),
            new LifecycleStateMachine.Input.Asked(1, ""),
            seen(1, Outlook.LEADS),
            new LifecycleStateMachine.Input.Stopped(1, ""),
            new LifecycleStateMachine.Input.Over(1, ""),
            seen(2, Outlook.MAY_LEAD), // As it stood when it failed.
            seen(2, Outlook.MAY_LEAD),
            seen(2, Outlook.MAY_NOT_LEAD),
            seen(2, Outlook.MAY_LEAD)));
  }

  @Test
  void aStuckComponentIsReportedUntilItReturns() {
    assertEquals(
        List.of("ACTIVATING", "ACTIVE", "DRAINING", "FAILED", "FAILED", "FAILED", "STANDBY"),
        states(
            new LifecycleStateMachine.Input.Elected(1, ""),
            new LifecycleStateMachine.Input.Started(1, ""),
            new LifecycleStateMachine.Input.Asked(1, ""),
            new LifecycleStateMachine.Input.Stuck(""),
            new LifecycleStateMachine.Input.Stopped(1, ""),
            seen(2, Outlook.MAY_LEAD),
            new LifecycleStateMachine.Input.Freed("")));
  }

  @Test
  void inputsOfEarlierLeadershipsAreIgnored() {
    LifecycleStateMachine second =
        LifecycleStateMachine.INITIAL.on(new LifecycleStateMachine.Input.Elected(2, ""));
    for (LifecycleStateMachine.Input late : ofLeadership(1)) {
      assertEquals(second, second.on(late), late::toString);
    }
    assertEquals(second, second.on(seen(1, Outlook.MAY_LEAD)));
    assertEquals(second, second.on(new LifecycleStateMachine.Input.Elected(1, "")));
  }

  @Test
  void everyReachableTransitionKeepsTheInvariants() {
    Set<Way> ways = walk();
    assertThat(ways.size()).isGreaterThan(1_000);
    for (Way way : ways) {
      LifecycleStateMachine now = way.to();
      if (now.phase() == LifecycleState.Phase.ACTIVE) {
        assertTrue(now.held() && now.started() && !now.ending(), way::toString);
      }
      if (now.phase() == LifecycleState.Phase.DRAINING
          || now.phase() == LifecycleState.Phase.ACTIVATING) {
        assertTrue(now.held(), way::toString);
      }
      if (way.input() instanceof LifecycleStateMachine.Input.Over over
          && over.token() == now.token()) {
        assertFalse(now.held(), way::toString);
      }
      if (way.input() instanceof LifecycleStateMachine.Input.Stopped stopped
          && stopped.token() == now.token()) {
        assertFalse(now.held(), way::toString);
      }
      if (way.to().phase() == LifecycleState.Phase.ACTIVE
          && way.from().phase() != LifecycleState.Phase.ACTIVE) {
        assertTrue(
            way.input() instanceof LifecycleStateMachine.Input.Started && way.from().held(),
            way::toString);
      }
      assertThat(now.token()).as(way::toString).isGreaterThanOrEqualTo(way.from().token());
    }
  }

  @Test
  void theDocumentationNamesEveryTransition() throws IOException {
    Set<String> found =
        walk().stream()
            .filter(way -> way.from().phase() != way.to().phase())
            .map(way -> way.from().phase() + " " + way.to().phase())
            .collect(Collectors.toCollection(TreeSet::new));

    String document = Files.readString(Path.of("..", "..", "docs", "reference", "lifecycle.md"));
    Set<String> told =
        Pattern.compile("^\\| `([A-Z]+)` \\| `([A-Z]+)` \\|", Pattern.MULTILINE)
            .matcher(document)
            .results()
            .map(match -> match.group(1) + " " + match.group(2))
            .collect(Collectors.toCollection(TreeSet::new));
    assertEquals(String.join("\n", found), String.join("\n", told));
  }

  private static Set<Way> walk() {
    Set<Way> ways = new HashSet<>();
    Set<LifecycleStateMachine> known = new HashSet<>(Set.of(LifecycleStateMachine.INITIAL));
    ArrayDeque<LifecycleStateMachine> open = new ArrayDeque<>(known);
    while (!open.isEmpty()) {
      LifecycleStateMachine from = open.remove();
      for (LifecycleStateMachine.Input input : inputs(from)) {
        LifecycleStateMachine to = from.on(input);
        ways.add(new Way(from, input, to));
        if (known.add(to)) {
          open.add(to);
        }
      }
    }
    return ways;
  }

  /*
   * What may happen next. It is not elected before what it led with was told to stop, and that is not
   * before its end was told. Nothing starts while something is stuck, or
   * gets stuck but in a start or an end.
   */
  private static List<LifecycleStateMachine.Input> inputs(LifecycleStateMachine phase) {
    List<LifecycleStateMachine.Input> inputs = new ArrayList<>();
    long token = phase.token();
    if (!phase.held() && !phase.ending() && token < MOST_TOKENS) {
      inputs.add(new LifecycleStateMachine.Input.Elected(token + 1, ""));
    }
    for (long any = Math.max(1, token - 1); any <= token; any++) {
      inputs.addAll(ofLeadership(any));
    }
    if (phase.stuck() > 0) {
      inputs.removeIf(LifecycleStateMachine.Input.Started.class::isInstance);
    }
    if (phase.held() && !phase.ending()) {
      inputs.removeIf(LifecycleStateMachine.Input.Stopped.class::isInstance);
    }
    boolean starting = phase.held() && !phase.started();
    if (phase.stuck() < MOST_STUCK && (starting || phase.ending())) {
      inputs.add(new LifecycleStateMachine.Input.Stuck(""));
    }
    if (phase.stuck() > 0) {
      inputs.add(new LifecycleStateMachine.Input.Freed(""));
    }
    for (Outlook outlook : Outlook.values()) {
      inputs.add(seen(token, outlook));
    }
    return inputs;
  }

  private static List<LifecycleStateMachine.Input> ofLeadership(long token) {
    return List.of(
        new LifecycleStateMachine.Input.Started(token, ""),
        new LifecycleStateMachine.Input.StartFailed(token, ""),
        new LifecycleStateMachine.Input.Asked(token, ""),
        new LifecycleStateMachine.Input.Over(token, ""),
        new LifecycleStateMachine.Input.Stopped(token, ""));
  }

  private static LifecycleStateMachine.Input seen(long token, Outlook outlook) {
    return new LifecycleStateMachine.Input.Seen(token, outlook, "");
  }

  private static List<String> states(LifecycleStateMachine.Input... inputs) {
    List<String> states = new ArrayList<>();
    LifecycleStateMachine phase = LifecycleStateMachine.INITIAL;
    for (LifecycleStateMachine.Input input : inputs) {
      phase = phase.on(input);
      states.add(phase.phase().name());
    }
    return states;
  }
}

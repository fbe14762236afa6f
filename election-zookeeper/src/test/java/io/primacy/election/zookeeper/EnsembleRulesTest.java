package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.zookeeper.EnsembleRules.Action;
import io.primacy.election.zookeeper.EnsembleRules.Step;
import io.primacy.election.zookeeper.ServerAnswer.Connected;
import io.primacy.election.zookeeper.ServerAnswer.Creation;
import io.primacy.election.zookeeper.ServerAnswer.Missing;
import io.primacy.election.zookeeper.ServerAnswer.NamespaceRead;
import io.primacy.election.zookeeper.ServerAnswer.NamespaceWatched;
import io.primacy.election.zookeeper.ServerAnswer.Role;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which servers a node uses, for every order in which their answers can arrive. */
final class EnsembleRulesTest {

  private static final List<String> ANSWERS =
      List.of(
          "new",
          "new-only",
          "resumed",
          "MEMBER",
          "UNKNOWN",
          "STANDALONE",
          "read-1",
          "read-2",
          "read-none",
          "watched-1",
          "watched-2",
          "watched-none",
          "timeout",
          "denied",
          "lost");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          new                           | START_SURVEY_TIMER ASK_SERVER
          new-only                      | ACCEPT ASK_SERVER
          new MEMBER read-none          | ACCEPT
          new STANDALONE                | REFUSE_STANDALONE
          new timeout read-1 STANDALONE | REFUSE_STANDALONE
          new UNKNOWN                   | READ_NAMESPACE ASK_SERVER_LATER
          new UNKNOWN read-1 UNKNOWN    | WARN_UNKNOWN_ROLE ASK_SERVER_LATER
          """)
  void aStartingNodeChoosesServersAsInTheTable(String answers, String actions) {
    requireLastActions(answers, actions);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          new MEMBER read-1                                        | ACCEPT
          new MEMBER denied                                        | ACCEPT
          new MEMBER read-2                                        | REFUSE_OTHER_NAMESPACE
          new-only MEMBER read-none                                | REFUSE_OTHER_NAMESPACE
          watched-none new MEMBER read-2                           | ACCEPT
          new STANDALONE                                           | REFUSE_STANDALONE
          new STANDALONE new MEMBER read-1                         | ACCEPT
          new STANDALONE new MEMBER read-2                         | REFUSE_OTHER_NAMESPACE
          resumed                                                  | ACCEPT ASK_SERVER
          resumed STANDALONE                                       | REFUSE_STANDALONE
          resumed watched-2 STANDALONE new MEMBER read-1           | INVALIDATE_VERSIONS ACCEPT
          resumed watched-2 STANDALONE new MEMBER read-2           | REFUSE_OTHER_NAMESPACE
          """)
  void aNodeThatHasUsedAnEnsembleChoosesServersAsInTheTable(String answers, String actions) {
    requireLastActions("new MEMBER read-1 watched-1 " + answers, actions);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          new timeout read-2 | INVALIDATE_VERSIONS ACCEPT
          new MEMBER read-2  | INVALIDATE_VERSIONS ACCEPT
          new STANDALONE     | REFUSE_STANDALONE
          """)
  void aNodeWhoseServerTurnedOutToBeStandaloneChoosesServersAsInTheTable(
      String answers, String actions) {
    requireLastActions("new timeout read-1 watched-1 STANDALONE " + answers, actions);
  }

  /* Extends each sequence by each possible answer, until that leads to no new situation. */
  @Test
  void everySequenceOfAnswersKeepsTheRules() {
    Set<List<Object>> visited = new HashSet<>();
    Set<Action> taken = EnumSet.noneOf(Action.class);
    Deque<String> sequences = new ArrayDeque<>(List.of("new", "new-only"));
    while (!sequences.isEmpty()) {
      String sequence = sequences.remove();
      Node node = new Node(sequence);
      taken.addAll(node.actions);
      if (visited.add(node.situation())) {
        ANSWERS.stream()
            .filter(word -> node.canReceive(answer(word)))
            .forEach(word -> sequences.add(sequence + " " + word));
      }
    }

    assertThat(taken).containsExactly(Action.values());
  }

  private static void requireLastActions(String answers, String actions) {
    assertThat(new Node(answers).actions).map(Action::name).containsExactly(actions.split(" "));
  }

  private static ServerAnswer answer(String word) {
    return switch (word) {
      case "new" -> new Connected(true, true);
      case "new-only" -> new Connected(true, false);
      case "resumed" -> new Connected(false, true);
      case "read-1", "read-2", "read-none" -> new NamespaceRead(znode(word));
      case "watched-1", "watched-2", "watched-none" -> new NamespaceWatched(znode(word));
      case "timeout" -> Missing.SURVEY_TIMED_OUT;
      case "denied" -> Missing.NO_READ_PERMISSION;
      case "lost" -> Missing.DISCONNECTED;
      default -> Role.valueOf(word);
    };
  }

  private static Optional<Creation> znode(String word) {
    return word.endsWith("none")
        ? Optional.empty()
        : Optional.of(new Creation(word.endsWith("1") ? 1 : 2, 0));
  }

  /** Plays a sequence, and checks each step against its own record of the answers and actions. */
  private static final class Node {

    private final String sequence;
    private final Set<Action> unanswered = EnumSet.noneOf(Action.class);
    private EnsembleState state = EnsembleState.INITIAL;
    private List<Action> actions = List.of();
    private Role role = Role.UNKNOWN;
    private boolean isOpen;
    private boolean isInUse;
    private boolean usedMember;
    private boolean usedStandalone;
    private boolean hasDoubtfulVersions;
    private Optional<Creation> ownZnode = Optional.empty(); // If a member was the last to show it.

    Node(String sequence) {
      this.sequence = sequence;
      List.of(sequence.split(" ")).forEach(word -> receive(answer(word)));
    }

    List<Object> situation() {
      return List.of(
          state,
          unanswered,
          role,
          isOpen,
          isInUse,
          usedMember,
          usedStandalone,
          hasDoubtfulVersions,
          ownZnode);
    }

    boolean canReceive(ServerAnswer answer) {
      return questionFor(answer).map(unanswered::contains).orElse(true);
    }

    private static Optional<Action> questionFor(ServerAnswer answer) {
      if (answer instanceof Role) {
        return Optional.of(Action.ASK_SERVER);
      }
      if (answer instanceof NamespaceRead || answer == Missing.NO_READ_PERMISSION) {
        return Optional.of(Action.READ_NAMESPACE);
      }
      return answer == Missing.SURVEY_TIMED_OUT
          ? Optional.of(Action.START_SURVEY_TIMER)
          : Optional.empty();
    }

    private void receive(ServerAnswer answer) {
      require(canReceive(answer), "each answer was asked for");
      questionFor(answer).ifPresent(unanswered::remove);
      Step step = EnsembleRules.next(state, answer);
      actions = step.actions();
      if (isOpen || answer instanceof Connected) {
        state = step.state();
        note(answer);
        checkDecision(answer);
        actions.forEach(this::perform);
        checkProgress();
      } else {
        require(actions.isEmpty() && step.state().equals(state), "a late answer has no effect");
      }
    }

    private void note(ServerAnswer answer) {
      isOpen = answer != Missing.DISCONNECTED;
      if (answer instanceof Connected) {
        unanswered.clear();
        role = Role.UNKNOWN;
        isInUse = false;
      } else if (answer instanceof Role found) {
        role = found;
        noteUse();
      } else if (answer instanceof NamespaceWatched watched && isInUse) {
        ownZnode = role == Role.MEMBER ? watched.found() : Optional.empty();
      }
    }

    private void noteUse() {
      if (isInUse) {
        usedMember |= role == Role.MEMBER;
        usedStandalone |= role == Role.STANDALONE;
        hasDoubtfulVersions = role != Role.MEMBER;
      }
    }

    private void checkDecision(ServerAnswer answer) {
      boolean accepts = actions.contains(Action.ACCEPT);
      require(
          actions.contains(Action.REFUSE_STANDALONE) == (role == Role.STANDALONE),
          "exactly the standalone servers are refused");
      require(
          actions.contains(Action.INVALIDATE_VERSIONS) == (accepts && hasDoubtfulVersions),
          "only a member's versions stay valid on the next server");
      require(!(accepts && isInUse), "a connection is accepted once");
      if (answer instanceof Connected connected) {
        require(connected.isNewSession() || accepts, "an existing session does not wait");
        require(
            !(connected.isNewSession() && accepts)
                || (!connected.hasMultipleServers() && ownZnode.isEmpty()),
            "a new session waits if there is anything to check");
      } else if (answer instanceof NamespaceRead read) {
        require(
            ownZnode.isEmpty() || accepts == ownZnode.equals(read.found()),
            "a server is accepted exactly if it has the ensemble's znode");
        require(
            accepts || role != Role.MEMBER || usedMember || !usedStandalone,
            "a standalone server's znode does not rule out the ensemble");
      } else if (answer != Missing.NO_READ_PERMISSION) {
        require(!accepts, "only answers on the event thread accept a connection");
      }
      if (answer instanceof NamespaceWatched || answer == Missing.DISCONNECTED) {
        require(actions.isEmpty(), "a session's events cause no action");
      }
    }

    private void perform(Action action) {
      switch (action) {
        case ASK_SERVER, ASK_SERVER_LATER -> ask(Action.ASK_SERVER);
        case START_SURVEY_TIMER, READ_NAMESPACE -> ask(action);
        case REFUSE_STANDALONE, REFUSE_OTHER_NAMESPACE -> isOpen = false;
        case ACCEPT -> {
          isInUse = true;
          noteUse();
        }
        case INVALIDATE_VERSIONS -> require(!isInUse, "versions are invalidated before any use");
        case WARN_UNKNOWN_ROLE -> require(role == Role.UNKNOWN, "the warning is true");
      }
    }

    private void ask(Action question) {
      require(unanswered.add(question), "requests do not pile up");
    }

    private void checkProgress() {
      require(
          state.mayBeAheadOfEnsemble() == (usedMember && usedStandalone),
          "only a process that has used both kinds of server can be ahead");
      if (isOpen) {
        require(
            isInUse || awaitsAny(Action.START_SURVEY_TIMER, Action.READ_NAMESPACE),
            "no connection waits for ever");
        require(
            role == Role.MEMBER || awaitsAny(Action.ASK_SERVER),
            "a doubtful server is checked again");
      }
    }

    private boolean awaitsAny(Action... questions) {
      return !Collections.disjoint(unanswered, List.of(questions));
    }

    private void require(boolean holds, String rule) {
      if (!holds) {
        throw new AssertionError(
            "Expected that %s, but '%s' leads to %s".formatted(rule, sequence, actions));
      }
    }
  }
}

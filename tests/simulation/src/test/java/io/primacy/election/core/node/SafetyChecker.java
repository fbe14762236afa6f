package io.primacy.election.core.node;

import io.primacy.election.ElectionView;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.Leadership;
import io.primacy.election.core.node.SimulatedNode.SimulatedContender;
import io.primacy.election.tck.sim.SeededScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Checks the safety properties of docs/internals/testing.md while the simulation runs. */
final class SafetyChecker {

  private static final int KEPT_NOTES = 100;

  private final SeededScheduler scheduler;
  private final boolean keepNotes;
  private final ArrayDeque<String> notes = new ArrayDeque<>();
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final Map<String, Long> highestToken = new HashMap<>();
  private final Map<String, Set<Long>> granted = new HashMap<>();
  private final Map<String, Set<Long>> believed = new HashMap<>();
  private final Map<String, SimulatedContender> currentLeaders = new HashMap<>();
  private final Map<String, Long> leaders = new HashMap<>();
  private final Map<String, Long> highestIssued = new HashMap<>();
  private final Map<String, Long> overwrittenAt = new HashMap<>();
  private String violation;
  private boolean operatorDeletes;
  private boolean wiped;
  private final Set<String> tokensRestarted = new HashSet<>();
  long grants;

  SafetyChecker(SeededScheduler scheduler, boolean keepNotes) {
    this.scheduler = scheduler;
    this.keepNotes = keepNotes;
  }

  void watch(SimulatedNode node) {
    nodes.add(node);
  }

  String violation() {
    return violation;
  }

  long highestToken(String election) {
    return highestToken.getOrDefault(election, 0L);
  }

  Iterable<String> notes() {
    return notes;
  }

  void note(Supplier<String> text) {
    if (keepNotes) {
      notes.add(String.format("%10.3f ms  %s", scheduler.now() / 1e6, text.get()));
      if (notes.size() > KEPT_NOTES) {
        notes.remove();
      }
    }
  }

  /** From now on, two nodes may briefly lead at once. Tokens must still increase. */
  void operatorDeletes() {
    operatorDeletes = true;
  }

  /** The store was replaced. Its tokens are compared only with each other and with the ledger. */
  void storeWiped() {
    wiped = true;
    granted.clear();
    believed.clear();
    highestToken.clear();
    leaders.clear();
    tokensRestarted.clear();
  }

  /**
   * An operator deletes the record of an election. In a wiped store, a floor can have raised its
   * epoch above all versions. Then only the resource knows the highest token, and tokens can
   * repeat, see docs/adr/0003.
   */
  void electionDeleted(String election, long epoch, long versions) {
    if (wiped && Math.max(epoch, highestToken.getOrDefault(election, 0L)) > versions) {
      note(() -> "tokens of " + election + " begin anew: " + epoch + " was above " + versions);
      tokensRestarted.add(election);
    }
  }

  /**
   * An old copy replaces a record with this epoch. Its leader may not have begun yet, and a node
   * that never saw the epoch does not wait for it. So it may begin after its successor, until it
   * notices the change.
   */
  void writtenBack(String election, long epoch) {
    note(() -> "somebody writes back an old record of " + election + " over epoch " + epoch);
    overwrittenAt.put(election + " " + epoch, scheduler.now());
  }

  private boolean wasJustOverwritten(String election, long token) {
    Long at = overwrittenAt.get(election + " " + token);
    return at != null && scheduler.now() - at <= Simulation.LEASE;
  }

  /** S21: a write that names a new leader has a higher token than all such writes before it. */
  void issued(String election, long token) {
    long highest = highestIssued.getOrDefault(election, 0L);
    if (token <= highest && !overwrittenAt.isEmpty()) {
      fail("S21: token " + token + " of " + election + " is issued after " + highest);
    }
    highestIssued.put(election, token);
  }

  /** An operator command may fail while there are faults. */
  ElectionView tolerate(Throwable failure) {
    note(() -> "an operation failed: " + failure.getMessage());
    return null;
  }

  /** An operator command must succeed after the faults have ended. */
  ElectionView failOn(Throwable failure) {
    fail("L11: an operation failed: " + failure.getMessage());
    return null;
  }

  /** S14: if a handover is reported as done, its target has become the leader. */
  void handover(String election, String target, CompletionStage<HandoverOutcome> outcome) {
    long before = highestToken.getOrDefault(election, 0L);
    outcome.whenComplete((how, failure) -> {
      note(() -> "the handover of " + election + " to " + target + ": " + how);
      boolean led =
          leaders.entrySet().stream()
              .filter(entry -> target.isEmpty() || entry.getKey().equals(election + target))
              .filter(entry -> entry.getKey().startsWith(election))
              .anyMatch(entry -> entry.getValue() > before);
      if (how != null && how.isDone() && !led && !tokensRestarted.contains(election)) {
        fail("S14: " + target + " did not begin to lead " + election + " though: " + how);
      }
    });
  }

  void granted(SimulatedContender contender, Leadership leadership) {
    long token = leadership.token().value();
    note(() -> contender + " leads with " + token);
    grants++;
    expect(contender.current == null, "S7", contender, "granted twice without revoked");
    expect(token > contender.lastToken, "S4", contender, "token " + token + " is not fresh");
    expect(
        granted.computeIfAbsent(contender.election, e -> new HashSet<>()).add(token)
            || tokensRestarted.contains(contender.election),
        "S1",
        contender,
        "token " + token + " was granted before");
    expect(
        token > contender.floor,
        "S20",
        contender,
        "token " + token + " though it was told of " + contender.floor);
    expect(leadership.election().equals(contender.election), "S11", contender, "not its election");
    checkNoWorkIsAwaited(contender);
    contender.current = leadership;
    contender.lastToken = token;
    check();
  }

  /** S22: after a planned end, the next work starts only once the former work has ended. */
  private void checkNoWorkIsAwaited(SimulatedContender next) {
    for (SimulatedNode node : nodes) {
      SimulatedContender former = node.contenders.get(next.election);
      if (former != null && former.hasStuckWork() && !operatorDeletes && !wiped) {
        expect(
            !former.lateWork.mustBeAwaited(), "S22", next, "starts beside the work of " + former);
      }
    }
  }

  void revoked(SimulatedContender contender, Leadership leadership, EndReason reason) {
    note(() -> contender + " is told that " + leadership.token() + " ends: " + reason);
    expect(leadership.equals(contender.current), "S7", contender, "revoked what was not granted");
    expect(
        reason.isOrderly() || !leadership.isHeld(),
        "S5",
        contender,
        "told too early that it ended");
    contender.current = null;
    check();
  }

  /** At most one running process believes that it leads each election, with the highest token. */
  void check() {
    currentLeaders.clear();
    for (SimulatedNode node : nodes) {
      if (!node.machine.isRunning()) {
        continue;
      }
      for (SimulatedContender contender : node.contenders.values()) {
        checkView(contender);
        Optional<Leadership> held = contender.leadership();
        held.ifPresent(leadership -> checkLeader(contender, leadership.token().value()));
      }
    }
  }

  /* S9: the views of one process never go back to an earlier leadership. */
  @SuppressWarnings("ReferenceEquality") // The same view again is the usual case, and cheap to see.
  private void checkView(SimulatedContender contender) {
    ElectionView view = contender.handle.view().orElse(null);
    if (view == null || view == contender.lastView) {
      return;
    }
    long token = view.token().map(FencingToken::value).orElse(0L);
    expect(
        token >= contender.lastShown || operatorDeletes,
        "S9",
        contender,
        "is shown token " + token + " after " + contender.lastShown);
    contender.lastView = view;
    contender.lastShown = token;
  }

  private void checkLeader(SimulatedContender contender, long token) {
    SimulatedContender other = currentLeaders.put(contender.election, contender);
    if (other != null && !operatorDeletes) {
      fail("S2: " + contender + ": believes that it leads, as does " + other);
    }
    leaders.merge(contender.election + contender.node(), token, Math::max);
    expect(!contender.withdrawn, "S8", contender, "leads after it was out");
    expect(
        !contender.confirmedIneligible,
        "S10",
        contender,
        "leads though it is recorded as not eligible");
    if (believed.computeIfAbsent(contender.election, e -> new HashSet<>()).add(token)) {
      long highest = highestToken.getOrDefault(contender.election, 0L);
      expect(
          token > highest
              || tokensRestarted.contains(contender.election)
              || wasJustOverwritten(contender.election, token),
          "S3",
          contender,
          "token " + token + " after " + highest);
      highestToken.put(contender.election, Math.max(token, highest));
    }
  }

  void fail(String what) {
    if (violation == null) {
      violation = what;
      note(() -> "VIOLATION " + what);
    }
  }

  private void expect(
      boolean holds, String property, SimulatedContender contender, String otherwise) {
    if (!holds) {
      fail(property + ": " + contender + ": " + otherwise);
    }
  }
}

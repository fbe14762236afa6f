package io.primacy.election.core.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import io.primacy.election.Actor;
import io.primacy.election.Directives;
import io.primacy.election.Directives.Directive;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.Timing;
import io.primacy.election.core.election.ElectionState.LeadershipState;
import io.primacy.election.core.election.ElectionState.LeadershipState.Phase;
import io.primacy.election.core.election.HandoverRules.Handover;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Candidate;
import io.primacy.election.core.record.ElectionRecord.Cause;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.HandoverRequest;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.core.session.Self;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Checks the decisions about a requested handover in all small worlds: each kind of request, the
 * records that can follow it, and each sign of life of the next leader. This class states a second
 * time, independently of the rules, which decisions are allowed.
 */
class HandoverRulesTest {

  private static final long REQUESTED = 10_000_000_000L;
  private static final long NOW = REQUESTED + 2_000_000; // Later than a short lease.
  private static final long LEASE = 200;
  private static final long WALL = 1_000;
  private static final String I = "n1";
  private static final String OTHER = "n2";
  private static final String THIRD = "n3";
  private static final Actor OPERATOR = new Actor("somebody", "a reason");
  private static final Timing TIMING = Timing.ofLease(Duration.ofMillis(LEASE));

  /** When the other nodes last renewed their sessions. */
  private static final List<Long> SIGNS = List.of(REQUESTED - 1, REQUESTED + 1, 0L);

  private record World(Handover handover, ElectionState state, long lastSign) {}

  private static final List<World> WORLDS = worlds();

  private static HandoverRules rules(long lastSign) {
    SessionRecord session = new SessionRecord(3, 2, "r", 1, LEASE, true);
    Peer peer = new Peer(true, 7, Optional.of(session), lastSign, lastSign, 3, lastSign, false);
    return new HandoverRules(
        new ElectionRules(
            TIMING,
            Safety.CHECKS,
            node -> peer,
            Optional.of(new Self(I, 5, 5, 0, LEASE)),
            false,
            NOW,
            WALL));
  }

  @Test
  void everyDecisionInASmallWorldIsAllowed() {
    Set<HandoverOutcome> outcomes = EnumSet.noneOf(HandoverOutcome.class);
    int started = 0;
    for (World world : WORLDS) {
      Handover after = rules(world.lastSign()).next(world.handover(), world.state());
      judge(world, after);
      if (after instanceof Handover.Ended ended) {
        outcomes.add(ended.outcome());
      } else if (after instanceof Handover.Stopping
          && world.handover() instanceof Handover.Waiting) {
        started++;
      }
    }
    assertThat(started).as("no handover began").isGreaterThan(0);
    // Another handover is refused before the rules are asked.
    assertEquals(EnumSet.complementOf(EnumSet.of(HandoverOutcome.ANOTHER_HANDOVER)), outcomes);
  }

  @Test
  void theCheckDetectsRulesThatIgnoreAnInput() {
    UnaryOperator<World> signOfLife =
        world -> new World(world.handover(), world.state(), REQUESTED + 1);
    UnaryOperator<World> pause =
        world -> changed(world, record -> record.with(draft -> draft.directives = none()));
    UnaryOperator<World> confirmation = world -> changed(world, ElectionRecord::confirmed);
    UnaryOperator<World> limit =
        world -> new World(withoutLimit(world.handover()), world.state(), world.lastSign());
    Map<String, UnaryOperator<World>> ignored =
        Map.of(
            "that the next leader may be dead", signOfLife,
            "what an operator has paused or drained", pause,
            "that the next leader has not confirmed", confirmation,
            "that the time is over", limit);
    ignored.forEach((what, change) ->
        assertThrows(
            AssertionError.class,
            () ->
                WORLDS.forEach(world -> {
                  World wrong = change.apply(world);
                  judge(world, rules(wrong.lastSign()).next(wrong.handover(), wrong.state()));
                }),
            what));
  }

  private static Directives none() {
    return ElectionRecord.EMPTY.directives();
  }

  private static World changed(World world, UnaryOperator<ElectionRecord> change) {
    ElectionState state = world.state().with(draft -> draft.record = draft.record.map(change));
    return new World(world.handover(), state, world.lastSign());
  }

  private static Handover withoutLimit(Handover handover) {
    long later = NOW + 1;
    if (handover instanceof Handover.Waiting w) {
      return new Handover.Waiting(
          w.request(), w.requestedAt(), later, w.recordIsFresh(), w.obstacle());
    }
    return handover instanceof Handover.Stopping s
        ? new Handover.Stopping(s.request(), s.target(), s.epoch(), s.oldLeader(), later, s.late())
        : handover;
  }

  // ---- Which decisions are allowed

  private static void judge(World world, Handover after) {
    boolean reportsHeldUp =
        after instanceof Handover.Ended ended && ended.outcome() == HandoverOutcome.HELD_UP;
    require(reportsHeldUp == world.state().isHeldUp(), "misreports late work", world, after);
    if (world.handover() instanceof Handover.Waiting waiting) {
      judgeStart(world, waiting, after);
    } else {
      judgeEnd(world, after);
    }
  }

  private static void judgeStart(World world, Handover.Waiting before, Handover after) {
    ElectionState state = world.state();
    if (after instanceof Handover.Waiting) {
      require(before.until() - NOW > 0, "waits too long", world, after);
    } else if (after instanceof Handover.Stopping stopping) {
      ElectionRecord record = state.record().orElseThrow();
      Optional<Candidate> next = stopping.target().flatMap(record::candidate);
      require(state.leadership().phase() == Phase.LEADING, "does not lead", world, after);
      require(next.isPresent() && !next.get().node().equals(I), "has no target", world, after);
      require(next.get().eligible(), "hands over to an ineligible node", world, after);
      require(world.lastSign() > REQUESTED, "hands over to a dead node", world, after);
      require(record.directives().all().isEmpty(), "ignores an operator", world, after);
      require(
          before.request().target().isEmpty()
              || before.request().target().equals(stopping.target()),
          "hands over to another node",
          world,
          after);
      require(stopping.epoch() == record.epoch(), "mistakes the epoch", world, after);
    } else if (after instanceof Handover.Ended ended) {
      require(!ended.outcome().isDone(), "has done nothing yet", world, after);
      boolean mayRenew =
          ended.outcome() == HandoverOutcome.TARGET_NOT_ALIVE
              || ended.outcome() == HandoverOutcome.NOBODY_ELSE;
      require(!mayRenew || before.until() - NOW <= 0, "gives up early", world, after);
      boolean mayBeOutdated =
          ended.outcome() == HandoverOutcome.TARGET_UNKNOWN
              || ended.outcome() == HandoverOutcome.TARGET_NOT_ELIGIBLE;
      require(
          !mayBeOutdated || before.recordIsFresh() || before.until() - NOW <= 0,
          "trusts an old record",
          world,
          after);
    }
  }

  private static void judgeEnd(World world, Handover after) {
    Optional<ElectionRecord> record = world.state().record();
    Optional<Holder> holder = record.flatMap(ElectionRecord::holder);
    Optional<String> target = world.handover().request().target();
    boolean transferred =
        holder.isPresent()
            && !holder.get().node().equals(I)
            && target.map(holder.get().node()::equals).orElse(true)
            && record.get().lastTransition().orElseThrow().cause().word().equals(Cause.HANDOVER);
    boolean done = transferred && holder.get().confirmed();
    boolean reported = after instanceof Handover.Ended ended && ended.outcome().isDone();
    require(done == reported, "reports a wrong result", world, after);
    boolean over =
        world.handover() instanceof Handover.Stopping stopping && stopping.until() - NOW <= 0;
    require(!over || after instanceof Handover.Ended, "never ends", world, after);
    require(
        !(after instanceof Handover.Named) || transferred || isNamed(world),
        "was not named",
        world,
        after);
  }

  private static boolean isNamed(World world) {
    return world.handover() instanceof Handover.Named;
  }

  private static void require(boolean holds, String what, World world, Handover after) {
    if (!holds) {
      fail(what + ": " + after + "\n  after " + world);
    }
  }

  // ---- All small worlds

  private static List<World> worlds() {
    List<World> all = new ArrayList<>();
    for (HandoverRequest request : requests()) {
      for (ElectionState state : states(request)) {
        for (long lastSign : SIGNS) {
          for (Handover handover : handovers(request)) {
            all.add(new World(handover, state, lastSign));
          }
        }
      }
    }
    return all;
  }

  private static List<HandoverRequest> requests() {
    List<HandoverRequest> all = new ArrayList<>();
    for (Optional<Actor> by : List.of(Optional.<Actor>empty(), Optional.of(OPERATOR))) {
      String id = by.isPresent() ? "r" : "";
      for (String target : List.of(I, OTHER, "unknown")) {
        all.add(request(id, HandoverRequest.Kind.HANDOVER, Optional.of(target), by));
      }
      all.add(request(id, HandoverRequest.Kind.STEP_DOWN, Optional.empty(), by));
      all.add(request(id, HandoverRequest.Kind.WITHDRAW, Optional.empty(), by));
    }
    return all;
  }

  private static HandoverRequest request(
      String id, HandoverRequest.Kind kind, Optional<String> target, Optional<Actor> by) {
    return new HandoverRequest(id, kind, target, 0, by, 0);
  }

  private static List<Handover> handovers(HandoverRequest request) {
    List<Handover> all = new ArrayList<>();
    for (long until : new long[] {NOW, NOW + 1}) {
      for (boolean either : new boolean[] {false, true}) {
        all.add(new Handover.Waiting(request, REQUESTED, until, either, Optional.empty()));
        all.add(
            new Handover.Waiting(
                request, REQUESTED, until, either, Optional.of(HandoverOutcome.TARGET_NOT_ALIVE)));
        Optional<String> target = request.target().or(() -> Optional.of(OTHER));
        Handover.Stopping stopping = new Handover.Stopping(request, target, 1, I, until, either);
        all.add(stopping);
        all.add(new Handover.Named(stopping));
      }
    }
    return all;
  }

  private static List<ElectionState> states(HandoverRequest request) {
    List<ElectionState> all = new ArrayList<>(List.of(state(Optional.empty(), Phase.NONE)));
    Candidate me = candidate(I, 5, true);
    for (boolean eligible : new boolean[] {false, true}) {
      for (String node : List.of(OTHER, THIRD)) {
        Candidate other = candidate(node, 3, eligible);
        ElectionRecord leading =
            ElectionRecord.EMPTY
                .withCandidate(me)
                .withCandidate(other)
                .claimedBy(me, 1, cause(Cause.CLAIM));
        ElectionRecord asked = leading.withRequest(request);
        Directive pause = Directive.pause(Optional.empty(), Duration.ofMinutes(1), OPERATOR, WALL);
        List<ElectionRecord> before =
            List.of(
                leading,
                asked,
                asked.withDirective(pause),
                asked.withDirective(Directive.drain(node, OPERATOR, 0)));
        for (ElectionRecord record : before) {
          all.add(state(Optional.of(record), Phase.LEADING));
          all.add(state(Optional.of(record), Phase.STOPPING));
          all.add(state(Optional.of(record), Phase.HELD_UP));
        }
        ElectionRecord transferred =
            leading.transferredTo(other, 2, cause(Cause.HANDOVER), HandoverOutcome.HANDED_OVER);
        List<ElectionRecord> after =
            List.of(
                transferred,
                transferred.confirmed(),
                // The target could not lead its epoch, and has taken a new one.
                transferred.claimedBy(other, 3, cause(Cause.TRANSFER)),
                leading.claimedBy(other, 2, cause(Cause.CLAIM)),
                leading.claimedBy(me, 2, cause(Cause.HANDOVER)),
                leading.released(cause(Cause.RELEASE)));
        after.forEach(record -> all.add(state(Optional.of(record), Phase.NONE)));
      }
    }
    return all;
  }

  private static ElectionState state(Optional<ElectionRecord> record, Phase phase) {
    return ElectionState.INITIAL.with(draft -> {
      draft.seen = true;
      draft.version = 40;
      draft.record = record;
      draft.leadership =
          phase == Phase.NONE ? LeadershipState.NONE : new LeadershipState(phase, 1, 5, 0);
    });
  }

  private static Cause cause(String word) {
    return new Cause(word, Optional.empty(), 0);
  }

  private static Candidate candidate(String node, long incarnation, boolean eligible) {
    return new Candidate(node, incarnation, 1, 0, eligible, incarnation, Map.of());
  }
}

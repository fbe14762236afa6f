package io.primacy.election.core.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import io.primacy.election.Candidacy;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Timing;
import io.primacy.election.core.election.ElectionRules.Decision;
import io.primacy.election.core.election.ElectionState.LeadershipState.Phase;
import io.primacy.election.core.node.Mutations;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Candidate;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.core.session.Self;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the decisions in all small worlds: two nodes, epochs up to 2, each kind of session record,
 * seen just now or long ago. This class states a second time, independently of the rules, which
 * decisions are allowed.
 *
 * <p>By default, each world meets one in 17 election states, a different part in each world, and
 * all states in which a failback is possible, because these are few. {@code -Dwalk.every=1} checks
 * all 137 million combinations.
 */
class ElectionRulesTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofMillis(SmallWorlds.LEASE));

  /** A prime number, so that the sample does not follow the nested loops that create the states. */
  private static final int EVERY = Integer.getInteger("walk.every", 17);

  private static final List<ElectionState> STATES = SmallWorlds.states();
  private static final BitSet MAY_FAIL_BACK = new BitSet();

  static {
    for (int i = 0; i < STATES.size(); i++) {
      MAY_FAIL_BACK.set(i, mayFailBack(STATES.get(i)));
    }
  }

  private int worlds;
  private long decisions;
  private long leaderChanges;
  private long givenWay;

  @Test
  @Tag("slow")
  void everyDecisionInASmallWorldIsAllowed() {
    walk(Safety.CHECKS);
    assertThat(decisions)
        .as(() -> "only " + decisions + " decisions were seen")
        .isGreaterThan(1_000_000);
    assertThat(leaderChanges)
        .as(() -> "only " + leaderChanges + " changes of leader")
        .isGreaterThan(1_000);
    assertThat(givenWay).as(() -> "only " + givenWay + " failbacks").isGreaterThan(40);
    System.out.println(
        "walk: "
            + decisions
            + " decisions, "
            + leaderChanges
            + " of them change the leader, "
            + givenWay
            + " give way");
  }

  @Test
  @Tag("slow")
  void theSearchDetectsEachMutatedSafetyCheck() {
    List<Safety> wrong =
        List.of(
            new Mutations.AbsentIsGone(),
            new Mutations.EarlierIsGone(),
            new Mutations.OpenIsGone(),
            new Mutations.NoPatience(),
            new Mutations.TokenReused(),
            new Mutations.SpentIsForgotten(),
            new Mutations.LeadsBelowFloor(),
            new Mutations.NamesBelowFloor());
    for (Safety proof : wrong) {
      assertThrows(AssertionError.class, () -> walk(proof), proof.getClass().getName());
    }
  }

  private void walk(Safety proof) {
    SmallWorlds.peers(peer ->
        SmallWorlds.selves(self -> {
          for (boolean closing : new boolean[] {false, true}) {
            ElectionRules rules =
                new ElectionRules(
                    TIMING, proof, n -> peer, self, closing, SmallWorlds.NOW, SmallWorlds.WALL);
            worlds++;
            for (int i = 0; i < STATES.size(); i++) {
              if ((i + worlds) % EVERY == 0 || MAY_FAIL_BACK.get(i)) {
                checker(rules, STATES.get(i), peer);
              }
            }
          }
        }));
  }

  private void checker(ElectionRules rules, ElectionState state, Peer peer) {
    decisions++;
    Decision decision = rules.next(state);
    if (decision instanceof Decision.Lead grant) {
      require(mayBegin(rules, state, grant.epoch()), "grants", rules, state, decision);
    } else if (decision instanceof Decision.Write write) {
      judgeWrite(rules, state, peer, write);
    } else if (decision instanceof Decision.CloseSession fence) {
      judgeFence(rules, state, peer, fence);
    } else if (decision instanceof Decision.Wait) {
      require(!state.isLeader() || stillLeads(rules, state), "rests", rules, state, decision);
    } else if (decision instanceof Decision.Stop) {
      require(state.leadership().phase() == Phase.LEADING, "drains", rules, state, decision);
    } else if (decision instanceof Decision.Continue note) {
      judgeNote(rules, state, peer, note);
    } else if (decision instanceof Decision.End) {
      require(state.isLeader() && !stillLeads(rules, state), "ends", rules, state, decision);
    }
  }

  private static boolean mayFailBack(ElectionState state) {
    return state.isLeader()
        && state
            .record()
            .filter(record -> record.namesAsLeader(SmallWorlds.I, 5))
            .filter(record -> record.directives().isPreferred(SmallWorlds.OTHER))
            .isPresent();
  }

  private static boolean mayBegin(ElectionRules rules, ElectionState state, long epoch) {
    return !state.isLeader()
        && !rules.closing()
        && rules.self().isPresent()
        && state.candidacy().filter(Candidacy::eligible).isPresent()
        && state.record().isPresent()
        && state.record().get().epoch() == epoch
        && epoch > state.usedEpoch()
        && epoch > state.floor()
        && state.record().get().namesAsLeader(SmallWorlds.I, rules.self().get().incarnation());
  }

  private static boolean stillLeads(ElectionRules rules, ElectionState state) {
    return state.isLeader()
        && rules.self().isPresent()
        && state.record().isPresent()
        && state.record().get().namesAsLeader(SmallWorlds.I, rules.self().get().incarnation())
        && state.record().get().epoch() > state.floor()
        && state.leadership().epoch() == state.record().get().epoch()
        && state.leadership().incarnation() == rules.self().get().incarnation();
  }

  private void judgeWrite(
      ElectionRules rules, ElectionState state, Peer peer, Decision.Write write) {
    require(state.seen() && rules.self().isPresent(), "writes blindly", rules, state, write);
    require(write.expectedVersion() == state.version(), "writes over", rules, state, write);
    ElectionRecord before = state.record().orElse(ElectionRecord.EMPTY);
    ElectionRecord after = write.content();
    long epochRose = after.epoch() - before.epoch();
    boolean newLeader =
        after.holder().isPresent()
            && (epochRose != 0
                || !after.holder().map(Holder::node).equals(before.holder().map(Holder::node)));
    if (newLeader) {
      leaderChanges++;
      require(epochRose > 0, "reuses a token", rules, state, write);
      require(after.epoch() > state.version(), "may repeat a lost token", rules, state, write);
      long most = 1 + Math.max(state.version(), state.floor());
      require(after.epoch() <= most, "outruns the versions", rules, state, write);
      require(after.epoch() > state.floor(), "names below the floor", rules, state, write);
      require(!state.isLeader(), "takes over while leading", rules, state, write);
      require(isVacant(rules, before, peer), "takes over from a leader", rules, state, write);
      require(isWillingOrAlive(rules, state, after), "makes lead", rules, state, write);
      require(!isDrained(after), "makes a drained node lead", rules, state, write);
      require(
          !isPaused(before, after) || staysOrWasAsked(rules, state, before, after),
          "changes the leader in a pause",
          rules,
          state,
          write);
      require(after.request().isEmpty(), "leaves a request open", rules, state, write);
      require(
          after.holder().get().confirmed() == after.namesAsLeader(SmallWorlds.I, 5),
          "says that another has begun",
          rules,
          state,
          write);
    } else {
      require(epochRose == 0, "changes the epoch alone", rules, state, write);
      require(onlyGoneAreStruck(rules, before, after, peer), "strikes", rules, state, write);
      boolean released = before.holder().isPresent() && after.holder().isEmpty();
      require(
          !released || (!state.isLeader() && namesMeAsLeader(rules, before)),
          "releases what it does not hold",
          rules,
          state,
          write);
    }
    require(
        before.directives().equals(after.directives()), "lifts or lays down", rules, state, write);
    require(
        !namesMeAsLeader(rules, before) || state.isLeader() || write.usedEpoch() == before.epoch(),
        "gives up an epoch and could lead it still",
        rules,
        state,
        write);
  }

  /* To end what is led here is the only thing to note that others feel. */
  private void judgeNote(
      ElectionRules rules, ElectionState state, Peer peer, Decision.Continue note) {
    boolean givesWay = note.state().plannedEnd().isPresent() && state.plannedEnd().isEmpty();
    require(note.state().leadership().equals(state.leadership()), "forgets", rules, state, note);
    if (!givesWay) {
      return;
    }
    ElectionRecord election = state.record().orElseThrow();
    Candidate better = election.candidate(SmallWorlds.OTHER).orElseThrow();
    boolean preferred = election.directives().isPreferred(SmallWorlds.OTHER);
    boolean old = state.better().orElseThrow().since() == SmallWorlds.LONG_AGO;
    require(stillLeads(rules, state), "gives way though it does not lead", rules, state, note);
    require(preferred && better.eligible(), "gives way to no better", rules, state, note);
    require(peer.isAlive(better.incarnation(), rules.now()), "gives way to", rules, state, note);
    require(old, "gives way too soon", rules, state, note);
    givenWay++;
  }

  private static boolean isDrained(ElectionRecord election) {
    return election.holder().filter(h -> election.directives().isDrained(h.node())).isPresent();
  }

  /* All pauses of the small worlds have been set just now. */
  private static boolean isPaused(ElectionRecord before, ElectionRecord after) {
    return before.directives().all().stream()
        .filter(directive -> directive.kind() == Directive.Kind.PAUSE)
        .anyMatch(pause ->
            pause.node().isEmpty()
                || pause.node().equals(before.holder().map(Holder::node))
                || pause.node().equals(after.holder().map(Holder::node)));
  }

  private static boolean staysOrWasAsked(
      ElectionRules rules, ElectionState state, ElectionRecord before, ElectionRecord after) {
    boolean stays = namesMeAsLeader(rules, before) && namesMeAsLeader(rules, after);
    return stays || (namesMeAsLeader(rules, before) && state.transfer().isPresent());
  }

  /** Who is missing afterwards withdrew itself, or is proven gone. */
  private static boolean onlyGoneAreStruck(
      ElectionRules rules, ElectionRecord before, ElectionRecord after, Peer peer) {
    return before.candidates().stream()
        .filter(entry -> after.candidate(entry.node()).isEmpty())
        .filter(entry -> !entry.node().equals(SmallWorlds.I))
        .allMatch(entry -> isVacant(rules, SmallWorlds.heldBy(entry), peer));
  }

  private static boolean namesMeAsLeader(ElectionRules rules, ElectionRecord election) {
    return election.namesAsLeader(SmallWorlds.I, rules.self().orElseThrow().incarnation());
  }

  /** Nobody can believe that he leads by this record. */
  private static boolean isVacant(ElectionRules rules, ElectionRecord election, Peer peer) {
    if (election.holder().isEmpty() || namesMeAsLeader(rules, election)) {
      return true;
    }
    Holder holder = election.holder().get();
    Self me = rules.self().orElseThrow();
    if (holder.node().equals(SmallWorlds.I)) {
      return holder.incarnation() < me.incarnation()
          && (holder.incarnation() >= me.firstIncarnation()
              || me.openedAtNanos() == SmallWorlds.LONG_AGO);
    }
    if (peer.session().isEmpty()) {
      return false;
    }
    SessionRecord slot = peer.session().get();
    if (slot.firstIncarnation() > holder.incarnation()) {
      return peer.firstIncarnationSince() == SmallWorlds.LONG_AGO;
    }
    return slot.incarnation() > holder.incarnation()
        || (slot.incarnation() == holder.incarnation() && !slot.open());
  }

  private static boolean isWillingOrAlive(
      ElectionRules rules, ElectionState state, ElectionRecord after) {
    Holder next = after.holder().orElseThrow();
    if (next.node().equals(SmallWorlds.I)) {
      return next.incarnation() == rules.self().orElseThrow().incarnation()
          && !rules.closing()
          && state.candidacy().filter(Candidacy::eligible).isPresent();
    }
    return after
        .candidate(next.node())
        .filter(entry -> entry.eligible() && entry.incarnation() == next.incarnation())
        .isPresent();
  }

  private void judgeFence(
      ElectionRules rules, ElectionState state, Peer peer, Decision.CloseSession fence) {
    ElectionRecord election = state.record().orElseThrow();
    Holder holder =
        stillLeads(rules, state)
            ? SmallWorlds.heldBy(election.candidate(fence.node()).orElseThrow()).holder().get()
            : election.holder().orElseThrow();
    SessionRecord closed = fence.expired().closed();
    require(holder.node().equals(fence.node()), "fences another", rules, state, fence);
    require(
        peer.seen() && peer.versionSince() == SmallWorlds.LONG_AGO,
        "fences early",
        rules,
        state,
        fence);
    require(fence.expired().version() == peer.version(), "fences blindly", rules, state, fence);
    require(
        !closed.open() && closed.incarnation() >= holder.incarnation(),
        "fences without effect",
        rules,
        state,
        fence);
  }

  private static void require(
      boolean holds, String what, ElectionRules rules, ElectionState state, Decision decision) {
    if (!holds) {
      fail(what + ": " + decision + "\n  by " + rules + "\n  at " + state);
    }
  }
}

package io.primacy.election.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.primacy.election.Timing;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.node.Mutations;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.core.session.SessionRules.Decision;
import io.primacy.election.core.session.SessionRules.Finding;
import io.primacy.election.core.session.SessionRules.Goal;
import io.primacy.election.core.session.SessionRules.OpenSession;
import io.primacy.election.core.session.SessionRules.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Checks the decisions about a session in all small worlds: each goal, each kind of session record
 * and of another process, each time in the past and in the future. This class states a second time,
 * independently of the rules, which decisions are allowed.
 */
class SessionRulesTest {

  private static final long LONG_AGO = 0;
  private static final long NOW = 10_000_000_000L;
  private static final long SOON = NOW + 1_000;
  private static final long LEASE = 200;
  private static final long SHORT_LEASE = 50;
  private static final long MILLI = 1_000_000;
  private static final long VERSION = 40;
  private static final String MINE = "mine";
  private static final String OTHERS = "others";
  private static final OpenSession SESSION = new OpenSession(5, 2);

  private static final List<State> STATES = states();

  private static SessionRules rules(Safety safety, boolean takesFreeName) {
    Timing timing = Timing.ofLease(Duration.ofMillis(LEASE));
    return new SessionRules(timing, safety, MINE, takesFreeName, 1_000, NOW);
  }

  @Test
  void everyDecisionInASmallWorldIsAllowed() {
    Map<Class<?>, Integer> decisions = new LinkedHashMap<>();
    for (boolean takesFreeName : new boolean[] {false, true}) {
      SessionRules rules = rules(Safety.CHECKS, takesFreeName);
      for (State state : STATES) {
        Decision decision = rules.next(state);
        checker(state, decision);
        decisions.merge(decision.getClass(), 1, Integer::sum);
      }
    }
    assertEquals(Decision.class.getPermittedSubclasses().length, decisions.size(), "all kinds");
  }

  @Test
  void aRuleThatIgnoresSomethingIsNoticed() {
    Map<String, UnaryOperator<State>> ignored = new LinkedHashMap<>();
    ignored.put("the end of the lease", s -> with(s, d -> d.leaseLeft = LEASE));
    ignored.put("the goal to end", s -> with(s, d -> d.goal = Goal.SESSION));
    ignored.put("a write without an answer", s -> with(s, d -> d.answerPending = false));
    ignored.put("a write with an unknown outcome", s -> with(s, d -> d.mustRead = false));
    ignored.put("a record that cannot be read", s -> with(s, d -> d.unreadable = false));
    ignored.put("another process", s -> with(s, d -> d.other = Optional.empty()));
    ignored.put("a pause after a failure", s -> with(s, d -> d.accessibleFrom = LONG_AGO));
    ignored.put("the age of the record", s -> with(s, d -> d.seen = aged(s.seen())));
    ignored.put("the time of the next renewal", s -> with(s, d -> d.renewDue = LONG_AGO));
    ignored.put("that the record was read again", s -> with(s, d -> d.readDue = LONG_AGO));
    SessionRules rules = rules(Safety.CHECKS, false);
    ignored.forEach((what, change) ->
        assertThrows(
            AssertionError.class,
            () -> STATES.forEach(state -> checker(state, rules.next(change.apply(state)))),
            what));
    SessionRules hasty = rules(new Mutations.ShortensAtOnce(), false);
    assertThrows(
        AssertionError.class,
        () -> STATES.forEach(state -> checker(state, hasty.next(state))),
        "the lease in an earlier write");
    SessionRules impatient = rules(new Mutations.NoPatience(), false);
    assertThrows(
        AssertionError.class,
        () -> STATES.forEach(state -> checker(state, impatient.next(state))),
        "the lease of another process");
  }

  private static void checker(State state, Decision decision) {
    boolean open = state.open().isPresent();
    boolean expired = open && state.leaseLeftNanos() == 0;
    boolean ended = !open && state.goal() == Goal.END;
    require(expired == decision instanceof Decision.Expire, "lease", state, decision);
    require(ended == decision instanceof Decision.End, "end", state, decision);
    if (expired || ended) {
      return;
    }
    if (decision instanceof Decision.Wait wait) {
      require(wait.until() - NOW > 0, "waits for the past", state, decision);
      require(!open || wait.until() <= NOW + state.leaseLeftNanos(), "oversleeps", state, decision);
      boolean mayRest = state.goal() == Goal.NOTHING || state.answerPending();
      require(open || mayRest || wait.until() != Timer.NEVER, "gives up", state, decision);
      return;
    }
    require(!state.answerPending(), "does not wait for the answer", state, decision);
    require(state.backoffUntil() <= NOW, "does not pause", state, decision);
    require(open || state.goal() == Goal.SESSION, "does what nobody wants", state, decision);
    if (decision instanceof Decision.Renew || decision instanceof Decision.Close) {
      boolean closes = decision instanceof Decision.Close;
      require(open && closes == (state.goal() == Goal.END), "renews or closes", state, decision);
      require(closes || state.renewDue() <= NOW, "renews too often", state, decision);
      judgeLease(state, decision);
    } else {
      require(!open, "has a session", state, decision);
      judgeOpening(state, decision);
    }
  }

  private static void judgeOpening(State state, Decision decision) {
    boolean known = state.seen().seen() && !state.mustRead() && !state.unreadable();
    if (decision instanceof Decision.Read) {
      require(!known || state.readDue() <= NOW, "reads too often", state, decision);
      return;
    }
    if (decision instanceof Decision.FindName) {
      require(!state.seen().seen() || isUsed(state), "has a name", state, decision);
      return;
    }
    require(known, "writes what it does not know", state, decision);
    require(!isUsed(state), "disturbs another process", state, decision);
    Optional<SessionRecord> record = state.seen().session();
    if (decision instanceof Decision.Open opening) {
      long incarnation = opening.session().incarnation();
      require(record.isPresent(), "has not created the record", state, decision);
      require(incarnation > record.get().incarnation(), "repeats", state, decision);
      require(incarnation > VERSION, "may repeat a session that was lost", state, decision);
      judgeLease(state, decision);
    } else {
      require(record.isEmpty(), "replaces the record", state, decision);
    }
  }

  /** No write contains a lease that ends before that of an earlier one. */
  private static void judgeLease(State state, Decision decision) {
    long lease =
        decision instanceof Decision.Open opening
            ? opening.leaseMillis()
            : decision instanceof Decision.Renew renewal
                ? renewal.leaseMillis()
                : ((Decision.Close) decision).leaseMillis();
    require(lease * MILLI >= state.promisedNanos(), "breaks a promise", state, decision);
    require(lease >= state.wantedMillis(), "shortens the lease", state, decision);
    boolean longer = lease > state.wantedMillis() && (lease - 1) * MILLI >= state.promisedNanos();
    require(!longer, "lengthens the lease", state, decision);
  }

  /** Whether another process may have a session, or be about to open the next one. */
  private static boolean isUsed(State state) {
    Optional<SessionRecord> record = state.seen().session();
    if (record.isPresent() && record.get().run().equals(MINE)) {
      return false;
    }
    boolean recent = state.seen().versionSince() == NOW;
    if (state.other().isPresent() && state.other().get().isAlive()) {
      boolean left = record.isPresent() && !record.get().open() && record.get().sequence() == 2;
      return !left && (recent || state.other().get().storeAvailableSince() == NOW);
    }
    return record.isPresent() && record.get().open() && recent;
  }

  @Test
  void onlyAWriteOfThisProcessConfirmsItsSession() {
    SessionRules rules = rules(Safety.CHECKS, false);
    int confirmed = 0;
    for (State state : STATES) {
      for (Set<Long> sent : List.of(Set.<Long>of(), Set.of(1L), Set.of(2L))) {
        Optional<SessionRecord> content = state.seen().session();
        Finding finding = rules.find(state, content, true, sent);
        long sessionBefore = state.open().map(OpenSession::incarnation).orElse(0L);
        boolean proves =
            content
                .filter(found -> found.run().equals(MINE) && found.open())
                .filter(found -> sent.contains(found.sequence()))
                .filter(found ->
                    state.open().isPresent()
                        ? found.incarnation() == sessionBefore
                        : found.incarnation() > state.lostIncarnation())
                .isPresent();
        assertEquals(proves, finding instanceof Finding.Confirmed, () -> finding + " " + state);
        boolean gone = state.open().isPresent() && !proves;
        boolean closed = finding instanceof Finding.Closed;
        assertEquals(gone, closed || finding instanceof Finding.Replaced, () -> "" + state);
        assertTrue(!closed || state.goal() == Goal.END, () -> "was closed by another: " + state);
        confirmed += proves ? 1 : 0;
      }
    }
    assertThat(confirmed).as("no session was confirmed").isGreaterThan(0);
  }

  private static void require(boolean holds, String what, State state, Decision decision) {
    if (!holds) {
      fail(what + ": " + decision + "\n  at " + state);
    }
  }

  /** A state that can be changed. */
  private static final class Draft {
    Goal goal;
    Optional<OpenSession> open;
    long leaseLeft;
    long lostIncarnation;
    Peer seen;
    Optional<OtherProcess> other;
    boolean mustRead;
    boolean answerPending;
    boolean unreadable;
    long renewDue;
    long readDue;
    long accessibleFrom;
    long wantedMillis;
    long promised;

    Draft(State state) {
      goal = state.goal();
      open = state.open();
      leaseLeft = state.leaseLeftNanos();
      lostIncarnation = state.lostIncarnation();
      seen = state.seen();
      other = state.other();
      mustRead = state.mustRead();
      answerPending = state.answerPending();
      unreadable = state.unreadable();
      renewDue = state.renewDue();
      readDue = state.readDue();
      accessibleFrom = state.backoffUntil();
      wantedMillis = state.wantedMillis();
      promised = state.promisedNanos();
    }

    State state() {
      return new State(
          goal,
          open,
          leaseLeft,
          lostIncarnation,
          seen,
          other,
          mustRead,
          answerPending,
          unreadable,
          renewDue,
          readDue,
          accessibleFrom,
          wantedMillis,
          promised);
    }
  }

  private static State with(State state, Consumer<Draft> change) {
    Draft draft = new Draft(state);
    change.accept(draft);
    return draft.state();
  }

  private static List<State> states() {
    List<State> all = new ArrayList<>();
    for (Peer seen : records()) {
      for (Optional<OtherProcess> other : others()) {
        all.add(
            new State(
                Goal.NOTHING,
                Optional.empty(),
                0,
                0,
                seen,
                other,
                false,
                false,
                false,
                0,
                0,
                0,
                LEASE,
                0));
      }
    }
    all = each(all, List.of(Goal.values()), (draft, goal) -> draft.goal = goal);
    all = each(all, List.of(0L, 4L), (draft, lost) -> draft.lostIncarnation = lost);
    List<State> open = each(all, List.of(0L, 1_000_000L), (draft, left) -> draft.leaseLeft = left);
    open.replaceAll(state -> with(state, draft -> draft.open = Optional.of(SESSION)));
    all.addAll(open);
    List<Boolean> either = List.of(false, true);
    all = each(all, either, (draft, unknown) -> draft.mustRead = unknown);
    all = each(all, either, (draft, pending) -> draft.answerPending = pending);
    all = each(all, either, (draft, unreadable) -> draft.unreadable = unreadable);
    List<Long> times = List.of(LONG_AGO, SOON);
    all = each(all, times, (draft, due) -> draft.renewDue = due);
    all = each(all, times, (draft, due) -> draft.readDue = due);
    all = each(all, times, (draft, from) -> draft.accessibleFrom = from);
    List<State> changing = new ArrayList<>(all); // Those that can lead to a write.
    changing.removeIf(state -> state.answerPending() || state.mustRead() || state.unreadable());
    changing.removeIf(state -> state.readDue() != LONG_AGO || state.backoffUntil() != LONG_AGO);
    changing.replaceAll(state -> with(state, draft -> draft.wantedMillis = SHORT_LEASE));
    List<Long> promises = List.of(0L, SHORT_LEASE * MILLI, LEASE * MILLI - 1);
    all.addAll(each(changing, promises, (draft, left) -> draft.promised = left));
    return all;
  }

  private static <T> List<State> each(
      List<State> states, List<T> values, BiConsumer<Draft, T> change) {
    List<State> all = new ArrayList<>();
    for (State state : states) {
      for (T value : values) {
        all.add(with(state, draft -> change.accept(draft, value)));
      }
    }
    return all;
  }

  private static List<Peer> records() {
    List<Peer> all = new ArrayList<>(List.of(Peer.UNSEEN));
    for (long since : new long[] {LONG_AGO, NOW}) {
      all.add(new Peer(true, 0, Optional.empty(), since, since, 0, since, false));
      for (String run : List.of(MINE, OTHERS)) {
        for (long incarnation : new long[] {0, 4, 5}) {
          for (long sequence : new long[] {1, 2}) {
            for (boolean open : new boolean[] {false, true}) {
              SessionRecord found = new SessionRecord(incarnation, 2, run, sequence, LEASE, open);
              all.add(new Peer(true, VERSION, Optional.of(found), since, since, 0, since, false));
            }
          }
        }
      }
    }
    return all;
  }

  private static List<Optional<OtherProcess>> others() {
    SessionRecord last = new SessionRecord(4, 2, OTHERS, 1, LEASE, true);
    return List.of(
        Optional.empty(),
        Optional.of(new OtherProcess(OTHERS, LONG_AGO, true, 1, last, NOW, LONG_AGO)),
        Optional.of(new OtherProcess(OTHERS, LONG_AGO, true, 2, last, NOW, LONG_AGO)),
        Optional.of(new OtherProcess(OTHERS, LONG_AGO, true, 2, last, NOW, NOW)));
  }

  private static Peer aged(Peer peer) {
    return new Peer(
        peer.seen(), peer.version(), peer.session(), LONG_AGO, LONG_AGO, 0, LONG_AGO, false);
  }
}

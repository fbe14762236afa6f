package io.primacy.election.core.election;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Directives.Directive;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.core.election.ElectionState.BetterCandidate;
import io.primacy.election.core.election.ElectionState.LeadershipState;
import io.primacy.election.core.election.ElectionState.LeadershipState.Phase;
import io.primacy.election.core.election.ElectionState.Transfer;
import io.primacy.election.core.election.ElectionState.Vacancy;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Answer;
import io.primacy.election.core.record.ElectionRecord.Candidate;
import io.primacy.election.core.record.ElectionRecord.Cause;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.HandoverRequest;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.session.Self;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** All small worlds a decision can be made in. */
final class SmallWorlds {

  static final long LONG_AGO = 0;
  static final long NOW = 10_000_000_000L;
  static final long VERSION = 40;
  static final long LEASE = 200;
  static final String I = "n1";
  static final String OTHER = "n2";
  static final long WALL = 1_000;
  private static final Actor ACTOR = new Actor("somebody", "a reason");

  private SmallWorlds() {}

  static void peers(Consumer<Peer> each) {
    each.accept(Peer.UNSEEN);
    for (long since : new long[] {LONG_AGO, NOW}) {
      each.accept(new Peer(true, 0, Optional.empty(), since, since, 0, since, false));
      for (long incarnation : new long[] {0, 2, 3, 4}) {
        for (boolean open : new boolean[] {false, true}) {
          for (long floor : new long[] {0, incarnation}) {
            for (int renewals : new int[] {0, 3}) {
              SessionRecord slot = new SessionRecord(incarnation, floor, "r", 1, LEASE, open);
              each.accept(
                  new Peer(true, 7, Optional.of(slot), since, since, renewals, since, false));
            }
          }
        }
      }
    }
  }

  static void selves(Consumer<Optional<Self>> each) {
    each.accept(Optional.empty());
    for (long floor : new long[] {1, 5}) {
      for (long openedAt : new long[] {LONG_AGO, NOW}) {
        each.accept(Optional.of(new Self(I, 5, floor, openedAt, LEASE)));
      }
    }
  }

  static List<ElectionState> states() {
    List<ElectionState> all = new ArrayList<>(List.of(ElectionState.INITIAL));
    for (Optional<ElectionRecord> record : records()) {
      for (LeadershipState leadership : leaderships()) {
        for (long usedEpoch : new long[] {0, 1, 2}) {
          for (Optional<Candidacy> candidacy : candidacies()) {
            for (Optional<Transfer> transfer : transfers()) {
              for (long vacantSince : new long[] {LONG_AGO, NOW}) {
                ElectionState state =
                    ElectionState.INITIAL.with(draft -> {
                      draft.candidacy = candidacy;
                      draft.seen = true;
                      draft.version = record.isPresent() ? VERSION : 0;
                      draft.record = record;
                      draft.lastRecord = record;
                      draft.leadership = leadership;
                      draft.usedEpoch = usedEpoch;
                      draft.transfer = transfer;
                      draft.answer = answer(record);
                      draft.vacancy =
                          record.map(r -> new Vacancy(r.epoch(), r.holder(), vacantSince));
                      draft.better = Optional.of(new BetterCandidate(OTHER, 3, vacantSince));
                    });
                all.add(state);
                if (transfer.isEmpty() && usedEpoch < 2) {
                  all.add(state.withFloor(1));
                  all.add(state.withFloor(VERSION + 10));
                }
              }
            }
          }
        }
      }
    }
    return all;
  }

  private static List<Optional<Transfer>> transfers() {
    return List.of(
        Optional.empty(),
        Optional.of(new Transfer(Cause.HANDOVER, Optional.of(OTHER), Optional.empty())));
  }

  private static Optional<Answer> answer(Optional<ElectionRecord> record) {
    return record
        .flatMap(ElectionRecord::request)
        .map(request -> new Answer(request.id(), HandoverOutcome.PAUSED));
  }

  private static List<Optional<Candidacy>> candidacies() {
    return List.of(
        Optional.empty(),
        Optional.of(
            Candidacy.plain().withFailback(Failback.after(Duration.ofNanos(NOW - LONG_AGO)))),
        Optional.of(Candidacy.plain().withEligible(false)));
  }

  private static List<LeadershipState> leaderships() {
    List<LeadershipState> all = new ArrayList<>(List.of(LeadershipState.NONE));
    for (long epoch : new long[] {1, 2}) {
      for (long incarnation : new long[] {4, 5}) {
        all.add(new LeadershipState(Phase.LEADING, epoch, incarnation, LONG_AGO));
        all.add(new LeadershipState(Phase.STOPPING, epoch, incarnation, LONG_AGO));
      }
    }
    return all;
  }

  private static List<Optional<ElectionRecord>> records() {
    List<Optional<ElectionRecord>> all = new ArrayList<>(List.of(Optional.empty()));
    List<Optional<Holder>> holders =
        List.of(
            Optional.empty(),
            Optional.of(new Holder(I, 4, LEASE)),
            Optional.of(new Holder(I, 5, LEASE)),
            Optional.of(new Holder(I, 5, LEASE, false)),
            Optional.of(new Holder(I, 6, LEASE)),
            Optional.of(new Holder(OTHER, 3, LEASE)));
    for (long epoch : new long[] {0, 1, 2}) {
      for (Optional<Holder> holder : holders) {
        for (List<Candidate> candidates : candidates()) {
          for (long reborn : holder.isEmpty() ? new long[] {0, LEASE} : new long[] {0}) {
            for (ElectionRecord base : epoch == 1 ? operated() : List.of(ElectionRecord.EMPTY)) {
              all.add(
                  Optional.of(
                      base.with(draft -> {
                        draft.epoch = epoch;
                        draft.recreationWaitMillis = reborn;
                        draft.holder = holder;
                        draft.candidates = candidates;
                      })));
            }
          }
        }
      }
    }
    return all;
  }

  /** Records that contain what operators wrote, and nothing else. */
  private static List<ElectionRecord> operated() {
    ElectionRecord empty = ElectionRecord.EMPTY;
    return List.of(
        empty,
        empty.withDirective(pause(Optional.empty())),
        empty.withDirective(pause(Optional.of(OTHER))),
        empty.withDirective(Directive.drain(I, ACTOR, 0)),
        empty.withDirective(Directive.drain(OTHER, ACTOR, 0)),
        empty.withDirective(Directive.prefer(OTHER, ACTOR, 0)),
        empty.withRequest(
            new HandoverRequest(
                "r", HandoverRequest.Kind.HANDOVER, Optional.of(OTHER), 0, Optional.of(ACTOR), 0)));
  }

  /** Set just now, by the wall clock of {@link ElectionRulesTest}. */
  private static Directive pause(Optional<String> node) {
    return Directive.pause(node, Duration.ofMinutes(1), ACTOR, WALL);
  }

  private static List<List<Candidate>> candidates() {
    Candidate me = entry(I, 5, true);
    Candidate earlier = entry(I, 4, true);
    Candidate other = entry(OTHER, 3, true);
    Candidate barred = entry(OTHER, 3, false);
    return List.of(
        List.of(),
        List.of(me),
        List.of(earlier),
        List.of(me, other),
        List.of(me, barred),
        List.of(other));
  }

  /** As if a candidate held the election: who is gone as a candidate is gone as a leader. */
  static ElectionRecord heldBy(Candidate entry) {
    return ElectionRecord.EMPTY
        .withCandidate(entry)
        .claimedBy(entry, 1, new Cause(Cause.CLAIM, Optional.empty(), 0));
  }

  private static Candidate entry(String node, long incarnation, boolean eligible) {
    return new Candidate(node, incarnation, LEASE, 0, eligible, incarnation, Map.of());
  }
}

package io.primacy.election.tck;

import static io.primacy.election.tck.ElectionMutantHarness.each;
import static io.primacy.election.tck.ElectionMutantHarness.mutant;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Contender;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.LastRecovery;
import io.primacy.election.LeaderElection;
import io.primacy.election.LockSetView;
import io.primacy.election.NodeView;
import io.primacy.election.Operations;
import io.primacy.election.ReapOutcome;
import io.primacy.election.ShardGroupView;
import io.primacy.election.StoreMove;
import io.primacy.election.VoterGroup;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.MutantElections.MutantElection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntConsumer;

/** Defects in directives and requests of operators. */
final class OperatorMutants {

  private OperatorMutants() {}

  static List<Mutant> all() {
    return List.of(
        operating("ignores directives", Deaf::new),
        operating("never removes directives", NeverLifts::new),
        operating("extends every pause to one day", PausesForADay::new),
        operating("hands over to the best candidate instead of the chosen one", ToTheBest::new),
        operating("requests handovers without the author", Anonymous::new),
        operating("removes directives without the author", LiftsAnonymously::new),
        operating("never answers handover requests without a leader", NeverAnswers::new),
        operating("does not close sessions of dead processes", LeavesTheDead::new),
        operating("closes sessions of other runs", ClosesAnyRun::new),
        operating("does not replace unreadable records", LeavesTheUnreadable::new),
        each("withdraws instead of stepping down", LeavesToStepDown::new),
        each("ignores the waiting time after stepping down", StepsDownForAMoment::new),
        each("ignores the failback setting", e -> failingBack(e, Failback.NEVER)),
        each(
            "hands over to better candidates without the failback setting",
            e -> failingBack(e, SOON)),
        each("shows dead candidates", ShowsTheGone::new));
  }

  private static final Failback SOON = new Failback(Duration.ofMillis(10), Failback.MOST_MOVES);

  private static Mutant operating(String name, Function<Operations, MutantOperations> wrong) {
    return mutant(
        name,
        (right, time) ->
            new MutantElections(right, (e, all) -> new MutantElection(e)) {
              @Override
              public Operations operations() {
                return wrong.apply(right.operations());
              }
            });
  }

  private static MutantElection failingBack(LeaderElection right, Failback failback) {
    return new MutantElection(right) {
      @Override
      public CompletionStage<Void> campaign(Candidacy candidacy, Contender contender) {
        return super.campaign(candidacy.withFailback(failback), contender);
      }
    };
  }

  /** Correct operations. A mutant overrides some methods. */
  private static class MutantOperations implements Operations {
    final Operations right;

    MutantOperations(Operations right) {
      this.right = right;
    }

    @Override
    public CompletionStage<ElectionView> set(String election, Directive directive) {
      return right.set(election, directive);
    }

    @Override
    public CompletionStage<ElectionView> clear(
        String election, Directive.Kind kind, Optional<String> node, Actor by) {
      return right.clear(election, kind, node, by);
    }

    @Override
    public CompletionStage<HandoverOutcome> handOver(String election, String target, Actor by) {
      return right.handOver(election, target, by);
    }

    @Override
    public CompletionStage<HandoverOutcome> stepDown(
        String election, boolean stays, Duration coolDown, Actor by) {
      return right.stepDown(election, stays, coolDown, by);
    }

    @Override
    public CompletionStage<HandoverOutcome> stepDown(
        String election, String leader, boolean stays, Duration coolDown, Actor by) {
      return right.stepDown(election, leader, stays, coolDown, by);
    }

    @Override
    public CompletionStage<List<String>> elections() {
      return right.elections();
    }

    @Override
    public CompletionStage<ElectionView> election(String name) {
      return right.election(name);
    }

    @Override
    public CompletionStage<LockSetView> locks(String name) {
      return right.locks(name);
    }

    @Override
    public CompletionStage<ShardGroupView> shards(String group) {
      return right.shards(group);
    }

    @Override
    public CompletionStage<Void> repair(
        RecordKey key, long version, Duration longestLease, Actor by) {
      return right.repair(key, version, longestLease, by);
    }

    @Override
    public CompletionStage<NodeView> node(String node) {
      return right.node(node);
    }

    @Override
    public CompletionStage<NodeView> fence(String node, long incarnation, Actor by) {
      return right.fence(node, incarnation, by);
    }

    @Override
    public CompletionStage<ReapOutcome> reap(String node, String run) {
      return right.reap(node, run);
    }

    @Override
    public CompletionStage<Map<Actor, String>> certificates(String election) {
      return right.certificates(election);
    }

    @Override
    public CompletionStage<List<VoterGroup>> voters() {
      return right.voters();
    }

    @Override
    public CompletionStage<Void> accept(Actor by, boolean force) {
      return right.accept(by, force);
    }

    @Override
    public CompletionStage<Optional<String>> pendingRecovery() {
      return right.pendingRecovery();
    }

    @Override
    public CompletionStage<Optional<LastRecovery>> lastRecovery() {
      return right.lastRecovery();
    }

    @Override
    public CompletionStage<Optional<StoreMove>> pendingMove() {
      return right.pendingMove();
    }

    @Override
    public CompletionStage<Void> move(Actor by, boolean force, IntConsumer progress) {
      return right.move(by, force, progress);
    }

    @Override
    public CompletionStage<List<String>> storeWarnings() {
      return right.storeWarnings();
    }
  }

  private static final class Deaf extends MutantOperations {
    Deaf(Operations right) {
      super(right);
    }

    @Override
    public CompletionStage<ElectionView> set(String election, Directive directive) {
      return right.clear(election, directive.kind(), directive.node(), directive.by());
    }
  }

  private static final class NeverLifts extends MutantOperations {
    NeverLifts(Operations right) {
      super(right);
    }

    @Override
    public CompletionStage<ElectionView> clear(
        String election, Directive.Kind kind, Optional<String> node, Actor by) {
      return right.clear(election, kind, Optional.of("somebody-else"), by);
    }
  }

  private static final class PausesForADay extends MutantOperations {
    PausesForADay(Operations right) {
      super(right);
    }

    @Override
    public CompletionStage<ElectionView> set(String election, Directive directive) {
      return right.set(
          election,
          directive.kind() == Directive.Kind.PAUSE
              ? Directive.pause(
                  directive.node(), Directive.LONGEST_PAUSE, directive.by(), directive.setAt())
              : directive);
    }
  }

  private static final class ToTheBest extends MutantOperations {
    ToTheBest(Operations right) {
      super(right);
    }

    @Override
    public CompletionStage<HandoverOutcome> handOver(String election, String target, Actor by) {
      return right.stepDown(election, true, Duration.ZERO, by);
    }
  }

  private static final class Anonymous extends MutantOperations {
    Anonymous(Operations right) {
      super(right);
    }

    @Override
    public CompletionStage<HandoverOutcome> handOver(String election, String target, Actor by) {
      return right.handOver(election, target, new Actor("somebody", "some reason"));
    }
  }

  private static final class LiftsAnonymously extends MutantOperations {
    LiftsAnonymously(Operations right) {
      super(right);
    }

    @Override
    public CompletionStage<ElectionView> clear(
        String election, Directive.Kind kind, Optional<String> node, Actor by) {
      return right.clear(election, kind, node, new Actor("somebody", "some reason"));
    }
  }

  private static final class NeverAnswers extends MutantOperations {
    NeverAnswers(Operations right) {
      super(right);
    }

    @Override
    public CompletionStage<HandoverOutcome> handOver(String election, String target, Actor by) {
      return right
          .handOver(election, target, by)
          .thenCompose(outcome ->
              outcome == HandoverOutcome.NOT_LEADER
                  ? new CompletableFuture<>()
                  : CompletableFuture.completedStage(outcome));
    }
  }

  private static final class LeavesTheDead extends MutantOperations {
    LeavesTheDead(Operations right) {
      super(right);
    }

    @Override
    public CompletionStage<ReapOutcome> reap(String node, String run) {
      return right.reap(node, run + "0");
    }
  }

  private static final class ClosesAnyRun extends MutantOperations {
    ClosesAnyRun(Operations right) {
      super(right);
    }

    @Override
    public CompletionStage<ReapOutcome> reap(String node, String run) {
      return right
          .reap(node, run)
          .thenCompose(outcome ->
              outcome == ReapOutcome.ANOTHER_RUN
                  ? right
                      .fence(node, new Actor("somebody", "some reason"))
                      .thenApply(closed -> ReapOutcome.ANOTHER_RUN)
                  : CompletableFuture.completedStage(outcome));
    }
  }

  private static final class LeavesTheUnreadable extends MutantOperations {
    LeavesTheUnreadable(Operations right) {
      super(right);
    }

    @Override
    public CompletionStage<Void> repair(
        RecordKey key, long version, Duration longestLease, Actor by) {
      return CompletableFuture.completedStage(null);
    }
  }

  private static final class LeavesToStepDown extends MutantElection {
    LeavesToStepDown(LeaderElection right) {
      super(right);
    }

    @Override
    public CompletionStage<HandoverOutcome> stepDown(Duration coolDown) {
      return right.withdraw().thenApply(nothing -> HandoverOutcome.HANDED_OVER);
    }
  }

  private static final class StepsDownForAMoment extends MutantElection {
    StepsDownForAMoment(LeaderElection right) {
      super(right);
    }

    @Override
    public CompletionStage<HandoverOutcome> stepDown(Duration coolDown) {
      return right.stepDown(Duration.ofMillis(1));
    }
  }

  private static final class ShowsTheGone extends MutantElection {
    private final Map<String, ElectionView.Candidate> known = new LinkedHashMap<>();

    ShowsTheGone(LeaderElection right) {
      super(right);
    }

    @Override
    public Optional<ElectionView> view() {
      return super.view()
          .map(view -> {
            List<ElectionView.Candidate> shown = new ArrayList<>(view.candidates());
            known.forEach((node, candidate) -> {
              if (view.candidate(node).isEmpty()) {
                shown.add(candidate);
              }
            });
            view.candidates().forEach(candidate -> known.put(candidate.node(), candidate));
            return new ElectionView(
                view.election(),
                view.exists(),
                view.version(),
                view.leader(),
                view.confirmed(),
                view.token(),
                shown,
                view.directives(),
                view.request(),
                view.transitions(),
                view.cleared(),
                view.seenAt());
          });
    }
  }
}

package io.primacy.election.tck;

import static io.primacy.election.tck.ElectionMutantHarness.each;
import static io.primacy.election.tck.ElectionMutantHarness.mutant;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionView;
import io.primacy.election.EndReason;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.tck.MutantElections.MutantContender;
import io.primacy.election.tck.MutantElections.MutantElection;
import io.primacy.election.tck.MutantElections.MutantLeadership;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Defects in priorities, eligibility and withdrawal. */
final class CandidateMutants {

  private CandidateMutants() {}

  static List<Mutant> all() {
    return List.of(
        each("ignores priorities", e -> standing(e, c -> c.withPriority(0))),
        each("prefers low priorities", e -> standing(e, c -> c.withPriority(-c.priority()))),
        each(
            "ignores that a candidate is not eligible at first",
            e -> standing(e, c -> c.withEligible(true))),
        each("loses attributes", e -> standing(e, c -> c.withAttributes(Map.of()))),
        each("prefers the last of equal candidates", CandidateMutants::lastFirst),
        each("ignores changes of a candidacy", FirstCandidacy::new),
        each("ignores changes of eligibility", DeafToEligibility::new),
        each("ignores withdrawals", DeafToWithdrawal::new),
        each("does not accept a candidate again after its withdrawal", OnlyOnce::new),
        each("reports handovers without doing them", SaysItHandedOver::new),
        each("rejects every handover", NeverHandsOver::new),
        each("withdraws instead of handing over", WithdrawsToHandOver::new),
        each("ends a leadership before its contender has finished", EndsBeforeWork::new),
        each("never becomes a candidate again after it lost its lease", GivesUp::new),
        mutant(
            "remains leader when it closes",
            (right, time) ->
                new MutantElections(right, (e, all) -> new MutantElection(e)) {
                  private boolean closed;

                  @Override
                  public CompletionStage<Void> closeAsync() {
                    // The kit closes the node again after the rule.
                    if (closed) {
                      return right.closeAsync();
                    }
                    closed = true;
                    return CompletableFuture.completedStage(null);
                  }
                }),
        mutant(
            "shows the view of another election",
            (right, time) ->
                new MutantElections(
                    right,
                    (e, all) ->
                        new MutantElection(e) {
                          @Override
                          public Optional<ElectionView> view() {
                            return all.election("another").view();
                          }
                        })));
  }

  private static MutantElection standing(LeaderElection right, UnaryOperator<Candidacy> change) {
    return new MutantElection(right) {
      @Override
      public CompletionStage<Void> campaign(Candidacy candidacy, Contender contender) {
        return super.campaign(change.apply(candidacy), contender);
      }
    };
  }

  /* Reverses the order of candidates. */
  private static MutantElection lastFirst(LeaderElection right) {
    return new MutantElection(right) {
      @Override
      public CompletionStage<Void> campaign(Candidacy candidacy, Contender contender) {
        int others = right.view().map(view -> view.candidates().size()).orElse(0);
        CompletionStage<Void> stood = super.campaign(candidacy, contender);
        return stood.thenCompose(nothing -> {
          int before = right.view().map(view -> view.candidates().size()).orElse(others);
          return candidacy.priority() != 0 || before < 2
              ? stood
              : super.campaign(candidacy.withPriority(before), contender);
        });
      }
    };
  }

  private static final class FirstCandidacy extends MutantElection {
    private boolean stands;

    FirstCandidacy(LeaderElection right) {
      super(right);
    }

    @Override
    public CompletionStage<Void> campaign(Candidacy candidacy, Contender contender) {
      if (stands) {
        return CompletableFuture.completedStage(null);
      }
      stands = true;
      return super.campaign(candidacy, contender);
    }

    @Override
    public CompletionStage<Void> withdraw() {
      stands = false;
      return super.withdraw();
    }
  }

  private static final class DeafToEligibility extends MutantElection {
    DeafToEligibility(LeaderElection right) {
      super(right);
    }

    @Override
    public CompletionStage<Void> eligible(boolean eligible) {
      return CompletableFuture.completedStage(null);
    }
  }

  private static final class DeafToWithdrawal extends MutantElection {
    DeafToWithdrawal(LeaderElection right) {
      super(right);
    }

    @Override
    public CompletionStage<Void> withdraw() {
      return CompletableFuture.completedStage(null);
    }
  }

  private static final class OnlyOnce extends MutantElection {
    private boolean withdrew;

    OnlyOnce(LeaderElection right) {
      super(right);
    }

    @Override
    public CompletionStage<Void> campaign(Candidacy candidacy, Contender contender) {
      return withdrew
          ? CompletableFuture.completedStage(null)
          : super.campaign(candidacy, contender);
    }

    @Override
    public CompletionStage<Void> withdraw() {
      withdrew = true;
      return super.withdraw();
    }
  }

  private static final class SaysItHandedOver extends MutantElection {
    SaysItHandedOver(LeaderElection right) {
      super(right);
    }

    @Override
    public CompletionStage<HandoverOutcome> handOver(String targetNode) {
      return CompletableFuture.completedStage(HandoverOutcome.HANDED_OVER);
    }
  }

  private static final class NeverHandsOver extends MutantElection {
    NeverHandsOver(LeaderElection right) {
      super(right);
    }

    @Override
    public CompletionStage<HandoverOutcome> handOver(String targetNode) {
      return CompletableFuture.completedStage(HandoverOutcome.OVERTAKEN);
    }
  }

  private static final class WithdrawsToHandOver extends MutantElection {
    WithdrawsToHandOver(LeaderElection right) {
      super(right);
    }

    @Override
    public CompletionStage<HandoverOutcome> handOver(String targetNode) {
      return right.withdraw().thenApply(nothing -> HandoverOutcome.HANDED_OVER);
    }
  }

  private static final class EndsBeforeWork extends MutantElection {
    EndsBeforeWork(LeaderElection right) {
      super(right);
    }

    @Override
    Contender wrap(Contender contender) {
      return new MutantContender(contender, this) {
        @Override
        public void revoked(Leadership leadership, EndReason reason) throws Exception {
          over = true;
          super.revoked(leadership, reason);
          over = false;
        }
      };
    }

    private boolean over;
    private final Map<Long, Leadership> known = new java.util.HashMap<>();

    @Override
    Leadership wrap(Leadership leadership) {
      return known.computeIfAbsent(
          leadership.token().value(),
          token ->
              new MutantLeadership(leadership) {
                @Override
                public boolean isHeld() {
                  return !over && right.isHeld();
                }
              });
    }
  }

  private static final class GivesUp extends MutantElection {
    GivesUp(LeaderElection right) {
      super(right);
    }

    @Override
    Contender wrap(Contender contender) {
      return new MutantContender(contender, this) {
        @Override
        public void revoked(Leadership leadership, EndReason reason) throws Exception {
          super.revoked(leadership, reason);
          if (!reason.isOrderly()) {
            CandidateMutants.GivesUp.this.right.withdraw();
          }
        }
      };
    }
  }
}

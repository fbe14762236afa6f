package io.primacy.election.tck;

import static io.primacy.election.tck.ElectionMutantHarness.mutant;

import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.tck.MutantElections.MutantContender;
import io.primacy.election.tck.MutantElections.MutantElection;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/** Elections that wait too long or not at all. */
final class WaitingMutants {

  private WaitingMutants() {}

  static List<Mutant> all() {
    return List.of(
        mutant("blocks a callback that closes the node", WaitingMutants::waitingToClose),
        mutant("blocks a callback that withdraws", WaitingMutants::waitingToWithdraw),
        mutant("stops after an exception in revoked", WaitingMutants::stuckAtTheEnd),
        mutant("waits forever for a contender that does not return", WaitingMutants::patient),
        mutant("calls all contenders of a node on one thread", WaitingMutants::serial),
        mutant("fails when it starts without the store", WaitingMutants::impatient),
        mutant("ends its leadership after the first unknown write", WaitingMutants::timid));
  }

  private static Elections waitingToClose(Elections right, VirtualTime time) {
    return new MutantElections(right, (e, all) -> new MutantElection(e)) {
      @Override
      public void close() {
        var done = right.closeAsync().toCompletableFuture();
        var patience = right.config().timing().drainLimit().multipliedBy(100);
        time.runUntil(() -> done.isDone() && time.time().nanoTime() < 0, patience);
      }
    };
  }

  private static Elections waitingToWithdraw(Elections right, VirtualTime time) {
    return new MutantElections(
        right,
        (e, all) ->
            new MutantElection(e) {
              @Override
              public CompletionStage<Void> withdraw() {
                time.advance(all.config().timing().lease().multipliedBy(100));
                return e.withdraw();
              }
            });
  }

  private static Elections stuckAtTheEnd(Elections right, VirtualTime time) {
    AtomicBoolean stuck = new AtomicBoolean();
    return new MutantElections(
        right,
        (e, all) ->
            new MutantElection(e) {
              @Override
              Contender wrap(Contender contender) {
                return new MutantContender(contender, this) {
                  @Override
                  public void revoked(Leadership leadership, EndReason reason) throws Exception {
                    stuck.set(true);
                    super.revoked(leadership, reason);
                    stuck.set(false);
                  }
                };
              }

              @Override
              public CompletionStage<Void> withdraw() {
                return e.withdraw()
                    .thenCompose(nothing ->
                        stuck.get()
                            ? new CompletableFuture<>()
                            : CompletableFuture.completedStage(null));
              }
            });
  }

  /* Withdraws only after the contender has returned, without a time limit. */
  private static Elections patient(Elections right, VirtualTime time) {
    return new MutantElections(
        right,
        (e, all) ->
            new MutantElection(e) {
              private Contender contender;
              private boolean told;

              @Override
              Contender wrap(Contender given) {
                contender = given;
                return new MutantContender(given, this) {
                  @Override
                  public void revoked(Leadership leadership, EndReason reason) throws Exception {
                    if (!told) {
                      super.revoked(leadership, reason);
                    }
                  }
                };
              }

              @Override
              public CompletionStage<Void> withdraw() {
                Optional<Leadership> led = e.leadership();
                if (led.isEmpty()) {
                  return e.withdraw();
                }
                told = true;
                return CompletableFuture.runAsync(() -> finish(led.get()), time.newCallbacks("x"))
                    .thenCompose(nothing -> e.withdraw())
                    .whenComplete((nothing, failure) -> told = false);
              }

              private void finish(Leadership leadership) {
                try {
                  contender.revoked(leadership, EndReason.WITHDRAWN);
                } catch (Exception thrown) {
                  // The leadership ends in any case, like in the real election.
                }
              }
            });
  }

  private static Elections serial(Elections right, VirtualTime time) {
    AtomicBoolean busy = new AtomicBoolean();
    return new MutantElections(
        right,
        (e, all) ->
            CallbackMutants.telling(
                e,
                (contender, election) ->
                    new MutantContender(contender, election) {
                      @Override
                      public void granted(Leadership leadership) throws Exception {
                        time.runUntil(() -> !busy.get(), Duration.ofHours(1));
                        busy.set(true);
                        try {
                          super.granted(leadership);
                        } finally {
                          busy.set(false);
                        }
                      }
                    }));
  }

  private static Elections impatient(Elections right, VirtualTime time) {
    return new MutantElections(
        right,
        (e, all) ->
            new MutantElection(e) {
              @Override
              public CompletionStage<Void> campaign(
                  io.primacy.election.Candidacy candidacy, Contender contender) {
                time.newLoop("impatient")
                    .schedule(
                        all.config().timing().lease(),
                        () -> {
                          if (e.view().isEmpty()) {
                            e.withdraw();
                          }
                        });
                return super.campaign(candidacy, contender);
              }
            });
  }

  private static Elections timid(Elections right, VirtualTime time) {
    return new MutantElections(
        right,
        (e, all) ->
            CallbackMutants.telling(
                e,
                (contender, election) ->
                    new MutantContender(contender, election) {
                      @Override
                      public void granted(Leadership leadership) throws Exception {
                        super.granted(leadership);
                        watch(leadership);
                      }

                      private void watch(Leadership leadership) {
                        Duration lease = all.config().timing().lease();
                        time.newLoop("timid")
                            .schedule(
                                Duration.ofMillis(2),
                                () -> {
                                  if (leadership.remaining().compareTo(lease.dividedBy(2)) < 0) {
                                    e.eligible(false).thenRun(() -> e.eligible(true));
                                  } else {
                                    watch(leadership);
                                  }
                                });
                      }
                    }));
  }
}

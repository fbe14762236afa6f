package io.primacy.election.tck;

import static io.primacy.election.tck.ElectionMutantHarness.each;
import static io.primacy.election.tck.ElectionMutantHarness.mutant;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionObserver;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Interruptions;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.Renewals;
import io.primacy.election.SessionView;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.MutantElections.MutantElection;
import io.primacy.election.tck.MutantElections.MutantLeadership;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/** Defects in leaderships and fencing tokens. */
final class LeadershipMutants {

  private LeadershipMutants() {}

  static List<Mutant> all() {
    return List.of(
        each("reports every leadership as held forever", e -> leading(e, AlwaysHeld::new)),
        each("reports the remaining time of two leases", e -> leading(e, TwiceTheTime::new)),
        each("reports no remaining time", e -> leading(e, NoTime::new)),
        each("never reports the end of a leadership", e -> leading(e, NeverEnded::new)),
        each("grants the same token to every leadership", e -> leading(e, l -> token(l, 1))),
        each("counts tokens in each process", LeadershipMutants::counting),
        each(
            "grants decreasing tokens",
            e -> leading(e, l -> token(l, 1_000_000 - l.token().value()))),
        each("ignores the token that a resource has seen", e -> new HearsNothing(e, true)),
        each(
            "ignores the token that a resource has seen while it is leader",
            e -> new HearsNothing(e, false)),
        each("makes every candidate leader", EveryoneLeads::new),
        each("never has a leader", NobodyLeads::new),
        each("makes observers candidates", LeadsWhenLooking::new),
        mutant("changes the leader after every lease", LeadershipMutants::restless),
        mutant("does not report a second process of a node", (right, time) -> twice(right, false)),
        mutant(
            "waits forever for another process of the node", (right, time) -> twice(right, true)),
        mutant(
            "supports only fifty elections",
            (right, time) -> {
              int[] served = {0};
              return new MutantElections(
                  right, (e, all) -> ++served[0] > 50 ? new NobodyLeads(e) : new MutantElection(e));
            }),
        mutant(
            "confuses similar election names",
            (right, time) ->
                new MutantElections(
                    right,
                    (e, all) -> new MutantElection(all.election(e.name().replace('.', '-'))))),
        mutant(
            "leads only one election at a time",
            (right, time) -> {
              String[] first = {""};
              return new MutantElections(
                  right,
                  (e, all) -> {
                    if (first[0].isEmpty()) {
                      first[0] = e.name();
                    }
                    return first[0].equals(e.name()) ? new MutantElection(e) : new NobodyLeads(e);
                  });
            }));
  }

  /* Reports that a second process of a node waits, always or never. */
  private static MutantElections twice(Elections right, boolean waits) {
    return new MutantElections(right, (e, all) -> new MutantElection(e)) {
      private boolean met;

      @Override
      public synchronized SessionView session() {
        SessionView session = super.session();
        met |= session.state() == SessionView.State.REFUSED;
        SessionView.State said = waits ? SessionView.State.REFUSED : SessionView.State.OPENING;
        return met
            ? new SessionView(
                said,
                1,
                Duration.ZERO,
                Renewals.NONE,
                session.detail(),
                Optional.empty(),
                Optional.empty(),
                Interruptions.NONE,
                Duration.ZERO)
            : session;
      }
    };
  }

  private static MutantElection leading(LeaderElection right, UnaryOperator<Leadership> wrap) {
    return new MutantElection(right) {
      private final Map<FencingToken, Leadership> known = new HashMap<>();

      @Override
      Leadership wrap(Leadership leadership) {
        return known.computeIfAbsent(leadership.token(), token -> wrap.apply(leadership));
      }
    };
  }

  private static Leadership token(Leadership right, long token) {
    return new MutantLeadership(right) {
      @Override
      public FencingToken token() {
        return new FencingToken(token);
      }
    };
  }

  private static MutantElection counting(LeaderElection right) {
    AtomicLong count = new AtomicLong();
    return leading(right, leadership -> token(leadership, count.incrementAndGet()));
  }

  private static MutantElections restless(io.primacy.election.Elections right, VirtualTime time) {
    return new MutantElections(
        right,
        (election, all) ->
            new MutantElection(election) {
              @Override
              public CompletionStage<Void> campaign(Candidacy candidacy, Contender contender) {
                EventLoop loop = time.newLoop("restless");
                loop.schedule(
                    all.config().timing().lease().multipliedBy(2),
                    () -> election.eligible(false).thenRun(() -> election.eligible(true)));
                return super.campaign(candidacy, contender);
              }
            });
  }

  private static final class HearsNothing extends MutantElection {

    private final boolean ever;

    HearsNothing(LeaderElection right, boolean ever) {
      super(right);
      this.ever = ever;
    }

    @Override
    public CompletionStage<Void> raiseAbove(FencingToken floor) {
      return ever || right.leadership().isPresent()
          ? CompletableFuture.completedStage(null)
          : right.raiseAbove(floor);
    }
  }

  private static final class AlwaysHeld extends MutantLeadership {
    AlwaysHeld(Leadership right) {
      super(right);
    }

    @Override
    public boolean isHeld() {
      return true;
    }
  }

  private static final class TwiceTheTime extends MutantLeadership {
    TwiceTheTime(Leadership right) {
      super(right);
    }

    @Override
    public Duration remaining() {
      return right.remaining().multipliedBy(2);
    }
  }

  private static final class NoTime extends MutantLeadership {
    NoTime(Leadership right) {
      super(right);
    }

    @Override
    public Duration remaining() {
      return Duration.ZERO;
    }
  }

  private static final class NeverEnded extends MutantLeadership {
    NeverEnded(Leadership right) {
      super(right);
    }

    @Override
    public CompletionStage<EndReason> ended() {
      return new CompletableFuture<>();
    }
  }

  /* Makes each candidate leader without using the store. */
  private static final class EveryoneLeads extends MutantElection {

    private static final AtomicLong TOKENS = new AtomicLong();

    EveryoneLeads(LeaderElection right) {
      super(right);
    }

    @Override
    public CompletionStage<Void> campaign(Candidacy candidacy, Contender contender) {
      Leadership made = new Made(right.name(), TOKENS.incrementAndGet());
      return CompletableFuture.runAsync(() -> tell(contender, made), Runnable::run);
    }

    private static void tell(Contender contender, Leadership leadership) {
      try {
        contender.granted(leadership);
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** A leadership that was never granted. */
  private record Made(String election, long number) implements Leadership {

    @Override
    public FencingToken token() {
      return new FencingToken(number);
    }

    @Override
    public boolean isHeld() {
      return true;
    }

    @Override
    public Duration remaining() {
      return Duration.ofMillis(1);
    }

    @Override
    public <T> T whileHeld(Callable<T> action) throws Exception {
      return action.call();
    }

    @Override
    public CompletionStage<EndReason> ended() {
      return new CompletableFuture<>();
    }
  }

  /** Never participates in an election. */
  static final class NobodyLeads extends MutantElection {
    NobodyLeads(LeaderElection right) {
      super(right);
    }

    @Override
    public CompletionStage<Void> campaign(Candidacy candidacy, Contender contender) {
      return CompletableFuture.completedStage(null);
    }
  }

  private static final class LeadsWhenLooking extends MutantElection {
    LeadsWhenLooking(LeaderElection right) {
      super(right);
    }

    @Override
    public Registration observe(ElectionObserver observer) {
      right.campaign(Candidacy.plain(), Contender.withoutWork());
      return right.observe(observer);
    }
  }
}

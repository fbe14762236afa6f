package io.primacy.election.tck;

import static io.primacy.election.tck.ElectionMutantHarness.each;

import io.primacy.election.Contender;
import io.primacy.election.ElectionObserver;
import io.primacy.election.EndReason;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.MutantElections.MutantContender;
import io.primacy.election.tck.MutantElections.MutantElection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Defects in callbacks. */
final class CallbackMutants {

  private CallbackMutants() {}

  static List<Mutant> all() {
    return List.of(
        each("calls granted twice", e -> telling(e, GrantedTwice::new)),
        each("never calls revoked", e -> telling(e, EndUntold::new)),
        each("calls revoked twice", e -> telling(e, RevokedTwice::new)),
        each("calls revoked after the next granted", e -> telling(e, LateEnd::new)),
        each("reports every end as an expired lease", e -> telling(e, OneReason::new)),
        each("ignores exceptions of contenders", e -> telling(e, Swallowing::new)),
        each(
            "never makes a contender leader again after an exception",
            CallbackMutants::unforgiving),
        each("notifies observers only once", OnlyFirstView::new),
        each("notifies closed observers", NeverEndsObserving::new));
  }

  static MutantElection telling(LeaderElection right, Wrap wrap) {
    return new MutantElection(right) {
      @Override
      Contender wrap(Contender contender) {
        return wrap.around(contender, this);
      }
    };
  }

  interface Wrap {
    Contender around(Contender contender, MutantElection election);
  }

  private static final class GrantedTwice extends MutantContender {
    GrantedTwice(Contender right, MutantElection election) {
      super(right, election);
    }

    @Override
    public void granted(Leadership leadership) throws Exception {
      super.granted(leadership);
      super.granted(leadership);
    }
  }

  private static final class RevokedTwice extends MutantContender {
    RevokedTwice(Contender right, MutantElection election) {
      super(right, election);
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) throws Exception {
      super.revoked(leadership, reason);
      super.revoked(leadership, reason);
    }
  }

  private static final class EndUntold extends MutantContender {
    EndUntold(Contender right, MutantElection election) {
      super(right, election);
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {}
  }

  private static final class LateEnd extends MutantContender {
    private Runnable late = () -> {};

    LateEnd(Contender right, MutantElection election) {
      super(right, election);
    }

    @Override
    public void granted(Leadership leadership) throws Exception {
      super.granted(leadership);
      late.run();
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      late =
          () -> {
            try {
              super.revoked(leadership, reason);
            } catch (Exception e) {
              throw new IllegalStateException(e);
            }
          };
    }
  }

  private static final class OneReason extends MutantContender {
    OneReason(Contender right, MutantElection election) {
      super(right, election);
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) throws Exception {
      super.revoked(leadership, EndReason.LEASE_EXPIRED);
    }
  }

  private static final class Swallowing extends MutantContender {
    Swallowing(Contender right, MutantElection election) {
      super(right, election);
    }

    @Override
    public void granted(Leadership leadership) {
      try {
        super.granted(leadership);
      } catch (Exception swallowed) {
        // The defect: the exception is ignored.
      }
    }
  }

  private static MutantElection unforgiving(LeaderElection right) {
    return telling(
        right,
        (contender, election) ->
            new MutantContender(contender, election) {
              @Override
              public void granted(Leadership leadership) throws Exception {
                try {
                  super.granted(leadership);
                } catch (Exception e) {
                  election.right.withdraw();
                  throw e;
                }
              }
            });
  }

  private static final class OnlyFirstView extends MutantElection {
    OnlyFirstView(LeaderElection right) {
      super(right);
    }

    @Override
    public Registration observe(ElectionObserver observer) {
      AtomicBoolean told = new AtomicBoolean();
      return right.observe(view -> {
        if (!told.get()) {
          told.set(view.leader().isPresent());
          observer.changed(view);
        }
      });
    }
  }

  private static final class NeverEndsObserving extends MutantElection {
    NeverEndsObserving(LeaderElection right) {
      super(right);
    }

    @Override
    public Registration observe(ElectionObserver observer) {
      right.observe(observer);
      return () -> {};
    }
  }
}

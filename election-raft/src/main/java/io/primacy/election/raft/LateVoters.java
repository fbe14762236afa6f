package io.primacy.election.raft;

import io.primacy.election.VoterStatus;
import io.primacy.election.spi.embedded.VoterAddress;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Delays the shutdown of a voter that founded the cluster until the other voters have caught up.
 * Thread-safe.
 *
 * <p>A voter that has voted in the founding, but is late in storing the first entries, looks like
 * one that has lost its log. So it gets its {@link Admission} only while enough other voters are
 * running to form a majority. If a founder closed before then, the remaining voters could not elect
 * a Raft leader.
 */
final class LateVoters {

  private static final Logger LOG = System.getLogger(LateVoters.class.getName());

  private final VoterAddress self;
  private final Duration timeout;
  private final Set<VoterAddress> unconfirmed = ConcurrentHashMap.newKeySet();

  LateVoters(VoterAddress self, List<VoterAddress> possiblyLate, Duration callTimeout) {
    this.self = self;
    // A backend must close within the call timeout, and leaving the group needs the last quarter.
    this.timeout = callTimeout.multipliedBy(3).dividedBy(4);
    unconfirmed.addAll(possiblyLate);
    unconfirmed.remove(self);
  }

  /**
   * Stops tracking a voter once it is seen up to date. That voter then never delays the shutdown,
   * even if it stops responding.
   */
  void recordStatus(VoterStatus status) {
    if (status.state() == VoterStatus.State.UP_TO_DATE) {
      unconfirmed.removeIf(voter -> voter.id().equals(status.name()));
    }
  }

  /**
   * Blocks until all late voters that are running have been admitted, or until the timeout.
   *
   * @param admission starts the wait for one voter; see {@link VoterProbe#awaitAdmission}
   */
  void await(Function<VoterAddress, CompletableFuture<Boolean>> admission) {
    Map<String, CompletableFuture<Boolean>> waits = new TreeMap<>();
    try {
      unconfirmed.forEach(voter -> waits.put(voter.id(), admission.apply(voter)));
      CompletableFuture.allOf(waits.values().toArray(CompletableFuture<?>[]::new))
          .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException _) {
      waits.values().removeIf(CompletableFuture::isDone);
      LOG.log(
          Level.WARNING,
          "The voter %s closes, although %s did not catch up within %d ms. If the others find no leader, start %s again."
              .formatted(self.id(), waits.keySet(), timeout.toMillis(), self.id()));
    } finally {
      waits.values().forEach(wait -> wait.complete(false));
    }
  }
}

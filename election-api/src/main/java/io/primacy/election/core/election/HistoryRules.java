package io.primacy.election.core.election;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.primacy.election.Actor;
import io.primacy.election.core.election.ElectionState.Transfer;
import io.primacy.election.core.election.ElectionState.Vacancy;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Cause;
import io.primacy.election.core.record.Line;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.session.Self;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Builds the history entry for a new leader: the cause of the change, and how long the election had
 * no leader. That gap is only shown to operators, so safety does not depend on it. A pure function.
 *
 * @param now the current time in nanoseconds on the monotonic clock
 */
record HistoryRules(Function<String, Peer> peers, long now, long wallMillis) {

  Cause claimCause(ElectionState state, ElectionRecord record, Self self, Vacancy vacancy) {
    if (record
        .lastTransition()
        .filter(last -> last.cause().word().equals(Cause.RECOVERY))
        .isPresent()) {
      // The gap is unknown, because the last leader's final writes may have been lost.
      return new Cause(Cause.CLAIM, Optional.empty(), wallMillis);
    }
    long leaderLostAt = estimateLeaderLostAt(state, record, vacancy);
    return cause(Cause.CLAIM, Optional.empty(), nanosWithoutLeader(record, self, leaderLostAt));
  }

  Cause transferCause(ElectionState state, Transfer transfer) {
    return cause(transfer.cause(), transfer.by(), now - state.leaderlessSince().orElse(now));
  }

  /**
   * Estimates when the election lost its leader: at that leader's last observed renewal, or else
   * when this node first saw no leader. A lost leader may have led for a while after that renewal.
   */
  private long estimateLeaderLostAt(ElectionState state, ElectionRecord record, Vacancy vacancy) {
    return record
        .holder()
        .map(holder -> peers.apply(holder.node()))
        .filter(Peer::seen)
        .map(Peer::lastWriteSeenAt)
        .filter(lastRenewalAt -> lastRenewalAt - vacancy.since() < 0)
        .orElse(state.leaderlessSince().orElse(vacancy.since()));
  }

  /**
   * Returns how long there was no leader, in nanoseconds. If the leader was lost before this node
   * opened its session, for example because all nodes were stopped, this node's monotonic clock
   * cannot measure the gap, so the wall clock is used.
   */
  private long nanosWithoutLeader(ElectionRecord record, Self self, long leaderLostAt) {
    OptionalLong lostAtMillis =
        record
            .holder()
            .map(holder ->
                holder.node().equals(self.node())
                    ? self.previousLastWrite()
                    : peers
                        .apply(holder.node())
                        .session()
                        .map(session -> session.lastRenewalOf(holder.incarnation()))
                        .orElse(OptionalLong.empty()))
            .orElseGet(record::leaderlessSince);
    long byWallClock =
        lostAtMillis.isPresent()
            ? MILLISECONDS.toNanos(Math.max(0, wallMillis - lostAtMillis.getAsLong()))
            : 0;
    return byWallClock > now - self.openedAtNanos() ? byWallClock : now - leaderLostAt;
  }

  private Cause cause(String word, Optional<Actor> by, long leaderlessNanos) {
    long gap = Math.max(0, NANOSECONDS.toMillis(leaderlessNanos));
    return new Cause(word, by, OptionalLong.of(Math.min(Line.MAX_MILLIS, gap)), wallMillis);
  }
}

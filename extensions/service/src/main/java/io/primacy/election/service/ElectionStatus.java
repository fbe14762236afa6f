package io.primacy.election.service;

import static java.util.Objects.requireNonNull;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.service.internal.LeaderState;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of one election on this node, at one moment.
 *
 * @param election the name of the election
 * @param state the state of the work
 * @param held the fencing token if this node leads now; read after the state
 * @param view the election as last read; empty before the first answer of the store
 */
public record ElectionStatus(
    String election, LifecycleState state, OptionalLong held, Optional<ElectionView> view) {

  public ElectionStatus {
    requireNonNull(election, "election");
    requireNonNull(state, "state");
    requireNonNull(held, "held");
    requireNonNull(view, "view");
  }

  /** Returns whether this node leads and its components have started for the same fencing token. */
  public boolean isActive() {
    return state.phase() == LifecycleState.Phase.ACTIVE
        && held.isPresent()
        && held.equals(state.token());
  }

  /**
   * Corrects the detail text of a standby, which names the recorded leader even if that node is
   * dead.
   *
   * @param leader the state of the recorded leader
   */
  ElectionStatus withLeaderState(LeaderState leader) {
    boolean isGone = leader == LeaderState.SILENT || leader == LeaderState.ENDED;
    Optional<String> recordedLeader = view.flatMap(ElectionView::leader).map(Holder::node);
    if (!isGone || recordedLeader.isEmpty() || state.phase() != LifecycleState.Phase.STANDBY) {
      return this;
    }
    String detail = recordedLeader.get() + " led, and does not renew its session";
    return new ElectionStatus(
        election,
        new LifecycleState(state.phase(), state.token(), state.since(), detail),
        held,
        view);
  }
}

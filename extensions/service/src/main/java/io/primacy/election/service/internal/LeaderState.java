package io.primacy.election.service.internal;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.NodeView;
import java.util.Optional;

/**
 * Whether an election's recorded leader is really leading. The record names a dead leader until
 * another node takes over, so this also depends on the leader's session. All commands, the status
 * page, HTTP and the metrics use this decision.
 */
public enum LeaderState {

  /** The leader renews its session. */
  LEADS(/* leads= */ true),

  /** The leadership was transferred, and the next leader has not confirmed it yet. */
  TAKES_OVER(/* leads= */ true),

  /**
   * The leader has stopped renewing its session. Another node will take over, if one is eligible.
   */
  SILENT(/* leads= */ false),

  /** The leader's session has ended. Another node will take over, if one is eligible. */
  ENDED(/* leads= */ false),

  /** The record names no leader. */
  NONE(/* leads= */ false);

  private final boolean leads;

  LeaderState(boolean leads) {
    this.leads = leads;
  }

  /** Returns whether there is a leader, or one is just taking over. */
  public boolean leads() {
    return leads;
  }

  /**
   * Derives the state from an election record and the session record of its leader.
   *
   * @param session the leader's session; if empty, the election record alone decides
   * @param wallMillis the present time, on the clock of {@link NodeView#renewedAt}
   */
  public static LeaderState of(ElectionView view, Optional<NodeView> session, long wallMillis) {
    if (view.leader().isEmpty()) {
      return NONE;
    }
    Holder leader = view.leader().get();
    SessionState state =
        session
            .map(found -> SessionState.of(found, leader.incarnation(), wallMillis))
            .orElse(SessionState.RENEWED);
    return switch (state) {
      case RENEWED -> view.confirmed() ? LEADS : TAKES_OVER;
      case SILENT -> SILENT;
      case ENDED -> ENDED;
    };
  }
}

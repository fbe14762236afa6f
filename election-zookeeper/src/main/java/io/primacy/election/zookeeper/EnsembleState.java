package io.primacy.election.zookeeper;

import io.primacy.election.zookeeper.ServerAnswer.Creation;
import io.primacy.election.zookeeper.ServerAnswer.Role;
import java.util.Optional;

/**
 * All that {@link EnsembleRules} remembers.
 *
 * @param phase how far the check of the latest connection has come
 * @param role the latest answer about that connection's server
 * @param namespace the namespace's znode, as the last server in use showed it
 * @param confirmed that znode, as the last member of an ensemble showed it
 */
record EnsembleState(
    Phase phase,
    Optional<Role> role,
    History history,
    Optional<Creation> namespace,
    Optional<Creation> confirmed) {

  static final EnsembleState INITIAL =
      new EnsembleState(
          Phase.ENDED,
          Optional.empty(),
          new History(false, false, true),
          Optional.empty(),
          Optional.empty());

  enum Phase {
    AWAITING_ROLE,
    AWAITING_NAMESPACE,
    IN_USE,
    ENDED
  }

  /**
   * Which servers this process has used.
   *
   * @param lastServerWasMember also true before the first server, when nothing is cached
   */
  record History(boolean usedMember, boolean usedStandalone, boolean lastServerWasMember) {

    History afterUsing(Role role) {
      boolean isMember = role == Role.MEMBER;
      return new History(usedMember || isMember, usedStandalone || role.isStandalone(), isMember);
    }
  }

  /** Whether this process may have seen records on a standalone server that its ensemble lacks. */
  boolean mayBeAheadOfEnsemble() {
    return history.usedMember() && history.usedStandalone();
  }

  boolean hasRole(Role expected) {
    return role.equals(Optional.of(expected));
  }

  EnsembleState onNewConnection() {
    return new EnsembleState(Phase.AWAITING_ROLE, Optional.empty(), history, namespace, confirmed);
  }

  EnsembleState withPhase(Phase next) {
    return new EnsembleState(next, role, history, namespace, confirmed).recordUse();
  }

  EnsembleState withRole(Role found) {
    return new EnsembleState(phase, Optional.of(found), history, namespace, confirmed).recordUse();
  }

  EnsembleState withNamespace(Optional<Creation> found) {
    return new EnsembleState(phase, role, history, found, confirmed).recordUse();
  }

  /* A server's role can become known before or after its first use. */
  private EnsembleState recordUse() {
    if (phase != Phase.IN_USE) {
      return this;
    }
    History used = history.afterUsing(role.orElse(Role.UNKNOWN));
    return new EnsembleState(
        phase, role, used, namespace, hasRole(Role.MEMBER) ? namespace : confirmed);
  }
}

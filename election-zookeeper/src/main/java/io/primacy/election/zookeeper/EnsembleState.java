package io.primacy.election.zookeeper;

import io.primacy.election.zookeeper.ServerAnswer.Creation;
import io.primacy.election.zookeeper.ServerAnswer.Role;
import java.util.Optional;

/**
 * The immutable state from which {@link EnsembleRules} decides whether a server may be used.
 *
 * @param phase the progress of the latest connection's check
 * @param role the role of that connection's server; empty until the server has been queried
 * @param namespace identifies the namespace's znode on the most recently used server
 * @param confirmedNamespace identifies the namespace's znode on the most recently used server that
 *     was known to be a member of an ensemble
 */
record EnsembleState(
    Phase phase,
    Optional<Role> role,
    History history,
    Optional<Creation> namespace,
    Optional<Creation> confirmedNamespace) {

  static final EnsembleState INITIAL =
      new EnsembleState(
          Phase.ENDED,
          Optional.empty(),
          new History(
              /* usedMember= */ false,
              /* usedStandalone= */ false,
              /* lastServerWasMember= */ true),
          Optional.empty(),
          Optional.empty());

  /** The stages of a connection, in order. {@code ENDED} also stands for no connection yet. */
  enum Phase {
    AWAITING_ROLE,
    AWAITING_NAMESPACE,
    IN_USE,
    ENDED
  }

  /**
   * The kinds of server that this process has used.
   *
   * @param lastServerWasMember whether the most recently used server was a member of an ensemble,
   *     so that cached versions remain valid; initially true, because nothing is cached yet
   */
  record History(boolean usedMember, boolean usedStandalone, boolean lastServerWasMember) {

    History afterUsing(Role role) {
      boolean isMember = role == Role.MEMBER;
      return new History(
          usedMember || isMember, usedStandalone || role == Role.STANDALONE, isMember);
    }
  }

  /**
   * Returns whether this process may have seen records on a standalone server that its ensemble
   * lacks.
   */
  boolean mayBeAheadOfEnsemble() {
    return history.usedMember() && history.usedStandalone();
  }

  boolean hasRole(Role expected) {
    return role.equals(Optional.of(expected));
  }

  EnsembleState onNewConnection() {
    return new EnsembleState(
        Phase.AWAITING_ROLE, Optional.empty(), history, namespace, confirmedNamespace);
  }

  EnsembleState withPhase(Phase next) {
    return new EnsembleState(next, role, history, namespace, confirmedNamespace).recordUse();
  }

  EnsembleState withRole(Role found) {
    return new EnsembleState(phase, Optional.of(found), history, namespace, confirmedNamespace)
        .recordUse();
  }

  EnsembleState withNamespace(Optional<Creation> found) {
    return new EnsembleState(phase, role, history, found, confirmedNamespace).recordUse();
  }

  /*
   * Updates the history and the confirmed namespace if the server is in use. This follows every
   * change, because a server's role can become known before or after its first use.
   */
  private EnsembleState recordUse() {
    if (phase != Phase.IN_USE) {
      return this;
    }
    History newHistory = history.afterUsing(role.orElse(Role.UNKNOWN));
    return new EnsembleState(
        phase, role, newHistory, namespace, hasRole(Role.MEMBER) ? namespace : confirmedNamespace);
  }
}

package io.primacy.election.internal;

import io.primacy.election.Elections;
import java.util.Optional;

/** The one way from the public {@link Elections} to what only Primacy's own modules use. */
public final class Internals {

  private Internals() {}

  public static Administration administration(Elections elections) {
    return (Administration) elections.operations();
  }

  /** Also works through wrappers that delegate. Empty for an application's test double. */
  public static Optional<Administration> find(Elections elections) {
    try {
      return elections.operations() instanceof Administration ours
          ? Optional.of(ours)
          : Optional.empty();
    } catch (UnsupportedOperationException e) {
      return Optional.empty();
    }
  }

  /** Empty for a test double. */
  public static Optional<ManagedElection> election(Elections elections, String name) {
    return find(elections).map(ours -> ours.managed(name));
  }

  /** The writer that all parts of the node share. A test double gets a new one. */
  public static LogWriter log(Elections elections) {
    return find(elections).map(Administration::log).orElseGet(LogWriter::new);
  }

  /** Only for a node that the caller has opened itself. */
  public static RecoveryControl recovery(Elections elections) {
    return (RecoveryControl) elections;
  }
}

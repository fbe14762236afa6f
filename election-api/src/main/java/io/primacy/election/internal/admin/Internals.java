package io.primacy.election.internal.admin;

import io.primacy.election.Elections;
import io.primacy.election.internal.text.LogWriter;
import java.util.Optional;

/**
 * Gives Primacy's own modules access to the internal interfaces behind a public {@link Elections}.
 */
public final class Internals {

  private Internals() {}

  public static Administration administration(Elections elections) {
    return (Administration) elections.operations();
  }

  /**
   * Returns the internal operations, also through a delegating wrapper, or empty if {@code
   * elections} is an application's test double.
   */
  public static Optional<Administration> find(Elections elections) {
    try {
      return elections.operations() instanceof Administration admin
          ? Optional.of(admin)
          : Optional.empty();
    } catch (UnsupportedOperationException _) {
      return Optional.empty();
    }
  }

  /** Returns the internal controls of an election, or empty for a test double. */
  public static Optional<ManagedElection> election(Elections elections, String name) {
    return find(elections).map(admin -> admin.managed(name));
  }

  /** Returns the log writer that all parts of the node share, or a new writer for a test double. */
  public static LogWriter log(Elections elections) {
    return find(elections).map(Administration::log).orElseGet(LogWriter::new);
  }
}

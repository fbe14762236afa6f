package io.primacy.spring.internal.methods;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import java.util.function.Supplier;

/** The stages of a leadership, and whose calls of {@link LeaderOnly} methods each one admits. */
public enum Admission {

  /** The listeners of {@link LeadershipEvent.Granted} are running. */
  STARTING,

  OPEN,

  /** Earlier work is finishing, or the listeners of {@link LeadershipEvent.Revoked} are running. */
  DRAINING,

  CLOSED;

  /** Where a call comes from. */
  public enum Source {
    /** The beginning of a run that Primacy schedules. */
    SCHEDULE,
    /** The first call of an HTTP request. */
    REQUEST,
    /** Anything else, which may be part of work that is already running. */
    OTHER
  }

  /**
   * @param source evaluated only if it matters, because that can take a walk over the stack
   */
  boolean admits(Supplier<Source> source) {
    return switch (this) {
      case STARTING, DRAINING -> source.get() == Source.OTHER;
      case OPEN -> true;
      case CLOSED -> false;
    };
  }
}

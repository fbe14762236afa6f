package io.primacy.election.internal;

import java.time.Duration;

/** A component of one of Primacy's modules that divides up the time it has to start or stop. */
public interface TimeLimited {

  /** Called directly before each start and stop. */
  void nextCallMayTake(Duration limit);

  /** Where this module's users set the limits, instead of the section {@code primacy.lifecycle}. */
  String sourceOfLimits();
}

package io.primacy.election.tck.internal.timing;

import java.time.Duration;

/** Reports how busy this machine was during a run of the kit. */
public interface LoadMeter extends AutoCloseable {

  /**
   * Returns the highest average load in any {@code window}, for example one lease, within the most
   * recent {@code period}.
   */
  MachineLoad highest(Duration last, Duration part);

  /** Returns the average load over the most recent period of this length. */
  default MachineLoad of(Duration last) {
    return highest(last, last);
  }

  @Override
  default void close() {}
}

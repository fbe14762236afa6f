package io.primacy.election.tck.internal.timing;

import java.time.Duration;

/** Reports how busy this machine was during a run of the kit. */
public interface LoadMeter extends AutoCloseable {

  /**
   * The highest average load over any window of length {@code part}, for example one lease, within
   * the most recent period of length {@code last}.
   */
  MachineLoad highest(Duration last, Duration part);

  /** The average load over the most recent period of this length. */
  default MachineLoad of(Duration last) {
    return highest(last, last);
  }

  @Override
  default void close() {}
}

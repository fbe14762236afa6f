package io.primacy.election.tck.internal.timing;

import java.time.Duration;

/** Reports how busy this machine was during a run of the kit. */
public interface LoadMeter extends AutoCloseable {

  /**
   * Returns the highest average load in any {@code window}, for example one lease, within the most
   * recent {@code period}.
   */
  MachineLoad highest(Duration period, Duration window);

  /** Returns the average load over the most recent period of this length. */
  default MachineLoad average(Duration period) {
    return highest(period, period);
  }

  @Override
  default void close() {}
}

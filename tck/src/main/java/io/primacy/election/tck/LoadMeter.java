package io.primacy.election.tck;

import java.time.Duration;

/** Knows how busy this machine was during a run of the kit. */
interface LoadMeter extends AutoCloseable {

  /** The highest load during a part of the last time, for example during one lease. */
  MachineLoad highest(Duration last, Duration part);

  /** The load during the last time. */
  default MachineLoad of(Duration last) {
    return highest(last, last);
  }

  @Override
  default void close() {}
}

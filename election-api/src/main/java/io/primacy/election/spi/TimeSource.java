package io.primacy.election.spi;

import java.util.OptionalLong;

/**
 * The clocks of a machine.
 *
 * <p>The monotonic clock can stand still while a machine is suspended, and the wall clock shows the
 * right time afterwards. So if the wall clock has advanced more than the monotonic one, either the
 * machine was suspended, or somebody has set the clock. {@link #uptimeNanos} tells the two cases
 * apart. Where the uptime is not known, a lease ends when either clock shows that it has expired.
 */
public interface TimeSource {

  /** Returns the monotonic time, in nanoseconds from an arbitrary origin. Allocation free. */
  long nanoTime();

  /**
   * Returns the wall-clock time, in milliseconds since 1970-01-01 UTC. May step. Allocation free.
   */
  long wallMillis();

  /**
   * Returns the time since the machine was started, including the time while it was suspended, in
   * nanoseconds; up to 10 ms too low. Empty if the operating system does not know it. May read a
   * file, so it is only called when a session is renewed and when the other two clocks disagree.
   */
  default OptionalLong uptimeNanos() {
    return OptionalLong.empty();
  }
}

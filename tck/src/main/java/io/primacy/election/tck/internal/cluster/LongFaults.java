package io.primacy.election.tck.internal.cluster;

import io.primacy.election.tck.internal.timing.Leniency;
import java.time.Duration;

/**
 * Faults that last longer than a minute: records whose writers are gone, and a client that cannot
 * connect. They begin before the first rule and continue while other rules run. Rules with
 * {@code @Rule(late = true)} run afterwards, and check their effects.
 */
public interface LongFaults {

  /**
   * How long the faults last. This is longer than the default session timeout of common client
   * libraries, which is 60 seconds. It is also longer than a reconnect backoff takes to become
   * large, whether it doubles from one second (63 s in total) or grows by gRPC's factor of 1.6
   * (about 70 s). The next pause is then long enough for the reconnection test (rule CALL-9) to
   * detect.
   */
  Duration DURATION = Duration.ofSeconds(80);

  /** How the writer of some records has ended. */
  enum Exit {
    CLOSED,
    /** It was cut off and then closed, which looks like a crash to the store. */
    CRASHED
  }

  /** Returns the namespace of the records. */
  String namespace();

  /**
   * Returns the longest time in which the client that was cut off did not try to connect; zero if
   * the harness does not count the attempts. Known after {@link #endOutage}.
   */
  Duration longestPause();

  /**
   * Returns how far machine load had extended the lease and the time limits when the faults began.
   */
  Leniency leniency();

  /** Fails if the records are not as their writer left them. */
  void requireUnchanged(Exit exit, Client reader);

  /** Ends the outage of the client that is cut off, and returns this client. */
  Client endOutage() throws Exception;

  /**
   * Fails unless a watch that this client opened before the outage gets a hint for a new change.
   */
  void requireHint(RuleContext rule, Client writer);
}

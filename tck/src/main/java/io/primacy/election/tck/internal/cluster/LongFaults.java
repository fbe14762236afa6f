package io.primacy.election.tck.internal.cluster;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.internal.timing.Leniency;
import java.time.Duration;

/**
 * Faults that last longer than a minute: records whose writers are gone, and a client that cannot
 * connect. They begin before the first rule and continue while other rules run. Late rules check
 * their effects.
 */
public interface LongFaults {

  /**
   * Longer than the default session timeout of common client libraries, which is 60 seconds. Also
   * longer than a reconnect backoff takes to become large, whether it doubles from one second (63 s
   * in total) or grows by gRPC's factor of 1.6 (about 70 s). The next pause is then long enough for
   * CALL-9 to detect.
   */
  Duration LENGTH = Duration.ofSeconds(80);

  /** Written by a client that was closed. */
  RecordKey OF_CLOSED_WRITER = new RecordKey("tck", "writer-closed");

  /** Written by a client that was cut off and then closed. */
  RecordKey OF_CRASHED_WRITER = new RecordKey("tck", "writer-vanished");

  /** The namespace of the records. */
  String namespace();

  /**
   * The longest time in which the client that was cut off did not try to connect; zero if the
   * harness does not count the attempts. Known after {@link #endOutage}.
   */
  Duration longestPause();

  /** How far the lease and the limits were stretched when the faults began. */
  Leniency leniency();

  /** Fails if a record is not as its writer left it. */
  void requireUnchanged(RecordKey key, Client reader);

  /** Ends the outage of the client that is cut off, and returns this client. */
  Client endOutage() throws Exception;
}

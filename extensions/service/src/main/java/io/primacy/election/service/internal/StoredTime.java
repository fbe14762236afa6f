package io.primacy.election.service.internal;

import java.time.Instant;

/**
 * Sanitizes a timestamp from a record. A record may have been edited by hand and contain any
 * number, so the timestamp is clamped to the years 1 to 9999, which every program can parse.
 */
public final class StoredTime {

  /* The range is a day shorter at each end, to allow for time zones. */
  private static final long MIN_MILLIS = Instant.parse("0001-01-02T00:00:00Z").toEpochMilli();
  private static final long MAX_MILLIS = Instant.parse("9999-12-30T00:00:00Z").toEpochMilli();

  private StoredTime() {}

  public static Instant instant(long wallMillis) {
    return Instant.ofEpochMilli(millis(wallMillis));
  }

  /**
   * Like {@link #instant}, but as a number, which can be subtracted from others without an
   * overflow.
   */
  public static long millis(long wallMillis) {
    return Math.clamp(wallMillis, MIN_MILLIS, MAX_MILLIS);
  }
}

package io.primacy.spring.internal.testing;

import java.util.List;

/** The timing properties of a test that uses the simulated store. */
public final class TestTimings {

  /** The lease is long, so that the leadership survives a breakpoint in a debugger. */
  public static final String LEASE = "primacy.election.timing.lease=10m";

  public static final String DRAIN_LIMIT = "primacy.election.timing.drain-limit=10s";
  public static final String RENEW_EVERY = "primacy.election.timing.renew-every=50ms";
  public static final String CALL_TIMEOUT = "primacy.election.timing.call-timeout=200ms";

  public static final List<String> ALL = List.of(LEASE, DRAIN_LIMIT, RENEW_EVERY, CALL_TIMEOUT);

  private TestTimings() {}
}

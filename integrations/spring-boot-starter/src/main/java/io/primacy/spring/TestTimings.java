package io.primacy.spring;

import java.util.List;

/** The timing properties of a test that uses the simulated store. */
final class TestTimings {

  /** The lease is long, so that the leadership survives a breakpoint in a debugger. */
  static final String LEASE = "primacy.election.timing.lease=10m";

  static final String DRAIN_LIMIT = "primacy.election.timing.drain-limit=10s";
  static final String RENEW_EVERY = "primacy.election.timing.renew-every=50ms";
  static final String CALL_TIMEOUT = "primacy.election.timing.call-timeout=200ms";

  static final List<String> ALL = List.of(LEASE, DRAIN_LIMIT, RENEW_EVERY, CALL_TIMEOUT);

  private TestTimings() {}
}

package io.primacy.election.tck;

import java.time.Duration;
import java.util.Set;

/** The faults that a harness can inject, and one measurement. None of them requires root. */
public enum Fault {

  /** {@link BackendHarness#deleteRecord}: an operator deletes a record with the store's tools. */
  DELETE_RECORD,

  /** {@link BackendHarness#stopService}: all servers stop, and start again with their data. */
  RESTART_SERVICE,

  /** {@link BackendHarness#stopOneServer}: one server stops; the others still have a quorum. */
  STOP_ONE_SERVER,

  /** {@link BackendHarness#freezeOneServer}: one server is suspended and keeps its connections. */
  FREEZE_ONE_SERVER,

  /** {@link BackendHarness#fillDisks}: no server can write to its disk. */
  FILL_DISKS,

  /** {@link BackendHarness#compactLog}: all servers replace their log by a snapshot. */
  COMPACT_LOG,

  /** {@link BackendHarness#refuseWrites}: the store accepts reads but rejects writes. */
  REFUSE_WRITES,

  /** {@link BackendHarness#cutOff}: all packets of one node are lost, in both directions. */
  CUT_OFF_CLIENT,

  /**
   * Same as {@link #CUT_OFF_CLIENT}, for more than a minute, while other rules run. If the harness
   * supports {@link #RESET_CONNECTIONS}, that fault is injected into the same node as well. Not
   * supported if the client leaks connections meanwhile, because some rules count threads and
   * files.
   */
  CUT_OFF_FOR_LONG,

  /** {@link BackendHarness#disturb}: requests of one node are lost, responses are delivered. */
  LOSE_REQUESTS,

  /** {@link BackendHarness#disturb}: responses to one node are lost, requests are delivered. */
  LOSE_ANSWERS,

  /** {@link BackendHarness#disturb}: one node's requests are held until the outage ends. */
  HOLD_REQUESTS,

  /** {@link BackendHarness#countRequests}: not a fault; detects writes that are sent repeatedly. */
  COUNT_REQUESTS,

  /** {@link BackendHarness#disturb}: all connections of one node are closed every 50 to 300 ms. */
  RESET_CONNECTIONS,

  /**
   * {@link BackendHarness#disturb}: all data on the open connections of one node is lost, and the
   * node is not told, as if a firewall had forgotten them. New connections work.
   */
  SILENCE_CONNECTIONS,

  /** {@link BackendHarness#disturb}: all data of one node is delayed by at least {@link #delay}. */
  DELAY,

  /** {@link BackendHarness#disturb}: all data of one node is delivered one byte at a time. */
  DRIP,

  /**
   * {@link BackendHarness#powerOffOneServer}: one server neither accepts nor refuses connections,
   * as if its machine had no power.
   */
  POWER_OFF_ONE_SERVER;

  private static final Set<Fault> SERVER_FAULTS =
      Set.of(
          RESTART_SERVICE,
          FILL_DISKS,
          STOP_ONE_SERVER,
          FREEZE_ONE_SERVER,
          POWER_OFF_ONE_SERVER,
          COMPACT_LOG);
  private static final int DELAYS_PER_LEASE = 64;

  /**
   * Returns whether this fault affects all nodes that use the store, rather than one node or
   * namespace.
   */
  boolean disturbsAllNodes() {
    return SERVER_FAULTS.contains(this);
  }

  /**
   * Returns the delay that {@link #DELAY} adds in each direction. A request and its response
   * together take an eighth of the call timeout.
   */
  public Duration delay(Duration lease) {
    return lease.dividedBy(DELAYS_PER_LEASE);
  }
}

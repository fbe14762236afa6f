package io.primacy.election.tck.internal.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The conditions under which the compatibility kit tested a store. Describes the resulting gaps in
 * plain words, for somebody who is choosing a store.
 *
 * @param servers the number of the store's servers; empty if the vendor's harness names none
 * @param eventTimeout the longest wait for an expected event
 * @param unclaimed the ids of the rules that need a capability or a fault that the store or its
 *     harness lacks, whether or not they were selected for this run
 * @param onTrust what the kit has accepted from the harness without a test
 */
public record TestedSetup(
    OptionalInt servers,
    Duration lease,
    Duration eventTimeout,
    Set<String> unclaimed,
    List<String> onTrust) {

  static final List<String> NEVER_TESTED =
      List.of(
          "Loss of unsynced data: a killed server keeps writes that a power failure would lose.",
          "Network partitions between the servers: the kit only disconnects clients.",
          "Eviction of records when the store runs out of memory.",
          "Late expiry: the kit watches records for little more than a minute.",
          "Long outages: a client that stops reconnecting after many attempts can pass.");

  private static final String FAILOVER_RULE = "CALL-8";
  private static final String LAGGING_SERVER_RULE = "READ-6";

  /*
   * The guarantees to list as not claimed, most important first. Each is keyed by one rule that
   * represents a capability or a fault.
   */
  private static final List<Map.Entry<String, String>> GUARANTEES =
      List.of(
          Map.entry("VERSION-3", "Records and fencing tokens survive a restart of the store."),
          Map.entry("WRITE-9", "A record outlives its writer by more than two leases."),
          Map.entry(FAILOVER_RULE, "Confirmed writes survive the loss of one server."),
          Map.entry(
              LAGGING_SERVER_RULE,
              "Reads never go backwards when a server lags behind the others."),
          Map.entry("MEND-6", "Elections continue while one server is frozen."),
          Map.entry("FAULT-11", "Writes continue while one server has no power."),
          Map.entry("VERSION-5", "Fencing tokens keep rising after an operator deletes a record."),
          Map.entry("VERSION-7", "Nodes notice that a record was deleted."),
          Map.entry("FAULT-12", "Confirmed writes survive full disks."),
          Map.entry("FAULT-7", "Confirmed writes survive log compaction."),
          Map.entry("FAULT-6", "A write that the store rejects is never reported as stored."),
          Map.entry("CALL-2", "Calls end in time while the store is down."),
          Map.entry("CALL-1", "A node that is cut off from the store gives up in time."),
          Map.entry("CALL-9", "Nodes reconnect quickly after a long outage."),
          Map.entry("FAULT-9", "A write that timed out is never sent again."));

  private static final List<Map.Entry<String, String>> NETWORK_FAULTS =
      List.of(
          Map.entry("FAULT-1", "lost requests"),
          Map.entry("FAULT-2", "lost responses"),
          Map.entry("FAULT-10", "requests that arrive late"),
          Map.entry("FAULT-3", "connection resets"),
          Map.entry("FAULT-13", "connections that go silent"),
          Map.entry("FAULT-4", "high latency"),
          Map.entry("FAULT-5", "data that arrives in small pieces"));

  /**
   * Returns {@code tested}, {@code partly untested} or {@code untested} for replication.
   *
   * @param decidedRules the ids of the rules that have passed or failed
   */
  String replication(List<String> decidedRules) {
    long decided =
        decidedRules.stream().filter(List.of(FAILOVER_RULE, LAGGING_SERVER_RULE)::contains).count();
    // If the number of servers is unknown, only the rules decide.
    if (servers.orElse(2) < 2 || decided == 0) {
      return "untested";
    }
    return decided == 1 ? "partly untested" : "tested";
  }

  List<String> guaranteesNotClaimed(List<String> capabilities) {
    List<String> sentences = new ArrayList<>(unclaimedTexts(GUARANTEES));
    List<String> faults = unclaimedTexts(NETWORK_FAULTS);
    if (!faults.isEmpty()) {
      sentences.add("The client copes with " + String.join(", ", faults) + ".");
    }
    if (!capabilities.contains("REMOTE_CLIENTS")) {
      sentences.add("Remote clients, which are not part of the store, can use it.");
    }
    return sentences;
  }

  private List<String> unclaimedTexts(List<Map.Entry<String, String>> texts) {
    return texts.stream()
        .filter(text -> unclaimed.contains(text.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }
}

package io.primacy.election.core.node;

import io.primacy.election.Leadership;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.sim.FaultyMachine;
import io.primacy.election.tck.sim.SeededScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The properties that must hold while elections move: one leader, rising tokens, no lost write. */
final class MoveChecker {

  /** The election whose record an operator deletes. It may then have two leaders for a while. */
  static final String ERASED = "erased";

  private record Grant(Leadership leadership, FaultyMachine machine, String node, long at) {

    boolean isHeld() {
      return !machine.isKilled() && leadership.isHeld();
    }

    long token() {
      return leadership.token().value();
    }
  }

  private final SeededScheduler scheduler;
  private final long lease;
  private final Map<String, List<Grant>> grants = new HashMap<>();
  private final Map<RecordKey, Long> counters = new HashMap<>();
  private final Set<String> increments = new HashSet<>();
  private Optional<String> violation = Optional.empty();

  MoveChecker(SeededScheduler scheduler, long lease) {
    this.scheduler = scheduler;
    this.lease = lease;
  }

  /** The first one. */
  Optional<String> violation() {
    return violation;
  }

  void require(boolean holds, String otherwise) {
    if (!holds && violation.isEmpty()) {
      violation = Optional.of(otherwise + " (at " + scheduler.now() / 1_000_000 + " ms)");
    }
  }

  /* A leadership that has ended never returns, so two can only overlap when the later one begins. */
  void granted(Leadership leadership, FaultyMachine machine, String node) {
    Grant grant = new Grant(leadership, machine, node, scheduler.now());
    if (!grant.isHeld()) {
      return;
    }
    String election = leadership.election();
    List<Grant> earlier = grants.computeIfAbsent(election, name -> new ArrayList<>());
    for (Grant other : earlier) {
      boolean mayOverlap = election.equals(ERASED) && grant.at - other.at < 2 * lease;
      if (other.isHeld() && !election.equals(ERASED)) {
        require(false, "TWO LEADERS of " + election + ": " + other.node + " and " + node);
      } else if (mayOverlap ? grant.token() == other.token() : grant.token() <= other.token()) {
        require(false, "TOKEN of " + election + ": " + grant.token() + " after " + other.token());
      }
    }
    require(grant.token() < 1L << 53, "TOKEN above 2^53");
    earlier.add(grant);
  }

  int grants() {
    return grants.values().stream().mapToInt(List::size).sum();
  }

  boolean hasLeader(String election) {
    return grants.getOrDefault(election, List.of()).stream().anyMatch(Grant::isHeld);
  }

  /** The store has confirmed that a counter now has this value. */
  void incremented(RecordKey key, long value) {
    require(
        increments.add(key + "=" + value), "LOST WRITE: " + key + " became " + value + " twice");
    counters.merge(key, value, Math::max);
  }

  /** The highest confirmed value of a counter. */
  long counter(RecordKey key) {
    return counters.getOrDefault(key, 0L);
  }
}

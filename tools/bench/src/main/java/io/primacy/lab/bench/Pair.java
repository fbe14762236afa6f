package io.primacy.lab.bench;

import java.util.ArrayList;
import java.util.List;

/** Two processes that are candidates of one election. Used by one thread at a time. */
final class Pair<P extends Participant> implements AutoCloseable {

  /** A standby that has not taken over after this many session timeouts is assumed never to. */
  static final int MAX_FAILOVER_SESSIONS = 8;

  /** Starts the process of a node. */
  interface Starter<P> {
    P start(String node) throws Exception;
  }

  /** The node that is started first. */
  static final String FIRST = "a";

  private static final List<String> NODES = List.of(FIRST, "b");

  private final Starter<P> starter;
  private final List<P> both = new ArrayList<>();

  Pair(Starter<P> starter) {
    this.starter = starter;
  }

  /** Starts both, the second after the first leads; returns when both are candidates. */
  void start() throws Exception {
    close();
    both.clear();
    long start = System.nanoTime();
    for (String node : NODES) {
      both.add(starter.start(node));
      both.get(0).awaitLeader(start);
    }
    awaitCandidates();
  }

  /** Starts a killed process again; returns when both are candidates. */
  void replace(P dead) throws Exception {
    dead.close();
    int place = both.indexOf(dead);
    both.set(place, starter.start(NODES.get(place)));
    awaitCandidates();
  }

  private void awaitCandidates() throws Exception {
    for (P one : both) {
      one.awaitCandidate();
    }
  }

  /** How often one of them became leader. */
  int leaderships() {
    return both.stream().mapToInt(Participant::leaderships).sum();
  }

  boolean hasLeader() {
    return both.stream().anyMatch(Participant::leads);
  }

  /**
   * The process that became leader last. On a busy machine, the leader can change without a fault.
   */
  P leader() {
    return both.get(leading());
  }

  P follower() {
    return both.get(1 - leading());
  }

  private int leading() {
    return both.get(0).leaderSince() - both.get(1).leaderSince() > 0 ? 0 : 1;
  }

  @Override
  public void close() {
    both.forEach(Participant::close);
  }
}

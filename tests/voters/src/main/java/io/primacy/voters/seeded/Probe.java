package io.primacy.voters.seeded;

import java.util.Optional;

/**
 * Connects one run of a voter to the test: it reports what it says, and has its messages carried.
 */
public final class Probe {

  private final String voter;
  private final Invariants invariants;
  private final Links links;
  private volatile boolean ended;
  private volatile long compared; // The last committed entry that was reported.
  private volatile long ledIn;

  /** A voter's log. Used only during a call, on the caller's thread. */
  public interface Log {

    /** Identifies an entry; empty if it is missing or a snapshot has replaced it. */
    Optional<String> entry(long index);
  }

  Probe(String voter, Invariants invariants, Links links) {
    this.voter = voter;
    this.invariants = invariants;
    this.links = links;
  }

  public String voter() {
    return voter;
  }

  /** Delivers a message on another thread, or returns false if it is lost. */
  public boolean transmit(String from, String to, Topic topic, Runnable deliver) {
    return !ended && links.transmit(from, to, topic, deliver);
  }

  /** The voter sends something that only a leader may send. */
  public void leads(long term, long lastIndex, Log log) {
    report(() -> invariants.leads(voter, term, lastIndex));
    if (term != ledIn) {
      ledIn = term;
      compare(term, invariants.committedBy(term - 1), log);
    }
  }

  public void hasCommitted(long term, long index, Log log) {
    for (long next = compared + 1; next <= index; next++) {
      compare(term, next, log);
      compared = next;
    }
  }

  /** The voter tells the leader of a term that it has stored its entries up to an index. */
  public void acknowledges(long term, long index) {
    report(() -> invariants.acknowledges(voter, term, index));
  }

  /** The voter casts a vote that counts, possibly for itself. */
  public void votes(long term, String candidate, long lastIndex) {
    report(() -> invariants.votes(voter, term, candidate, lastIndex));
  }

  /** A real machine would be dead from now on, so nothing that the voter does counts any more. */
  synchronized void end() {
    ended = true;
  }

  /* Reads the log without a lock, because its disk may be stalled. */
  private void compare(long term, long index, Log log) {
    log.entry(index).ifPresent(entry -> report(() -> invariants.holds(voter, term, index, entry)));
  }

  private synchronized void report(Runnable observation) {
    if (!ended) {
      observation.run();
    }
  }
}

package io.primacy.voters.seeded;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Raft's safety properties, over everything that the voters have said. Thread-safe. */
final class Invariants {

  private final Trace trace;
  private final NavigableMap<Long, String> leaders = new TreeMap<>(); // By term.
  private final Map<Long, String> entries = new HashMap<>(); // The committed ones, by index.
  private final NavigableMap<Long, Long> commits = new TreeMap<>(); // The highest index, by term.
  private final Map<String, Promises> promises = new HashMap<>(); // By voter.

  /** What a voter has told the others, whatever has happened to its disk since. */
  private static final class Promises {
    private final NavigableMap<Long, Long> acknowledged = new TreeMap<>(); // By term.
    private final Map<Long, String> votes = new HashMap<>(); // By term.
    private long highestTerm;
    private long termAtStart;
    private long stored; // The highest index that its present directory has acknowledged.
  }

  Invariants(Trace trace) {
    this.trace = trace;
  }

  /* Within one run, answers overtake each other. So terms are compared only between runs. */
  synchronized void started(String voter) {
    of(voter).termAtStart = of(voter).highestTerm;
  }

  /*
   * The others can remind it only of terms that had a leader. In any other term, its vote for
   * itself may have reached nobody, and the only process that could count that vote is gone.
   */
  synchronized void emptied(String voter) {
    Promises its = of(voter);
    its.votes
        .entrySet()
        .removeIf(vote -> vote.getValue().equals(voter) && !leaders.containsKey(vote.getKey()));
    its.stored = 0;
    its.highestTerm = its.acknowledged.isEmpty() ? 0 : its.acknowledged.lastKey();
  }

  synchronized long stored(String voter) {
    return of(voter).stored;
  }

  synchronized Optional<String> latestLeader() {
    return Optional.ofNullable(leaders.lastEntry()).map(Map.Entry::getValue);
  }

  /** The highest index that was committed in this term or an earlier one. */
  synchronized long committedBy(long term) {
    return commits.headMap(term, true).values().stream().max(Long::compare).orElse(0L);
  }

  synchronized void leads(String voter, long term, long lastIndex) {
    String known = leaders.putIfAbsent(term, voter);
    if (known == null) {
      trace.add("%s leads in term %d with %d entries".formatted(voter, term, lastIndex));
    } else if (!known.equals(voter)) {
      trace.violated("%s and %s both lead in term %d".formatted(known, voter, term));
    }
    long needed = committedBy(term - 1);
    if (lastIndex < needed) {
      trace.violated("%s leads without the committed entry %d".formatted(voter, needed));
    }
    acknowledges(voter, term, 0);
  }

  /** A voter in this term has this entry at an index that is committed. */
  synchronized void holds(String voter, long term, long index, String entry) {
    if (voter.equals(leaders.get(term)) && index > committedBy(term - 1)) {
      acknowledges(voter, term, index); // A leader counts its own copy when it commits.
    }
    commits.merge(term, index, Math::max);
    String known = entries.putIfAbsent(index, entry);
    if (known != null && !known.equals(entry)) {
      trace.violated(
          "entry %d was committed as %s, but %s has %s".formatted(index, known, voter, entry));
    }
  }

  synchronized void acknowledges(String voter, long term, long index) {
    uses(voter, term);
    of(voter).stored = Math.max(of(voter).stored, index);
    of(voter).acknowledged.merge(term, index, Math::max);
  }

  synchronized void votes(String voter, long term, String candidate, long lastIndex) {
    uses(voter, term);
    String known = of(voter).votes.putIfAbsent(term, candidate);
    if (known == null) {
      trace.add(
          "%s votes for %s in term %d with %d entries"
              .formatted(voter, candidate, term, lastIndex));
    } else if (!known.equals(candidate)) {
      trace.violated("%s votes for %s and %s in term %d".formatted(voter, known, candidate, term));
    }
    // A later leader may have replaced the entries that were not committed.
    of(voter)
        .acknowledged
        .headMap(term)
        .forEach((earlier, index) -> {
          long needed = Math.min(index, committedBy(earlier));
          if (lastIndex < needed) {
            trace.violated(
                "%s votes without entry %d, which it acknowledged".formatted(voter, needed));
          }
        });
  }

  private void uses(String voter, long term) {
    Promises its = of(voter);
    if (term < its.termAtStart) {
      trace.violated("%s went back from term %d to %d".formatted(voter, its.termAtStart, term));
    }
    its.highestTerm = Math.max(its.highestTerm, term);
  }

  private Promises of(String voter) {
    return promises.computeIfAbsent(voter, id -> new Promises());
  }
}

package io.primacy.lab.bench;

import io.primacy.lab.cluster.Pause;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Processes that use the same library and are candidates of one election. Used by one thread at a
 * time.
 */
final class Group implements AutoCloseable {

  private static final Duration LIMIT = Duration.ofSeconds(60);
  // The processes timestamp their events.
  private static final Duration POLLING = Duration.ofMillis(1);

  /** Starts the process of a node. */
  interface Starter {
    LibraryParticipant start(String node) throws Exception;
  }

  private final List<String> nodes;
  private final Duration session;
  private final Starter starter;
  private final Map<String, LibraryParticipant> all = new LinkedHashMap<>();
  private long since = System.nanoTime(); // A new leader must begin after this time.
  private @Nullable LibraryParticipant dead;

  /** Describes the processes without starting them. */
  Group(List<String> nodes, Duration session, Starter starter) {
    this.nodes = nodes;
    this.session = session;
    this.starter = starter;
  }

  /** Starts all processes, or only the killed one again; returns when one of them leads. */
  void prepare() throws Exception {
    for (String node : nodes) {
      LibraryParticipant one = all.get(node);
      if (one == null || one == dead) {
        all.put(node, starter.start(node));
      }
    }
    dead = null;
    awaitLeader();
  }

  /** Kills the leader; returns the time until another one leads, empty if there is none. */
  OptionalLong kill(Duration before) throws Exception {
    Pause.take(before);
    LibraryParticipant leader = leader();
    since = leader.kill();
    OptionalLong next = nextLeader(since, limit());
    leader.close();
    dead = leader;
    return gapUntil(next);
  }

  /** Makes the leader leave and rejoin as a candidate. Returns the same as {@link #kill}. */
  OptionalLong leave() throws Exception {
    LibraryParticipant leader = leader();
    leader.leave();
    since = leader.awaitStop(leader.leaderSince());
    OptionalLong next = nextLeader(since, limit());
    leader.campaign();
    awaitLeader();
    return gapUntil(next);
  }

  /** Something to do while the leader is frozen and another one leads. */
  interface Interlude {
    void run() throws Exception;
  }

  /**
   * Freezes the leader for two session timeouts and until another one leads, then lets it continue
   * for one session timeout.
   *
   * @return whether another one led
   */
  boolean freeze(LibraryParticipant leader, Interlude beforeItContinues) throws Exception {
    long frozen = System.nanoTime();
    leader.freeze();
    Pause.take(session.multipliedBy(2));
    boolean replaced = nextLeader(frozen, limit()).isPresent();
    beforeItContinues.run();
    leader.thaw();
    Pause.take(session);
    return replaced;
  }

  List<LibraryParticipant> others(LibraryParticipant leader) {
    return all.values().stream().filter(other -> other != leader).toList();
  }

  Duration session() {
    return session;
  }

  private Duration limit() {
    return session.multipliedBy(Pair.MAX_FAILOVER_SESSIONS);
  }

  private OptionalLong gapUntil(OptionalLong next) {
    return next.isPresent() ? OptionalLong.of(next.getAsLong() - since) : next;
  }

  private void awaitLeader() throws Exception {
    for (LibraryParticipant one : all.values()) {
      one.awaitCandidate();
    }
    if (nextLeader(since, LIMIT).isEmpty()) {
      throw new TimeoutException("None of " + nodes + " led within " + LIMIT);
    }
  }

  /**
   * The process that became leader last. On a busy machine, the leader can change without a fault.
   */
  LibraryParticipant leader() {
    long now = System.nanoTime();
    return all.values().stream()
        .max(Comparator.comparingLong(one -> one.leaderSince() - now))
        .orElseThrow();
  }

  private OptionalLong nextLeader(long after, Duration limit) throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    OptionalLong first = OptionalLong.empty();
    while (first.isEmpty() && System.nanoTime() - deadline < 0) {
      first =
          all.values().stream()
              .mapToLong(LibraryParticipant::leaderSince)
              .filter(since -> since - after > 0)
              .min();
      if (first.isEmpty()) {
        Pause.take(POLLING);
      }
    }
    return first;
  }

  @Override
  public void close() {
    all.values().forEach(LibraryParticipant::close);
  }
}

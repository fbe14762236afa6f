package io.primacy.lab.bench;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.bench.library.QuorumLibrary;
import io.primacy.lab.cluster.Pause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;

/**
 * A master, a standby and a witness. No library lets us choose the voters' leader, so the processes
 * are alike, and get their roles once the voters have chosen. Used by one thread at a time.
 */
final class Trio implements AutoCloseable {

  static final int SIZE = 3;

  private static final int PORTS_EACH = 2; // A voter of Raft has one for clients.
  private static final Duration QUEUEING = Duration.ofMillis(100); // Until a standby waits.

  private final QuorumLibrary library;
  private final List<String> voters;
  private final Duration session;
  private final Path folder;
  private final Random random = new Random(Steps.SEED);
  private final List<QuorumParticipant> all = new ArrayList<>(); // In the order of the voters.
  private final List<QuorumParticipant> candidates = new ArrayList<>();

  /** Describes the processes without starting them. */
  Trio(QuorumLibrary library, List<String> voters, Duration session, Path folder) {
    this.library = library;
    this.voters = voters;
    this.session = session;
    this.folder = folder;
  }

  /** Addresses for embedded voters. */
  static List<String> freeAddresses() {
    return FreePorts.inRows(SIZE, PORTS_EACH).stream().map(port -> "127.0.0.1:" + port).toList();
  }

  QuorumLibrary library() {
    return library;
  }

  /** Starts the processes that are not running, and returns when all voters work. */
  void start() throws Exception {
    for (int i = 0; i < SIZE; i++) {
      if (i == all.size()) {
        all.add(start(i));
      } else if (!all.get(i).process().isAlive()) {
        all.set(i, start(i));
      }
    }
    for (QuorumParticipant one : all) {
      one.leadsVoters();
    }
  }

  private QuorumParticipant start(int index) throws IOException {
    return new QuorumParticipant(library, voters, index, session, folder);
  }

  /** Makes two processes candidates. Whatever the argument leaves open is chosen at random. */
  void assignRoles(boolean masterLeadsVoters) throws Exception {
    for (QuorumParticipant survivor : candidates) {
      survivor.leave();
    }
    List<QuorumParticipant> order = new ArrayList<>(all);
    Collections.shuffle(order, random);
    for (int i = 0; i < SIZE && order.get(0).leadsVoters() != masterLeadsVoters; i++) {
      Collections.rotate(order, 1);
    }
    candidates.clear();
    candidates.addAll(order.subList(0, 2));
    long begun = System.nanoTime();
    order.get(0).campaign();
    order.get(0).awaitLeader(begun);
    order.get(1).campaign();
  }

  boolean masterLeadsVoters() throws Exception {
    return master().leadsVoters();
  }

  /** Makes the master leave and campaign again; returns the time without a leader. */
  OptionalLong handOver() throws Exception {
    Pause.take(QUEUEING);
    QuorumParticipant master = master();
    master.leave();
    OptionalLong gap = untilReplaced(master, master.awaitStop(master.leaderSince()));
    master.campaign();
    return gap;
  }

  /**
   * Ends the master's process.
   *
   * @param cleanly SIGTERM rather than SIGKILL
   * @return the time from the signal until the standby leads; empty if it does not
   */
  OptionalLong endMaster(boolean cleanly) throws Exception {
    QuorumParticipant master = master();
    OptionalLong gap = untilReplaced(master, cleanly ? master.terminate() : master.kill());
    master.awaitExit();
    candidates.remove(master);
    return gap;
  }

  /* On a busy machine, the leader can change without a fault. */
  private QuorumParticipant master() {
    return candidates.get(
        candidates.get(0).leaderSince() - candidates.get(1).leaderSince() > 0 ? 0 : 1);
  }

  private OptionalLong untilReplaced(QuorumParticipant master, long since)
      throws InterruptedException {
    QuorumParticipant standby = candidates.get(1 - candidates.indexOf(master));
    return standby.awaitLeader(since, session.multipliedBy(Pair.MAX_FAILOVER_SESSIONS)).stream()
        .map(leads -> leads - since)
        .findFirst();
  }

  @Override
  public void close() {
    all.forEach(Participant::close);
  }
}

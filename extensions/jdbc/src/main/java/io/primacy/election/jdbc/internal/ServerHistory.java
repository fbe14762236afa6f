package io.primacy.election.jdbc.internal;

import io.primacy.election.internal.text.Advice;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.spi.jdbc.ServerMemory;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that the connected server has everything that was committed before. A server that
 * lacks commits could grant a fencing token twice.
 *
 * <p>Suppose that this process has seen version 500, and the database is then restored from a
 * backup that ends at version 420. The restored server responds normally, and would issue the
 * versions from 421 again. After reconnecting, {@link #check} finds that 420 is below 500, and
 * refuses the server. No ordinary call reaches that server until it has been {@linkplain
 * SqlRecovery recovered}.
 *
 * <p>Comparing versions is not enough, because a process that has just started remembers none. So
 * the tables also store the name of the server on which they were last used. If the tables name
 * server A, and the connected server B is not known to have A's commits, B is refused too.
 *
 * <p>Terms:
 *
 * <ul>
 *   <li>The <em>owner</em> is the server or cluster that the tables name. A process <em>claims</em>
 *       the tables by making the connected server their owner.
 *   <li>A <em>mark</em> replaces the owner during a recovery.
 *   <li>A process <em>checks in</em> with a recovery to confirm that it has left every other
 *       server.
 *   <li>A {@linkplain SuccessorServer successor} is a new server that should have every commit, but
 *       cannot prove it. An example is a promoted standby when commits waited for a standby.
 *   <li>A <em>raise</em> increases all versions on a successor, so that no token repeats.
 * </ul>
 *
 * <p>There is one instance per backend, so it outlives connections. The backend's thread runs the
 * checks, and the recovery's thread uses the synchronized methods.
 */
final class ServerHistory {

  private static final int MAX_RAISE_ATTEMPTS = 3;

  static final String MARKED = "a recovery has begun";

  private final String title;
  private final ListedServers listed;
  private final Policy policy;
  private final Advice advice;
  // False for a client, such as a CLI command, even after that client has begun to write.
  private final boolean isNode;
  private boolean mayWrite;
  // Later checks on this connection skip the test for a successor.
  private @Nullable HistorySql connectionNeedingNoRaise;
  // Whether commits waited for a synchronous standby at the last check.
  private boolean isReplicated;
  private volatile boolean needsRecovery;
  private volatile Runnable onRecoveryNeeded = () -> {};

  /* All guarded by this. */
  private final ServerMemory memory;
  // The server that passed the last check, plus any that this process checked in with and then
  // left.
  private final Set<ServerIdentity> used = new HashSet<>();
  private Optional<ServerIdentity> checkedInAt = Optional.empty();

  /** A snapshot of what this process knows. */
  record Knowledge(
      ServerMemory memory, Set<ServerIdentity> used, Optional<ServerIdentity> checkedInAt) {

    List<ServerIdentity> servers() {
      return Stream.concat(used.stream(), checkedInAt.stream()).toList();
    }

    /**
     * Returns any evidence that the server may lack commits, found without examining individual
     * records.
     */
    Optional<String> signOfLoss(ServerState state, ServerIdentity self, HistorySql sql) {
      if (sql.isOutsideCluster()) {
        return Optional.of(state.difference());
      }
      if (state.isMarked()) {
        return Optional.of(MARKED);
      }
      if (state.isAnotherServer()) {
        return Optional.of(state.difference());
      }
      long highest = Math.max(memory.highest(), state.highestStored());
      if (highest > state.lastVersion()) {
        return Optional.of(sql.describeGap(highest, state.lastVersion()));
      }
      return checkedInAt
          .filter(other -> !other.id().equals(self.id()))
          .map(other -> "this process has taken part in a recovery at " + other.address());
    }
  }

  /**
   * @param mayWrite false for a process that stays read-only until {@link #beginWriting} is called
   */
  ServerHistory(
      String title, boolean mayWrite, ListedServers listed, Policy policy, Advice advice) {
    this.advice = advice;
    this.policy = policy;
    this.isNode = mayWrite;
    this.title = title;
    this.memory = new ServerMemory();
    this.mayWrite = mayWrite;
    this.listed = listed;
  }

  Policy policy() {
    return policy;
  }

  boolean mayWrite() {
    return mayWrite;
  }

  /** From now on, {@link #check} creates missing tables and claims them for the server. */
  void beginWriting() {
    mayWrite = true;
  }

  /**
   * Checks that the connected server is the owner of the tables, or has all commits of the owner. A
   * process that may write also creates missing tables, raises the versions on a successor, and
   * claims the tables.
   *
   * @return false if there are no tables, and so no records
   * @throws BackendException if the store must be recovered, or an administrator must act first
   */
  boolean check(HistorySql sql, ServerIdentity self) throws SQLException {
    return check(sql, self, /* attempt= */ 1);
  }

  private boolean check(HistorySql sql, ServerIdentity self, int attempt) throws SQLException {
    Knowledge known = knowledge();
    Optional<ServerState> found = sql.find();
    if (found.isEmpty() && !mayWrite) {
      sql.requireCreator();
      return false;
    }
    ServerState state = found.isPresent() ? found.get() : sql.create();
    Optional<String> evidence = known.signOfLoss(state, self, sql);
    if (evidence.isEmpty() && needsRecovery) {
      // The earlier evidence may have been the version of a single record. Reconnecting does not
      // bring that version back, so compare the records too.
      evidence = known.memory.contradiction(sql.recovery().versions(SuccessorServer.MAX_RECORDS));
    }
    if (evidence.isPresent()) {
      throw flagRecoveryAndRefuse(evidence.get());
    }
    boolean isSuccessor = false;
    if (needsRecovery || !sql.equals(connectionNeedingNoRaise)) {
      SuccessorServer successor = new SuccessorServer(sql, state, self);
      evidence = successor.signOfLoss(known.memory, policy);
      if (evidence.isPresent()) {
        throw flagRecoveryAndRefuse(evidence.get());
      }
      if (mayWrite && successor.tryRaise(title, advice)) {
        if (attempt == MAX_RAISE_ATTEMPTS) {
          throw new BackendException(
              title + " kept changing while Primacy was raising its versions.");
        }
        // Another process may have raised the versions or begun a recovery first.
        return check(sql, self, attempt + 1);
      }
      isSuccessor = successor.isPending();
      connectionNeedingNoRaise = isSuccessor ? null : sql;
    }
    // A CLI command does not claim a successor. The command cannot know whether the nodes are
    // configured to wait for an operator before they use that server.
    if (mayWrite && (isNode || !isSuccessor)) {
      sql.claim();
    }
    isReplicated = state.isReplicated();
    synchronized (this) {
      trust(known);
      used.clear();
      used.add(self);
    }
    return true;
  }

  /** Stores the server's location in the tables, after a {@link #check} has claimed them. */
  void noteServer(HistorySql sql, ServerIdentity self) throws SQLException {
    RecoverySql rows = sql.recovery();
    String owner = sql.claimedOwner();
    Optional<ServerNote> before = ServerNote.decode(rows.row(ServerNote.PATH).value());
    SortedSet<String> otherWritable = new TreeSet<>(listed.recordWritableBeside(self.id()));
    before
        .filter(note -> note.owner().equals(owner))
        .ifPresent(note -> otherWritable.addAll(note.otherWritableAddresses()));
    otherWritable.removeIf(listed::isReadOnly);
    ServerNote note = new ServerNote(owner, self.name(), self.place(), otherWritable);
    if (!before.equals(Optional.of(note))) {
      rows.put(ServerNote.PATH, note.encode());
    }
  }

  /**
   * Checks the versions of committed writes, and remembers them. If all records share one sequence,
   * each new version must exceed every version that this process has seen.
   */
  synchronized void checkCommitted(Map<String, Long> versions, HistorySql sql) {
    long before = memory.highest();
    for (long version : versions.values()) {
      if (version <= before && sql.hasOneSequence()) {
        throw flagRecoveryAndRefuse(sql.describeGap(before, version));
      }
    }
    memory.remember(versions);
    // The check-in serves to detect a switch back to the previous server. After a commit on the new
    // server, this process remembers a version that the previous server lacks. That version reveals
    // such a switch too. So the check-in is dropped, unless this process still counts another
    // server as used.
    if (!versions.isEmpty()) {
      checkedInAt =
          checkedInAt.filter(at -> used.stream().anyMatch(each -> !each.id().equals(at.id())));
    }
  }

  /**
   * Checks versions that were read, and remembers them. With a synchronous standby, this method
   * returns only when a failover can no longer lose those versions.
   *
   * @param areReplicated whether commits wait for a standby
   */
  void checkRead(
      Map<String, Long> versions, boolean areReplicated, HistorySql sql, ServerIdentity self)
      throws SQLException {
    boolean areKnown;
    synchronized (this) {
      Optional<String> contradiction = memory.contradiction(versions);
      if (contradiction.isPresent()) {
        throw flagRecoveryAndRefuse(contradiction.get());
      }
      areKnown = memory.knows(versions);
    }
    // If synchronous replication was turned on or off since the last check, repeat the check.
    if (!versions.isEmpty() && areReplicated != isReplicated && !check(sql, self)) {
      throw new BackendException("Primacy's tables were dropped while they were being read.");
    }
    if (areReplicated && !areKnown) {
      sql.awaitReplication();
    }
    synchronized (this) {
      memory.remember(versions);
    }
  }

  /** Like {@link #checkRead}, for versions that were read without their records. */
  void checkVersions(Map<String, Long> versions, HistorySql sql, ServerIdentity self)
      throws SQLException {
    checkRead(versions, isReplicated, sql, self);
  }

  private BackendException flagRecoveryAndRefuse(String evidence) {
    if (!needsRecovery) {
      needsRecovery = true;
      onRecoveryNeeded.run();
    }
    return BackendException.refused(
        title
            + " may lack commits that Primacy relies on: "
            + evidence
            + ". No node leads until the store is recovered; 'primacy status' shows the"
            + " progress.");
  }

  /* ---- For the recovery ---- */

  boolean needsRecovery() {
    return needsRecovery;
  }

  void whenRecoveryIsNeeded(Runnable action) {
    onRecoveryNeeded = action;
    if (needsRecovery) {
      action.run();
    }
  }

  synchronized Knowledge knowledge() {
    return new Knowledge(memory.copy(), Set.copyOf(used), checkedInAt);
  }

  /**
   * Records that a server was found to have all commits, judged against the given snapshot. The
   * result is ignored if the check-in has changed since that snapshot.
   */
  synchronized void trust(Knowledge known) {
    if (checkedInAt.equals(known.checkedInAt)) {
      needsRecovery = false;
    }
  }

  /**
   * Records a check-in. From now on, every other server is assumed to lack commits, until a write
   * commits on this one.
   */
  synchronized void checkIn(ServerIdentity server) {
    checkedInAt.filter(earlier -> !earlier.id().equals(server.id())).ifPresent(used::add);
    checkedInAt = Optional.of(server);
  }

  /**
   * Moves this process's check-in, if it has one, to the server that is being recovered. A process
   * without an open session there cannot check in again, and would otherwise start one recovery
   * after another.
   */
  synchronized void moveCheckIn(ServerIdentity marked) {
    if (checkedInAt.isPresent()) {
      checkIn(marked);
    }
  }

  /**
   * Returns whether this process has checked in with a recovery. If so, every connection must be
   * checked again before each call.
   */
  synchronized boolean hasCheckedIn() {
    return checkedInAt.isPresent();
  }

  boolean wasSeenReadOnly(String address) {
    return listed.wasReadOnly(address);
  }
}

package io.primacy.election.core.election;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.primacy.election.Candidacy;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Directives.Directive.Kind;
import io.primacy.election.EndReason;
import io.primacy.election.Timing;
import io.primacy.election.core.election.ElectionState.Transfer;
import io.primacy.election.core.election.ElectionState.Vacancy;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Answer;
import io.primacy.election.core.record.ElectionRecord.Candidate;
import io.primacy.election.core.record.ElectionRecord.Cause;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.core.session.Self;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/**
 * The election algorithm: decides what this node does next in one election. A pure function: it
 * changes nothing, and its result depends only on its input.
 *
 * <p>Three writes change the leader:
 *
 * <ul>
 *   <li>A <em>claim</em> takes an election that has no leader, or whose leader is proven gone.
 *   <li>A <em>transfer</em> names the next leader. The leader writes it after its work has stopped.
 *       Only after a failure does it write it at the drain limit instead.
 *   <li>A <em>release</em> names no leader. The leader writes it instead if it does not know that
 *       the best other candidate is alive, or if an operator has paused the election.
 * </ul>
 *
 * <p>Each write is conditional on the version of the record that the decision is based on, so it
 * fails if anything has changed. A node that finds itself named as the leader of a new epoch begins
 * to lead. If it cannot lead that epoch, it transfers the election to another candidate, claims a
 * new epoch for itself, or releases the election. The node that the record names is the
 * <em>holder</em>, whether or not it actually leads.
 *
 * @param safety the checks that the safety proof relies on
 * @param peers what this process has observed about each other node
 * @param self this node, while its session is open
 * @param closing whether the application is closing its elections
 * @param now the current time in nanoseconds on the monotonic clock
 * @param wallMillis the current wall-clock time, for the history, the end of pauses, and the hourly
 *     limit of failbacks
 */
public record ElectionRules(
    Timing timing,
    Safety safety,
    Function<String, Peer> peers,
    Optional<Self> self,
    boolean closing,
    long now,
    long wallMillis) {

  /**
   * How many other members of a shard group a member watches. If every member watched all the
   * others, the number of reads would grow with the square of the group's size. Only the leader
   * watches all candidates.
   */
  private static final int MAX_WATCHED_MEMBERS = 16;

  /**
   * The maximum number of sessions to close at once: enough to keep up with many crashes on a slow
   * store, but too few to delay a renewal.
   */
  private static final int MAX_SESSIONS_CLOSED_AT_ONCE = 32;

  /**
   * How many candidates at the front of the line each get a full head start (the stagger). If none
   * of them claims the election, many nodes must have crashed.
   */
  private static final int FULL_HEAD_STARTS = 16;

  /** Divides the head start that any later candidate gets over the next one of the same rank. */
  private static final int SHORT_HEAD_START_DIVISOR = 64;

  /** What to do next. */
  public sealed interface Decision {

    Wait WAIT = new Wait(Map.of(), Timer.NEVER);

    /**
     * Wait until something changes or a deadline passes.
     *
     * @param peers for each node the time at which to decide again if its session record has not
     *     changed
     * @param blockingPause the pause that keeps the election without a leader, if there is one
     */
    record Wait(Map<String, Long> peers, long until, Optional<Directive> blockingPause)
        implements Decision {
      public Wait {
        peers = Map.copyOf(peers);
      }

      Wait(Map<String, Long> peers, long until) {
        this(peers, until, Optional.empty());
      }

      Wait(long until) {
        this(Map.of(), until);
      }
    }

    /** Update the state, and decide again. */
    record Continue(ElectionState state) implements Decision {}

    /** Read the record. */
    record Read() implements Decision {}

    /**
     * Write the record if it still has the expected version.
     *
     * @param usedEpoch the epoch that this process must not lead after sending this write, whatever
     *     its outcome; 0 if none
     * @param ifFull what to wait for if the record has no room for this change
     */
    record Write(long expectedVersion, ElectionRecord content, long usedEpoch, Wait ifFull)
        implements Decision {}

    /**
     * Close the expired session of another node.
     *
     * @param others further sessions to close at the same time
     */
    record CloseSession(String node, Peer.Status.Expired expired, List<CloseSession> others)
        implements Decision {

      CloseSession(String node, Peer.Status.Expired expired) {
        this(node, expired, List.of());
      }
    }

    /** Begin to lead. */
    record Lead(long epoch) implements Decision {}

    /** Ask user code to stop. The leadership ends once it has stopped. */
    record Stop(EndReason reason) implements Decision {}

    /** The leadership has ended. */
    record End(EndReason reason) implements Decision {}
  }

  public Decision next(ElectionState state) {
    if (state.isLeader()) {
      Optional<EndReason> lost = lossReason(state);
      if (lost.isPresent()) {
        return new Decision.End(lost.get());
      }
      if (state.isStopping()) {
        return Decision.WAIT;
      }
      Optional<EndReason> planned = stopReason(state, state.record().orElseThrow());
      if (planned.isPresent()) {
        return new Decision.Stop(planned.get());
      }
    }
    if (state.isHeldUp() && (state.failsOver() || lossOfElection(state).isPresent())) {
      return new Decision.Continue(state.noLongerHeldUp());
    }
    if (!state.seen()) {
      return new Decision.Read();
    }
    if (self.isEmpty()) {
      return Decision.WAIT;
    }
    Self localNode = self.get();
    if (state.record().isEmpty()) {
      return create(state, localNode);
    }
    ElectionRecord record = state.record().get();
    if (state.isLeader() || state.isHeldUp()) {
      return whileLeading(state, record, localNode);
    }
    boolean named = record.namesAsLeader(localNode.node(), localNode.incarnation());
    if (state.isBehindLast(record) && (named || isCandidate(state))) {
      // The record has gone back to an older epoch. The leader of the lost epoch may not have
      // noticed yet, so make all candidates wait, just as after a deletion.
      return write(
          state, record.caughtUpWith(state.lastRecord().orElseThrow(), localNode.leaseMillis()));
    }
    if (named) {
      // The record also names this node just after its leadership has ended. The epoch is then used
      // up, so the node passes the election on.
      return mayBeginToLead(state, record)
          ? new Decision.Lead(record.epoch())
          : transfer(state, record, localNode);
    }
    return isCandidate(state) ? compete(state, record, localNode) : leave(state, record, localNode);
  }

  // ---- When a leadership ends

  private Optional<EndReason> lossReason(ElectionState state) {
    Optional<EndReason> lost = lossOfElection(state);
    return lost.isPresent() || safety.isAboveFloor(state.leadership().epoch(), state.floor())
        ? lost
        : Optional.of(EndReason.SUPERSEDED);
  }

  /** Returns why the record no longer keeps other nodes from leading, if that is so. */
  private Optional<EndReason> lossOfElection(ElectionState state) {
    long incarnation = state.leadership().incarnation();
    if (self.isEmpty() || self.get().incarnation() != incarnation) {
      return Optional.of(EndReason.LEASE_EXPIRED);
    }
    if (state.record().isEmpty()) {
      return Optional.of(EndReason.RECORD_LOST);
    }
    ElectionRecord record = state.record().get();
    boolean leads =
        record.namesAsLeader(self.get().node(), incarnation)
            && record.epoch() == state.leadership().epoch();
    return leads ? Optional.empty() : Optional.of(EndReason.SUPERSEDED);
  }

  private Optional<EndReason> stopReason(ElectionState state, ElectionRecord record) {
    if (closing) {
      return Optional.of(EndReason.CLOSED);
    }
    if (state.candidacy().isEmpty()) {
      return Optional.of(EndReason.WITHDRAWN);
    }
    if (state.plannedEnd().isPresent()) {
      return state.plannedEnd();
    }
    if (!state.candidacy().get().eligible()) {
      return Optional.of(EndReason.NOT_ELIGIBLE);
    }
    return isDrained(record) ? Optional.of(EndReason.DRAINED) : Optional.empty();
  }

  // ---- Joining and leaving

  /** Creates the missing record, from its last known content if it was deleted. */
  private Decision create(ElectionState state, Self localNode) {
    ElectionRecord initial =
        state
            .lastRecord()
            .map(last -> last.recreated(localNode.leaseMillis()))
            .orElse(ElectionRecord.EMPTY);
    if (isCandidate(state)) {
      return write(state, initial.withCandidate(desiredCandidate(state, localNode)));
    }
    return state.pendingWrite().isPresent() ? write(state, initial) : Decision.WAIT;
  }

  private Decision leave(ElectionState state, ElectionRecord record, Self localNode) {
    if (recordedCandidate(record, localNode).isPresent()) {
      return write(state, record.withoutCandidate(localNode.node()));
    }
    // Rewriting the record makes sure that a write with an unknown outcome can no longer add this
    // node.
    return state.pendingWrite().isPresent() ? write(state, record) : Decision.WAIT;
  }

  private Decision compete(ElectionState state, ElectionRecord record, Self localNode) {
    Decision claim = wantsToLead(state, record) ? claim(state, record, localNode) : Decision.WAIT;
    if (isRecorded(state) || !(claim instanceof Decision.Wait wait)) {
      return claim;
    }
    // A node that does not fit into the record still waits for its turn: the others may be dead.
    ElectionRecord joined = record.withCandidate(desiredCandidate(state, localNode));
    return new Decision.Write(state.version(), joined, 0, wait);
  }

  // ---- Claim: when it is its turn, a candidate takes an election that has no live leader

  private Decision claim(ElectionState state, ElectionRecord record, Self localNode) {
    Set<String> affectedNodes = new HashSet<>(Set.of(localNode.node()));
    record.lastLeader().ifPresent(affectedNodes::add);
    OptionalLong pauseEnd = pausedUntil(state, record, affectedNodes);
    boolean resumes = pauseEnd.isPresent() && wasLeading(state, record, localNode);
    if (pauseEnd.isPresent() && !resumes) {
      return state.vacancy().isPresent() // Head starts count from the end of the pause.
          ? new Decision.Continue(state.with(draft -> draft.vacancy = Optional.empty()))
          : stayVacant(record, localNode, affectedNodes, pauseEnd.getAsLong());
    }
    if (record.holder().isPresent()) {
      Holder holder = record.holder().get();
      switch (status(holder, localNode)) {
        case Peer.Status.PossiblyLeading(long until, boolean renewalPostpones) -> {
          return renewalPostpones
              ? new Decision.Wait(Map.of(holder.node(), until), Timer.NEVER)
              : new Decision.Wait(until);
        }
        case Peer.Status.Expired expired -> {
          return new Decision.CloseSession(holder.node(), expired);
        }
        case Peer.Status.Unseen _ -> {
          return Decision.WAIT; // The first read of its session record triggers the next decision.
        }
        case Peer.Status.Gone _ -> {} // The election is vacant.
      }
    }
    Optional<Vacancy> vacancy = state.vacancy().filter(known -> known.concerns(record));
    if (vacancy.isEmpty()) {
      Vacancy found = new Vacancy(record.epoch(), record.holder(), now);
      return new Decision.Continue(state.with(draft -> draft.vacancy = Optional.of(found)));
    }
    ElectionRecord candidates =
        withoutDead(record.withCandidate(desiredCandidate(state, localNode)), localNode);
    // During a pause, no better candidate is going to use its head start.
    long headStart = resumes ? 0 : headStartOfOthers(candidates, localNode);
    long turn = vacancy.get().since() + headStart + recreationWait(record);
    if (now - turn < 0) {
      return new Decision.Wait(turn);
    }
    Cause cause = history().claimCause(state, record, localNode, vacancy.get());
    Candidate localCandidate = candidates.candidate(localNode.node()).orElseThrow();
    ElectionRecord claimed = candidates.claimedBy(localCandidate, nextEpoch(state, record), cause);
    return write(state, claimed.withRoomForLeader(record));
  }

  /**
   * Returns whether this process was the last leader and has not given up the election. If it leads
   * again, the leader does not change, so a pause does not prevent that.
   */
  private boolean wasLeading(ElectionState state, ElectionRecord record, Self localNode) {
    if (record.holder().isPresent()) {
      Holder holder = record.holder().get();
      return holder.node().equals(localNode.node())
          && safety.isOfThisProcess(holder.incarnation(), localNode.minOwnIncarnation());
    }
    // A release after failed work was not deliberate, so it does not count as giving up.
    boolean failed = state.leadership().phase() == ElectionState.LeadershipState.Phase.FAILED;
    // After a deletion, a restore or a recovery, only the history shows the last leader.
    return safety.isOfThisProcess(state.leadership().incarnation(), localNode.minOwnIncarnation())
        && record.transitions().stream()
            .filter(each -> !each.cause().word().equals(Cause.RECOVERY))
            .reduce((earlier, later) -> later)
            .filter(last ->
                (failed ? last.node().or(last::from) : last.node())
                    .equals(Optional.of(localNode.node())))
            .filter(last -> last.token() <= state.leadership().epoch())
            .isPresent();
  }

  /** Keeps watching the leader during a pause, because operators need to know when it is gone. */
  private Decision stayVacant(
      ElectionRecord record, Self localNode, Set<String> affectedNodes, long until) {
    if (record.holder().isPresent()) {
      Holder holder = record.holder().get();
      switch (status(holder, localNode)) {
        case Peer.Status.PossiblyLeading leading -> {
          return new Decision.Wait(Map.of(holder.node(), leading.until()), until);
        }
        case Peer.Status.Unseen _ -> {
          return new Decision.Wait(until);
        }
        case Peer.Status.Expired _, Peer.Status.Gone _ -> {} // Only the pause is in the way.
      }
    }
    Optional<Directive> last =
        affectedNodes.stream()
            .flatMap(node -> record.directives().pausesOf(node).stream())
            .max(Comparator.comparingLong(pause -> pause.until().orElseThrow()));
    return new Decision.Wait(Map.of(), until, last);
  }

  private ElectionRecord withoutDead(ElectionRecord record, Self localNode) {
    return record.withoutCandidates(each -> !each.node().equals(localNode.node()) && isGone(each));
  }

  private boolean isGone(Candidate candidate) {
    return safety.isGone(peer(candidate.node()).session(), candidate.incarnation());
  }

  /**
   * Returns how many nanoseconds this node waits so that better candidates can claim first. Far
   * down the line, candidates of the same rank follow each other quickly, so that hundreds of dead
   * ones delay the next leader only by seconds.
   */
  private long headStartOfOthers(ElectionRecord record, Self localNode) {
    List<Candidate> line =
        record.inPrecedence().stream()
            .filter(each -> record.mayLead(each) || each.node().equals(localNode.node()))
            .toList();
    long stagger = timing.stagger().toNanos();
    long total = 0;
    for (int place = 0; !line.get(place).node().equals(localNode.node()); place++) {
      boolean full =
          place < FULL_HEAD_STARTS || record.outranks(line.get(place), line.get(place + 1));
      total += full ? stagger : stagger / SHORT_HEAD_START_DIVISOR;
    }
    return total;
  }

  /**
   * Returns how many extra nanoseconds every candidate waits if the record was recreated, so that
   * any earlier leader has noticed the loss.
   */
  private long recreationWait(ElectionRecord record) {
    return record.recreationWaitMillis() > 0
        ? timing.patience(Duration.ofMillis(record.recreationWaitMillis())).toNanos()
        : 0;
  }

  // ---- Lead: the duties of a leader besides its own work, also while that holds up a handover

  private boolean mayBeginToLead(ElectionState state, ElectionRecord record) {
    return safety.isUnused(record.epoch(), state.usedEpoch())
        && safety.isAboveFloor(record.epoch(), state.floor())
        && state.transfer().isEmpty()
        && wantsToLead(state, record);
  }

  private Decision whileLeading(ElectionState state, ElectionRecord record, Self localNode) {
    ElectionRecord desired = desiredRecord(state, record, localNode);
    if (!desired.equals(record)) {
      return write(state, desired);
    }
    Map<String, Long> sessionsExpireAt = new HashMap<>();
    long until = isConfirmed(record) ? Timer.NEVER : confirmAt(state, record);
    List<Decision.CloseSession> closings = new ArrayList<>();
    for (Candidate other : otherCandidates(record, localNode)) {
      switch (status(other, localNode)) {
        case Peer.Status.Expired expired ->
            closings.add(new Decision.CloseSession(other.node(), expired));
        case Peer.Status.PossiblyLeading leading ->
            sessionsExpireAt.put(other.node(), leading.until());
        case Peer.Status.Gone _ -> until = Timer.earlier(until, removableAt(other));
        case Peer.Status.Unseen _ -> {}
      }
    }
    if (!closings.isEmpty()) {
      return new Decision.CloseSession(
          closings.getFirst().node(),
          closings.getFirst().expired(),
          List.copyOf(closings.subList(1, Math.min(MAX_SESSIONS_CLOSED_AT_ONCE, closings.size()))));
    }
    Optional<Candidate> localCandidate = record.candidate(localNode.node());
    Decision failback =
        localCandidate.isPresent() && state.isLeader()
            ? new FailbackRules(this).next(state, record, localCandidate.get())
            : Decision.WAIT;
    return failback instanceof Decision.Wait wait
        ? new Decision.Wait(sessionsExpireAt, Timer.earlier(until, wait.until()))
        : failback;
  }

  /**
   * Returns when the leader may remove a dead candidate from the record. The removal is delayed
   * because the dead node may have led other elections, whose new leaders have more urgent writes.
   */
  private long removableAt(Candidate gone) {
    return peer(gone.node()).versionSince() + timing.renewEvery().toNanos() / 4;
  }

  /**
   * Returns when the leader should confirm in the record that it has taken over. It confirms a
   * requested handover at once. If its predecessor simply left, nobody waits for the confirmation,
   * which is delayed because this node may have many other elections to take over first.
   */
  private long confirmAt(ElectionState state, ElectionRecord record) {
    boolean requested =
        record
            .lastTransition()
            .filter(last -> last.cause().word().equals(Cause.TRANSFER))
            .isEmpty();
    return requested ? now : state.leadership().since() + timing.renewEvery().toNanos();
  }

  private static boolean isConfirmed(ElectionRecord record) {
    return record.holder().filter(Holder::confirmed).isPresent();
  }

  /**
   * Returns the record as the leader wants it to be: with its own candidacy, its confirmation, an
   * answer to the pending request, and without candidates that are proven gone, so that no node
   * waits for a dead candidate.
   */
  private ElectionRecord desiredRecord(ElectionState state, ElectionRecord record, Self localNode) {
    ElectionRecord desired =
        isRecorded(state) || !isCandidate(state)
            ? record
            : record.withCandidate(desiredCandidate(state, localNode));
    Optional<Answer> answer =
        state
            .answer()
            .filter(given -> record.request().filter(r -> r.id().equals(given.id())).isPresent());
    if (answer.isPresent()) {
      desired = desired.answered(answer.get().knownOutcome().orElseThrow());
    }
    List<Candidate> gone =
        otherCandidates(record, localNode).stream()
            .filter(other -> status(other, localNode) instanceof Peer.Status.Gone)
            .toList();
    if (gone.stream().anyMatch(other -> now - removableAt(other) >= 0)) {
      // Remove all dead candidates in one write, because every candidate reads the record after
      // each change.
      desired = desired.withoutCandidates(Set.copyOf(gone)::contains);
    }
    boolean confirms = now - confirmAt(state, record) >= 0 || !desired.equals(record);
    return confirms && !isConfirmed(record) ? desired.confirmed() : desired;
  }

  // ---- Transfer: a node that holds the election but does not lead it passes it on

  private Decision transfer(ElectionState state, ElectionRecord record, Self localNode) {
    ElectionRecord base =
        withoutDead(
            isCandidate(state)
                ? record.withCandidate(desiredCandidate(state, localNode))
                : record.withoutCandidate(localNode.node()),
            localNode);
    Transfer transfer = state.transfer().orElseGet(() -> unrequestedTransfer(record, localNode));
    ElectionRecord next =
        successor(state, base, localNode)
            .map(successor -> transferredTo(successor, state, base, transfer, localNode))
            .orElseGet(() -> base.released(new Cause(Cause.RELEASE, transfer.by(), wallMillis)));
    return new Decision.Write(state.version(), next, record.epoch(), Decision.WAIT);
  }

  private Transfer unrequestedTransfer(ElectionRecord record, Self localNode) {
    return isDrained(record)
        ? new Transfer(
            Cause.DRAIN,
            Optional.empty(),
            record.directives().of(Kind.DRAIN, localNode.node()).map(Directive::by))
        : new Transfer(Cause.TRANSFER, Optional.empty(), Optional.empty());
  }

  private ElectionRecord transferredTo(
      Candidate successor,
      ElectionState state,
      ElectionRecord base,
      Transfer transfer,
      Self localNode) {
    long epoch = nextEpoch(state, base);
    Cause cause = history().transferCause(state, transfer);
    return successor.node().equals(localNode.node())
        ? base.claimedBy(successor, epoch, cause)
        : base.transferredTo(
            successor, epoch, cause, transfer.answer(base.request(), successor.node()));
  }

  /**
   * Chooses the next leader: the requested successor if it is known to be alive; else this node if
   * it wants to lead; else the best other candidate if it is known to be alive. Otherwise there is
   * none, and the candidates claim the election.
   */
  private Optional<Candidate> successor(ElectionState state, ElectionRecord base, Self localNode) {
    Optional<Candidate> requested =
        state
            .transfer()
            .flatMap(Transfer::target)
            .flatMap(base::candidate)
            .filter(candidate -> canTakeOver(base, candidate, localNode));
    if (requested.isPresent()) {
      return requested;
    }
    if (wantsToLead(state, base)) {
      return base.candidate(localNode.node());
    }
    return base.inPrecedence().stream()
        .filter(candidate -> base.mayLead(candidate) && !candidate.node().equals(localNode.node()))
        .findFirst()
        .filter(best -> canTakeOver(base, best, localNode))
        // During a pause, leadership passes on only if that was requested before.
        .filter(best ->
            state.transfer().isPresent()
                || pausedUntil(state, base, Set.of(localNode.node(), best.node())).isEmpty());
  }

  private boolean canTakeOver(ElectionRecord base, Candidate candidate, Self localNode) {
    return base.mayLead(candidate)
        && !candidate.node().equals(localNode.node())
        && peer(candidate.node()).isAlive(candidate.incarnation(), now);
  }

  // ---- Queries that other classes also use

  /**
   * Returns whether this process neither leads nor is a candidate, and no pending write can change
   * that.
   */
  public boolean hasLeft(ElectionState state) {
    if (state.isLeader()) {
      return false;
    }
    if (self.isEmpty()) {
      return true; // Any pending write names a session that has ended, so it is harmless.
    }
    if (state.pendingWrite().isPresent()) {
      return false;
    }
    Self localNode = self.get();
    return state
        .record()
        .filter(record ->
            record.namesAsLeader(localNode.node(), localNode.incarnation())
                || recordedCandidate(record, localNode).isPresent())
        .isEmpty();
  }

  /** Returns whether the record contains this node's candidacy as it is wanted now. */
  public boolean isRecorded(ElectionState state) {
    if (state.candidacy().isEmpty() || self.isEmpty() || state.record().isEmpty()) {
      return false;
    }
    Candidate wanted = desiredCandidate(state, self.get());
    return recordedCandidate(state.record().get(), self.get())
        .filter(found -> found.withArrival(wanted.arrival()).equals(wanted))
        .isPresent();
  }

  /**
   * Returns whether the record no longer names this process as the leader of an epoch it has given
   * up.
   */
  public boolean hasMovedOn(ElectionState state) {
    return self.isEmpty()
        || state
            .record()
            .filter(record -> record.namesAsLeader(self.get().node(), self.get().incarnation()))
            .filter(record -> record.epoch() <= state.usedEpoch())
            .isEmpty();
  }

  /**
   * Returns the nodes whose sessions this node must watch. A standby watches the leader, and the
   * leader watches the other candidates.
   *
   * @param watchesMembers whether a candidate that does not lead also watches the other candidates
   */
  public Set<String> watchedNodes(ElectionState state, boolean watchesMembers) {
    Set<String> nodes = new HashSet<>();
    if (state.record().isEmpty() || self.isEmpty()) {
      return nodes;
    }
    ElectionRecord record = state.record().get();
    Self localNode = self.get();
    boolean leads = record.namesAsLeader(localNode.node(), localNode.incarnation());
    if (leads) {
      otherCandidates(record, localNode).forEach(other -> nodes.add(other.node()));
    } else if (watchesMembers && isCandidate(state)) {
      otherCandidates(record, localNode).stream()
          .limit(MAX_WATCHED_MEMBERS)
          .forEach(other -> nodes.add(other.node()));
    }
    if (!leads && isCandidate(state)) {
      record
          .holder()
          .map(Holder::node)
          .filter(node -> !node.equals(localNode.node()))
          .ifPresent(nodes::add);
    }
    return nodes;
  }

  /**
   * Returns the monotonic time until which an operator's pause prevents changes of leader that
   * concern one of these nodes; empty if there is no pause. A pause ends at its time on the wall
   * clock, or when this process has seen it for its whole length. So a wrong wall clock can end it
   * early, or extend it on a node that has started during the pause.
   */
  OptionalLong pausedUntil(ElectionState state, ElectionRecord record, Set<String> nodes) {
    return nodes.stream()
        .flatMap(node -> record.directives().pausesOf(node).stream())
        .mapToLong(pause -> {
          long until = pause.until().orElseThrow();
          long length = MILLISECONDS.toNanos(until - pause.setAt());
          long firstSeen = state.pauses().getOrDefault(pause, now);
          return Math.min(MILLISECONDS.toNanos(until - wallMillis), firstSeen + length - now);
        })
        .filter(safety::isInForce)
        .map(remaining -> now + remaining)
        .max();
  }

  // ---- Helpers

  private boolean isCandidate(ElectionState state) {
    return state.candidacy().isPresent() && !closing;
  }

  private boolean wantsToLead(ElectionState state, ElectionRecord record) {
    return isCandidate(state) && state.candidacy().get().eligible() && !isDrained(record);
  }

  private boolean isDrained(ElectionRecord record) {
    return self.filter(localNode -> safety.isDrained(record.directives(), localNode.node()))
        .isPresent();
  }

  private static Candidate desiredCandidate(ElectionState state, Self localNode) {
    Candidacy candidacy = state.candidacy().orElseThrow();
    return new Candidate(
        localNode.node(),
        localNode.incarnation(),
        localNode.leaseMillis(),
        candidacy.priority(),
        candidacy.eligible(),
        0,
        candidacy.attributes());
  }

  /** Returns the recorded candidacy of this node, from this incarnation or an earlier one. */
  private static Optional<Candidate> recordedCandidate(ElectionRecord record, Self localNode) {
    return record
        .candidate(localNode.node())
        .filter(candidate -> candidate.incarnation() <= localNode.incarnation());
  }

  private static List<Candidate> otherCandidates(ElectionRecord record, Self localNode) {
    return record.candidates().stream()
        .filter(each -> !each.node().equals(localNode.node()))
        .toList();
  }

  private Peer peer(String node) {
    return peers.apply(node);
  }

  private Peer.Status status(Candidate candidate, Self localNode) {
    return status(
        new Holder(candidate.node(), candidate.incarnation(), candidate.leaseMillis()), localNode);
  }

  /** Determines whether a node may still act as the holder of an election or a lock. */
  public Peer.Status status(Holder holder, Self localNode) {
    if (!holder.node().equals(localNode.node())) {
      return peer(holder.node()).status(holder, safety, timing, now);
    }
    if (holder.incarnation() > localNode.incarnation()) {
      // Another process has taken over this node's session; the next renewal detects it.
      return new Peer.Status.PossiblyLeading(Timer.NEVER, /* renewalPostpones= */ false);
    }
    // The holder is an earlier session of this node. The current session proves that the earlier
    // one has ended, unless the session record was deleted in between: then the earlier process may
    // lead until its lease has expired.
    long until =
        localNode.firstIncarnation() <= holder.incarnation()
            ? now
            : safety.expiresAt(localNode.openedAtNanos(), holder.leaseMillis(), timing);
    return now - until >= 0
        ? new Peer.Status.Gone()
        : new Peer.Status.PossiblyLeading(until, /* renewalPostpones= */ false);
  }

  private long nextEpoch(ElectionState state, ElectionRecord record) {
    return safety.nextEpoch(record, state.version(), state.floor());
  }

  private HistoryRules history() {
    return new HistoryRules(peers, now, wallMillis);
  }

  private static Decision write(ElectionState state, ElectionRecord content) {
    return new Decision.Write(state.version(), content, 0, Decision.WAIT);
  }
}

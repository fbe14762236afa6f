package io.primacy.election;

import io.primacy.election.Directives.Directive;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;

/**
 * Administrative operations on the elections in a namespace. See {@link Elections#operations}. They
 * work in any process that can reach the store; it need not be a candidate.
 *
 * <pre>{@code
 * elections
 *     .operations()
 *     .handOver("ledger", "n2", new Actor("alice", "patching n1"))
 *     .whenComplete((outcome, error) -> System.out.println(error == null ? outcome : error));
 * }</pre>
 *
 * <p>All methods can be called from all threads and none waits. Stages complete on a thread for
 * user code. They fail with {@link ElectionException} if the store does not confirm within {@value
 * #CALL_TIMEOUTS_PER_CHANGE} call timeouts or the elections are closed, and with {@link
 * DamagedRecordException} if the record cannot be used.
 */
public interface Operations {

  /** A change of a record fails if the store has not confirmed it after this many call timeouts. */
  int CALL_TIMEOUTS_PER_CHANGE = 8;

  /**
   * Sets a directive, which replaces any that contradict it. No node can change the leader after
   * this without having seen the directive.
   *
   * @return completes with the changed election
   */
  CompletionStage<ElectionView> set(String election, Directive directive);

  /**
   * Clears a directive, for example a pause before its end.
   *
   * @param node the node that it applies to; empty for a pause of the whole election
   * @param by the operator and the reason, see {@link ElectionView#cleared}
   * @return completes with the election, even if there was no such directive
   */
  CompletionStage<ElectionView> clear(
      String election, Directive.Kind kind, Optional<String> node, Actor by);

  /**
   * Asks the leader to hand over to another candidate. See {@link LeaderElection#handOver}.
   *
   * @return completes within the drain limit, five leases and two changes of a record; later only
   *     while a live leader is still stopping its work
   */
  CompletionStage<HandoverOutcome> handOver(String election, String target, Actor by);

  /**
   * Asks the leader to hand over to the best other candidate.
   *
   * @param stays whether the leader stays a candidate; otherwise it becomes one again only when its
   *     application calls {@link LeaderElection#campaign}
   * @param coolDown how long it must not lead again if it stays a candidate; at most one hour
   * @return as {@link #handOver}
   */
  CompletionStage<HandoverOutcome> stepDown(
      String election, boolean stays, Duration coolDown, Actor by);

  /**
   * Like the other {@code stepDown}, but only if the given node is still the leader.
   *
   * @return completes with {@link HandoverOutcome#NOT_LEADER} if another node leads now
   */
  CompletionStage<HandoverOutcome> stepDown(
      String election, String leader, boolean stays, Duration coolDown, Actor by);

  /**
   * Lists the names of all elections in the namespace, in alphabetical order. A new election is
   * listed as soon as its first candidate has a session. The shards of a group are not listed, only
   * the election with the name of the group.
   */
  CompletionStage<List<String>> elections();

  /** Reads the record of an election. */
  CompletionStage<ElectionView> election(String name);

  /**
   * Reads the plan of a shard group, and the elections of its shards. A node whose last renewal is
   * older than its lease owns no shard; this compares the wall clocks of both machines.
   *
   * @return completes with the number of shards of each node, and the shards with a problem
   */
  CompletionStage<ShardGroupView> shards(String group);

  /**
   * Reads who holds the keys of a set of locks, and who waits for them. If several of its records
   * are damaged, the exception for the first one has the others as suppressed exceptions.
   */
  CompletionStage<LockSetView> locks(String name);

  /** Reads the session of a node. */
  CompletionStage<NodeView> node(String node);

  /**
   * Closes the session of a node whose machine is off. Its elections pass to other nodes at once,
   * without waiting for the lease.
   *
   * <p><b>This can make two nodes lead</b> if the node is alive after all: it continues until it
   * detects the closed session, at most for its lease. Call this only with proof that the machine
   * is off.
   *
   * @param by the operator and the proof
   * @return completes with the closed session
   */
  default CompletionStage<NodeView> fence(String node, Actor by) {
    return fence(node, 0, by);
  }

  /**
   * Closes the session that an operator has seen, and no later one: a new session shows that the
   * node has started again. See {@link #fence(String, Actor)}.
   *
   * @param incarnation the higher of the incarnations of the {@linkplain #node session} and the
   *     {@linkplain ElectionView#leader recorded leader}, for which the store may have no session
   *     record; 0 for the session at the time of this call
   */
  CompletionStage<NodeView> fence(String node, long incarnation, Actor by);

  /**
   * Replaces a damaged record, so that nodes can lead again.
   *
   * <p>The leader may be unknown. So this first waits until the record has not changed for the
   * longest lease of all nodes. After the replacement, candidates wait for another lease, because a
   * leader that runs a newer release may be able to read the old record. Tokens continue above all
   * earlier ones. The directives in the record are lost.
   *
   * @param key the key of the record, see {@link DamagedRecordException#key}
   * @param version the version of the damaged record, see {@link DamagedRecordException#stored}
   * @param longestLease the longest lease of all nodes; a longer one in the record takes precedence
   * @param by the operator and the reason
   * @return completes when the record is replaced; fails without a change if the record is not
   *     damaged or changes in the meantime
   */
  CompletionStage<Void> repair(RecordKey key, long version, Duration longestLease, Actor by);

  /**
   * Closes the session of a dead process. Its elections pass to other nodes at once, without
   * waiting for the lease. Meant for the parent process, once the operating system has reported the
   * exit status.
   *
   * <p><b>This can make two nodes lead</b> for up to one lease if the process is not dead, for
   * example suspended. The session of a later process of the same node is never closed, so a call
   * that is late or repeated has no effect. If the session is renewed twice during this call, the
   * process is alive: the call fails and closes nothing.
   *
   * @param node the name of the node
   * @param run identifies the process, see {@link Elections#runId}
   * @return completes with the outcome; if it fails because the store did not confirm in time, the
   *     session may or may not be closed, and expires after its lease in any case
   */
  CompletionStage<ReapOutcome> reap(String node, String run);

  /**
   * Reads the certificates of the operators who changed an election, if the store verifies
   * certificates.
   *
   * @return completes with the name in the certificate for each {@link Actor} in the record; an
   *     actor without an entry is not verified
   */
  CompletionStage<Map<Actor, String>> certificates(String election);

  /**
   * Reports problems with the configuration of the store that do not stop it from working, for
   * example records that every client can write, or a certificate that expires soon.
   *
   * @return completes with a message for each problem, which states what was found and what to do
   */
  CompletionStage<List<String>> storeWarnings();

  /**
   * Finds out which voters are alive and up to date, if they run inside the nodes.
   *
   * @return completes with a group for each such store: one or none, and up to two during a move
   */
  CompletionStage<List<VoterGroup>> voters();

  /**
   * Declares that the store's previous server is stopped or read-only, and recovers the store. This
   * is for a store that may have lost writes, when nodes cannot see for themselves that it is safe
   * to continue. It waits for the longest lease, deletes nothing, and lets tokens continue above
   * all earlier ones. Running nodes finish the recovery if this process ends.
   *
   * <p><b>This can make two nodes lead</b> if the previous server still accepts writes from a node.
   *
   * @param by the operator and the reason
   * @param force whether to recover even if the store shows no sign of a loss, as after a restore
   *     that no running node has noticed. All leaderships end then
   * @return completes when the store can be used; fails if another server accepts writes, if this
   *     process lacks a permission, or if the store cannot be recovered this way
   */
  CompletionStage<Void> accept(Actor by, boolean force);

  /**
   * Finds out whether the store may have lost writes.
   *
   * @return completes with what happened and what its recovery waits for; empty if no recovery is
   *     needed
   */
  CompletionStage<Optional<String>> pendingRecovery();

  /** Reads when and why the store was last recovered; empty if it never was. */
  CompletionStage<Optional<LastRecovery>> lastRecovery();

  /**
   * Finds out how far the move to another store has come. Changes nothing.
   *
   * @return completes with the state of the move, or empty if this process is not {@linkplain
   *     ElectionsConfig#moveFrom configured for one}; fails if the two stores do not allow it
   */
  CompletionStage<Optional<StoreMove>> pendingMove();

  /**
   * Moves all records of the namespace from the {@linkplain ElectionsConfig#moveFrom old store} to
   * the configured one. Leaders and their tokens stay as they are, and the old store can never be
   * used for these elections again. If this fails or the process ends, the elections continue on
   * both stores until it is called again. It takes a few calls to the stores for each record.
   *
   * @param by the operator and the reason, which nodes with the old configuration report
   * @param force whether to move even if nodes are not ready, which then lose their leaderships, or
   *     if the new store already contains some of the records, which then stay as they are there
   * @param progress receives the number of records that have moved so far, on threads for user code
   *     and not always in order
   * @return completes when all records are in the new store, even if they were there before this
   *     call; fails with the reason if a node is not ready, the new store is in use, or a store
   *     does not answer
   */
  CompletionStage<Void> move(Actor by, boolean force, IntConsumer progress);
}

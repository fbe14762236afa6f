package io.primacy.election;

import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/**
 * A named election, in which this node can campaign, observe the leader and hand over. See {@link
 * Elections#election}.
 *
 * <pre>{@code
 * LeaderElection election = elections.election("ledger");
 * election.campaign(Candidacy.plain(), contender);
 * election.observe(view -> System.out.println("Leader: " + view.leader()));
 *
 * // Later, on the leader, before its machine is patched:
 * election.handOver("n2").thenAccept(System.out::println);
 * }</pre>
 *
 * <p>All methods can be called from all threads, including callbacks. Only {@link #awaitLeadership}
 * waits. Stages complete on a thread for user code.
 */
public interface LeaderElection {

  String name();

  /**
   * Makes this node a candidate, or changes its candidacy.
   *
   * @param contender runs when this node leads; stays the same until {@link #withdraw}
   * @return completes when the store contains the candidacy, which is delayed while another process
   *     uses the same node name; fails with {@link ElectionException} if this node withdraws first,
   *     or if the elections are closed
   * @throws IllegalStateException if this election has another contender
   * @throws ConfigurationException if the node's settings have health checks, or a candidacy in
   *     this election, that the program does not use
   */
  CompletionStage<Void> campaign(Candidacy candidacy, Contender contender);

  /**
   * Makes this node a candidate for an application that only checks whether it is the leader: call
   * {@link #leadership} before each action. A handover does not wait for an action that is running,
   * so an action that must not overlap with the next leader needs a {@link Contender}, or a
   * resource that checks the {@linkplain Leadership#token() fencing token}.
   *
   * @return as {@link #campaign(Candidacy, Contender)}
   * @throws IllegalStateException if this election has a contender
   */
  CompletionStage<Void> campaign(Candidacy candidacy);

  /**
   * Changes the candidacy. Has no effect if this node is not a candidate, for example because an
   * operator withdrew it.
   *
   * @return as {@link #eligible}; fails with {@link ElectionException} if the record has no room
   *     for the change, and the earlier priority and attributes remain
   */
  CompletionStage<Void> change(Candidacy candidacy);

  /**
   * Sets whether this node may lead at present. A leader that is no longer eligible hands over. Has
   * no effect if this node is not a candidate. Health checks are a separate veto: they do not undo
   * this call, and it does not overrule them.
   *
   * @return completes when the store contains this change or a later one
   */
  CompletionStage<Void> eligible(boolean eligible);

  /**
   * Tells this process the highest token that a resource has seen. This is necessary after the
   * store was emptied or replaced, because its tokens then start at a low number again. From now on
   * this process neither leads with a token at or below it nor hands such a token to another node.
   * A present leadership with such a token ends with {@link EndReason#SUPERSEDED}. The value never
   * decreases and is lost when the process ends, so read it from the resource at each start.
   *
   * @param floor at most 2<sup>61</sup>, which leaves room for later tokens
   * @return completes when the floor is in force
   */
  CompletionStage<Void> raiseAbove(FencingToken floor);

  /**
   * Reports that a resource has refused a write of this process because its fencing token was too
   * low: a former leader tried to write, and was stopped. Operators see the number of these writes.
   */
  void reportRefusedWrite();

  /**
   * Returns how many writes were reported with {@link #reportRefusedWrite} since the process
   * started.
   */
  long refusedWrites();

  /**
   * Ends the candidacy. A leader first finishes its work, within the drain limit, and hands over to
   * the best other candidate.
   *
   * @return completes when this node is neither the leader nor a candidate in the store, and no
   *     earlier write of this process can change that; fails with {@link ElectionException} if the
   *     elections are closed first, or if the work has not stopped at the drain limit. The node
   *     then leaves as soon as the work has ended
   */
  CompletionStage<Void> withdraw();

  /**
   * Hands over to another candidate. This node stops its work, transfers the leadership with one
   * write, and stays a candidate. If the work outlasts the drain limit, the outcome is {@link
   * HandoverOutcome#HELD_UP}.
   *
   * <p>If the target does not begin to lead, the next candidate follows within {@link
   * Timing#worstCaseFailover}. This node can be that candidate.
   *
   * @return completes with the outcome: within a lease if nothing was changed, otherwise within the
   *     drain limit and three leases
   */
  CompletionStage<HandoverOutcome> handOver(String targetNode);

  /**
   * Hands over to the best other candidate that is alive. This node stays a candidate, but does not
   * lead before the cool-down has ended. A restart of the process ends the cool-down.
   *
   * @param coolDown at most one hour; to exclude a node for longer, drain it
   * @return as {@link #handOver}
   */
  CompletionStage<HandoverOutcome> stepDown(Duration coolDown);

  /** Returns the present leadership of this node, if it leads. */
  Optional<Leadership> leadership();

  /** Returns the state of the election; empty before the first answer of the store. */
  Optional<ElectionView> view();

  /** Calls an observer with the present state, if it is known, and after each change. */
  Registration observe(ElectionObserver observer);

  /**
   * Returns what the store knows about the periodic jobs of the leader. From the first call on,
   * this node watches the record {@code jobs/NAME}, where {@code NAME} is the name of this
   * election.
   *
   * @param names the jobs of this application, at most {@link JobHistory#MOST_JOBS}; if the record
   *     is full, other jobs are removed from it
   * @throws IllegalArgumentException if a name is not valid, see {@link Names}, or if there are too
   *     many
   */
  JobHistory jobs(Set<String> names);

  /**
   * Waits until this node leads.
   *
   * @throws TimeoutException if it does not lead within the limit
   * @throws ElectionException if the elections are closed
   */
  Leadership awaitLeadership(Duration limit) throws InterruptedException, TimeoutException;
}

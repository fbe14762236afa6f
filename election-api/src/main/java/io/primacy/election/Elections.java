package io.primacy.election;

import io.primacy.election.internal.text.Release;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Registration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The elections of one node: the starting point of this library. All elections share one session,
 * one event loop and one client of the store.
 *
 * <pre>{@code
 * ElectionsConfig config =
 *     ElectionsConfig.builder()
 *         .namespace("payments")
 *         .node("n1") // Different on each machine.
 *         .provider("zookeeper")
 *         .set("primacy.election.zookeeper.connect", "zk1:2181,zk2:2181,zk3:2181")
 *         .build();
 * try (Elections elections = Elections.open(config)) {
 *   elections.election("ledger").campaign(Candidacy.plain(), contender);
 *   shutdown.await();
 * } // Closing hands the leadership over.
 * }</pre>
 *
 * <p>Guarantees for each election: at any moment at most one process is told that it leads, and
 * fencing tokens rise. This requires that the clock rates of the machines differ by no more than
 * the configured limit. There is not always a leader: without the store, leadership ends after one
 * lease.
 */
public interface Elections extends AutoCloseable {

  /**
   * Opens the elections of a node. Does not wait for the store. The session begins with the first
   * {@link LeaderElection#campaign}.
   *
   * <p>If the JVM shuts down, for example after SIGTERM, the elections close themselves, and the
   * JVM waits until they have handed over. An application with its own shutdown hook calls {@link
   * #close} there before it closes what its {@link Contender} uses, because all hooks run at the
   * same time. Both calls then wait for the same shutdown.
   *
   * <p>{@code System.exit} waits for the shutdown hooks, and therefore for all callbacks to return.
   * To exit from a callback, call it on another thread. Otherwise the process exits only after the
   * drain limit.
   *
   * @throws io.primacy.election.spi.BackendException if the store cannot work with this
   *     configuration
   */
  static Elections open(ElectionsConfig config) {
    return open(config, Environment.system());
  }

  /** Opens the elections with custom clocks and threads, for example in virtual time for tests. */
  static Elections open(ElectionsConfig config, Environment environment) {
    Elections elections = io.primacy.election.core.node.Node.open(config, environment);
    if (!config.backendContext(environment).clientOnly()) {
      Release.logOnFirstOpen(() -> io.primacy.election.core.move.StoreDescription.ofNode(config));
    }
    return elections;
  }

  /**
   * Returns the providers on the class path, sorted by name. Providers that fail to load are
   * omitted.
   */
  static List<ElectionProvider> providers() {
    return Providers.onClassPath().available();
  }

  /**
   * Returns the name of this node. If only the name of the application is configured, the result is
   * the application's name until the node has taken a free name with its first session. The node
   * takes another name if it could not renew its session and a new process uses its name now, so do
   * not store the result.
   */
  String node();

  /**
   * Returns the id of this process: a random value that is also stored in its session record.
   * {@link Operations#reap} uses it to close the session of exactly this process.
   */
  String runId();

  ElectionsConfig config();

  /**
   * Returns the namespace that these elections had before they first {@linkplain Operations#move
   * moved}, which is the configured one if they never did. Name fences after it: a leader must also
   * shut out a predecessor that still has the configuration from before a move.
   *
   * <p>The value comes from the store, so call this method only once this node leads or holds a
   * lock.
   */
  String originalNamespace();

  /**
   * Returns the election with the given name. Returns the same object for the same name. A name is
   * never freed, so use {@link #locks} instead of an election for each order or customer.
   *
   * @throws IllegalArgumentException if the name is not valid, see {@link Names}
   */
  LeaderElection election(String name);

  /**
   * Distributes numbered shards over all nodes that call this with the same name. Each shard is
   * owned by at most one node, and has a standby that takes over if its owner fails. Rebalancing
   * moves as few shards as possible. See {@link ShardGroup} for more options.
   *
   * @param count the number of shards, which can never change; ten times the largest number of
   *     nodes is a good choice
   * @param worker creates a worker each time this node begins to own a shard
   */
  default Shards shards(String name, int count, Function<String, ShardWorker> worker) {
    return shards(ShardGroup.numbered(name, count), worker);
  }

  /**
   * Distributes named shards over all nodes that call this with the same name.
   *
   * @param weights the relative cost of each shard, by its name
   * @param worker creates a worker each time this node begins to own a shard
   */
  default Shards shards(
      String name, Map<String, Integer> weights, Function<String, ShardWorker> worker) {
    return shards(ShardGroup.named(name, weights), worker);
  }

  /**
   * Makes this node a member of a group of shards. Does not wait, see {@link Shards#joined}.
   *
   * @param worker creates a worker each time this node begins to own a shard. It may also return
   *     one shared object
   * @throws IllegalStateException if this node is already a member of that group
   */
  Shards shards(ShardGroup group, Function<String, ShardWorker> worker);

  /**
   * Returns the set of locks with the given name. Returns the same object for the same name. Each
   * set keeps up to 65 records in the store, so use a few fixed names, and put what varies into the
   * keys.
   *
   * @throws IllegalArgumentException if the name is not valid, see {@link Names}, or has more than
   *     115 characters
   * @throws IllegalStateException if this node already uses 100 other sets
   */
  Locks locks(String name);

  /**
   * Calls an observer once for each set of locks that this node uses, for example to register
   * metrics. It is called on this thread for the present sets, and for a later one on the thread
   * that first asks for it with {@link #locks}.
   */
  Registration observeLocks(Consumer<LockUsage> observer);

  /** Returns the administrative operations, such as pause, drain and handover. */
  Operations operations();

  /** Returns the state of this node's session. */
  SessionView session();

  /**
   * Returns the session of a node as this process last saw it, without a call to the store. This
   * process knows its own session and those that it watches. A leader watches all other candidates,
   * and they watch the leader. The time of the last renewal is on the wall clock of this machine.
   */
  Optional<NodeView> watched(String node);

  /** Returns the wall clock of this node in milliseconds. In tests, it can be a simulated one. */
  long wallMillis();

  /** Returns what this process knows about its part of the store. Does not contact the store. */
  StoreStatus storeStatus();

  /**
   * Returns the {@linkplain Operations#voters voters} in use as this node last saw them, about a
   * lease ago at most. Empty before its first session, and if the store could not be asked. Does
   * not wait.
   */
  List<VoterGroup> voters();

  /**
   * Checks that this process makes progress: completes when the event loop, which renews the
   * session, has run a new task, and a thread for user code has run another. Measure how long this
   * takes to detect a hung process. Does not involve the store. Fails if the elections are closed
   * or have {@linkplain #failed failed}.
   */
  CompletionStage<Void> pulse();

  /**
   * Completes with the reason if these elections can never lead again. This happens after an {@link
   * Error} on the event loop or in the store's client, for example {@link OutOfMemoryError}, which
   * can leave them in any state. All leaderships have then ended with {@link EndReason#FAILED}.
   * Close these elections, because an embedded voter keeps the JVM alive, and then open new ones or
   * exit the process. Does not complete when the elections are closed.
   *
   * <p>Nor does it complete when an embedded voter gives up, for example after a full disk, because
   * the rest of the application can keep serving. That node needs a restart before it leads again;
   * {@link #session} and {@code NodeStatus.warning()} give the reason.
   */
  CompletionStage<ElectionException> failed();

  /**
   * Takes only the first step of {@link #close}: leaves all elections and shard groups for good,
   * and waits for the handovers. Leaderships end with {@link EndReason#CLOSED}, but locks keep
   * working. A server calls this when its shutdown begins, and {@code close} after its last
   * request. Idempotent. Inside a callback it returns immediately.
   */
  void leaveElections();

  /**
   * Leaves all elections, hands over leadership, and closes the session and the store's client.
   * Idempotent. Like {@link #close}, it does not wait for the work of a lease that was already
   * lost.
   *
   * <p>Work that outlasts the drain limit, and locks that are not released by then, are logged and
   * not waited for. Daemon threads keep the session open for them, so that no other node takes
   * over, and close it and the store when they end.
   *
   * @return completes when everything is closed, or only such work remains; never fails. Each step
   *     has a limit: two drain limits for shards, if there are any; the drain limit and one call
   *     timeout for the elections, two more call timeouts for the session, and one more for the
   *     client. A Raft or Atomix voter does not wait for the store if most voters have stopped
   */
  CompletionStage<Void> closeAsync();

  /**
   * Closes the elections and waits for {@link #closeAsync}. Inside a callback it returns
   * immediately, because closing may wait for that callback. An interrupt ends the wait only if it
   * arrives during the call; the thread stays interrupted either way.
   *
   * <p>If a lease was already lost, this does not wait for its work to finish stopping, so that the
   * process can exit quickly. {@link Contender#revoked} may then still be running.
   */
  @Override
  void close();
}

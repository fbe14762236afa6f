package io.primacy.election.core.locks;

import io.primacy.election.ElectionException;
import io.primacy.election.LockHolder;
import io.primacy.election.core.locks.LockHost.OwnSession;
import io.primacy.election.core.locks.LockRules.Claimant;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.core.safety.LockSafety;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordUpdate;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Tracks the two numbers that a database fence needs from this node's current session: its
 * generation and the recovery floor. Confined to the event loop.
 *
 * <p>A <em>generation</em> groups the locks of a node that a fence rejects together. Each session
 * starts a generation, and the node starts another when it cannot tell whether the work under a
 * lock has ended. The node keeps its session and leaderships when it does so. The <em>floor</em> is
 * the generation up to which the store may have lost claims before its last recovery.
 */
final class LockSession {

  private final Supplier<String> namespace;
  private final LockHost host;
  private final CoreContext context;
  private final WriteWindow window;
  private final LockSafety safety;
  private final Runnable onReady;
  private final Runnable onNewGeneration;
  private final Timer retry;
  private long generation; // 0 until a request needs this session.
  private long floorReadId;
  private OptionalLong floor = OptionalLong.empty();
  private Optional<String> problem = Optional.empty();

  /**
   * @param onReady called when {@link #claimant} has become present
   * @param onNewGeneration called when a generation was given up
   */
  LockSession(
      Supplier<String> namespace,
      LockHost host,
      CoreContext context,
      WriteWindow window,
      Runnable onReady,
      Runnable onNewGeneration) {
    this.namespace = namespace;
    this.host = host;
    this.context = context;
    this.window = window;
    this.safety = context.safety().locks();
    this.onReady = onReady;
    this.onNewGeneration = onNewGeneration;
    this.retry = context.timer(this::readFloor);
  }

  /**
   * Returns this node's identity for claims, if it has a valid lease and knows the floor. The first
   * call of a session starts reading the floor.
   */
  Optional<Claimant> claimant() {
    Optional<OwnSession> localSession = host.ownSession();
    if (localSession.isPresent() && generation == 0) {
      generation = localSession.get().holder().incarnation();
      readFloor();
    }
    return localSession.filter(session -> floor.isPresent()).map(this::claimant);
  }

  private Claimant claimant(OwnSession localSession) {
    boolean usable =
        safety.isUsable(
            generation, localSession.holder().incarnation(), localSession.recordVersion());
    return new Claimant(localSession.holder(), generation, usable);
  }

  /** Returns the holder of a newly granted lock. Requires {@link #claimant} to be present. */
  LockHolder holder(String node, Map<String, Long> lost) {
    return new LockHolder(namespace.get(), node, generation, lost, floor.orElseThrow());
  }

  /**
   * Starts a new generation if the given one is still current. The claims of the abandoned
   * generation count as lost when they are removed.
   */
  void abandonGeneration(long abandoned) {
    if (abandoned == generation) {
      generation++;
      onNewGeneration.run();
    }
  }

  /** Resets all state after the session has ended. */
  void reset() {
    generation = 0;
    floorReadId++;
    floor = OptionalLong.empty();
    problem = Optional.empty();
    retry.set(Timer.NEVER);
  }

  /** Returns why the floor could not be read, if the last attempt failed. */
  Optional<String> problem() {
    return problem;
  }

  /**
   * Reads the floor. Once per session is enough, because a recovery ends every session. Uses an
   * update that changes nothing, because a plain read can be stale.
   */
  private void readFloor() {
    if (window.yieldsToRenewals()) {
      retry.set(context.now() + context.retryNanos());
      return;
    }
    // The id lets the callbacks ignore a response that belongs to an earlier session.
    long readId = ++floorReadId;
    RecordUpdate.start(
        RecoveryRecord.KEY,
        RecoveryRecord.FORMAT,
        context,
        present -> Optional.empty(),
        found -> {
          if (readId == floorReadId) {
            floor = OptionalLong.of(safety.floor(found.content()));
            problem = Optional.empty();
            onReady.run();
          }
        },
        failure -> onFloorReadFailed(readId, failure));
  }

  private void onFloorReadFailed(long readId, ElectionException failure) {
    if (readId == floorReadId) {
      problem = Optional.ofNullable(failure.getMessage());
      retry.set(context.now() + context.renewNanos());
    }
  }
}

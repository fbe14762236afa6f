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
 * What a fence needs to know about the present session of this node: its generation, and the floor
 * of the last recovery. Confined to the event loop.
 *
 * <p>A fence shuts out whole generations. Each session begins one, and the node begins another when
 * it cannot tell whether the work under a lock has ended. That costs neither its session nor its
 * leaderships.
 */
final class LockSession {

  private final Supplier<String> namespace;
  private final LockHost host;
  private final CoreContext context;
  private final WriteWindow window;
  private final LockSafety safety;
  private final Runnable ready;
  private final Runnable nextGeneration;
  private final Timer retry;
  private long generation; // 0 until a request needs this session.
  private long
      floorReadId; // Counts the reads of the floor, so that an earlier session's is ignored.
  private OptionalLong floor = OptionalLong.empty();
  private Optional<String> problem = Optional.empty();

  /**
   * @param ready called when {@link #claimant} has become present
   * @param nextGeneration called when a generation was given up
   */
  LockSession(
      Supplier<String> namespace,
      LockHost host,
      CoreContext context,
      WriteWindow window,
      Runnable ready,
      Runnable nextGeneration) {
    this.namespace = namespace;
    this.host = host;
    this.context = context;
    this.window = window;
    this.safety = context.safety().locks();
    this.ready = ready;
    this.nextGeneration = nextGeneration;
    this.retry = context.timer(this::readFloor);
  }

  /** This node, if it has a valid lease and knows the floor. The first call asks for the floor. */
  Optional<Claimant> claimant() {
    Optional<OwnSession> own = host.ownSession();
    if (own.isPresent() && generation == 0) {
      generation = own.get().holder().incarnation();
      readFloor();
    }
    return own.filter(session -> floor.isPresent()).map(this::claimant);
  }

  private Claimant claimant(OwnSession own) {
    boolean usable = safety.isUsable(generation, own.holder().incarnation(), own.recordVersion());
    return new Claimant(own.holder(), generation, usable);
  }

  /** Only while there is a {@link #claimant}. */
  LockHolder holder(String node, Map<String, Long> lost) {
    return new LockHolder(namespace.get(), node, generation, lost, floor.orElseThrow());
  }

  /** From now on, the claims of this generation count as lost when they are removed. */
  void giveUp(long doubtful) {
    if (doubtful == generation) {
      generation++;
      nextGeneration.run();
    }
  }

  /** The session has ended. */
  void forget() {
    generation = 0;
    floorReadId++;
    floor = OptionalLong.empty();
    problem = Optional.empty();
    retry.set(Timer.NEVER);
  }

  /** Why the floor is not known. */
  Optional<String> problem() {
    return problem;
  }

  /**
   * Once is enough, because a recovery ends every session. An update without a change is used
   * because a plain read can be stale.
   */
  private void readFloor() {
    if (window.yieldsToRenewals()) {
      retry.set(context.now() + context.retryNanos());
      return;
    }
    long number = ++floorReadId;
    RecordUpdate.start(
        RecoveryRecord.KEY,
        RecoveryRecord.FORMAT,
        context,
        present -> Optional.empty(),
        found -> {
          if (number == floorReadId) {
            floor = OptionalLong.of(safety.floor(found.content()));
            problem = Optional.empty();
            ready.run();
          }
        },
        why -> failed(number, why));
  }

  private void failed(long number, ElectionException why) {
    if (number == floorReadId) {
      problem = Optional.ofNullable(why.getMessage());
      retry.set(context.now() + context.renewNanos());
    }
  }
}

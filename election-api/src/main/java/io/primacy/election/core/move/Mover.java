package io.primacy.election.core.move;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.primacy.election.Actor;
import io.primacy.election.ElectionException;
import io.primacy.election.Operations;
import io.primacy.election.StoreMove;
import io.primacy.election.core.move.MoveRules.Stage;
import io.primacy.election.core.record.KeyList;
import io.primacy.election.core.record.MoveMark;
import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.store.StoreFailures;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Moves all records to the new store while the nodes keep running. This is {@code primacy move}.
 *
 * <p>Copying the records would not be safe. A node could change a record in the old store after it
 * was copied, and the two stores could then name different leaders. So each old record is replaced
 * by a <em>forwarding mark</em> before its copy can be used. Until then, a <em>placeholder</em>
 * reserves the key in the new store (see {@link RecordTransfer}).
 *
 * <p>Versions must also keep rising. The <em>ceiling</em> bounds the versions that nodes have used
 * in the old store, and a <em>base</em> above the ceiling is added to those of the new store. For
 * example, with versions around 5000 and a ceiling of 5000 + 2^36, a move passes three stages:
 *
 * <ol>
 *   <li>{@code PAIRED}: check that all nodes are ready, and create the placeholders. Then mark the
 *       old store as leaving, with the base 5000 + 2^36 + 2^40. That is the point of no return.
 *   <li>{@code UNDER_WAY}: close the {@link KeyList}s, in which nodes list the keys that they use,
 *       so that no key is missed. Transfer each record, and mark the new store as the home.
 *   <li>{@code ARRIVED}: mark the old store as left.
 * </ol>
 *
 * <p>The mover keeps no state of its own, and reads the {@link Stage} from the two stores before
 * each step. So it can be killed anywhere, run again, or run twice at once.
 */
public final class Mover {

  /** How often a step is tried while a store does not answer. */
  private static final int MAX_ATTEMPTS = Operations.CALL_TIMEOUTS_PER_CHANGE;

  /** The time limit of one attempt, in call timeouts. It can take several requests. */
  private static final int TIMEOUTS_PER_ATTEMPT = 4;

  /**
   * Bounds the steps of a move, which are repeated if another process changes a state meanwhile.
   */
  private static final int MAX_STEPS = 20;

  private final StorePair stores;
  private final TrackedStore oldStore;
  private final TrackedStore newStore;
  private final MoveContext context;

  Mover(StorePair stores) {
    this.stores = stores;
    this.oldStore = stores.oldStore();
    this.newStore = stores.newStore();
    this.context = stores.context();
  }

  /** See {@link Operations#pendingMove}. It changes nothing. */
  public CompletableFuture<StoreMove> inspect() {
    return translateFailure(
        readStage(/* forWriting= */ false)
            .thenCompose(stage ->
                switch (stage) {
                  case UNPAIRED, PAIRED ->
                      scan(/* latest= */ false)
                          .thenApply(found -> view(StoreMove.Phase.PREPARING, found));
                  case UNDER_WAY ->
                      scan(/* latest= */ false)
                          .thenApply(found -> view(StoreMove.Phase.MOVING, found));
                  case ARRIVED ->
                      completedFuture(
                          view(
                              StoreMove.Phase.MOVED,
                              new SourceScan(Map.of(), /* destination= */ "")));
                  default -> failedFuture(stores.refusal(stage));
                }));
  }

  private StoreMove view(StoreMove.Phase phase, SourceScan scan) {
    return new StoreMove(
        phase,
        stores.describeOldStore(),
        stores.describeNewStore(),
        scan.records().size(),
        scan.readyNodes(),
        scan.unreadyNodes());
  }

  /** See {@link Operations#move}. The progress is reported on the loop. */
  public CompletableFuture<Void> run(Actor by, boolean force, IntConsumer progress) {
    String destination = MoveMessages.destination(stores.describeNewStore(), by);
    return translateFailure(runSteps(new Request(destination, force, progress), MAX_STEPS));
  }

  /**
   * The arguments of {@link Mover#run}.
   *
   * @param destination tells nodes with the old configuration where the elections went
   */
  private record Request(String destination, boolean force, IntConsumer progress) {}

  private CompletableFuture<Void> runSteps(Request request, int stepsLeft) {
    if (stepsLeft == 0) {
      return failedFuture(new BackendException("other processes keep changing " + StoreState.KEY));
    }
    return readStage(/* forWriting= */ true)
        .thenCompose(stage ->
            switch (stage) {
              case PAIRED ->
                  leaveOldStore(request).thenCompose(_ -> runSteps(request, stepsLeft - 1));
              case UNDER_WAY ->
                  moveAll(request.progress).thenCompose(_ -> runSteps(request, stepsLeft - 1));
              case ARRIVED -> markOldStoreLeft(request);
              default -> failedFuture(stores.refusal(stage));
            });
  }

  private CompletableFuture<Stage> readStage(boolean forWriting) {
    return withRetries(call ->
        (forWriting ? oldStore.confirm(call) : oldStore.load(call, /* forWriting= */ false))
            .thenCompose(read -> stores.checkOldStore(call, forWriting))
            .thenCompose(checked -> stores.checkNewStore(call, forWriting)));
  }

  // ---- Up to the point of no return

  /*
   * Creating the placeholders takes a while, so the old store is scanned a second time afterwards.
   * The second scan and the probe yield the highest number in use, which the base must exceed.
   */
  private CompletableFuture<Void> leaveOldStore(Request request) {
    boolean force = request.force;
    return scan(/* latest= */ true)
        .thenCompose(firstScan -> createPlaceholders(requireMovable(firstScan, force), force))
        .thenCompose(reserved -> withRetries(this::writeProbe))
        .thenCompose(probeVersion ->
            scan(/* latest= */ true)
                .thenApply(secondScan ->
                    Math.max(
                        probeVersion,
                        requireMovable(secondScan, force).highestCounter(oldStore.base()))))
        .thenCompose(highest ->
            withRetries(call ->
                stores
                    .reservation()
                    .renewIfRecovered(call)
                    .thenCompose(checked -> passPointOfNoReturn(call, highest, request))))
        .exceptionallyCompose(this::ignoreRefusalIfMoveBegan);
  }

  private SourceScan requireMovable(SourceScan scan, boolean force) {
    if (!force && !scan.unreadyNodes().isEmpty()) {
      throw BackendException.refused(MoveMessages.unreadyNodes(scan.unreadyNodes()));
    }
    if (scan.findOversizedRecord().isPresent()) {
      throw BackendException.refused(MoveMessages.tooLarge(scan.findOversizedRecord().get()));
    }
    return scan;
  }

  /**
   * Creates the placeholders, which proves that the new store has room for all records, and
   * contains none of them.
   */
  private CompletableFuture<?> createPlaceholders(SourceScan scan, boolean force) {
    return walk(
        scan.records().keySet(),
        /* progress= */ count -> {},
        (call, key) ->
            stores
                .transfer()
                .reserve(call, key)
                .thenApply(placeholder -> {
                  if (placeholder.isEmpty() && !force) {
                    throw BackendException.refused(
                        MoveMessages.existsInNewStore(key, stores.describeNewStore()));
                  }
                  return Optional.empty();
                }));
  }

  /** Writes a probe record and returns its version, which exceeds those of all deleted records. */
  private CompletableFuture<Long> writeProbe(Call call) {
    RecordKey key = new RecordKey(RecordKinds.MOVES, "probe-" + newStore.state().id());
    return oldStore
        .raw()
        .readLatest(call, key)
        .thenCompose(found -> oldStore.raw().put(call, key, RawStore.version(found), new byte[0]))
        .thenApply(written -> RawStore.version(written) + oldStore.base());
  }

  /*
   * Marks the old store as leaving. The ceiling is in the same record, so the write conflicts if a
   * node has raised the ceiling meanwhile. That keeps the base above the ceiling. After a conflict,
   * only the write is repeated, because busy nodes could raise the ceiling during every new scan.
   */
  private CompletableFuture<Void> passPointOfNoReturn(Call call, long highest, Request request) {
    StoreState state = oldStore.state();
    if (state.isAbandoned()) {
      return Call.DONE;
    }
    long base =
        MoveRules.base(state, highest)
            .orElseThrow(() -> BackendException.refused(MoveMessages.noTokensLeft(highest)));
    return oldStore
        .change(call, state.leaving(newStore.state(), base, request.destination))
        .thenCompose(present ->
            stores.stage() == Stage.PAIRED && oldStore.state().ceiling() > state.ceiling()
                ? passPointOfNoReturn(call, highest, request)
                : Call.DONE);
  }

  /*
   * A concurrent command that has begun the move can make the checks above fail, for example
   * because records already exist in the new store. This command then just joins that move.
   */
  private CompletableFuture<Void> ignoreRefusalIfMoveBegan(Throwable failure) {
    if (!Call.isRefusal(failure)) {
      return failedFuture(failure);
    }
    return withRetries(oldStore::confirm)
        .thenCompose(state -> state.isAbandoned() ? Call.DONE : failedFuture(failure));
  }

  // ---- After the point of no return

  private CompletableFuture<?> moveAll(IntConsumer progress) {
    StoreState reserved = newStore.state();
    return listedKeys(this::closeKeyList)
        .thenCompose(listed ->
            withRetries(this::wasNewStoreRecovered)
                .thenCompose(hasLostWrites -> moveRecords(listed, hasLostWrites, progress)))
        // Since the point of no return, the ceiling of the old store is the base of the new one.
        .thenCompose(moved ->
            withRetries(call -> newStore.change(call, reserved.home(oldStore.state().ceiling()))));
  }

  /*
   * If the new store has lost writes, placeholders may be gone too, so missing records are copied
   * again from their forwarding marks.
   */
  private CompletableFuture<?> moveRecords(
      Set<RecordKey> listed, boolean hasLostWrites, IntConsumer progress) {
    Step<Optional<StoredRecord>> step =
        (call, key) ->
            moveRecord(call, key, listed)
                .thenCompose(moved ->
                    moved.isEmpty() && hasLostWrites
                        ? stores.transfer().copyAgain(call, key)
                        : completedFuture(moved));
    return withRootAndStoredKeys(listed).thenCompose(all -> walk(all, progress, step));
  }

  /*
   * Returns whether the new store was recovered after losing writes. Fails if that store has lost
   * writes and was not recovered, because it would grant the same tokens again. Such a loss shows
   * as an old store that is LEFT with a new store that is ARRIVING: the mover writes LEFT only
   * after the new store has become HOME.
   */
  private CompletableFuture<Boolean> wasNewStoreRecovered(Call call) {
    boolean wasComplete = oldStore.state().phase() == StoreState.Phase.LEFT;
    return newStore
        .confirm(call)
        .thenCombine(
            hasNewStoreOwnRecovery(call),
            (state, wasRecovered) -> {
              if (wasComplete && state.phase() == StoreState.Phase.ARRIVING && !wasRecovered) {
                throw BackendException.refused(
                    MoveMessages.newStoreLostWrites(stores.describeNewStore()));
              }
              return wasRecovered;
            });
  }

  /**
   * Returns whether the new store has a {@link RecoveryRecord} of its own. One with the same
   * content as in the old store does not count, because the move has copied it.
   */
  private CompletableFuture<Boolean> hasNewStoreOwnRecovery(Call call) {
    return newStore
        .raw()
        .readLatest(call, RecoveryRecord.KEY)
        .thenCombine(
            oldStore.raw().readLatest(call, RecoveryRecord.KEY),
            (inNewStore, inOldStore) -> {
              byte[] oldContent =
                  lastContent(inOldStore).map(StoredRecord::value).orElse(new byte[0]);
              return MoveMark.recordIn(inNewStore)
                  .filter(recovery -> !Arrays.equals(recovery.value(), oldContent))
                  .isPresent();
            });
  }

  private CompletableFuture<KeyList> closeKeyList(Call call, RecordKey list) {
    return oldStore
        .raw()
        .readLatest(call, list)
        .thenCompose(found -> closeKeyList(call, list, found));
  }

  private CompletableFuture<KeyList> closeKeyList(
      Call call, RecordKey key, Optional<StoredRecord> found) {
    KeyList list = KeyList.decode(found);
    return list.closed()
        ? completedFuture(list)
        : oldStore
            .raw()
            .put(call, key, list.version(), list.close().encode())
            .thenCompose(present -> closeKeyList(call, key, present));
  }

  /*
   * A listed key gets a forwarding mark even if it has no record, because a node may be about to
   * create that record in the old store.
   */
  private CompletableFuture<Optional<StoredRecord>> moveRecord(
      Call call, RecordKey key, Set<RecordKey> listed) {
    return oldStore
        .raw()
        .readLatest(call, key)
        .thenCompose(found ->
            found.isPresent() || listed.contains(key)
                ? stores.transfer().move(call, key, found)
                : completedFuture(found));
  }

  /*
   * Builds the whole state anew instead of changing only the phase, because the old store may have
   * lost the write that marked it as leaving.
   */
  private CompletableFuture<Void> markOldStoreLeft(Request request) {
    StoreState state = oldStore.state();
    if (state.phase() == StoreState.Phase.LEFT) {
      return Call.DONE;
    }
    StoreState left =
        state.leaving(newStore.state(), newStore.state().base(), request.destination).left();
    return withRetries(call -> oldStore.change(call, left)).thenRun(() -> {});
  }

  // ---- Finding the records

  /**
   * Reads all records of the old store.
   *
   * @param latest whether to rule out stale reads, which requires write permission
   */
  private CompletableFuture<SourceScan> scan(boolean latest) {
    Step<Optional<StoredRecord>> read = latest ? oldStore.raw()::readLatest : oldStore.raw()::read;
    return listedKeys((call, list) -> read.apply(call, list).thenApply(KeyList::decode))
        .thenCompose(this::withRootAndStoredKeys)
        .thenCompose(all ->
            walk(
                all,
                /* progress= */ count -> {},
                (call, key) -> read.apply(call, key).thenApply(Mover::lastContent)))
        .thenApply(records -> new SourceScan(records, newStore.state().id()));
  }

  /**
   * Returns a record's last content in the old store, even if a forwarding mark has replaced it.
   */
  private static Optional<StoredRecord> lastContent(Optional<StoredRecord> found) {
    return MoveMark.forwardingIn(found)
        .filter(mark -> !mark.placeholder().isEmpty())
        .map(mark -> new StoredRecord(RawStore.version(found), mark.content()))
        .or(() -> MoveMark.recordIn(found));
  }

  private CompletableFuture<Set<RecordKey>> listedKeys(Step<KeyList> readList) {
    List<CompletableFuture<KeyList>> lists =
        KeyList.ALL.stream().map(list -> withRetries(call -> readList.apply(call, list))).toList();
    return CompletableFuture.allOf(lists.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          Set<RecordKey> keys = new LinkedHashSet<>();
          for (CompletableFuture<KeyList> list : lists) {
            list.join().keys().forEach(text -> RawStore.parseKey(text).ifPresent(keys::add));
          }
          return keys;
        });
  }

  /** Adds the keys that are always the same, and those that the old store can list itself. */
  private CompletableFuture<List<RecordKey>> withRootAndStoredKeys(Set<RecordKey> listed) {
    return withRetries(oldStore.raw()::list)
        .thenApply(stored -> {
          List<RecordKey> all = new ArrayList<>(listed);
          all.addAll(References.ROOTS);
          all.addAll(stored);
          return all;
        });
  }

  // ---- Attempts

  private interface Step<T> {
    CompletableFuture<T> apply(Call call, RecordKey key);
  }

  /** Runs a step, with retries, for each key and for each key that their records refer to. */
  private CompletableFuture<Map<RecordKey, StoredRecord>> walk(
      Collection<RecordKey> keys, IntConsumer progress, Step<Optional<StoredRecord>> step) {
    return new RecordWalk(
            key -> withRetries(call -> step.apply(call, key)), progress, context.loop())
        .visitAll(keys);
  }

  private <T> CompletableFuture<T> withRetries(Function<Call, CompletableFuture<T>> step) {
    return withRetries(step, MAX_ATTEMPTS);
  }

  private <T> CompletableFuture<T> withRetries(
      Function<Call, CompletableFuture<T>> step, int attemptsLeft) {
    return context
        .calls()
        .withTimeoutMultipliedBy(TIMEOUTS_PER_ATTEMPT)
        .call(step)
        .exceptionallyCompose(failure -> {
          if (attemptsLeft == 1 || Call.isRefusal(failure)) {
            return failedFuture(failure);
          }
          CompletableFuture<Void> backoff = new CompletableFuture<>();
          context
              .loop()
              .schedule(context.calls().length().dividedBy(4), () -> backoff.complete(null));
          return backoff.thenCompose(elapsed -> withRetries(step, attemptsLeft - 1));
        });
  }

  private static <T> CompletableFuture<T> translateFailure(CompletableFuture<T> work) {
    return work.exceptionally(failure -> {
      Throwable cause = Call.cause(failure);
      String reason = StoreFailures.reasonOf(cause);
      throw new ElectionException(
          Call.isRefusal(cause) ? reason : MoveMessages.interrupted(reason), cause);
    });
  }
}

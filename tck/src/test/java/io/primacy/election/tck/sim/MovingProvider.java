package io.primacy.election.tck.sim;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.core.move.MoveAwareBackend;
import io.primacy.election.core.record.KeyList;
import io.primacy.election.core.record.StoreState;
import io.primacy.election.core.safety.MoveSafety;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.Setting;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Presents a move between two namespaces of the simulated store as one store. The records are
 * always in the namespace that the kit has chosen, because its faults concern that one.
 */
public record MovingProvider(SimulatedStore store, Situation situation)
    implements ElectionProvider {

  private static final long BASE = 1L << 41;

  /** Where a move stands while the kit runs. */
  public enum Situation {
    /** The nodes have move-from, and the command has not run. */
    PREPARING,
    /** The command has died after the point of no return, so the nodes move each key. */
    UNDER_WAY,
    /** The command has finished, and the nodes still have move-from. */
    ARRIVED,
    /** The nodes use the new store alone. */
    SETTLED
  }

  @Override
  public String name() {
    return "moving";
  }

  @Override
  public List<Setting<?>> settings() {
    return List.of();
  }

  @Override
  public Set<Capability> capabilities() {
    return store.capabilities();
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    String other = "other-" + Integer.toHexString(context.namespace().hashCode());
    String from = situation == Situation.PREPARING ? context.namespace() : other;
    String to = situation == Situation.PREPARING ? other : context.namespace();
    writeStates(from, to);
    ElectionsConfig.Builder config =
        ElectionsConfig.builder().node(context.node()).namespace(to).provider(store);
    if (situation != Situation.SETTLED) {
      config.moveFrom(store).set("election.move-from.namespace", from);
    }
    EventLoop loop = context.environment().newLoop("moving");
    MoveAwareBackend backend =
        MoveAwareBackend.open(
            config.build(),
            context,
            loop,
            MoveSafety.CHECKS,
            each -> store.open(inNamespace(context, each.namespace())));
    return new WithoutState(backend, loop);
  }

  private static BackendContext inNamespace(BackendContext context, String namespace) {
    return new BackendContext(
        namespace,
        context.node(),
        context.settings(),
        context.callTimeout(),
        context.lease(),
        context.environment());
  }

  private void writeStates(String from, String to) {
    StoreState old = StoreState.inUse("a", from);
    if (situation == Situation.PREPARING) {
      store.write(from, StoreState.KEY, 0, old.encode());
      return;
    }
    StoreState next = StoreState.reserved("b", old, "the old store");
    store.write(from, StoreState.KEY, 0, old.leaving(next, BASE, "the new store").encode());
    store.write(
        to,
        StoreState.KEY,
        0,
        (situation == Situation.UNDER_WAY ? next : next.home(BASE)).encode());
    KeyList.ALL.forEach(list -> store.write(from, list, 0, KeyList.EMPTY.close().encode()));
  }

  /** The nodes of the kit must take this for a store that has never seen a move. */
  private record WithoutState(ElectionBackend backend, EventLoop loop) implements ElectionBackend {

    private static RecordKey visible(RecordKey key) {
      return key.equals(StoreState.KEY) ? new RecordKey("never", "written") : key;
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      return backend.read(visible(key));
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      return backend.write(visible(key), expected, value);
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      return backend.watch(visible(key), hint);
    }

    @Override
    public void close() {
      backend.close();
      loop.close();
    }
  }
}

package io.primacy.election.core.record;

import io.primacy.election.internal.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;

/**
 * The record {@code moves/store}, which says whether the elections of a namespace are in this
 * store. It exists only in stores that have taken part in a move, which migrates running elections
 * from one store to another.
 *
 * @param version the version of the record; 0 if it does not exist
 * @param id identifies this store in the state of another one
 * @param origin the namespace that the elections had before their first move
 * @param base an offset that is added to every version of this store, so that versions keep rising
 *     across moves
 * @param ceiling an upper bound on the versions seen by nodes that are ready to move away. It
 *     becomes the base of the next store
 * @param from the id of the store from which the elections came; empty if there is none
 * @param to the id of the store to which they went; empty if there is none
 * @param otherStore describes the other store of the latest move, for display
 * @param isGuarded applies while this store is reserved for a move. If true, the moving nodes
 *     notice by themselves when this store loses writes of the move, and then stop using it. So
 *     other namespaces can recover from that loss without an operator
 */
public record StoreState(
    long version,
    String id,
    Phase phase,
    String origin,
    long base,
    long ceiling,
    String from,
    String to,
    String otherStore,
    boolean isGuarded) {

  public static final RecordKey KEY = new RecordKey(RecordKinds.MOVES, "store");

  /** The state of a store without the record. */
  public static final StoreState NONE = new StoreState(0, "", Phase.HOME, "", 0, 0, "", "", "");

  private static final String LINE_KEYWORD = "store";
  private static final String GUARDED = "guarded";

  /** A store passes through the phases in this order, and never returns to an earlier one. */
  public enum Phase {
    /** Reserved for a move. It lacks records, so no node may use it alone. */
    ARRIVING,
    /** All records are here. */
    HOME,
    /** The records are on their way to the next store. */
    LEAVING,
    /** All records are in the next store. */
    LEFT
  }

  public StoreState(
      long version,
      String id,
      Phase phase,
      String origin,
      long base,
      long ceiling,
      String from,
      String to,
      String otherStore) {
    this(version, id, phase, origin, base, ceiling, from, to, otherStore, false);
  }

  /** Returns the initial state of a store that is in use. */
  public static StoreState inUse(String id, String namespace) {
    return new StoreState(0, id, Phase.HOME, namespace, 0, 0, "", "", "");
  }

  /** Returns the initial state of a store that will receive the elections of another one. */
  public static StoreState reserved(String id, StoreState old, String oldStore) {
    return new StoreState(0, id, Phase.ARRIVING, old.origin, 0, 0, old.id, "", oldStore);
  }

  public boolean exists() {
    return version > 0;
  }

  /** Returns whether a move away from this store has passed its point of no return. */
  public boolean isAbandoned() {
    return phase == Phase.LEAVING || phase == Phase.LEFT;
  }

  /** Returns whether a move into this store is complete, and the elections are still here. */
  public boolean hasReceivedElections() {
    return phase == Phase.HOME && !from.isEmpty();
  }

  public StoreState withGuard(boolean guarded) {
    return new StoreState(version, id, phase, origin, base, ceiling, from, to, otherStore, guarded);
  }

  public StoreState withId(String newId) {
    return new StoreState(
        version, newId, phase, origin, base, ceiling, from, to, otherStore, isGuarded);
  }

  public StoreState withCeiling(long newCeiling) {
    return new StoreState(version, id, phase, origin, base, newCeiling, from, to, otherStore);
  }

  public StoreState leaving(StoreState next, long nextBase, String nextStore) {
    return new StoreState(
        version, id, Phase.LEAVING, origin, base, nextBase, from, next.id, nextStore);
  }

  public StoreState left() {
    return new StoreState(version, id, Phase.LEFT, origin, base, ceiling, from, to, otherStore);
  }

  public StoreState home(long newBase) {
    return new StoreState(version, id, Phase.HOME, origin, newBase, 0, from, "", otherStore);
  }

  public byte[] encode() {
    Line.Writer text =
        new Line.Writer()
            .line(LINE_KEYWORD)
            .put("id", id)
            .put("phase", RecordFormat.word(phase))
            .put("origin", origin)
            .put("base", base)
            .put("ceiling", ceiling)
            .put("from", from)
            .put("to", to)
            .put("other", otherStore);
    return (isGuarded ? text.put(GUARDED, "true") : text).toBytes();
  }

  public static StoreState decode(StoredRecord stored) throws UnreadableRecordException {
    for (Line line : Line.decode(stored.value())) {
      if (line.word().equals(LINE_KEYWORD)) {
        LineReader values = new LineReader(line);
        return new StoreState(
            stored.version(),
            values.get("id"),
            phase(values),
            values.get("origin"),
            values.count("base"),
            values.count("ceiling"),
            values.get("from"),
            values.get("to"),
            values.get("other"),
            "true".equals(line.values().get(GUARDED)));
      }
    }
    throw new UnreadableRecordException("it has no line '" + LINE_KEYWORD + "'");
  }

  private static Phase phase(LineReader values) throws UnreadableRecordException {
    String word = values.get("phase");
    for (Phase phase : Phase.values()) {
      if (RecordFormat.word(phase).equals(word)) {
        return phase;
      }
    }
    throw values.invalidValue("phase", "which is not a phase of a move");
  }
}

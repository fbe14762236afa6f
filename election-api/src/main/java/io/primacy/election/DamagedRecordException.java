package io.primacy.election;

import static java.util.Objects.requireNonNull;

import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;

/**
 * Thrown if a record in the store cannot be used: something else wrote it, a newer release wrote
 * it, or it is damaged. No node writes to it until {@link Operations#repair} replaces it.
 */
public final class DamagedRecordException extends ElectionException {

  private static final long serialVersionUID = 1L;

  private final transient RecordKey key;
  private final transient StoredRecord stored;

  /**
   * Creates an exception for a record that was read from the store.
   *
   * @param why what is wrong with it, for example "it is not UTF-8 text"
   */
  public DamagedRecordException(RecordKey key, StoredRecord stored, String why) {
    this(key, stored, why, remedy(key));
  }

  /**
   * Like {@link #DamagedRecordException(RecordKey, StoredRecord, String)}, but with another
   * sentence in place of the {@linkplain #remedy usual remedy}.
   */
  public DamagedRecordException(RecordKey key, StoredRecord stored, String why, String remedy) {
    super("The record " + key + " cannot be used: " + why + ". " + remedy);
    this.key = requireNonNull(key, "key");
    this.stored = requireNonNull(stored, "stored");
  }

  /** Returns the key of the damaged record. */
  public RecordKey key() {
    return key;
  }

  /** Returns the damaged record as the store holds it. */
  public StoredRecord stored() {
    return stored;
  }

  /** Returns a sentence that tells an operator how to fix a damaged record with the given key. */
  public static String remedy(RecordKey key) {
    if (key.kind().equals(RecordKinds.JOBS) || key.kind().equals(RecordKinds.PLANS)) {
      return "Delete it in the store; the leader then writes a new one.";
    }
    String option =
        switch (key.kind()) {
          case RecordKinds.SESSIONS -> "--session ";
          case RecordKinds.LOCKS -> "--locks ";
          default -> "";
        };
    return "Replace it with 'primacy repair " + option + key.name() + " --reason damaged-record'.";
  }
}

package io.primacy.election.spi;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Names;
import io.primacy.election.StoreStatus;
import io.primacy.election.VoterStatus;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A connection to a store of small records. It reads, writes conditionally, and watches; elections
 * need nothing else.
 *
 * <p>All methods can be called on any thread, return at once, and do not throw when the store
 * fails. Every stage completes within the context's {@linkplain BackendContext#callTimeout() call
 * timeout} even if the store never answers. Stages can complete on any thread; the caller does not
 * block that thread. A backend must accept at least 1,000 open calls without making a caller wait.
 *
 * <p>A backend must guarantee the following. {@code docs/vendors/spec.md} contains the complete
 * rules, and the compatibility kit tests them.
 *
 * <ul>
 *   <li>writes to one key are linearizable and conditional on the version;
 *   <li>versions of a key only increase. This also holds across a restart of all servers, or a
 *       deletion by an operator, if the provider declares the {@link Capability}. They should stay
 *       below 2<sup>53</sup>, because fencing tokens exceed them and pass through JSON;
 *   <li>versions do not come from a client's clock, or from a server's clock that can go back. A
 *       hybrid logical clock of the store is fine, if the kit's harness declares {@code
 *       hasHybridClock()};
 *   <li>a read can return an old record, but never one that is older than an earlier answer of the
 *       same backend instance to a read or a write;
 *   <li>a record exists until it is replaced, even after its writer has exited;
 *   <li>if the outcome of a write is not known, it is {@link WriteOutcome.Unknown}; the backend
 *       does not guess and does not repeat the write. It may keep a write while it connects, but
 *       drops it when its stage completes. A write that a connection has taken counts as sent;
 *   <li>a write that loses a race can also end as {@code Unknown}, but writers that back off and
 *       try again make progress;
 *   <li>after every change, each watcher gets at least one hint; additional hints are allowed.
 * </ul>
 *
 * <p>This interface cannot delete records.
 */
public interface ElectionBackend extends AutoCloseable {

  /**
   * Reads a record.
   *
   * @return the record, or empty if there is none; fails with {@link BackendException} if the store
   *     does not answer within the call timeout
   */
  CompletionStage<Optional<StoredRecord>> read(RecordKey key);

  /**
   * Writes a record if it has the expected version. The record gets a higher version even if the
   * value is unchanged, because nodes rewrite a record to shut out a write that is still under way.
   *
   * @param expectedVersion the version that the record must have; 0 if it must not exist. Nodes
   *     also pass 2<sup>62</sup>, which no record has, to get the current record from the conflict
   * @param value the new content, at most {@link StoredRecord#MAX_BYTES} bytes; not modified after
   *     the call by either side
   * @return the outcome; this stage never fails, an unknown outcome is {@link WriteOutcome.Unknown}
   */
  CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value);

  /**
   * Like {@link #write(RecordKey, long, byte[])}, with the reason for the write. Nodes always call
   * this method. Override it to treat renewals specially. A backend that wraps another must forward
   * it, or renewals lose their priority there.
   */
  default CompletionStage<WriteOutcome> write(
      RecordKey key, long expectedVersion, byte[] value, WritePurpose purpose) {
    return write(key, expectedVersion, value);
  }

  /**
   * Watches a record. After every change by any process there is at least one hint, even if the
   * connection to the store was interrupted in between. The hint contains the new version, or a
   * later one, or none. A read that starts after the last hint for a change returns this change or
   * a later one. A hint can also arrive without a change, or before the change can be read.
   *
   * <p>Writes to different records can commit out of the order of their versions. So a poll for
   * versions above the highest that it has seen misses changes.
   */
  Registration watch(RecordKey key, Hint hint);

  /**
   * Returns problems with the configuration of the store that do not stop it from working: records
   * that every client can write, a certificate that expires soon, acknowledged writes that a server
   * can lose. Each message states what was found and what to do. Fails as {@link #read} does.
   *
   * <p>Begin a message with {@code "Unsafe: "} if the setup allows two leaders or a lost write, or
   * gives strangers access although no setting accepts that. {@code doctor} then fails. It reports
   * all other messages as notes.
   *
   * <p>A node calls this method when its first session is open, and then once a day. It logs the
   * messages that the previous answer did not contain. The {@code doctor} command reports all of
   * them. If the settings restrict access to records, a backend can first apply that restriction to
   * existing records.
   *
   * @param node the present name of this node; {@code sessions/NODE} is its session record
   */
  default CompletionStage<List<String>> warnings(String node) {
    return CompletableFuture.completedFuture(List.of());
  }

  /**
   * Returns what this process knows about its part of the store. Must not block, because metrics
   * call it often.
   */
  default StoreStatus status() {
    return StoreStatus.UNKNOWN;
  }

  /**
   * Optional: finds out which of the store's voters are alive and up to date. No election depends
   * on the result. It writes nothing, and should also work without a majority. A voter that does
   * not answer is part of the result, so the backend must give up on it before the call timeout.
   *
   * <p>The {@code doctor} command calls this method on every backend. The {@code status} and {@code
   * stop-check} commands call it on an {@link EmbeddedBackend}, and so does each of its nodes,
   * about once per lease.
   *
   * @return all voters, including the dead ones; empty if the store has none or cannot name them
   */
  default CompletionStage<List<VoterStatus>> voters() {
    return CompletableFuture.completedFuture(List.of());
  }

  /**
   * Returns the database schema of the application, or all possible ones; empty if it is not known
   * yet. Distinguishes applications with the same name, see {@link
   * io.primacy.election.Application}. Must not block, because a node calls it with each renewal.
   */
  default Set<String> applicationSchemas() {
    return Set.of();
  }

  /**
   * Returns who wrote each line of a record, if the store identifies writers by their certificates.
   * The store may forget authors, beginning with those of the oldest lines.
   *
   * @return a map from each line to the names in its authors' certificates; the empty key stands
   *     for all forgotten lines
   */
  default CompletionStage<Map<String, Set<String>>> authors(RecordKey key) {
    return CompletableFuture.completedFuture(Map.of());
  }

  /**
   * Returns the means to recover this store, if it can lose confirmed writes. Always returns the
   * same object.
   */
  default Optional<StoreRecovery> recovery() {
    return Optional.empty();
  }

  /** Optional, for a store with a {@link #recovery}: lets nodes close dead sessions in advance. */
  default Optional<SharedSessions> sharedSessions() {
    return Optional.empty();
  }

  /**
   * Optional: lists the records of all namespaces, so that commands need only the address of the
   * store. No election depends on the result, which may be slightly out of date. Fails as {@link
   * #read} does.
   *
   * @param limit a store with more records may return any subset with at least this many
   * @return the records as {@code NAMESPACE/KIND/NAME}; callers ignore other strings. Empty if this
   *     store cannot list its records
   */
  default CompletionStage<Optional<Set<String>>> listRecords(int limit) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /**
   * Like {@link #listRecords}, for a caller that needs only this backend's namespace, so other
   * namespaces may be missing. Override it if a client can be allowed to list its own namespace,
   * but not the whole store.
   */
  default CompletionStage<Optional<Set<String>>> listOwnRecords(int limit) {
    return listRecords(limit);
  }

  /**
   * Ends all calls, threads, connections and watches of this backend within the call timeout.
   * Pending and future calls complete as unknown or fail. Idempotent.
   *
   * <p>This also holds during an outage, and includes attempts to reconnect. Other backends keep
   * working, even those of the same node, which may use several namespaces.
   */
  @Override
  void close();

  /**
   * The key of a record within a namespace. It consists of a kind and a name, for example {@code
   * elections/ledger}.
   *
   * <p>Both parts consist of ASCII letters, digits, {@code .}, {@code _} and {@code -}, begin with
   * a letter or digit, and have at most 120 characters. So they can be used in paths, file names
   * and database keys.
   */
  record RecordKey(String kind, String name) {

    public RecordKey {
      Names.requireValid("record kind", requireNonNull(kind, "kind"));
      Names.requireValid("record", requireNonNull(name, "name"));
    }

    /** Returns the key as {@code kind/name}. */
    @Override
    public String toString() {
      return kind + "/" + name;
    }
  }

  /**
   * A record in the store.
   *
   * <p>If something else has written more than {@link #MAX_BYTES} bytes, a backend returns at least
   * one byte more than that, and need not read the rest: nodes refuse such a record whatever it
   * contains.
   *
   * @param version positive, and higher than all earlier versions of the same key
   * @param value the content; must not be modified
   */
  @SuppressWarnings("ArrayRecordComponent") // Equality is by content, below.
  record StoredRecord(long version, byte[] value) {

    /** The size in bytes of the largest value that every store must accept. */
    public static final int MAX_BYTES = 64 * 1024;

    public StoredRecord {
      requireNonNull(value, "value");
      if (version <= 0) {
        throw new IllegalArgumentException("A version is positive, not " + version);
      }
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof StoredRecord that
          && version == that.version
          && Arrays.equals(value, that.value);
    }

    @Override
    public int hashCode() {
      return 31 * Long.hashCode(version) + Arrays.hashCode(value);
    }

    @Override
    public String toString() {
      return "version " + version + ": " + new String(value, StandardCharsets.UTF_8);
    }
  }

  /** The outcome of a conditional write. */
  sealed interface WriteOutcome {

    /** The record was written and has this version. */
    record Committed(long version) implements WriteOutcome {
      public Committed {
        if (version <= 0) {
          throw new IllegalArgumentException("A version is positive, not " + version);
        }
      }
    }

    /**
     * The record did not have the expected version. The write had no effect, and will never have
     * one.
     *
     * @param current the record at that moment or later; empty if there was none
     */
    record Conflict(Optional<StoredRecord> current) implements WriteOutcome {
      public Conflict {
        requireNonNull(current, "current");
      }
    }

    /**
     * The write may or may not have taken effect. If it was already sent, it may still take effect
     * later; the backend must not send it from now on, for example after a reconnect. Only a read
     * of the record can tell, unless the cause {@linkplain BackendException#isRefusal is a
     * refusal}.
     */
    record Unknown(Throwable cause) implements WriteOutcome {
      public Unknown {
        requireNonNull(cause, "cause");
      }
    }
  }

  /**
   * Called by a backend when a record may have changed.
   *
   * <p>The receiver then reads the record, unless it already knows the version in the hint, for
   * example because it wrote the record itself.
   */
  @FunctionalInterface
  interface Hint {

    /** Means that the version is unknown. The record can have any content, or can be deleted. */
    long UNKNOWN = 0;

    /**
     * Signals that the record may have changed. Called on any thread. Must return at once and must
     * not throw.
     *
     * @param version the new version, or a later one, or {@link #UNKNOWN}; after a deletion always
     *     {@link #UNKNOWN}
     */
    void mayHaveChanged(long version);
  }
}

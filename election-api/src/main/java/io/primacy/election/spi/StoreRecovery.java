package io.primacy.election.spi;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Lets nodes recover a store that may have lost confirmed writes, for example after a failover to
 * an asynchronous replica or a restore. A store that cannot lose them does not need this.
 *
 * <p>The backend notices the loss, and from then on refuses its ordinary calls. It decides nothing
 * else: Primacy's election core {@linkplain #inspect inspects} the store, takes one step, and
 * inspects it again. Any number of processes do that at once, and each can die at any point. {@code
 * docs/internals/proofs.md} has the safety argument.
 *
 * <p>A recovery <em>raises</em> the versions of the records above a <em>floor</em>, a number chosen
 * to exceed the versions of the lost writes.
 *
 * <p>No method blocks. Every stage completes within a few call timeouts, on any thread.
 */
public interface StoreRecovery {

  /** When nodes recover the store without an operator. */
  enum Policy {
    /** Only if the previous server cannot be serving a leader. */
    WHEN_SAFE,
    /** Never: they wait for {@code primacy accept}. */
    MANUAL,
    /** Always, because a failover manager isolates the previous server. */
    ALWAYS;

    /** The setting {@code recovery}, below the name of the store. */
    public static final Setting<Policy> SETTING =
        Setting.of(
                "recovery",
                "when nodes recover a store that may have lost writes, without an operator",
                "write when-safe, manual or always",
                Policy::named)
            .withDefault(WHEN_SAFE);

    private static Policy named(String name) {
      return Arrays.stream(values())
          .filter(policy -> policy.toString().equalsIgnoreCase(name))
          .findAny()
          .orElseThrow(IllegalArgumentException::new);
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Returns when nodes recover this store without an operator. */
  Policy policy();

  /** Returns whether the backend refuses ordinary calls until the store is recovered. */
  boolean isNeeded();

  /**
   * Runs the action, on any thread, each time that {@link #isNeeded} becomes true, and immediately
   * if it is already true. If a backend does not override this method, a recovery begins only when
   * the next ordinary call has failed.
   *
   * @param action does not block
   */
  default void whenNeeded(Runnable action) {}

  /**
   * Reads everything that the next step depends on, and changes nothing. It reads the {@linkplain
   * Findings#progress progress} of the recovery first. If it finds no {@linkplain Findings#cause
   * sign of lost writes}, the backend resumes its ordinary calls without delay.
   */
  CompletionStage<Inspection> inspect();

  /**
   * Call this when the process takes no further steps for now, so that recovery connections can be
   * closed.
   */
  void release();

  /**
   * What one inspection found, and the steps that can follow it. Each step takes effect only on the
   * server that was inspected, and only if what it replaces has not changed since. The returned
   * stage does not say whether the step took effect: the next inspection shows that.
   */
  interface Inspection {

    Findings findings();

    /**
     * Returns the writes that this process has seen and the store lacks, as versions by path. That
     * includes records that are missing altogether. If no process reports a lost write, scheduled
     * jobs continue as they do after a restart of the store.
     *
     * @return an empty {@code Optional} if the backend cannot tell
     */
    default Optional<Map<String, Long>> lostWrites() {
      return Optional.empty();
    }

    /**
     * Returns when the store last raised its versions without a recovery, on the clock of the
     * server. The timestamps in the records do not reflect such a raise, so without this time the
     * versions would seem to be ahead of the clock.
     */
    default Optional<Instant> raisedAt() {
      return Optional.empty();
    }

    /**
     * Replaces the {@linkplain Findings#progress progress}. From then on every backend refuses its
     * ordinary calls, within half a lease if it is connected already.
     */
    CompletionStage<Void> save(byte[] progress);

    /**
     * Rewrites the session record of this process. Before it sends the write, the backend stops
     * using every other server, until it has written to the recovered store.
     */
    CompletionStage<Void> checkIn(Rewrite session);

    /** Rewrites records, and gives each a version above the floor. */
    CompletionStage<Void> raise(long floor, List<Rewrite> records);

    /**
     * Returns the maximum number of records that one call of {@link #raise} can rewrite in time; at
     * least 1. If there are more, the core calls it again for each further batch, in order, before
     * the next inspection.
     */
    default int recordsPerRaise() {
      return Integer.MAX_VALUE;
    }

    /**
     * Ends the recovery, on the condition that the progress has not changed: puts all later
     * versions above the floor, notes that the records belong to this server, and removes the
     * progress.
     */
    CompletionStage<Void> finish(long floor);
  }

  /**
   * A conditional write during a recovery.
   *
   * @param path {@code NAMESPACE/KIND/NAME}
   * @param version the version that the record must have; 0 if it must not exist
   * @param value the new content; empty to keep the present one
   */
  record Rewrite(String path, long version, Optional<byte[]> value) {}

  /**
   * The state of a store.
   *
   * @param title the store's name in messages: "PostgreSQL"
   * @param cause the sign that the store may have lost writes, as part of a sentence. Present while
   *     {@code progress} is present, and empty if the store can be trusted
   * @param progress what {@link Inspection#save} wrote last; empty if no recovery is under way
   * @param records all records whose versions a recovery must raise, by path; they can span several
   *     namespaces
   * @param remembered the highest version that this process has seen, on any server
   * @param missingPermission what an administrator must do before this process can finish a
   *     recovery, as complete sentences
   */
  record Findings(
      String title,
      Optional<String> cause,
      Optional<byte[]> progress,
      Servers servers,
      Map<String, StoredRecord> records,
      long remembered,
      VersionClock clock,
      Optional<String> missingPermission) {}

  /**
   * The inspected server, and what is known about others.
   *
   * @param id an identifier that differs between a server and its copies, and changes with each
   *     promotion
   * @param name identifies the server in the sets below, once it has been replaced
   * @param previous the other servers on which the records were last used, as far as the records
   *     and this process know; empty if that was this server. The empty string stands for a server
   *     whose name is unknown
   * @param readOnly the other servers that were just seen to accept no writes
   * @param writable the addresses of other servers that were just seen to accept writes
   * @param mayBeReplica whether this server also accepted writes while the previous server was the
   *     primary, or is a former primary itself, so that nothing shows that it was promoted
   */
  record Servers(
      String id,
      String name,
      Set<String> previous,
      Set<String> readOnly,
      List<String> writable,
      boolean mayBeReplica) {}

  /**
   * The time of the server, and a mapping from time to version. These versions must rise faster
   * than writes use up versions, and stay below 2^53 for many decades.
   *
   * @param zero the time of version 0
   */
  record VersionClock(Instant now, Instant zero, long versionsPerMilli) {

    /** Returns the version for a time in milliseconds since 1970. */
    public long versionAt(long wallMillis) {
      return (wallMillis - zero.toEpochMilli()) * versionsPerMilli;
    }
  }
}

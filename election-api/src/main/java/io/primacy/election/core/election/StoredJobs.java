package io.primacy.election.core.election;

import static java.util.Objects.requireNonNull;

import io.primacy.election.ElectionException;
import io.primacy.election.JobHistory;
import io.primacy.election.JobRun;
import io.primacy.election.Leadership;
import io.primacy.election.Names;
import io.primacy.election.core.record.JobUncertainty;
import io.primacy.election.core.record.JobsRecord;
import io.primacy.election.core.record.RecoveryRecord;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordClient;
import io.primacy.election.core.store.RecordUpdate;
import io.primacy.election.core.store.RecordUpdate.Found;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads and updates the record that holds the latest run of each scheduled job of one election.
 * Confined to the event loop, except the methods of {@link JobHistory}.
 *
 * <p>One write is pending at a time. Changes that arrive meanwhile are written together.
 */
final class StoredJobs implements JobHistory, RecordClient.Listener<JobsRecord> {

  /**
   * The record is also polled, because hints can be lost, and a change before the first read causes
   * no hint.
   */
  private static final Duration POLL_INTERVAL = Duration.ofMinutes(1);

  private static final int MAX_QUEUED_CHANGES = 10 * MOST_JOBS;

  private final RecordKey key;
  private final NodeScope node;
  private final CoreContext context;
  private final RecordClient<JobsRecord> record;
  private List<Change> waiting = new ArrayList<>();
  private boolean writing;
  private volatile Set<String> names = Set.of();
  private volatile @Nullable Found<JobsRecord> seen; // Written by the event loop.

  private record Change(
      Leadership leadership,
      String job,
      Optional<JobRun> expected,
      JobRun next,
      CompletableFuture<JobRun> result) {

    /**
     * Returns whether the change still has to be made. If the store contains its result, it has
     * already been made.
     */
    boolean appliesTo(JobsRecord present) {
      return leadership.isHeld()
          && Optional.ofNullable(present.runs().get(job)).equals(expected)
          && !expected.equals(Optional.of(next));
    }
  }

  StoredJobs(String election, NodeScope node, CoreContext context) {
    this.key = new RecordKey(RecordKinds.JOBS, election);
    this.node = node;
    this.context = context;
    this.record = new RecordClient<>(key, JobsRecord.FORMAT, context, /* urgent= */ false, this);
  }

  // ---- For all threads

  void setJobNames(Set<String> jobs) {
    names = JobsRecord.requireValid(jobs);
  }

  @Override
  public Optional<Map<String, JobRun>> latest() {
    return Optional.ofNullable(seen).map(found -> found.content().orElse(JobsRecord.EMPTY).runs());
  }

  @Override
  public CompletionStage<Optional<Instant>> refresh() {
    return node.callUntilClosed(result ->
        RecordUpdate.start(
            key,
            JobsRecord.FORMAT,
            context,
            // An empty update is used because, unlike a read, it is never stale.
            present -> Optional.empty(),
            found -> {
              seen = found; // Accept even a lower version: the store may have been restored.
              readRecovery(result);
            },
            error -> fail(result, error)));
  }

  @Override
  public CompletionStage<JobRun> replace(
      Leadership leadership, String job, Optional<JobRun> expected, JobRun next) {
    requireNonNull(leadership, "leadership");
    Names.requireValid("job", job);
    requireNonNull(expected, "expected");
    requireNonNull(next, "next");
    return node.callUntilClosed(result -> {
      if (waiting.size() >= MAX_QUEUED_CHANGES) {
        fail(result, new ElectionException("Too many changes of " + key + " are already queued."));
        return;
      }
      waiting.add(new Change(leadership, job, expected, next, result));
      writeNext();
    });
  }

  // ---- For the event loop

  void follow() {
    if (!record.isFollowed()) {
      record.follow();
    }
  }

  void close() {
    record.close();
  }

  private void readRecovery(CompletableFuture<Optional<Instant>> result) {
    RecordUpdate.start(
        RecoveryRecord.KEY,
        JobUncertainty.FORMAT,
        context,
        present -> Optional.empty(),
        found -> {
          Optional<Instant> at = found.content().flatMap(last -> last.uncertainUntil(key.name()));
          context.callbacks().execute(() -> result.complete(at));
        },
        error -> fail(result, error));
  }

  private void writeNext() {
    if (writing || waiting.isEmpty()) {
      return;
    }
    writing = true;
    List<Change> batch = waiting;
    waiting = new ArrayList<>();
    RecordUpdate.start(
        key,
        JobsRecord.FORMAT,
        context,
        present -> applyBatch(batch, present.orElse(JobsRecord.EMPTY)),
        found -> {
          publish(found);
          JobsRecord stored = found.content().orElse(JobsRecord.EMPTY);
          batch.forEach(change -> completeChange(change, stored));
          onWriteFinished();
        },
        error -> {
          batch.forEach(change -> fail(change.result(), error));
          onWriteFinished();
        });
  }

  private void onWriteFinished() {
    writing = false;
    writeNext();
  }

  /**
   * Returns the record with the batch applied, or empty if no change applies.
   *
   * @throws ElectionException if the record is damaged: without it, a job could run twice
   */
  private Optional<JobsRecord> applyBatch(List<Change> batch, JobsRecord present) {
    if (present.damage().isPresent()) {
      throw new ElectionException(
          "The record "
              + key
              + " cannot be read: "
              + present.damage().get()
              + ". Delete it in the store. Jobs with a fixed rate or delay then begin a new period.");
    }
    Optional<JobsRecord> changed = Optional.empty();
    for (Change change : batch) {
      if (change.appliesTo(present)) {
        changed = Optional.of(changed.orElse(present).withRun(change.job(), change.next(), names));
      }
    }
    return changed;
  }

  private void completeChange(Change change, JobsRecord stored) {
    JobRun present = stored.runs().get(change.job());
    if (!change.next().equals(present) && !change.leadership().isHeld()) {
      fail(
          change.result(),
          new ElectionException(
              "The leadership of '" + key.name() + "' ended before the store was changed."));
    } else if (present == null) {
      fail(change.result(), new ElectionException("The record " + key + " was deleted."));
    } else {
      context.callbacks().execute(() -> change.result().complete(present));
    }
  }

  private void fail(CompletableFuture<?> result, ElectionException error) {
    context.callbacks().execute(() -> result.completeExceptionally(error));
  }

  /** Publishes what was read if it is newer, or if the record is absent (version 0). */
  private void publish(Found<JobsRecord> found) {
    Found<JobsRecord> before = seen;
    if (before == null || found.version() == 0 || found.version() > before.version()) {
      seen = found;
    }
  }

  @Override
  public void recordSeen(long version, Optional<JobsRecord> content) {
    publish(new Found<>(version, content));
  }

  @Override
  // This client only reads; RecordUpdate does the writing.
  public void outcomeUnknown(long expectedVersion) {}

  @Override
  public void unreadable() {} // The format accepts all bytes.

  @Override
  public void decide() {
    record.readWithin(POLL_INTERVAL.toNanos());
  }
}

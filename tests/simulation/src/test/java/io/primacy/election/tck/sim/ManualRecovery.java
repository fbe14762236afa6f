package io.primacy.election.tck.sim;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.core.record.RecoveryProgress;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The recovery of a store whose state the test sets. It stores the progress but raises no record,
 * so only the recovery of an empty store finishes.
 */
public final class ManualRecovery implements StoreRecovery {

  public Policy policy = Policy.MANUAL;
  public String server = "db2";
  public List<String> otherPrimaries = List.of();
  public boolean hasLostWrites;
  public Optional<RecoveryProgress> progress = Optional.empty();
  public final Map<String, StoredRecord> records = new HashMap<>();

  /** How long an inspection takes to reach the store, and to come back. */
  public Duration requestDelay = Duration.ZERO;

  public Duration responseDelay = Duration.ZERO;

  private final ManualLoop loop;
  private Runnable whenNeeded = () -> {};
  private boolean isNeeded;

  public ManualRecovery(ManualLoop loop) {
    this.loop = loop;
  }

  /** Sets whether the backend has noticed that the store needs a recovery. */
  public void setNeeded(boolean needed) {
    isNeeded = needed;
    hasLostWrites |= needed;
    whenNeeded.run();
  }

  @Override
  public Policy policy() {
    return policy;
  }

  @Override
  public boolean isNeeded() {
    return isNeeded;
  }

  @Override
  public void whenNeeded(Runnable action) {
    whenNeeded = action;
  }

  @Override
  public void release() {}

  @Override
  public CompletionStage<Inspection> inspect() {
    CompletableFuture<Inspection> response = new CompletableFuture<>();
    loop.schedule(
        requestDelay,
        () -> {
          Inspection found = new Steps();
          loop.schedule(responseDelay, () -> response.complete(found));
        });
    return response;
  }

  private final class Steps implements Inspection {

    private final Findings findings =
        new Findings(
            server,
            Optional.of("it was promoted").filter(cause -> hasLostWrites || progress.isPresent()),
            progress.map(RecoveryProgress::encode),
            new Servers(server, server, Set.of("db1"), Set.of(), otherPrimaries, false),
            Map.copyOf(records),
            0,
            new VersionClock(Instant.ofEpochMilli(loop.wallMillis()), Instant.EPOCH, 1),
            Optional.empty());

    @Override
    public Findings findings() {
      return findings;
    }

    @Override
    public CompletionStage<Void> save(byte[] saved) {
      try {
        progress = Optional.of(RecoveryProgress.decode(saved));
      } catch (UnreadableRecordException e) {
        throw new AssertionError(e);
      }
      return completedFuture(null);
    }

    @Override
    public CompletionStage<Void> checkIn(Rewrite session) {
      return completedFuture(null);
    }

    @Override
    public CompletionStage<Void> raise(long floor, List<Rewrite> rewrites) {
      return completedFuture(null);
    }

    @Override
    public CompletionStage<Void> finish(long floor) {
      progress = Optional.empty();
      hasLostWrites = false;
      isNeeded = false;
      return completedFuture(null);
    }
  }
}

package io.primacy.election.service.internal;

import io.primacy.election.Elections;
import io.primacy.election.VoterGroup;
import io.primacy.election.service.NodeStatus;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Caches the latest {@link ClusterSnapshot} for the status page and the Spring Boot actuator.
 *
 * <p>All requests share it, and trigger a refresh if it is stale. So the number of requests does
 * not change the load on the store, and a node that nobody looks at reads nothing. While the store
 * does not answer, the last snapshot stays.
 */
public final class SnapshotCache {

  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

  /** The pause between reads, as a multiple of their duration. */
  private static final int PAUSE_FACTOR = 3;

  /** Records are read one at a time, so that this node's renewals never queue behind many reads. */
  private static final int READS_AT_ONCE = 1;

  private final Elections elections;
  private final List<String> configuredElections;
  private final Supplier<CompletionStage<List<String>>> discover;
  private final SnapshotReader reader;
  private final Clock clock;
  private final LongSupplier nanoClock;

  // All guarded by this.
  private Optional<Map<String, Object>> status = Optional.empty();
  private Optional<String> problem = Optional.empty();
  private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);
  private long readAtNanos;
  private long readDurationNanos;
  private long nextReadNanos;

  public SnapshotCache(NodeStatus node, Clock clock, LongSupplier nanoClock) {
    this(
        node.elections(), node.names(), node.elections().operations()::elections, clock, nanoClock);
  }

  /**
   * Creates an empty cache.
   *
   * @param configuredElections the configured elections, which come first
   * @param discover finds the other elections in the store
   */
  public SnapshotCache(
      Elections elections,
      List<String> configuredElections,
      Supplier<CompletionStage<List<String>>> discover,
      Clock clock,
      LongSupplier nanoClock) {
    this.elections = elections;
    this.configuredElections = configuredElections;
    this.discover = discover;
    this.reader =
        new SnapshotReader(elections, SnapshotReader.Calls.PLAIN, READS_AT_ONCE, clock, nanoClock);
    this.clock = clock;
    this.nanoClock = nanoClock;
    this.nextReadNanos = nanoClock.getAsLong();
  }

  /**
   * Begins to read the next snapshot if one is due. The stage completes when no read is pending.
   */
  public CompletionStage<Void> refresh() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    long startNanos = nanoClock.getAsLong();
    synchronized (this) {
      if (!reading.isDone() || startNanos - nextReadNanos < 0) {
        return reading.minimalCompletionStage();
      }
      reading = done;
    }
    read()
        .whenComplete((fields, _) -> {
          onReadFinished(startNanos, fields);
          done.complete(null);
        });
    return done.minimalCompletionStage();
  }

  /** Returns the cached response for {@code /cluster}, and begins a refresh if one is due. */
  public Map<String, Object> document() {
    refresh();
    synchronized (this) {
      Fields document = new Fields().put("node", elections.node()).put("problem", problem);
      status.ifPresent(fields ->
          document
              .put("age_ms", Duration.ofNanos(nanoClock.getAsLong() - readAtNanos).toMillis())
              .put("refresh_ms", Duration.ofNanos(intervalNanos()).toMillis())
              .put("checking", !reader.renewals(RenewalTimes::isLivenessKnown))
              .put("status", fields));
      return document.toMap();
    }
  }

  private CompletionStage<Map<String, Object>> read() {
    return CompletableFuture.completedFuture(discover)
        .thenCompose(Supplier::get)
        .thenApply(found ->
            Stream.concat(configuredElections.stream(), found.stream()).distinct().toList())
        .thenCompose(reader::readAll)
        .thenCompose(records ->
            reader
                .sessions(records.nodes(), records::addDamaged)
                .thenApply(
                    sessions -> records.toSnapshot(configuredElections, sessions, clock.instant())))
        .thenCompose(snapshot -> voters().thenApply(snapshot::withVoters))
        .thenApply(snapshot -> StatusFields.of(elections.config(), snapshot));
  }

  /*
   * Reuses the results of this node's monitoring of the voters, and queries them only if it has
   * none.
   */
  private CompletionStage<List<VoterGroup>> voters() {
    List<VoterGroup> monitored = elections.voters();
    VoterGroup unknown =
        new VoterGroup(elections.config().provider().name(), /* inUse= */ true, List.of());
    return monitored.isEmpty()
        ? elections.operations().voters().exceptionally(_ -> List.of(unknown))
        : CompletableFuture.completedStage(monitored);
  }

  /* The fields are null if the read has failed. */
  private synchronized void onReadFinished(long startNanos, @Nullable Map<String, Object> fields) {
    long now = nanoClock.getAsLong();
    if (fields == null) {
      nextReadNanos = now + MIN_INTERVAL.toNanos();
      problem =
          Optional.of(
              "the store ("
                  + elections.config().provider().name()
                  + ") does not answer "
                  + elections.node());
      return;
    }
    status = Optional.of(fields);
    problem = Optional.empty();
    readAtNanos = startNanos;
    readDurationNanos = now - startNanos;
    nextReadNanos = startNanos + intervalNanos();
  }

  private long intervalNanos() {
    return Math.max(MIN_INTERVAL.toNanos(), readDurationNanos * (1 + PAUSE_FACTOR));
  }
}

package io.primacy.election.service.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.Elections;
import io.primacy.election.SessionView;
import io.primacy.election.VoterGroup;
import io.primacy.election.service.NodeStatus;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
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
 * does not answer, the last snapshot stays, and the document names the problem.
 */
public final class SnapshotCache {

  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

  /**
   * Enough to read a thousand elections well within a lease, and few enough that this node's
   * renewals never queue behind many reads.
   */
  private static final int READS_AT_ONCE = 16;

  /**
   * The silence that shows an outage if this node cannot renew its session either. It is less than
   * the actuator waits, so that even its first response after an idle period names the store.
   */
  private static final Duration SILENCE_WITHOUT_RENEWALS = Duration.ofMillis(500);

  private final Elections elections;
  private final List<String> configuredElections;
  private final Supplier<CompletionStage<List<String>>> discover;
  private final RenewalTimes renewals = new RenewalTimes();
  private final Clock clock;
  private final LongSupplier nanoClock;

  // All guarded by this.
  private Optional<Latest> latest = Optional.empty();
  private boolean isStoreDown;
  private CompletableFuture<Void> reading = completedFuture(null);
  private ReadProgress progress;
  private long nextReadNanos;

  /**
   * The last complete read.
   *
   * @param lease the shortest lease of a leader: data of that age no longer shows who leads
   * @param checking whether it takes another read to know which nodes are alive
   */
  private record Latest(
      Map<String, Object> status,
      long startNanos,
      Duration readingTime,
      Duration lease,
      boolean checking) {

    Duration interval() {
      return Collections.max(
          List.of(MIN_INTERVAL, readingTime.plus(pauseAfter(readingTime, lease))));
    }
  }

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
    this.clock = clock;
    this.nanoClock = nanoClock;
    this.progress = new ReadProgress(nanoClock);
    this.nextReadNanos = nanoClock.getAsLong();
  }

  /**
   * Returns the pause between two reads. It is three times as long as a read, to spare the store.
   * But if the data would then get about as old as a lease, the pause shrinks, down to the length
   * of a read.
   */
  static Duration pauseAfter(Duration readingTime, Duration lease) {
    long reading = readingTime.toNanos();
    return Duration.ofNanos(Math.clamp(lease.toNanos() / 3, reading, 3 * reading));
  }

  /**
   * Begins to read the next snapshot if one is due. The stage completes when no read is pending.
   */
  public CompletionStage<Void> refresh() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    synchronized (this) {
      if (!reading.isDone() || nanoClock.getAsLong() - nextReadNanos < 0) {
        return reading.minimalCompletionStage();
      }
      reading = done;
      progress = new ReadProgress(nanoClock);
    }
    read()
        .thenCompose(result -> restartIfInterrupted() ? read() : completedFuture(result))
        .whenComplete((result, _) -> {
          onReadFinished(result);
          done.complete(null);
        });
    return done.minimalCompletionStage();
  }

  /** Returns the cached response for {@code /cluster}, and begins a refresh if one is due. */
  public Map<String, Object> document() {
    refresh();
    boolean cannotRenew = cannotRenew(elections.session());
    synchronized (this) {
      // A call fails only after two leases of retries, which is too late to tell the operator.
      isStoreDown |=
          !reading.isDone()
              && (isOutage(progress.silence())
                  || (cannotRenew && progress.silence().compareTo(SILENCE_WITHOUT_RENEWALS) >= 0));
      Fields document =
          new Fields().put("node", elections.node()).put("problem", isStoreDown ? problem() : null);
      latest.ifPresent(read ->
          document
              .put("age_ms", Duration.ofNanos(nanoClock.getAsLong() - read.startNanos()).toMillis())
              .put("refresh_ms", read.interval().toMillis())
              .put("checking", read.checking())
              .put("status", read.status()));
      return document.toMap();
    }
  }

  private String problem() {
    return "the store (%s) does not answer %s"
        .formatted(elections.config().provider().name(), elections.node());
  }

  /* By default, a node renews its session after a quarter of the lease. */
  private static boolean cannotRenew(SessionView session) {
    return switch (session.state()) {
      case OPENING -> true;
      case OPEN -> session.remaining().compareTo(session.lease().dividedBy(2)) < 0;
      case NONE, REFUSED, CLOSED -> false;
    };
  }

  private synchronized boolean isOutage(Duration silence) {
    Duration lease = latest.map(Latest::lease).orElse(elections.config().timing().lease());
    return silence.compareTo(lease.dividedBy(4)) >= 0;
  }

  /*
   * A read that spans an outage is old when it ends, and mixes records from before and after. So it
   * is repeated, but only once, or a store that is always this slow would never be shown.
   */
  private synchronized boolean restartIfInterrupted() {
    boolean wasInterrupted = isOutage(progress.longestSilence());
    if (wasInterrupted) {
      progress = new ReadProgress(nanoClock);
    }
    return wasInterrupted;
  }

  private synchronized ReadProgress progress() {
    return progress;
  }

  private CompletionStage<Latest> read() {
    ReadProgress calls = progress();
    SnapshotReader reader =
        new SnapshotReader(elections, calls, READS_AT_ONCE, clock, nanoClock, renewals);
    return completedFuture(discover)
        .thenCompose(list -> calls.call("list the elections", list))
        .thenApply(found ->
            Stream.concat(configuredElections.stream(), found.stream()).distinct().toList())
        .thenCompose(reader::readAll)
        .thenCompose(records ->
            reader
                .sessions(records.nodes(), records::addDamaged)
                .thenApply(
                    sessions -> records.toSnapshot(configuredElections, sessions, clock.instant())))
        .thenCompose(snapshot -> voters().thenApply(snapshot::withVoters))
        .thenApply(snapshot ->
            new Latest(
                StatusFields.of(elections.config(), snapshot),
                calls.startNanos(),
                calls.readingTime(),
                shortestLease(snapshot),
                !reader.renewals(RenewalTimes::isLivenessKnown)));
  }

  private Duration shortestLease(ClusterSnapshot snapshot) {
    return snapshot.leases().values().stream()
        .filter(Duration::isPositive)
        .min(Comparator.naturalOrder())
        .orElse(elections.config().timing().lease());
  }

  /*
   * Reuses the results of this node's monitoring of the voters, and queries them only if it has
   * none. The query is not part of the progress, because a dead voter delays it while the store
   * works.
   */
  private CompletionStage<List<VoterGroup>> voters() {
    List<VoterGroup> monitored = elections.voters();
    VoterGroup unknown =
        new VoterGroup(elections.config().provider().name(), /* inUse= */ true, List.of());
    return monitored.isEmpty()
        ? elections.operations().voters().exceptionally(_ -> List.of(unknown))
        : CompletableFuture.completedStage(monitored);
  }

  /* The result is null if the read has failed. */
  private synchronized void onReadFinished(@Nullable Latest result) {
    long now = nanoClock.getAsLong();
    isStoreDown = result == null;
    if (result == null) {
      nextReadNanos = now + MIN_INTERVAL.toNanos();
      return;
    }
    latest = Optional.of(result);
    nextReadNanos = now + result.interval().minus(result.readingTime()).toNanos();
  }
}

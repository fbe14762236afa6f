package io.primacy.election.node.operate;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.NodeView;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.RenewalTimes;
import io.primacy.election.service.internal.SnapshotReader;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads snapshots of elections for a command. A command reports only once, so this class rereads
 * the sessions until it is certain which nodes are alive. If a node is dead or its clock is wrong,
 * the first snapshot takes up to half a lease.
 */
final class Snapshots {

  /** Applies the command's time limit to each read, and turns failures into command errors. */
  interface Store extends SnapshotReader.Calls {
    <T> T await(CompletionStage<T> reads);
  }

  static final int MAX_CONCURRENT_READS = 256;

  private final Store store;
  private final SnapshotReader reader;
  private final Duration timeout;
  private final Executor delayedExecutor;

  Snapshots(Elections elections, Store store, Duration timeout) {
    this.store = store;
    this.reader =
        new SnapshotReader(
            elections, store, MAX_CONCURRENT_READS, Clock.systemUTC(), System::nanoTime);
    this.timeout = timeout;
    this.delayedExecutor =
        CompletableFuture.delayedExecutor(
            elections.config().timing().renewEvery().toNanos() / 8,
            TimeUnit.NANOSECONDS,
            Runnable::run);
  }

  /**
   * Reads elections with their sessions, shards and jobs.
   *
   * @param named the elections that the command line or the configuration file names, which are
   *     always expected to have a leader
   */
  ClusterSnapshot readWithShardsAndJobs(Collection<String> elections, Collection<String> named) {
    return toSnapshot(store.await(reader.readAll(elections)), named);
  }

  /** Reads elections with their sessions, but without shards and jobs. */
  ClusterSnapshot elections(Collection<String> elections) {
    return toSnapshot(store.await(reader.elections(elections)), elections);
  }

  /** Reads elections again, and also the sessions of the nodes that have left them since. */
  ClusterSnapshot withSessionsOf(List<ElectionView> earlier) {
    List<String> names = earlier.stream().map(ElectionView::election).toList();
    SnapshotReader.Records records = store.await(reader.elections(names));
    Set<String> nodes = new TreeSet<>(records.nodes());
    nodes.addAll(SnapshotReader.nodesOf(earlier));
    return records.toSnapshot(names, sessions(nodes, records::addDamaged), Instant.now());
  }

  /** Reads one election. Fails if its record is damaged, but tolerates a damaged session record. */
  ElectionSnapshot election(String name) {
    ClusterSnapshot snapshot = elections(List.of(name));
    return snapshot.elections().stream().findFirst().orElseThrow(() -> snapshot.damaged().get(0));
  }

  /**
   * Like {@link #election}, but returns empty on failure. This suits a caller whose own pending
   * request will report the failure.
   */
  Optional<ElectionSnapshot> electionIfPossible(String name) {
    try {
      return Optional.of(election(name));
    } catch (CommandException | DamagedRecordException _) {
      return Optional.empty();
    }
  }

  private ClusterSnapshot toSnapshot(SnapshotReader.Records records, Collection<String> named) {
    Map<String, NodeView> sessions = sessions(records.nodes(), records::addDamaged);
    return records.toSnapshot(named, sessions, Instant.now());
  }

  Map<String, NodeView> sessions(
      Collection<String> nodes, Consumer<DamagedRecordException> unreadable) {
    return readUntil(RenewalTimes::isLivenessKnown, nodes, unreadable);
  }

  /** Reads sessions once, without waiting to find out which nodes are alive. */
  Map<String, NodeView> sessionsWithoutWaiting(Collection<String> nodes) {
    return readUntil(times -> true, nodes, damaged -> {});
  }

  /** Returns how far the clock of each running node is behind that of this machine. */
  Map<String, Duration> clocksBehind(Collection<String> nodes) {
    Map<String, Duration> behind = new TreeMap<>();
    for (String node : readUntil(RenewalTimes::areMeasured, nodes, damaged -> {}).keySet()) {
      reader.renewals(times -> times.behind(node)).ifPresent(time -> behind.put(node, time));
    }
    return behind;
  }

  private Map<String, NodeView> readUntil(
      Predicate<RenewalTimes> isEnough,
      Collection<String> nodes,
      Consumer<DamagedRecordException> unreadable) {
    long deadline = System.nanoTime() + timeout.toNanos();
    Map<String, NodeView> found = store.await(reader.sessions(nodes, unreadable));
    while (!reader.renewals(isEnough::test) && System.nanoTime() - deadline < 0) {
      found =
          store.await(
              CompletableFuture.supplyAsync(found::keySet, delayedExecutor)
                  .thenCompose(readable -> reader.sessions(readable, unreadable)));
    }
    return found;
  }
}

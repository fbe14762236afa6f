package io.primacy.election.service.internal;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.JobRun;
import io.primacy.election.NodeView;
import io.primacy.election.ShardGroupView;
import io.primacy.election.internal.admin.Administration;
import io.primacy.election.internal.admin.ElectionDetails;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.ShardPlan;
import io.primacy.election.internal.admin.WorkState;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads a {@link ClusterSnapshot}: first the {@link Records}, and then the sessions that they name.
 * Successive reads reveal each node's clock skew, see {@link RenewalTimes}. No method blocks.
 */
public final class SnapshotReader {

  /** Lets the caller add retries and a time limit to each read. */
  public interface Calls {
    Calls PLAIN =
        new Calls() {
          @Override
          public <T> CompletionStage<T> call(
              String description, Supplier<CompletionStage<T>> read) {
            return read.get();
          }
        };

    /**
     * Performs one read.
     *
     * @param description names the read in an error message, for example "read ledger"
     */
    <T> CompletionStage<T> call(String description, Supplier<CompletionStage<T>> read);
  }

  /**
   * The records of elections, shards and jobs. They are complete once the stage that returns them
   * has completed.
   */
  public static final class Records {
    private final List<String> names;
    private final Map<String, ElectionDetails> elections = new ConcurrentHashMap<>();
    private final Map<String, Map<String, JobRun>> jobs = new ConcurrentHashMap<>();
    private final Map<String, ShardPlan> plans = new ConcurrentHashMap<>();
    private final Map<String, ElectionView> shards = new ConcurrentHashMap<>();
    private final Map<String, ElectionDetails> troubledShards = new ConcurrentHashMap<>();
    private final Map<String, ElectionDetails> pausedShards = new ConcurrentHashMap<>();
    private final Map<String, DamagedRecordException> damaged = new ConcurrentSkipListMap<>();

    private Records(Collection<String> names) {
      this.names = List.copyOf(names);
    }

    public Set<String> nodes() {
      return nodesOf(
          Stream.concat(
                  elections.values().stream().map(ElectionDetails::view), shards.values().stream())
              .toList());
    }

    private void addShard(String name, ElectionDetails shard) {
      shards.put(name, shard.view());
      if (!shard.failures().isEmpty()
          || shard.heldUpBy().isPresent()
          || shard.work().equals(Optional.of(WorkState.STARTING))) {
        troubledShards.put(name, shard);
      }
      if (shard.view().directives().all().stream()
          .anyMatch(each -> each.kind() == Directive.Kind.PAUSE)) {
        pausedShards.put(name, shard);
      }
    }

    public void addDamaged(DamagedRecordException record) {
      damaged.put(record.key().toString(), record);
    }

    /**
     * Builds a snapshot from these records, using the given sessions to tell which nodes are alive.
     *
     * @param named the elections that the command line or the configuration names
     */
    public ClusterSnapshot toSnapshot(
        Collection<String> named, Map<String, NodeView> read, Instant readAt) {
      Map<String, NodeView> sessions = Map.copyOf(read);
      Set<String> namedOnes = new HashSet<>(named);
      List<ElectionSnapshot> electionSnapshots = new ArrayList<>();
      List<ShardGroupView> groups = new ArrayList<>();
      List<ElectionSnapshot> troubled = new ArrayList<>();
      List<ElectionSnapshot> paused = new ArrayList<>();
      for (String name : names) {
        Optional<ElectionSnapshot> election =
            Optional.ofNullable(elections.get(name))
                .map(details ->
                    new ElectionSnapshot(
                        details,
                        namedOnes.contains(name),
                        jobs.getOrDefault(name, Map.of()),
                        sessions,
                        readAt));
        election.ifPresent(electionSnapshots::add);
        ShardPlan plan = plans.get(name);
        if (plan != null
            && !plan.owners().isEmpty()
            && election.map(ElectionSnapshot::needsLeader).orElse(true)) {
          groups.add(plan.compare(shards, sessions, readAt.toEpochMilli()));
          troubled.addAll(shardsOf(plan, troubledShards, sessions, readAt));
          paused.addAll(shardsOf(plan, pausedShards, sessions, readAt));
        }
      }
      return new ClusterSnapshot(
          electionSnapshots,
          sessions,
          groups,
          List.copyOf(plans.values()),
          troubled,
          paused,
          List.of(),
          List.copyOf(damaged.values()),
          readAt);
    }

    private static List<ElectionSnapshot> shardsOf(
        ShardPlan plan,
        Map<String, ElectionDetails> detailsByName,
        Map<String, NodeView> sessions,
        Instant readAt) {
      return plan.elections().stream()
          .map(detailsByName::get)
          .filter(Objects::nonNull)
          .map(shard -> new ElectionSnapshot(shard, /* named= */ true, Map.of(), sessions, readAt))
          .toList();
    }
  }

  private final Administration store;
  private final Calls calls;
  private final int readsAtOnce;
  private final Clock clock;
  private final LongSupplier nanoClock;
  private final RenewalTimes renewals; // Guarded by this.

  public SnapshotReader(
      Elections elections, Calls calls, int readsAtOnce, Clock clock, LongSupplier nanoClock) {
    this(elections, calls, readsAtOnce, clock, nanoClock, new RenewalTimes());
  }

  /** Creates a reader that continues the observations of an earlier one, which must be done. */
  SnapshotReader(
      Elections elections,
      Calls calls,
      int readsAtOnce,
      Clock clock,
      LongSupplier nanoClock,
      RenewalTimes renewals) {
    this.renewals = renewals;
    this.store = Internals.administration(elections);
    this.calls = calls;
    this.readsAtOnce = readsAtOnce;
    this.clock = clock;
    this.nanoClock = nanoClock;
  }

  /** Reads elections without their shards and jobs. */
  public CompletionStage<Records> elections(Collection<String> names) {
    return addElections(new Records(names));
  }

  /**
   * Reads elections with their shards and jobs. The elections come last so that they are fresh,
   * because reading the shards can take longer than a lease.
   */
  public CompletionStage<Records> readAll(Collection<String> names) {
    Records found = new Records(names);
    return read("read the shards of ", names, store::plan, found.plans::put, found::addDamaged)
        .thenApply(
            _ -> found.plans.values().stream().flatMap(plan -> plan.elections().stream()).toList())
        .thenCompose(
            shards -> read("read ", shards, store::details, found::addShard, found::addDamaged))
        .thenCompose(
            _ -> read("read the jobs of ", names, store::jobs, found.jobs::put, found::addDamaged))
        .thenCompose(_ -> addElections(found));
  }

  private CompletionStage<Records> addElections(Records found) {
    return read("read ", found.names, store::details, found.elections::put, found::addDamaged)
        .thenApply(_ -> found);
  }

  /** Reads sessions, and converts the times of their renewals to the clock of this machine. */
  public CompletionStage<Map<String, NodeView>> sessions(
      Collection<String> nodes, Consumer<DamagedRecordException> unreadable) {
    Map<String, NodeView> found = new ConcurrentSkipListMap<>();
    List<DamagedRecordException> damaged = new CopyOnWriteArrayList<>();
    return read("read the session of ", nodes, store::node, found::put, damaged::add)
        .thenApply(_ -> {
          damaged.forEach(unreadable);
          return corrected(found);
        });
  }

  private synchronized Map<String, NodeView> corrected(Map<String, NodeView> sessions) {
    renewals.retain(sessions.keySet());
    sessions.replaceAll(
        (node, session) -> renewals.correct(session, nanoClock.getAsLong(), clock.millis()));
    return sessions;
  }

  /** Queries the renewal times observed so far, while holding the lock that guards them. */
  public synchronized <T> T renewals(Function<RenewalTimes, T> query) {
    return query.apply(renewals);
  }

  /** Returns the names of the leaders and candidates of the given elections. */
  public static Set<String> nodesOf(Collection<ElectionView> elections) {
    Set<String> nodes = new TreeSet<>();
    for (ElectionView election : elections) {
      election.candidates().forEach(candidate -> nodes.add(candidate.node()));
      election.leader().ifPresent(leader -> nodes.add(leader.node()));
    }
    return nodes;
  }

  private <T> CompletionStage<Void> read(
      String description,
      Collection<String> names,
      Function<String, CompletionStage<T>> read,
      BiConsumer<String, T> found,
      Consumer<DamagedRecordException> damaged) {
    return readInBatches(calls, readsAtOnce, description, names, read, found, damaged);
  }

  /** Reads records in batches. A damaged record is reported, and does not fail the other reads. */
  public static <T> CompletionStage<Void> readInBatches(
      Calls calls,
      int readsAtOnce,
      String description,
      Collection<String> names,
      Function<String, CompletionStage<T>> read,
      BiConsumer<String, T> found,
      Consumer<DamagedRecordException> damaged) {
    Function<String, CompletableFuture<Void>> readOne =
        name ->
            calls
                .call(description + name, () -> read.apply(name))
                .thenAccept(record -> found.accept(name, record))
                .exceptionally(failure -> {
                  if (!(failure.getCause() instanceof DamagedRecordException record)) {
                    throw new CompletionException(failure.getCause());
                  }
                  damaged.accept(record);
                  return null;
                })
                .toCompletableFuture();
    List<String> all = List.copyOf(names);
    CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    for (int i = 0; i < all.size(); i += readsAtOnce) {
      List<String> batch = all.subList(i, Math.min(all.size(), i + readsAtOnce));
      last =
          last.thenCompose(previous ->
              CompletableFuture.allOf(
                  batch.stream().map(readOne).toArray(CompletableFuture<?>[]::new)));
    }
    return last;
  }
}

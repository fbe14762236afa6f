package io.primacy.election.core.shards;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.Operations;
import io.primacy.election.ShardGroupView;
import io.primacy.election.core.shards.Assignment.Place;
import io.primacy.election.internal.admin.ShardPlan;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Compares the plan of a group with the elections of its shards, for operators. */
public final class GroupInspection {

  private GroupInspection() {}

  /** Reads the elections of all shards, and the sessions of their candidates. */
  public static CompletionStage<ShardGroupView> inspect(
      Operations operations, ShardPlan plan, LongSupplier wallMillis) {
    return readAll(plan.elections(), operations::election)
        .thenCompose(elections ->
            readAll(nodes(elections.values()), operations::node)
                .thenApply(sessions -> plan.compare(elections, sessions, wallMillis.getAsLong())));
  }

  /**
   * Decodes the record of a plan.
   *
   * @throws DamagedRecordException if it contains something else
   */
  public static ShardPlan plan(RecordKey key, Optional<StoredRecord> stored) {
    Map<String, Place> places;
    try {
      places = stored.isEmpty() ? Map.of() : Plan.decode(stored.get().value()).places();
    } catch (Plan.UnreadablePlanException e) {
      throw new DamagedRecordException(
          key, stored.orElseThrow(), "it is not a plan: " + e.getMessage());
    }
    Map<String, String> owners = new TreeMap<>();
    places.forEach((shard, place) -> owners.put(shard, place.owner()));
    Set<String> nodes = new TreeSet<>(owners.values());
    places.values().forEach(place -> place.standby().ifPresent(nodes::add));
    return new ShardPlan(key.name(), owners, nodes);
  }

  /** Returns the sorted shard names in an encoded plan, or an empty set if it is unreadable. */
  public static Set<String> shardsIn(byte[] plan) {
    try {
      return Collections.unmodifiableSet(new TreeSet<>(Plan.decode(plan).places().keySet()));
    } catch (Plan.UnreadablePlanException _) {
      return Set.of();
    }
  }

  private static <T> CompletionStage<Map<String, T>> readAll(
      Collection<String> names, Function<String, CompletionStage<T>> read) {
    Map<String, CompletableFuture<T>> reads = new TreeMap<>();
    names.forEach(name -> reads.put(name, read.apply(name).toCompletableFuture()));
    return CompletableFuture.allOf(reads.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          Map<String, T> results = new TreeMap<>();
          reads.forEach((name, result) -> results.put(name, result.join()));
          return results;
        });
  }

  private static Set<String> nodes(Collection<ElectionView> elections) {
    Set<String> nodes = new TreeSet<>();
    for (ElectionView election : elections) {
      election.leader().map(Holder::node).ifPresent(nodes::add);
      election.candidates().stream().map(Candidate::node).forEach(nodes::add);
    }
    return nodes;
  }
}

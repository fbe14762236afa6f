package io.primacy.election.core.locks;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.FencingToken;
import io.primacy.election.LockSetView;
import io.primacy.election.NodeView;
import io.primacy.election.core.locks.LockRecord.Claim;
import io.primacy.election.internal.admin.Liveness;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds the operator's view of a set of locks. Reads all of its buckets (the records into which
 * its keys are hashed), and then the session of each node that holds or waits for a key.
 */
public final class LockInspection {

  private LockInspection() {}

  public static CompletionStage<LockSetView> inspect(
      String name,
      Function<RecordKey, CompletionStage<Optional<LockRecord>>> readBucket,
      Function<String, CompletionStage<NodeView>> readSession) {
    LockLimits.requireValidName(name);
    return allAsList(
            IntStream.range(0, LockRecord.BUCKETS)
                .mapToObj(bucket -> readBucket.apply(LockRecord.key(name, bucket))))
        .thenApply(LockInspection::claims)
        .thenCompose(claims ->
            allAsList(
                    claims.stream().map(claim -> claim.holder().node()).distinct().map(readSession))
                .thenApply(sessions -> view(name, claims, sessions)))
        .minimalCompletionStage();
  }

  private static List<Claim> claims(List<Optional<LockRecord>> buckets) {
    return buckets.stream()
        .flatMap(Optional::stream)
        .flatMap(bucket -> bucket.claims().stream())
        .toList();
  }

  private static <T> CompletableFuture<List<T>> allAsList(Stream<CompletionStage<T>> stages) {
    List<CompletableFuture<T>> futures = stages.map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .handle((_, _) -> results(futures));
  }

  /**
   * Returns the results of completed reads. If records are damaged, throws one exception that
   * covers them all, so that an operator can repair them in any order.
   */
  private static <T> List<T> results(List<CompletableFuture<T>> completed) {
    List<T> results = new ArrayList<>();
    DamagedRecordException firstDamage = null;
    for (CompletableFuture<T> future : completed) {
      try {
        results.add(future.join());
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof DamagedRecordException damaged)) {
          throw e;
        }
        if (firstDamage == null) {
          firstDamage = damaged;
        } else {
          firstDamage.addSuppressed(damaged);
        }
      }
    }
    if (firstDamage != null) {
      throw firstDamage;
    }
    return results;
  }

  private static LockSetView view(String name, List<Claim> claims, List<NodeView> nodes) {
    Map<String, NodeView> sessions =
        nodes.stream().collect(Collectors.toMap(NodeView::node, Function.identity()));
    Map<String, List<LockSetView.Claim>> queues = new TreeMap<>();
    for (Claim claim : claims) {
      queues.computeIfAbsent(claim.key(), _ -> new ArrayList<>()).add(view(claim, sessions));
    }
    List<LockSetView.Key> keys = new ArrayList<>();
    queues.forEach((key, queue) ->
        keys.add(new LockSetView.Key(key, queue.getFirst(), queue.subList(1, queue.size()))));
    return new LockSetView(name, keys, sessions);
  }

  private static LockSetView.Claim view(Claim claim, Map<String, NodeView> sessions) {
    long session = claim.holder().incarnation();
    NodeView node = sessions.get(claim.holder().node());
    boolean ended = Liveness.hasEnded(node, session);
    return new LockSetView.Claim(
        claim.holder().node(),
        session,
        claim.owner(),
        new FencingToken(claim.token()),
        claim.requestedAt(),
        ended);
  }
}

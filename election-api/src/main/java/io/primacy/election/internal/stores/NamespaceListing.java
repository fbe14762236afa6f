package io.primacy.election.internal.stores;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** A backend whose client may be allowed to list its own namespace, but not the whole store. */
public interface NamespaceListing {

  /**
   * Lists records like {@link ElectionBackend#listRecords}, but only in the backend's own
   * namespace.
   */
  CompletionStage<Set<String>> listNamespace(int limit);

  /**
   * Lists the records in the backend's namespace, and those in other namespaces if the client has
   * permission. Namespaces may be missing from the result, so do not use it to choose one.
   */
  static CompletionStage<Optional<Set<String>>> listAtLeast(
      String namespace, ElectionBackend backend, int limit) {
    CompletionStage<Optional<Set<String>>> all = backend.listRecords(limit);
    if (!(backend instanceof NamespaceListing listing)) {
      return all;
    }
    return all.thenApply(paths -> paths.orElse(Set.of()))
        .exceptionallyCompose(
            error -> isRefusal(error) ? completedFuture(Set.of()) : failedFuture(error))
        .thenCompose(paths ->
            paths.stream().anyMatch(path -> path.startsWith(namespace + "/"))
                ? completedFuture(paths)
                : listing.listNamespace(limit).thenApply(more -> union(paths, more)))
        .thenApply(Optional::of);
  }

  private static boolean isRefusal(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof BackendException backendFailure && backendFailure.isRefusal();
  }

  private static Set<String> union(Set<String> some, Set<String> more) {
    Set<String> all = new HashSet<>(some);
    all.addAll(more);
    return all;
  }
}

package io.primacy.election.tck;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A backend that derives its listing from the paths that it has written. */
class ListingBackend extends MutantBackend {

  private final Set<String> written = new TreeSet<>();
  private final Function<List<String>, Set<String>> listing;

  ListingBackend(
      ElectionBackend right, BackendContext context, Function<List<String>, Set<String>> listing) {
    super(right, context);
    this.listing = listing;
  }

  @Override
  public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
    written.add(context.namespace() + "/" + key.kind() + "/" + key.name());
    return right.write(key, expected, value);
  }

  @Override
  public CompletionStage<Optional<Set<String>>> listRecords(int limit) {
    return CompletableFuture.completedStage(List.copyOf(written))
        .thenApply(listing)
        .thenApply(Optional::of);
  }
}

package io.primacy.election.tck;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The kit refuses a truncated or endless listing, and accepts every listing that the SPI allows.
 */
@Tag("slow")
class ListingRuleTest {

  private static Set<String> failingRules(Function<List<String>, Set<String>> listing) {
    return WriteMutants.mutant("lists", (b, c, h) -> new ListingBackend(b, c, listing))
        .failing("WRITE-8");
  }

  /** Runs a rule on a backend whose listing is complete, but which also lists its own records. */
  private static Set<String> failingWithOwnListing(
      String rule, UnaryOperator<CompletionStage<Optional<Set<String>>>> ownListing) {
    return WriteMutants.mutant(
            "lists its own records",
            (b, c, h) ->
                new ListingBackend(b, c, Set::copyOf) {
                  @Override
                  public CompletionStage<Optional<Set<String>>> listOwnRecords(int limit) {
                    return ownListing.apply(listRecords(limit));
                  }
                })
        .failing(rule);
  }

  private static Set<String> otherRecords(int count) {
    return IntStream.range(0, count).mapToObj(i -> "other/session/n" + i).collect(toSet());
  }

  @Test
  void aListingThatStopsAtTheFirstPageFails() {
    assertThat(failingRules(paths -> Set.copyOf(paths.subList(0, 1_000))))
        .containsExactly("WRITE-8");
    assertThat(failingRules(paths -> otherRecords(1_000))).containsExactly("WRITE-8");
  }

  @Test
  void anIncompleteListingOfTheOwnNamespaceFails() {
    assertThat(failingWithOwnListing("WRITE-8", all -> all)).isEmpty();
    assertThat(
            failingWithOwnListing(
                "WRITE-8",
                all ->
                    all.thenApply(
                        found -> found.map(paths -> paths.stream().skip(1).collect(toSet())))))
        .containsExactly("WRITE-8");
  }

  @Test
  void aListingOfTheOwnNamespaceThatNeverCompletesFails() {
    assertThat(failingWithOwnListing("CALL-11", all -> all)).isEmpty();
    assertThat(failingWithOwnListing("CALL-11", _ -> new CompletableFuture<>()))
        .containsExactly("CALL-11");
  }

  @Test
  void aListingThatCatchesUpPasses() {
    AtomicInteger calls = new AtomicInteger();

    assertThat(
            failingRules(
                paths -> Set.copyOf(calls.incrementAndGet() < 3 ? paths.subList(0, 900) : paths)))
        .isEmpty();
    assertThat(calls).hasValueGreaterThanOrEqualTo(3);
  }

  @Test
  void aListingThatStopsAtTheRequestedLimitPasses() {
    assertThat(failingRules(paths -> otherRecords(200_000))).isEmpty();
  }

  @Test
  void aStoreWhoseUserMayNotListPasses() {
    assertThat(
            failingRules(paths -> {
              throw new SecurityException("Access denied");
            }))
        .isEmpty();
    assertThat(failingRules(paths -> Set.of())).isEmpty();
  }
}

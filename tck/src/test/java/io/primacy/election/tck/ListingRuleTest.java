package io.primacy.election.tck;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** WRITE-8 refuses a truncated listing, and accepts every listing that the SPI allows. */
@Tag("slow")
class ListingRuleTest {

  private static Set<String> failingRules(Function<List<String>, Set<String>> listing) {
    return WriteMutants.mutant("lists", (b, c, h) -> new ListingBackend(b, c, listing))
        .failing("WRITE-8");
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

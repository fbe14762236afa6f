package io.primacy.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardGroupTest {

  private static final List<ShardGroup> GROUPS =
      Stream.of(7, 50, 64, 10_000).map(count -> ShardGroup.numbered("customers", count)).toList();

  /* Preview 10 computed these values. Applications store their data by them: never update them. */
  @ParameterizedTest
  @CsvSource({
    "alice, 2 2 58 8202",
    "Alice, 0 2 44 8652",
    "' alice', 0 32 14 3182",
    "bob, 4 37 27 6587",
    "'', 2 47 17 497",
    "17, 4 45 31 8895",
    "a|b, 1 12 12 8812",
    "José, 1 0 4 2100",
    "Jose\u0301, 6 7 45 3357",
    "銀行, 0 19 63 6319",
    "💶, 0 14 28 9564",
    "CH9300762011623852957, 2 22 52 8372"
  })
  void theShardOfAnIdNeverChanges(String id, String shards) {
    assertThat(GROUPS).map(group -> group.shardOf(id)).containsExactly(shards.split(" ", -1));
  }

  @Test
  void inANamedGroupTheIdIsTheShard() {
    ShardGroup banks =
        ShardGroup.named("banks", Map.of("alder", 5, "birch", 1))
            .withZone("east")
            .withCapacity(2)
            .withDrainsAtOnce(1);

    assertThat(banks.shardOf("birch")).isEqualTo("birch");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> banks.shardOf("cedar"))
        .withMessage("Shard group 'banks' has no shard 'cedar'.");
  }
}

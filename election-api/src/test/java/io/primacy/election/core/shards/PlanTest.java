package io.primacy.election.core.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.core.shards.Assignment.Member;
import io.primacy.election.core.shards.Assignment.Place;
import io.primacy.election.core.shards.Plan.UnreadablePlanException;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PlanTest {

  private static final String TEXT =
      """
      primacy/1
      plan epoch=12 shards=4
      owner n1 n2=0,2 n3=1
      owner n2 -=3
      later version=2
      """;

  @Test
  void aPlanIsReadableTextAndKeepsUnknownLines() throws UnreadablePlanException {
    Plan plan = Plan.decode(TEXT.getBytes(StandardCharsets.UTF_8));
    assertEquals(12, plan.epoch());
    assertEquals(4, plan.count());
    assertEquals(
        Map.of(
            "0", new Place("n1", Optional.of("n2")),
            "1", new Place("n1", Optional.of("n3")),
            "2", new Place("n1", Optional.of("n2")),
            "3", new Place("n2", Optional.empty())),
        plan.places());
    assertEquals(List.of("later version=2"), plan.unknownLines());
    assertEquals(TEXT, new String(plan.encode(), StandardCharsets.UTF_8));
  }

  @Test
  void otherTextIsRefused() {
    for (String text :
        List.of(
            "",
            "primacy/2\nplan epoch=1",
            "primacy/1\nelection epoch=1",
            "primacy/1\nplan epoch=",
            "primacy/1\nplan epoch=1\nowner n1 n2",
            "primacy/1\nplan epoch=1\nowner n1 n2=1,1",
            "primacy/1\nplan epoch=1\nowner n1 n2=1,,2",
            "primacy/1\nplan epoch=1\nowner \u0000 n2=1")) {
      assertThrows(
          UnreadablePlanException.class,
          () -> Plan.decode(text.getBytes(StandardCharsets.UTF_8)),
          text);
    }
  }

  @Test
  void aRecordHoldsTheLargestGroupOnTenNodes() {
    Map<String, Member> members =
        IntStream.rangeClosed(1, 10)
            .mapToObj(i -> "n" + i)
            .collect(Collectors.toMap(Function.identity(), node -> new Member(1, "")));
    Map<String, Integer> weights =
        IntStream.range(0, 10_000).boxed().collect(Collectors.toMap(String::valueOf, shard -> 1));
    Map<String, Place> places = Assignment.assign(members, weights, Map.of(), Set.of(), true);
    int size = new Plan(1, 10_000, places, List.of()).encode().length;
    assertThat(size).as(size + " bytes").isLessThan(StoredRecord.MAX_BYTES);
  }
}

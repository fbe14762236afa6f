package io.primacy.election.core.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.core.shards.Assignment.Member;
import io.primacy.election.core.shards.Assignment.Place;
import io.primacy.testing.Seeds;
import io.primacy.testing.ShiftInFailures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(ShiftInFailures.class)
final class AssignmentTest {

  private static final Map<String, Integer> THOUSAND =
      IntStream.range(0, 1_000).boxed().collect(Collectors.toMap(i -> "flows." + i, i -> 1));

  // ---- The number of moves, which docs/internals/architecture.md promises

  @Test
  void aNewNodeCausesTheFewestMoves() {
    Map<String, Place> before = assign(nodes(10), Map.of(), Set.of(), true);
    Map<String, Place> after = assign(nodes(11), before, Set.of(), true);
    assertEquals(90, moves(before, after));
    assertThat(highestLoad(after)).isLessThanOrEqualTo(91);
  }

  @Test
  void eachShardThatWillMoveHasItsNextOwnerAsStandby() {
    Map<String, Place> before = assign(nodes(10), Map.of(), Set.of(), true);
    Map<String, Place> prepared =
        Assignment.prepareRebalance(nodes(11), THOUSAND, before, Set.of());
    Map<String, Place> after = assign(nodes(11), prepared, Set.of(), true);
    assertEquals(0, moves(before, prepared));
    assertEquals(90, moves(prepared, after));
    prepared.forEach((shard, place) -> {
      boolean moves = !after.get(shard).owner().equals(place.owner());
      Place expected =
          moves ? new Place(place.standby().orElseThrow(), Optional.of(place.owner())) : place;
      assertEquals(expected, after.get(shard), shard);
    });
  }

  @Test
  void aNodeThatLeavesCausesTheFewestMoves() {
    Map<String, Place> before = assign(nodes(10), Map.of(), Set.of(), true);
    Map<String, Member> left = nodes(10);
    left.remove("n3");
    assertEquals(100, moves(before, assign(left, before, Set.of(), true)));
  }

  @Test
  void afterAFailureTheStandbysAreTheOwners() {
    Map<String, Place> before = assign(nodes(10), Map.of(), Set.of(), true);
    Map<String, Member> left = nodes(10);
    left.remove("n3");
    Map<String, Place> after = assign(left, before, Set.of("n3"), false);
    before.forEach((shard, place) ->
        assertEquals(
            place.owner().equals("n3") ? place.standby().orElseThrow() : place.owner(),
            after.get(shard).owner()));
    assertThat(highestLoad(after)).as("standbys are spread").isLessThanOrEqualTo(125);
  }

  @Test
  void aRollingRestartMovesEachShardLittleMoreThanOnce() {
    Map<String, Place> start = assign(nodes(10), Map.of(), Set.of(), true);
    Map<String, Place> present = start;
    long moves = 0;
    for (String restarted : nodes(10).keySet()) {
      Map<String, Member> others = nodes(10);
      others.remove(restarted);
      Map<String, Place> without = assign(others, present, Set.of(), false);
      Map<String, Place> again = assign(nodes(10), without, Set.of(), false);
      moves += moves(present, without) + moves(without, again);
      present = again;
    }
    Map<String, Place> balanced = assign(nodes(10), present, Set.of(), true);
    moves += moves(present, balanced);
    assertThat(moves).as(moves + " moves").isLessThanOrEqualTo(1_250);
    assertEquals(100, highestLoad(balanced));
  }

  // ---- Properties in random clusters with capacities, weights and zones

  @Test
  void theRuleIsCompleteStableAndIndependentOfTheOrder() {
    for (int seed = 0; seed < 400; seed++) {
      Random random = new Random(new SplittableRandom(Seeds.shifted(seed)).nextLong());
      Map<String, Member> members = new TreeMap<>();
      IntStream.rangeClosed(1, 1 + random.nextInt(8))
          .forEach(i ->
              members.put("n" + i, new Member(1 + random.nextInt(3), "zone" + random.nextInt(2))));
      Map<String, Integer> weights = new HashMap<>();
      IntStream.range(0, 1 + random.nextInt(80))
          .forEach(i -> weights.put("s" + i, 1 + random.nextInt(9)));
      Map<String, Place> before = new HashMap<>();
      weights
          .keySet()
          .forEach(shard ->
              before.put(
                  shard,
                  new Place(
                      "n" + (1 + random.nextInt(9)), Optional.of("n" + (1 + random.nextInt(9))))));
      Set<String> failed = random.nextBoolean() ? Set.of("n9") : Set.of();
      String context = "seed " + seed;

      Map<String, Place> result = Assignment.assign(members, weights, before, failed, true);

      assertEquals(weights.keySet(), result.keySet(), context);
      result.forEach((shard, place) -> {
        assertThat(members).as(context).containsKey(place.owner());
        assertEquals(members.size() > 1, place.standby().isPresent(), context);
        String zone = members.get(place.owner()).zone();
        boolean otherZone = members.values().stream().anyMatch(m -> !m.zone().equals(zone));
        place
            .standby()
            .ifPresent(standby -> {
              assertTrue(!standby.equals(place.owner()), context);
              assertEquals(otherZone, !members.get(standby).zone().equals(zone), context);
            });
      });
      assertEquals(
          result, Assignment.assign(members, weights, result, Set.of(), true), context + " twice");
      Map<String, Place> prepared = Assignment.prepareRebalance(members, weights, before, failed);
      assertEquals(
          prepared,
          Assignment.prepareRebalance(members, weights, prepared, failed),
          context + " prepared");
      assertEquals(
          owners(result),
          owners(Assignment.assign(members, weights, prepared, failed, true)),
          context + " prepared");
      assertEquals(
          result,
          Assignment.assign(
              shuffled(members, random),
              shuffled(weights, random),
              shuffled(before, random),
              failed,
              true),
          context + " in another order");
    }
  }

  /** The file contains results of the Python prototype of this rule. */
  @Test
  void theResultsEqualThoseOfAnIndependentImplementation() throws IOException {
    int cases = 0;
    for (String paragraph : recordedCases().strip().split("\n\n", -1)) {
      Map<String, Map<String, String>> lines = new HashMap<>();
      boolean rebalance = paragraph.contains("\nrebalance true");
      for (String line : paragraph.lines().toList()) {
        Map<String, String> pairs = new TreeMap<>();
        for (String pair : line.split(" ", -1)) {
          int equals = pair.indexOf('=');
          if (equals > 0) {
            pairs.put(pair.substring(0, equals), pair.substring(equals + 1));
          }
        }
        lines.put(line.split(" ", 2)[0], pairs);
      }
      Map<String, Member> members = new HashMap<>();
      lines
          .get("nodes")
          .forEach((node, value) ->
              members.put(
                  node, new Member(Integer.parseInt(value.substring(0, 1)), value.substring(1))));
      Map<String, Integer> weights = new HashMap<>();
      lines.get("weights").forEach((shard, weight) -> weights.put(shard, Integer.valueOf(weight)));
      Assignment rule = new Assignment(members, weights);
      Map<String, String> owners = rule.assignOwners(lines.get("before"), rebalance);
      assertEquals(lines.get("owners"), new TreeMap<>(owners), paragraph);
      assertEquals(
          lines.get("standbys"),
          new TreeMap<>(rule.assignStandbys(owners, lines.get("standby-before"))),
          paragraph);
      cases++;
    }
    assertThat(cases).as(cases + " cases").isGreaterThanOrEqualTo(30);
  }

  /** {@code -Dassignments=FILE} compares other results. */
  private static String recordedCases() throws IOException {
    String other = System.getProperty("assignments");
    if (other != null) {
      return Files.readString(Path.of(other));
    }
    try (InputStream file = AssignmentTest.class.getResourceAsStream("assignments.txt")) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static Map<String, Place> assign(
      Map<String, Member> members, Map<String, Place> before, Set<String> failed, boolean quiet) {
    return Assignment.assign(members, THOUSAND, before, failed, quiet);
  }

  private static Map<String, String> owners(Map<String, Place> places) {
    return places.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().owner()));
  }

  private static Map<String, Member> nodes(int count) {
    Map<String, Member> members = new TreeMap<>();
    IntStream.rangeClosed(1, count).forEach(i -> members.put("n" + i, new Member(1, "")));
    return members;
  }

  private static long moves(Map<String, Place> before, Map<String, Place> after) {
    return after.keySet().stream()
        .filter(shard -> !after.get(shard).owner().equals(before.get(shard).owner()))
        .count();
  }

  private static long highestLoad(Map<String, Place> places) {
    return places.values().stream()
        .collect(Collectors.groupingBy(Place::owner, Collectors.counting()))
        .values()
        .stream()
        .mapToLong(count -> count)
        .max()
        .orElseThrow();
  }

  private static <V> Map<String, V> shuffled(Map<String, V> map, Random random) {
    List<String> keys = new ArrayList<>(map.keySet());
    Collections.shuffle(keys, random);
    Map<String, V> result = new LinkedHashMap<>();
    keys.forEach(key -> result.put(key, map.get(key)));
    return result;
  }
}

package io.primacy.election.core.shards;

import io.primacy.election.Names;
import io.primacy.election.ShardGroup;
import io.primacy.election.core.shards.Assignment.Place;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The plan of a shard group: which node should own each shard, and which node should be its
 * standby. The record {@code plans/NAME} contains it:
 *
 * <pre>
 * primacy/1
 * plan epoch=12 shards=1000
 * owner n1 n2=0,17,33 n3=4
 * </pre>
 *
 * <p>Here, {@code n1} owns the shards 0, 17 and 33 with the standby {@code n2}, and 4 with {@code
 * n3}. A shard without a standby has {@code -} in its place.
 *
 * @param epoch the epoch of the {@link Planner} that wrote the plan
 * @param count the number of shards if they are numbered; 0 if they have names
 * @param places the planned owner and standby, by shard name
 * @param unknownLines lines from a newer release, which are preserved
 */
record Plan(long epoch, int count, Map<String, Place> places, List<String> unknownLines) {

  private static final String FORMAT = "primacy/1";
  private static final String PLAN = "plan ";
  private static final String OWNER = "owner ";
  private static final String NO_STANDBY = "-";

  /** Thrown if the record contains no plan that this version can read. */
  static final class UnreadablePlanException extends Exception {

    private static final long serialVersionUID = 1L;

    UnreadablePlanException(String message) {
      super(message);
    }
  }

  Plan {
    places =
        // Unlike Map.copyOf, a HashMap iterates in the same order in every run.
        Collections.unmodifiableMap(new HashMap<>(places));
    unknownLines = List.copyOf(unknownLines);
  }

  /**
   * Returns whether the group is configured with the number of shards that this plan distributes.
   * That number can never change for numbered shards. Named shards always match.
   */
  boolean matchesShardCount(ShardGroup group) {
    return !group.numbered() || count == 0 || count == group.weights().size();
  }

  byte[] encode() {
    Map<String, Map<String, List<String>>> shards = new TreeMap<>();
    new TreeMap<>(places)
        .forEach((shard, place) ->
            shards
                .computeIfAbsent(place.owner(), owner -> new TreeMap<>())
                .computeIfAbsent(place.standby().orElse(NO_STANDBY), standby -> new ArrayList<>())
                .add(shard));
    StringBuilder text = new StringBuilder(FORMAT).append('\n');
    text.append(PLAN).append("epoch=").append(epoch);
    if (count > 0) {
      text.append(" shards=").append(count);
    }
    shards.forEach((owner, byStandby) -> {
      text.append('\n').append(OWNER).append(owner);
      byStandby.forEach((standby, names) ->
          text.append(' ').append(standby).append('=').append(String.join(",", names)));
    });
    unknownLines.forEach(line -> text.append('\n').append(line));
    return text.append('\n').toString().getBytes(StandardCharsets.UTF_8);
  }

  static Plan decode(byte[] bytes) throws UnreadablePlanException {
    List<String> lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
    if (lines.size() < 2 || !lines.get(0).equals(FORMAT) || !lines.get(1).startsWith(PLAN)) {
      throw new UnreadablePlanException("it does not begin with '" + FORMAT + "' and 'plan'");
    }
    Map<String, String> header = new HashMap<>();
    for (String value : lines.get(1).substring(PLAN.length()).split(" ", -1)) {
      String[] pair = splitKeyValue(value);
      header.put(pair[0], pair[1]);
    }
    Map<String, Place> places = new HashMap<>();
    List<String> unknownLines = new ArrayList<>();
    for (String line : lines.subList(2, lines.size())) {
      if (line.startsWith(OWNER)) {
        readOwner(line, places);
      } else {
        unknownLines.add(line);
      }
    }
    long count = parseNonNegative(header.getOrDefault("shards", "0"));
    return new Plan(
        parseNonNegative(header.getOrDefault("epoch", "")),
        (int) Math.min(Integer.MAX_VALUE, count),
        places,
        unknownLines);
  }

  private static void readOwner(String line, Map<String, Place> places)
      throws UnreadablePlanException {
    String[] words = line.split(" ", -1);
    String owner = requireValidName(words.length > 1 ? words[1] : "");
    for (int i = 2; i < words.length; i++) {
      String[] pair = splitKeyValue(words[i]);
      Optional<String> standby =
          pair[0].equals(NO_STANDBY) ? Optional.empty() : Optional.of(requireValidName(pair[0]));
      Place place = new Place(owner, standby);
      for (String shard : pair[1].split(",", -1)) {
        if (places.put(requireValidName(shard), place) != null) {
          throw new UnreadablePlanException("it contains shard '" + shard + "' twice");
        }
      }
    }
  }

  private static String requireValidName(String name) throws UnreadablePlanException {
    if (!Names.isValid(name)) {
      throw new UnreadablePlanException("'" + name + "' is not a name");
    }
    return name;
  }

  private static String[] splitKeyValue(String text) throws UnreadablePlanException {
    int equals = text.indexOf('=');
    if (equals < 0) {
      throw new UnreadablePlanException("'" + text + "' has no '='");
    }
    return new String[] {text.substring(0, equals), text.substring(equals + 1)};
  }

  private static long parseNonNegative(String text) throws UnreadablePlanException {
    try {
      long value = Long.parseLong(text);
      if (value >= 0) {
        return value;
      }
    } catch (NumberFormatException _) {
      // Falls through to the exception below, which quotes the text.
    }
    throw new UnreadablePlanException("'" + text + "' is not a number from 0");
  }
}

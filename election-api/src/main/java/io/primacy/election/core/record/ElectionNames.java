package io.primacy.election.core.record;

import io.primacy.election.Names;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The records that name all elections of a namespace, because not every store can list its records.
 * They are only for display: no decision depends on them.
 *
 * <p>The names are in {@code lists/elections}. If that record is full, they continue in {@code
 * lists/elections.2}, and so on.
 */
public final class ElectionNames {

  public static final RecordKey FIRST = new RecordKey(RecordKinds.LISTS, "elections");
  public static final RecordFormat<Set<String>> FORMAT =
      new RecordFormat<>(ElectionNames::encode, ElectionNames::decode, _ -> false);

  /** This many names fit into a record, even if all have the maximum length. */
  public static final int PER_RECORD = 450;

  private static final String LINE_KEYWORD = "election";
  private static final Pattern NUMBERED = Pattern.compile("elections\\.(\\d{1,9})");

  private ElectionNames() {}

  /** Returns the key of the record in which the names continue; empty if this one is not full. */
  public static Optional<RecordKey> next(RecordKey key, Collection<String> names) {
    if (names.size() < PER_RECORD) {
      return Optional.empty();
    }
    Matcher numbered = NUMBERED.matcher(key.name());
    int number = numbered.matches() ? Integer.parseInt(numbered.group(1)) : 1;
    return Optional.of(new RecordKey(RecordKinds.LISTS, FIRST.name() + "." + (number + 1)));
  }

  private static byte[] encode(Set<String> names) {
    Line.Writer text = new Line.Writer();
    names.forEach(name -> text.line(LINE_KEYWORD).put("name", name));
    return text.toBytes();
  }

  /** Decodes the names. An unreadable record counts as empty, so that the next node replaces it. */
  private static Set<String> decode(byte[] bytes) {
    Set<String> names = new TreeSet<>();
    try {
      for (Line line : Line.decode(bytes)) {
        String name = line.word().equals(LINE_KEYWORD) ? new LineReader(line).get("name") : "";
        if (Names.isValid(name)) {
          names.add(name);
        }
      }
      return Collections.unmodifiableSet(names);
    } catch (UnreadableRecordException _) {
      return Set.of();
    }
  }
}

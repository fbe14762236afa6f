package io.primacy.election.service.internal.config;

import static io.primacy.election.service.internal.config.CandidacySettings.ELIGIBLE;
import static io.primacy.election.service.internal.config.CandidacySettings.HOLD_OFF;
import static io.primacy.election.service.internal.config.CandidacySettings.MOVES_PER_HOUR;
import static io.primacy.election.service.internal.config.CandidacySettings.NAME;
import static io.primacy.election.service.internal.config.CandidacySettings.PRIORITY;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.internal.text.ValueChecks;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads {@code primacy.elections}, whose entries are names or objects. Properties can mix {@code
 * elections = a, b}, {@code elections[0].priority} and {@code elections.0.priority}.
 */
public final class CandidacyReader {

  private static final String LIST = "elections";
  private static final Pattern ENTRY =
      Pattern.compile("(?s)elections(?:\\[(\\d{1,9})]|\\.(\\d{1,9}))(?:\\.(.+))?");

  private final Section primacy;
  private final Map<Integer, NavigableMap<String, Value>> entries = new TreeMap<>();
  private final Map<String, Candidacy> candidacies = new LinkedHashMap<>();

  private CandidacyReader(Section primacy) {
    this.primacy = primacy;
  }

  /**
   * Returns the candidacies by election, in the configured order. Includes every entry with a valid
   * name, even if its other settings are invalid.
   */
  public static Map<String, Candidacy> read(Section primacy) {
    CandidacyReader reader = new CandidacyReader(primacy);
    primacy
        .values()
        .forEach((key, value) -> {
          if (Source.isIn(LIST, key)) {
            reader.collect(key, value);
          }
        });
    reader.entries.forEach(reader::readCandidacy);
    return Collections.unmodifiableMap(reader.candidacies);
  }

  /** Returns whether the list has no entry, not even an invalid one. */
  public static boolean isEmpty(Section primacy) {
    return primacy.values().entrySet().stream()
        .filter(each -> Source.isIn(LIST, each.getKey()))
        .allMatch(each -> each.getKey().equals(LIST) && each.getValue().text().isBlank());
  }

  private void collect(String key, Value value) {
    Matcher entry = ENTRY.matcher(key);
    if (entry.matches()) {
      int index = Integer.parseInt(Objects.requireNonNullElse(entry.group(1), entry.group(2)));
      add(index, Objects.requireNonNullElse(entry.group(3), NAME.name()), value);
    } else if (!key.equals(LIST)) {
      primacy.problem(
          key,
          ("primacy.%s is not a setting. primacy.elections is a list, with keys such as"
                  + " primacy.elections[0].name and primacy.elections[0].priority.")
              .formatted(Excerpt.of(key)));
    } else if (value.text().contains(",")) {
      String[] names = value.text().split(",", -1);
      for (int i = 0; i < names.length; i++) {
        add(i, NAME.name(), Value.of(names[i], value.origin()));
      }
    } else if (!value.text().isBlank()) {
      add(0, NAME.name(), value);
    }
  }

  private void add(int index, String name, Value value) {
    if (entries.computeIfAbsent(index, _ -> new TreeMap<>()).putIfAbsent(name, value) != null) {
      String key = "elections[" + index + "]." + name;
      primacy.problem(key, "primacy." + key + " is set twice. Remove one of the two.");
    }
  }

  private void readCandidacy(int index, NavigableMap<String, Value> values) {
    Origin place =
        Collections.min(values.values(), Comparator.comparing(Value::origin, Origin.FILE_ORDER))
            .origin();
    Section section = primacy.child(LIST + "[" + index + "]", values, place);
    section.refuseUnknownKeys(List.of("name", "priority", "eligible", "attributes", "failback"));
    Optional<String> name = section.read(NAME);
    if (name.filter(candidacies::containsKey).isPresent()) {
      section.problem(
          NAME.name(),
          "%s.name = '%s' is listed twice. Remove one of the two entries."
              .formatted(section.key(), name.get()));
    }
    Candidacy candidacy =
        new Candidacy(
            section.read(PRIORITY).orElse(0),
            section.read(ELIGIBLE).orElse(true),
            attributes(section.section("attributes", "for example { rack = r7 }")),
            failback(section).orElse(Failback.NEVER));
    name.ifPresent(read -> candidacies.putIfAbsent(read, candidacy));
  }

  /** The values of a list become one attribute, separated by commas. */
  private static Map<String, String> attributes(Section section) {
    Map<String, String> all = new TreeMap<>();
    section.values().entrySet().stream()
        // The shorter key first, so that [2] comes before [10].
        .sorted(Comparator.comparingInt(each -> each.getKey().length()))
        .forEach(each -> {
          Value value = each.getValue();
          boolean mayBeQuoted = value.origin().syntax() == Origin.Syntax.HOCON;
          String text = mayBeQuoted ? value.text() : value.text().strip();
          all.merge(Section.withoutIndex(each.getKey()), text, (a, b) -> a + "," + b);
        });
    // Each attribute is validated on its own first, so that an error can name its line.
    all.entrySet()
        .removeIf(each -> {
          Consumer<String> report =
              reason ->
                  section.problem(
                      each.getKey(), section.key() + "." + each.getKey() + ": " + reason);
          ValueChecks.placeholder(each.getValue()).ifPresent(cure -> report.accept(cure + "."));
          return !areValid(Map.ofEntries(each), report);
        });
    return areValid(all, reason -> section.problem(section.key() + ": " + reason)) ? all : Map.of();
  }

  private static boolean areValid(Map<String, String> attributes, Consumer<String> onInvalid) {
    try {
      CandidacySettings.checkAttributes(attributes);
      // The candidacy is built only because doing so validates the attributes.
      Candidacy.plain().withAttributes(attributes);
      return true;
    } catch (IllegalArgumentException e) {
      onInvalid.accept(String.valueOf(e.getMessage()));
      return false;
    }
  }

  private static Optional<Failback> failback(Section entry) {
    return entry
        .find("failback", "for example %s.failback.hold-off = 30s".formatted(entry.key()))
        .flatMap(section ->
            section
                .read(List.of(HOLD_OFF, MOVES_PER_HOUR))
                .flatMap(read ->
                    section.tryBuild(
                        () -> new Failback(read.get(HOLD_OFF), read.get(MOVES_PER_HOUR)))));
  }
}

package io.primacy.election.service.internal.config;

import static io.primacy.election.service.CandidacySettings.ELIGIBLE;
import static io.primacy.election.service.CandidacySettings.HOLD_OFF;
import static io.primacy.election.service.CandidacySettings.MOVES_PER_HOUR;
import static io.primacy.election.service.CandidacySettings.NAME;
import static io.primacy.election.service.CandidacySettings.PRIORITY;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.service.CandidacySettings;
import io.primacy.election.spi.Excerpt;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads {@code primacy.elections}, whose entries are names or objects.
 *
 * <p>Each value is a {@link SettingTree}, which holds the text as {@code written}, the value as
 * {@code parsed} (an unquoted {@code 1.10} becomes the number 1.1), and its {@code origin} in the
 * file. The settings are <i>flat</i> if they come from properties or a map instead of a HOCON file.
 */
public final class CandidacyReader {

  public static final String SYNTAX_HINT =
      "write a list, for example [ { name = ledger, priority = 10 } ].";

  private static final String LIST_NAME = "elections";
  private static final String FULL_KEY = "primacy.elections";

  /**
   * Matches keys that lack a numeric index, such as {@code elections.name} or {@code elections[x]}.
   */
  private static final Pattern KEY_WITHOUT_INDEX =
      Pattern.compile("elections(\\.(?!\\d{1,9}(\\.|$))|\\[(?!\\d{1,9}]$))");

  private final Section root;
  private final Map<Integer, SettingTree> entries = new TreeMap<>();
  // The original text of each name. It explains a duplicate that arises because two unquoted names,
  // such as "1.1" and "1.10", are parsed as the same number.
  private final Map<String, String> spellings = new HashMap<>();
  private final Map<String, Candidacy> candidacies = new LinkedHashMap<>();

  private CandidacyReader(Section root) {
    this.root = root;
  }

  /**
   * Returns the candidacies by election, in the configured order. Includes every entry with a valid
   * name, even if its other settings are invalid.
   */
  public static Map<String, Candidacy> read(Section root) {
    CandidacyReader reader = new CandidacyReader(root);
    root.tree(LIST_NAME).ifPresent(reader::collect);
    if (root.isFlat()) {
      root.values().keySet().stream()
          .filter(key -> KEY_WITHOUT_INDEX.matcher(key).lookingAt())
          .forEach(key ->
              root.problem(
                  key,
                  "primacy.%s is not a setting. %s is a list, with keys such as %2$s[0].name and %2$s[0].priority."
                      .formatted(Excerpt.of(key), FULL_KEY)));
    }
    // The name rule marks "name" as a value that all releases must read alike: if it was parsed as
    // a number, that number is the name, and a warning is logged.
    reader.entries.forEach((index, entry) ->
        root.element(LIST_NAME, index, entry, "for example { name = ledger }")
            .map(section -> section.withNameRule((key, written, number) -> key.equals(NAME.name())))
            .ifPresent(reader::readCandidacy));
    return Collections.unmodifiableMap(reader.candidacies);
  }

  /*
   * Merges the list's entries by index, because properties can mix "elections = a, b",
   * "elections[0].priority" and "elections.0.priority".
   */
  private void collect(SettingTree list) {
    if (list.written != null && !list.written.isBlank()) {
      String[] names = list.written.split(",", -1);
      for (int i = 0; i < names.length; i++) {
        // A parsed string is the whole comma-separated list, so each name replaces it. Any other
        // parsed value, such as a number, is a single name and is kept.
        String name = names[i].strip();
        add(
            i,
            SettingTree.text(
                name, list.parsed instanceof String ? name : list.parsed, list.origin));
      }
    }
    list.elements.forEach(this::add);
    Map<String, SettingTree> numbered = new TreeMap<>(list.fields);
    // Drop the keys that are not indexes. For flat settings, read() reports each of them.
    if (numbered.keySet().removeIf(index -> !index.matches("\\d{1,9}")) && !root.isFlat()) {
      root.problem(LIST_NAME, FULL_KEY + ": " + SYNTAX_HINT);
    }
    numbered.forEach((index, entry) -> add(Integer.parseInt(index), entry));
  }

  /** Merges a value into the entry at an index. Plain text is short for the entry's name. */
  private void add(int index, SettingTree part) {
    SettingTree entry =
        entries.computeIfAbsent(index, absent -> SettingTree.object(Map.of(), part.origin));
    String key = LIST_NAME + "[" + index + "]";
    entry.isList |= part.isList;
    merge(key, entry, part.fields);
    if (part.written != null) {
      merge(
          key,
          entry,
          Map.of(NAME.name(), SettingTree.text(part.written, part.parsed, part.origin)));
    }
  }

  private void merge(String key, SettingTree into, Map<String, SettingTree> fields) {
    fields.forEach((name, value) -> {
      SettingTree other = into.fields.putIfAbsent(name, value);
      String inner = key + "." + name;
      if (other == null) {
        return;
      }
      if (value.written != null && other.written != null) {
        root.problem(inner, "primacy." + inner + " is set twice. Remove one of the two.");
      } else if (value.written != null) {
        other.written = value.written;
        other.parsed = value.parsed;
      }
      other.isObject |= value.isObject;
      merge(inner, other, value.fields);
    });
  }

  private void readCandidacy(Section section) {
    section.refuseUnknownKeys(List.of("name", "priority", "eligible", "attributes", "failback"));
    Optional<String> name = section.read(NAME);
    name.ifPresent(read -> reportIfDuplicate(section, read));
    int priority = section.read(PRIORITY).orElse(0);
    boolean eligible = section.read(ELIGIBLE).orElse(true);
    Map<String, String> attributes =
        attributes(section.section("attributes", "for example { rack = r7 }"));
    Candidacy candidacy =
        new Candidacy(priority, eligible, attributes, failback(section).orElse(Failback.NEVER));
    name.ifPresent(read -> candidacies.putIfAbsent(read, candidacy));
  }

  private void reportIfDuplicate(Section section, String name) {
    String written = section.originalSpelling(NAME.name()).orElse(name);
    String other = spellings.putIfAbsent(name, written);
    if (other != null) {
      String advice =
          written.equals(other)
              ? "Remove one of the two entries."
              : "Without quotes, %s and %s are the same number: write \"%1$s\" and \"%2$s\"."
                  .formatted(other, written);
      section.problem(
          NAME.name(), section.key() + ".name = '" + name + "' is listed twice. " + advice);
    }
  }

  private static Map<String, String> attributes(Section section) {
    Map<String, String> all = section.texts();
    // Validate each attribute separately first, so that an error can name its line.
    if (!section.isFlat()) {
      all.entrySet()
          .removeIf(each ->
              !areValid(
                  Map.ofEntries(each),
                  reason ->
                      section.problem(
                          each.getKey(), section.key() + "." + each.getKey() + ": " + reason)));
    }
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
    if (entry.isFlat() && entry.values().containsKey("failback")) {
      entry.problem(
          "failback",
          "%s.failback is a section. To turn failback on, set %1$s.failback.hold-off, for example to 30s."
              .formatted(entry.key()));
      return Optional.empty();
    }
    return entry
        .find("failback", "for example { hold-off = 5m }")
        .flatMap(section ->
            section
                .read(List.of(HOLD_OFF, MOVES_PER_HOUR))
                .flatMap(read ->
                    section.tryBuild(
                        () -> new Failback(read.get(HOLD_OFF), read.get(MOVES_PER_HOUR)))));
  }
}

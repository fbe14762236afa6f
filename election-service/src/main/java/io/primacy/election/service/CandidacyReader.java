package io.primacy.election.service;

import static io.primacy.election.service.CandidacySettings.ELIGIBLE;
import static io.primacy.election.service.CandidacySettings.HOLD_OFF;
import static io.primacy.election.service.CandidacySettings.MOVES_PER_HOUR;
import static io.primacy.election.service.CandidacySettings.NAME;
import static io.primacy.election.service.CandidacySettings.PRIORITY;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.ConfigurationException;
import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.spi.Excerpt;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns {@code primacy.elections} into candidacies, or into the list of what is wrong with it. */
final class CandidacyReader {

  static final String KEY = "primacy.elections";

  /** HOCON spells an index that comes from Java properties as {@code elections.0}. */
  private static final Pattern ENTRY =
      Pattern.compile("primacy\\.elections(?:\\[(\\d{1,9})]|\\.(\\d{1,9}))(?:\\.(.+))?");

  private static final Setting<String> ATTRIBUTES =
      Setting.passThrough("attributes", "values that all nodes can see");
  private static final Setting<String> FAILBACK =
      Setting.passThrough("failback", "when to hand over to a better candidate");

  private final Map<Integer, Map<String, String>> entries = new TreeMap<>();
  private final Map<String, Candidacy> candidacies = new LinkedHashMap<>();
  private final List<Problem> problems = new ArrayList<>();

  CandidacyReader(FlatSettings settings) {
    settings.section(KEY).forEach(this::collect);
    entries.forEach((index, values) -> readEntry(prefix(index), values));
  }

  /** The valid names, even if other settings are wrong. */
  List<String> names() {
    return List.copyOf(candidacies.keySet());
  }

  Map<String, Candidacy> candidacies() {
    if (!problems.isEmpty()) {
      throw ConfigurationException.of(problems);
    }
    return Collections.unmodifiableMap(candidacies);
  }

  private void collect(String key, String value) {
    Matcher entry = ENTRY.matcher(key);
    if (entry.matches()) {
      int index = Integer.parseInt(Objects.requireNonNullElse(entry.group(1), entry.group(2)));
      put(index, Objects.requireNonNullElse(entry.group(3), NAME.name()), value);
    } else if (!key.equals(KEY)) {
      problem(
          key,
          "%s is not a setting. %s is a list, with keys such as %sname and %spriority."
              .formatted(Excerpt.of(key), KEY, prefix(0), prefix(0)));
    } else if (!value.isBlank()) {
      String[] names = value.split(",", -1);
      for (int i = 0; i < names.length; i++) {
        put(i, NAME.name(), names[i]);
      }
    }
  }

  private void put(int index, String setting, String value) {
    String key = prefix(index) + setting;
    if (setting.equals(FAILBACK.name())) {
      problem(
          key,
          key
              + " is a section. To turn failback on, set "
              + key
              + ".hold-off, for example to 30s.");
    } else if (entries.computeIfAbsent(index, absent -> new TreeMap<>()).put(setting, value)
        != null) {
      problem(key, key + " is set twice. Remove one of the two.");
    }
  }

  private void readEntry(String prefix, Map<String, String> values) {
    Settings entry =
        Settings.check(
            prefix, List.of(NAME, PRIORITY, ELIGIBLE, ATTRIBUTES, FAILBACK), values, this::problem);
    Candidacy candidacy =
        withAttributes(prefix + ATTRIBUTES.name(), entry.below(ATTRIBUTES))
            .withPriority(entry.get(PRIORITY))
            .withEligible(entry.get(ELIGIBLE))
            .withFailback(failback(prefix + FAILBACK.name(), entry.below(FAILBACK)));
    String name = entry.find(NAME).orElse(null);
    if (name != null && candidacies.putIfAbsent(name, candidacy) != null) {
      String key = prefix + NAME.name();
      problem(key, key + " = '" + name + "' is listed twice. Remove one of the two entries.");
    }
  }

  private Candidacy withAttributes(String key, Map<String, String> attributes) {
    try {
      CandidacySettings.checkAttributes(attributes);
      return Candidacy.plain().withAttributes(attributes);
    } catch (IllegalArgumentException e) {
      problem(key, key + ": " + e.getMessage());
      return Candidacy.plain();
    }
  }

  private Failback failback(String key, Map<String, String> values) {
    if (values.isEmpty()) {
      return Failback.NEVER;
    }
    Settings failback =
        Settings.check(key + ".", List.of(HOLD_OFF, MOVES_PER_HOUR), values, this::problem);
    try {
      return failback
          .find(HOLD_OFF)
          .map(holdOff -> new Failback(holdOff, failback.get(MOVES_PER_HOUR)))
          .orElse(Failback.NEVER);
    } catch (ConfigurationException e) {
      e.problems().forEach(sentence -> problem(key, key + "." + sentence));
      return Failback.NEVER;
    }
  }

  private static String prefix(int index) {
    return KEY + "[" + index + "].";
  }

  private void problem(String key, String sentence) {
    problems.add(new Problem(key, sentence));
  }
}

package io.primacy.election.service;

import io.primacy.election.Elections;
import io.primacy.election.service.internal.config.Origin;
import io.primacy.election.service.internal.config.Problems;
import io.primacy.election.service.internal.config.Source;
import io.primacy.election.service.internal.config.Value;
import io.primacy.election.spi.ElectionProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the map that an application passes into a {@link Source}. */
final class ApplicationSettings {

  /** Matches a byte-order mark, whether the file was decoded as UTF-8 or as ISO 8859-1. */
  private static final Pattern MARK = Pattern.compile("^(?:\\uFEFF|\\u00EF\\u00BB\\u00BF)");

  private final @Nullable ElectionProvider store;
  private final List<ElectionProvider> stores = new ArrayList<>();

  private ApplicationSettings(@Nullable ElectionProvider store) {
    this.store = store;
  }

  /**
   * @param store the store that the application supplies, which need not be on the class path
   */
  static Source read(Map<?, ?> settings, @Nullable ElectionProvider store, HostVariables host) {
    Problems problems = new Problems(Origin.APPLICATION);
    Map<String, @Nullable Object> given = new TreeMap<>();
    if (settings instanceof Properties properties) { // Its Map methods do not see its defaults.
      properties.stringPropertyNames().forEach(key -> given.put(key, properties.getProperty(key)));
    }
    settings.forEach((key, value) -> given.put(String.valueOf(key), value));
    List.copyOf(given.keySet()).stream()
        .filter(MARK.asPredicate())
        .forEach(key -> removeMark(key, given, problems));
    host.removeFrom(given, problems);
    Source source =
        new Source(
            given,
            (_, value) -> Value.of(value, Origin.APPLICATION),
            new ApplicationSettings(store)::stores,
            problems);
    source.removeEmptyParts();
    return source;
  }

  /* Properties take a file's byte-order mark for a part of its first key. */
  private static void removeMark(
      String marked, Map<String, @Nullable Object> given, Problems problems) {
    String key = MARK.matcher(marked).replaceFirst("");
    Object value = given.remove(marked);
    if (key.isEmpty()) { // The first line is indented, and has become the value of the mark.
      String[] line = String.valueOf(value).split("\\s*[=:\\s]\\s*", 2);
      key = line[0];
      value = line.length > 1 ? line[1] : "";
    }
    boolean isComment = key.startsWith("#") || key.startsWith("!");
    Object other = isComment ? null : given.putIfAbsent(key, value);
    if (other != null && !other.equals(value) && Source.isOurs(key)) {
      // The map does not tell which of the two was loaded last.
      problems.add(
          key,
          Origin.APPLICATION,
          key + " is set twice, once behind a byte-order mark. Remove one of the two.");
    }
  }

  /* Searches only once, and only if a key needs it, because that slows down the start. */
  private List<ElectionProvider> stores() {
    if (stores.isEmpty()) {
      Stream.concat(Stream.ofNullable(store), Elections.providers().stream()).forEach(stores::add);
    }
    return stores;
  }
}

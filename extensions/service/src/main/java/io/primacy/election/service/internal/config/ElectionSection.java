package io.primacy.election.service.internal.config;

import io.primacy.election.ConfigurationException;
import io.primacy.election.internal.admin.DeclaredKey;
import io.primacy.election.internal.admin.GeneralSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Passes {@code primacy.election} on to {@code ElectionsConfig}, and places its problems. */
public final class ElectionSection {

  private static final List<String> NEIGHBOURS =
      List.of(
          "elections", "health", "database", "lifecycle", "watchdog", "statistics", "exec", "http");

  private ElectionSection() {}

  /**
   * Returns what the parser makes of the section; empty if it throws.
   *
   * @param parser receives the values by keys such as {@code election.node}
   */
  public static <T> Optional<T> read(
      Source source, Section primacy, Function<Map<String, String>, T> parser) {
    Section section = primacy.section("election", "primacy.election { ... }");
    Map<String, String> keys = new TreeMap<>();
    section
        .texts(name -> DeclaredKey.find(name, source.stores()).map(DeclaredKey::setting))
        .forEach((name, text) -> keys.put("election." + name, text));
    try {
      return Optional.of(parser.apply(keys));
    } catch (ConfigurationException e) {
      e.details()
          .forEach(each -> section.report(GeneralSettings.fullKey(each.key()), message(each)));
      return Optional.empty();
    }
  }

  /* Explains a misplaced closing bracket or indentation, which nests the next section in this one. */
  private static String message(ConfigurationException.Problem problem) {
    String name = problem.key().replaceFirst("^election\\.", "").replaceFirst("[.\\[].*", "");
    return NEIGHBOURS.contains(name)
        ? "primacy." + name + " is inside primacy.election { ... }. Close that section before it."
        : problem.sentence();
  }
}

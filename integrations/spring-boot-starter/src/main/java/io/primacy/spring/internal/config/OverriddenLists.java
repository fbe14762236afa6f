package io.primacy.spring.internal.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.Environment;

/**
 * Finds lists below {@code primacy.election} that an override fails to replace. These properties
 * are bound as one map, which merges the elements from all property sources. The merged list stays
 * in effect, because an updated instance must not use other servers than its peers.
 */
final class OverriddenLists {

  private static final String SECTION = "primacy.election";

  private OverriddenLists() {}

  /**
   * Returns a warning for each such list.
   *
   * @param declaredName gives all spellings of a key one form, with an element's index in brackets
   */
  static List<String> warnings(Environment environment, UnaryOperator<String> declaredName) {
    Map<String, Set<String>> overrides = new HashMap<>();
    Set<String> merged = new TreeSet<>();
    // The source with the highest precedence comes first.
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      keysBySetting(source, declaredName)
          .forEach((setting, keys) -> {
            Set<String> override = overrides.computeIfAbsent(setting, first -> keys);
            // A single text is always replaced, whether by another one or by a list.
            if (!keys.equals(Set.of(setting)) && !override.containsAll(keys)) {
              merged.add(setting);
            }
          });
    }
    return merged.stream()
        .map(setting ->
            SECTION
                + "."
                + setting
                + " is a list, and an override does not replace it: elements of the"
                + " overridden list stay in effect. Write it as one text with commas"
                + " everywhere. If that changes the servers, stop all instances first.")
        .toList();
  }

  private static Map<String, Set<String>> keysBySetting(
      ConfigurationPropertySource source, UnaryOperator<String> declaredName) {
    if (source.containsDescendantOf(ConfigurationPropertyName.of(SECTION))
        != ConfigurationPropertyState.PRESENT) {
      return Map.of();
    }
    return new Binder(source)
            .bind(SECTION, Bindable.mapOf(String.class, String.class))
            .orElse(Map.of())
            .keySet()
            .stream()
            .map(declaredName)
            .collect(
                Collectors.groupingBy(
                    key -> key.replaceFirst("\\[\\d+]$", ""), Collectors.toSet()));
  }
}

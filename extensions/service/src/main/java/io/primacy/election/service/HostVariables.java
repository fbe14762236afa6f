package io.primacy.election.service;

import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.internal.text.Nearest;
import io.primacy.election.service.internal.config.Origin;
import io.primacy.election.service.internal.config.Problems;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes the keys that are no settings, but that a framework has made from environment variables.
 * Quarkus, for example, turns {@code PRIMACY_OPTS} into {@code primacy.opts}, and Kubernetes sets
 * {@code PRIMACY_PORT} if a service has that name.
 */
final class HostVariables {

  /** Variables of the {@code primacy} command whose names begin like a section. */
  private static final Set<String> COMMAND_VARIABLES =
      Set.of("PRIMACY_ELECTION", "PRIMACY_DATABASE_PASSWORD");

  /** What Kubernetes and Docker append to the name of a service. */
  private static final Pattern SERVICE_LINK = Pattern.compile("_(SERVICE_HOST|PORT)($|_)");

  private final Set<String> variables;

  HostVariables(Set<String> names) {
    variables = names.stream().map(HostVariables::asVariable).collect(Collectors.toSet());
  }

  /** Removes those keys, and reports each one that looks like a misspelt section. */
  void removeFrom(Map<String, ?> settings, Problems problems) {
    for (String key : settings.keySet()) {
      if (isForeign(key)
          && !ServiceConfigReader.isInSection(key)
          && !SERVICE_LINK.matcher(asVariable(key)).find()
          && !COMMAND_VARIABLES.contains(asVariable(key))) {
        closestSection(asVariable(key))
            .ifPresent(section -> problems.add(key, Origin.APPLICATION, message(key, section)));
      }
    }
    settings.entrySet().removeIf(entry -> isForeign(entry.getKey()) && !isNestedSection(entry));
  }

  /* A variable yields a single value, so a map comes from a file, even if it has the same name. */
  private static boolean isNestedSection(Map.Entry<String, ?> entry) {
    return entry.getValue() instanceof Map;
  }

  private static String message(String key, String section) {
    return "%s, from the environment variable %s, has no effect. Correct or rename the variable. Closest section: primacy.%s."
        .formatted(Excerpt.of(key), Excerpt.of(asVariable(key)), section);
  }

  private boolean isForeign(String key) {
    return key.startsWith("primacy.")
        && variables.contains(asVariable(key))
        && (COMMAND_VARIABLES.contains(asVariable(key)) || !ServiceConfigReader.isInSection(key));
  }

  /* Also tries the first two words together, as in PRIMACY_LIFE_CYCLE_WHEN_STUCK. */
  private static Optional<String> closestSection(String variable) {
    List<String> words = List.of((variable + "_").split("_", -1));
    return Stream.of(words.get(1), words.get(1) + words.get(2))
        .flatMap(name -> Nearest.to(name, ServiceConfigReader.SECTIONS).stream())
        .findFirst();
  }

  private static String asVariable(String name) {
    return name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
  }
}

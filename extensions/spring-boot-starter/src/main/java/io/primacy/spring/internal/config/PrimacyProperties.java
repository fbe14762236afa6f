package io.primacy.spring.internal.config;

import io.primacy.election.Candidacy;
import io.primacy.election.Names;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.internal.text.ValueChecks;
import io.primacy.spring.internal.StartupException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Reads the starter's own properties. {@link ElectionProperties} reads those of the core. */
public final class PrimacyProperties {

  public static final String LOCK_REGISTRY = "primacy.lock-registry";

  private static final String CANDIDATE = "primacy.candidate";
  private static final String APPLICATION_NAME = "spring.application.name";

  private PrimacyProperties() {}

  /** Returns whether the application wants a {@code LockRegistry}. */
  public static boolean wantsLockRegistry(Environment environment) {
    return flag(environment, LOCK_REGISTRY, /* defaultValue= */ false);
  }

  /** Returns whether this instance takes part in its elections. */
  public static boolean isCandidate(Environment environment) {
    return !TrainingRun.isActive() && flag(environment, CANDIDATE, /* defaultValue= */ true);
  }

  private static boolean flag(Environment environment, String key, boolean defaultValue) {
    try {
      return Binder.get(environment).bind(key, Boolean.class).orElse(defaultValue);
    } catch (BindException e) {
      Property found = Property.find(environment, key).orElseThrow(() -> e);
      throw new StartupException(
          found.withOrigin(key + " = '" + Excerpt.of(found.value()) + "': write true or false."),
          e);
    }
  }

  /** Returns the elections of this instance; by default one that is named after the application. */
  public static List<String> elections(Environment environment) {
    return List.copyOf(candidacies(environment).keySet());
  }

  /** Returns this instance's candidacy in each of its {@linkplain #elections elections}. */
  public static Map<String, Candidacy> candidacies(Environment environment) {
    return new CandidacyProperties(environment)
        .candidacies(() -> sanitizedApplicationName(environment));
  }

  /** Returns the application name, reduced to the characters that the store accepts. */
  static String sanitizedApplicationName(Environment environment) {
    return originalApplicationName(environment).replaceAll("[^A-Za-z0-9._-]+", "-");
  }

  /**
   * Returns the application name as configured. It distinguishes applications whose {@linkplain
   * #sanitizedApplicationName sanitized names} are equal.
   */
  static String originalApplicationName(Environment environment) {
    String name = Property.find(environment, APPLICATION_NAME).map(Property::value).orElse("");
    if (name.isBlank()) {
      throw new StartupException(
          "Set spring.application.name. All instances with the same name elect one leader.");
    }
    return name.strip();
  }

  /**
   * Returns a problem if the application name is not what its author sees. Sanitizing would hide
   * that, and put this instance into another namespace or election than its peers.
   */
  static Optional<String> problemWithApplicationName(Environment environment) {
    String name = originalApplicationName(environment);
    String sanitized = sanitizedApplicationName(environment);
    Property property = Property.find(environment, APPLICATION_NAME).orElseThrow();
    String start = APPLICATION_NAME + " = '" + Excerpt.of(name) + "'";
    return ValueChecks.problem(DoubtfulValues.asUtf8(name))
        .map(cure ->
            start
                + ": "
                + cure
                + (Names.isValid(sanitized)
                    ? ". If instances already run with this name, stop them first, or write "
                        + sanitized
                    : "")
                + ".")
        .or(() ->
            // All other illegal characters have been replaced.
            Optional.of(start + " cannot name an election: begin it with an ASCII letter or digit.")
                .filter(_ -> !Names.isValid(sanitized.substring(0, 1))))
        .map(property::withOrigin)
        .or(() -> property.changeByYaml(APPLICATION_NAME));
  }
}

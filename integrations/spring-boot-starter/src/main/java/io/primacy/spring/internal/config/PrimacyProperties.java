package io.primacy.spring.internal.config;

import io.primacy.election.Candidacy;
import io.primacy.election.spi.Excerpt;
import io.primacy.spring.internal.StartupException;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Reads the starter's own properties. {@link ElectionProperties} reads those of the core. */
public final class PrimacyProperties {

  public static final String LOCK_REGISTRY = "primacy.lock-registry";

  private static final String CANDIDATE = "primacy.candidate";

  private PrimacyProperties() {}

  /** Returns whether the application wants a {@code LockRegistry}. */
  public static boolean wantsLockRegistry(Environment environment) {
    return flag(environment, LOCK_REGISTRY, /* defaultValue= */ false);
  }

  /** Returns whether this instance takes part in its elections. */
  public static boolean isCandidate(Environment environment) {
    return flag(environment, CANDIDATE, /* defaultValue= */ true) && !TrainingRun.isActive();
  }

  private static boolean flag(Environment environment, String key, boolean defaultValue) {
    try {
      return Binder.get(environment).bind(key, Boolean.class).orElse(defaultValue);
    } catch (BindException e) {
      String value = Excerpt.of(environment.getProperty(key, ""));
      throw new StartupException(key + " = '" + value + "': write true or false.", e);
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
    String name = environment.getProperty("spring.application.name", "");
    if (name.isBlank()) {
      throw new StartupException(
          "Set spring.application.name. All instances with the same name elect one leader.");
    }
    return name.strip();
  }
}

package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.util.List;

/** Thrown if a configuration cannot be used. Lists all of its problems. */
public final class ConfigurationException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final transient List<Problem> details;

  /**
   * One problem of a configuration.
   *
   * @param key the configuration key that it concerns; empty if it concerns no single key. {@link
   *     ElectionsConfig} reports keys without the prefix {@code primacy.}
   * @param sentence what is wrong and how to correct it; it includes the key
   */
  public record Problem(String key, String sentence) {
    public Problem {
      requireNonNull(key, "key");
      requireNonNull(sentence, "sentence");
    }
  }

  /** Creates an exception for problems that concern no single key. */
  public ConfigurationException(List<String> problems) {
    this(problems.stream().map(problem -> new Problem("", problem)).toList(), problems);
  }

  private ConfigurationException(List<Problem> details, List<String> sentences) {
    super(
        sentences.size() == 1
            ? sentences.getFirst()
            : "Invalid configuration:\n  - " + String.join("\n  - ", sentences));
    this.details = List.copyOf(details);
  }

  /** Creates an exception for problems that each name their configuration key. */
  public static ConfigurationException of(List<Problem> details) {
    return new ConfigurationException(details, details.stream().map(Problem::sentence).toList());
  }

  /** Returns one sentence for each problem. */
  public List<String> problems() {
    return details.stream().map(Problem::sentence).toList();
  }

  /** Returns the problems with their keys. */
  public List<Problem> details() {
    return details;
  }
}

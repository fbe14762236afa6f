package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.util.List;

/** A configuration that cannot be used, with everything that is wrong with it. */
public final class ConfigurationException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final transient List<Problem> details;

  /**
   * One thing that is wrong.
   *
   * @param key the configuration key that it concerns; empty if it concerns no single key. {@link
   *     ElectionsConfig} leaves out {@code primacy.}
   * @param sentence what is wrong and how to correct it; it includes the key
   */
  public record Problem(String key, String sentence) {
    public Problem {
      requireNonNull(key, "key");
      requireNonNull(sentence, "sentence");
    }
  }

  /** For problems that concern no single key. */
  public ConfigurationException(List<String> problems) {
    this(problems.stream().map(problem -> new Problem("", problem)).toList(), problems);
  }

  private ConfigurationException(List<Problem> details, List<String> sentences) {
    super(
        sentences.size() == 1
            ? sentences.get(0)
            : "Invalid configuration:\n  - " + String.join("\n  - ", sentences));
    this.details = List.copyOf(details);
  }

  /** For problems with their keys. */
  public static ConfigurationException of(List<Problem> details) {
    return new ConfigurationException(details, details.stream().map(Problem::sentence).toList());
  }

  /** One sentence for each problem. */
  public List<String> problems() {
    return details.stream().map(Problem::sentence).toList();
  }

  /** The problems with their keys. */
  public List<Problem> details() {
    return details;
  }
}

package io.primacy.election.service.internal.config;

import io.primacy.election.ConfigurationException;
import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.internal.text.Excerpt;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects the errors of a configuration, so that the user sees all of them at once. */
public final class Problems {

  private static final Pattern LONG_WORD = Pattern.compile("\\S{200,}+");
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cf}\\p{Zs}&&[^ ]]");

  private record Located(String key, Origin origin, String message) {}

  private final Origin source;
  private final Set<Located> found = new LinkedHashSet<>();
  private final Set<String> explainedKeys = new HashSet<>();

  /**
   * @param source the main file, at which a missing key is reported
   */
  public Problems(Origin source) {
    this.source = source;
  }

  public Origin source() {
    return source;
  }

  public void add(String key, Origin origin, String message) {
    if (!isExplained(key)) {
      found.add(new Located(key, origin, message));
    }
  }

  /** Adds a problem that causes all later ones of the same value, which are therefore left out. */
  void addCause(String key, Origin origin, String message) {
    add(key, origin, message);
    explainedKeys.add(key);
    explainedKeys.add(Section.withoutIndex(key));
  }

  boolean isExplained(String key) {
    return explainedKeys.contains(key);
  }

  int count() {
    return found.size();
  }

  /**
   * Throws all errors in file order, if there are any. Missing keys have no line and come first.
   */
  public void throwIfAny() {
    if (!found.isEmpty()) {
      throw ConfigurationException.of(
          found.stream()
              .sorted(Comparator.comparing(Located::origin, Origin.FILE_ORDER))
              .map(each -> new Problem(each.key, each.origin.describe(readable(each.message))))
              .toList());
    }
  }

  private static String readable(String message) {
    String shortened =
        LONG_WORD
            .matcher(message)
            .replaceAll(word -> Matcher.quoteReplacement(Excerpt.of(word.group())));
    return INVISIBLE
        .matcher(shortened)
        .replaceAll(character -> "<U+%04X>".formatted(character.group().codePointAt(0)));
  }
}

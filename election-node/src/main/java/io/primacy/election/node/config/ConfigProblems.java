package io.primacy.election.node.config;

import com.typesafe.config.ConfigOrigin;
import io.primacy.election.ConfigurationException;
import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.internal.GeneralSettings;
import io.primacy.election.node.config.ConfigFormat.Format;
import io.primacy.election.node.config.SourceFiles.Place;
import io.primacy.election.service.internal.config.Section;
import io.primacy.election.spi.Excerpt;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the errors and warnings for a configuration file and the files that it includes. */
final class ConfigProblems implements Section.Problems {

  /** What is wrong with one key, and where it is. */
  private record Located(String key, Place place, String message) {

    Problem problem() {
      String readable = LONG_WORD.matcher(message).replaceAll(Located::shortened);
      return new Problem(GeneralSettings.shortKey(key), place + ": " + readable);
    }

    private static String shortened(MatchResult word) {
      return Matcher.quoteReplacement(Excerpt.of(word.group()));
    }
  }

  private static final Comparator<Located> FILE_ORDER =
      Comparator.comparingInt((Located found) -> found.place().file())
          .thenComparingInt(found -> found.place().line());

  // Matches an overlong word, such as an invalid name, which is shortened in messages.
  private static final Pattern LONG_WORD = Pattern.compile("\\S{200,}");
  // Matches a list index in a key, such as [0].
  private static final Pattern INDEXES = Pattern.compile("\\[\\d+]");

  /** Advice for a file that is valid both as HOCON and as properties. */
  private static final String AMBIGUOUS_FORMAT_ADVICE =
      "This file is also valid HOCON, so standalone nodes and commands read it as such, unlike an"
          + " application. If you mean properties, add no quotes, but add the comment line '! properties'."
          + " If that changes a name for standalone nodes, stop all of them first.";

  private final SourceFiles files;
  private final Format format;
  private final List<Located> errors = new ArrayList<>();
  private final List<Located> warnings = new ArrayList<>();

  ConfigProblems(SourceFiles files, Format format) {
    this.format = format;
    this.files = files;
  }

  @Override
  public void add(String key, @Nullable Object origin, String message) {
    errors.add(new Located(key, place(key, origin), message));
  }

  @Override
  public void warn(String key, @Nullable Object origin, String message) {
    warnAt(key, place(key, origin), message);
  }

  private Place place(String key, @Nullable Object origin) {
    return files.place(INDEXES.matcher(key).replaceAll(""), (ConfigOrigin) origin);
  }

  void warnAt(String key, Place place, String message) {
    warnings.add(new Located(key, place, message));
  }

  @Override
  public boolean isFlat() {
    return format == Format.PROPERTIES;
  }

  @Override
  public String quoting(String advice) {
    return format == Format.BOTH ? AMBIGUOUS_FORMAT_ADVICE : advice;
  }

  @Override
  public int count() {
    return errors.size();
  }

  /** Returns the warnings, in file order. */
  List<String> warnings() {
    return warnings.stream()
        .sorted(FILE_ORDER)
        .map(warning -> warning.problem().sentence())
        .distinct()
        .toList();
  }

  /**
   * Throws an exception that lists all errors in file order, if there are any. Missing keys have no
   * line and come first.
   */
  void throwIfAny() {
    if (!errors.isEmpty()) {
      throw ConfigurationException.of(
          errors.stream()
              .sorted(FILE_ORDER)
              .map(this::withWarnings)
              .map(Located::problem)
              .toList());
    }
  }

  /* Appends the warnings about the same value, because they probably explain the error. */
  private Located withWarnings(Located problem) {
    String key = INDEXES.matcher(problem.key()).replaceAll("");
    String causes =
        warnings.stream()
            .filter(warning -> warning.key().equals(key) && warning.place().equals(problem.place()))
            .map(warning -> " Cause: " + warning.message())
            .distinct()
            .collect(Collectors.joining());
    return new Located(problem.key(), problem.place(), problem.message() + causes);
  }
}

package io.primacy.election.service.internal.config;

import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.internal.text.ValueChecks;
import io.primacy.election.service.internal.config.Origin.Syntax;
import io.primacy.election.spi.Setting;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;

/**
 * Finds values that a file's format has changed. HOCON reads the namespace {@code 2024.10} as the
 * number 2024.1, while Java properties do not. Either reading could differ from that of another
 * node, and both nodes would lead, so such a value is refused.
 */
final class Misreadings {

  private Misreadings() {}

  /** Returns whether a value means its text, whichever setting it is for. */
  static boolean isPlain(Value value) {
    return value.parsed() instanceof String text
        && (value.origin().syntax() == Syntax.HOCON
            || (ValueChecks.problem(text).isEmpty() && !endsWithComma(value) && !hasQuotes(value)));
  }

  /** Returns the text to parse. For a numeric setting, {@code 1e6} stands for {@code 1000000}. */
  static String text(Setting<?> setting, Value value) {
    String number = String.valueOf(value.parsed());
    return value.parsed() instanceof Number && parse(setting, number).orElse("") instanceof Number
        ? number
        : value.text();
  }

  /** Returns the message for a value that may not be what its author meant. */
  static Optional<String> find(String key, Setting<?> setting, Value value) {
    if (value.isEmptyObject() || (value.isEmptyList() && key.endsWith("]"))) {
      return Optional.of(key + ": write a value, not an object.");
    }
    if (value.parsed() instanceof Number || value.parsed() instanceof Boolean) {
      return value.origin().syntax() == Syntax.HOCON
          ? changedNumber(key, setting, value)
          : lostText(key, setting, value);
    }
    if (endsWithComma(value)
        && !setting.isVerbatim()
        && !(parse(setting, value.text()).orElse("") instanceof Collection)) {
      return Optional.of(key + ": the comma at the end would be part of this value. Remove it.");
    }
    if (hasQuotes(value) && (setting.isSecret() || !setting.isVerbatim())) {
      return Optional.of(
          key
              + ": in Java properties, the quotes would be part of this value. Remove them, or use a HOCON file.");
    }
    return ValueChecks.comment(setting, value.text()).map(cure -> key + ": " + cure + ".");
  }

  /* As in JSON. A list of servers with ports may end like that, but a path probably should not. */
  private static boolean endsWithComma(Value value) {
    return value.origin().syntax() == Syntax.PROPERTIES && value.text().strip().matches("[^:]*,");
  }

  /* Matches "app:secret", "app:"${PASSWORD} and /pay"-eu", but no other password with a quote. */
  private static boolean hasQuotes(Value value) {
    return value.origin().syntax() == Syntax.PROPERTIES
        && value.text().strip().matches("(\"[^\"]*\"|/[^\"]*\"[^\"]*\")(\\$\\{[^}]*})?");
  }

  private static Optional<String> changedNumber(String key, Setting<?> setting, Value value) {
    String number = String.valueOf(value.parsed());
    Optional<Object> meaning = parse(setting, number);
    return setting.isVerbatim()
            || meaning.isEmpty()
            || meaning.equals(parse(setting, text(setting, value)))
        ? Optional.empty()
        : Optional.of(
            ("%s = %s without quotes is the number %s. Write \"%3$s\" if running nodes use that"
                    + " name, and otherwise \"%2$s\".")
                .formatted(key, Excerpt.of(value.text()), number));
  }

  /*
   * The application's parser may have turned 0815 into 815, 1.10 into 1.1, or "no" into false. A
   * whole number is accepted as a name, because nodes are often numbered, and all of them read it
   * alike.
   */
  private static Optional<String> lostText(String key, Setting<?> setting, Value value) {
    boolean isText =
        parse(setting, value.text())
            .filter(read ->
                read instanceof String || read instanceof Collection || read instanceof Path)
            .isPresent();
    if (isText && setting.isVerbatim() && !key.endsWith("]")) {
      return Optional.of(key + " must be a string. Put it in quotes.");
    }
    return isText && !value.text().matches("-?\\d+")
        ? Optional.of(
            "%s has been read as %s, which may not be what is written. Put it in quotes, as \"%2$s\" if running nodes use that name."
                .formatted(key, value.text()))
        : Optional.empty();
  }

  private static Optional<Object> parse(Setting<?> setting, String text) {
    try {
      return Optional.of(setting.parse(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty(); // Reading the setting reports that.
    }
  }
}

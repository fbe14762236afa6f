package io.primacy.spring.internal.config;

import io.primacy.election.Elections;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.internal.text.Nearest;
import io.primacy.election.service.internal.config.MisplacedKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Finds keys that are meant for Primacy but that nothing reads, such as {@code primacy.namespace}.
 * An instance that ignored that key would lead in another namespace than its peers.
 *
 * <p>In a file, every unknown key below {@code primacy} counts. Variables, system properties and
 * config trees are inherited from elsewhere, so they count only if they resemble a setting. No key
 * counts if the right one is set too, or if a placeholder refers to it.
 */
final class IneffectiveKeys {

  private static final String PREFIX = "primacy.";
  private static final String APPLICATION_NAME = "spring.application.name";
  static final String CAUTION =
      " If that changes the namespace, an election or the store, stop all instances first.";

  private static final List<String> FLAGS = List.of("candidate", "lock-registry", "test.isolated");

  /** The keys that the starter reads. The settings within the two sections are checked later. */
  private static final Pattern READ =
      Pattern.compile(
          "primacy\\.(election\\..+|elections(\\.\\d{1,9}(\\..+)?)?|candidate|lock-?registry|test\\.isolated)");

  /** The sections of a standalone node whose equivalents a Spring application sets in code. */
  private static final Pattern SET_IN_CODE =
      Pattern.compile(
          "primacy\\.(health\\.checks\\.|lifecycle\\.|database\\.(servers\\.|boost)).*");

  private static final Pattern VARIABLE = Pattern.compile("[A-Z0-9_]+");

  /** The variables of the commands that resemble a setting, and are inherited under exec. */
  private static final Pattern OF_COMMANDS =
      Pattern.compile("PRIMACY_(ELECTION|NODE|ZOOKEEPER_AUTH|FROM_.*)");

  /** Keys in which Primacy's loggers and meters are named. */
  private static final Pattern OF_SPRING = Pattern.compile("(logging|management)\\..*");

  /** A byte-order mark, in UTF-8 or ISO 8859-1, keeps Spring from seeing a comment sign. */
  private static final Pattern HIDDEN_COMMENT = Pattern.compile("(\\uFEFF|\\xEF\\xBB\\xBF)[#!].*");

  /** One line of a file, or one variable. */
  private record Entry(EnumerablePropertySource<?> source, String name) {

    /* Read only when needed, because a source may have to open a file or decrypt the value. */
    String value() {
      return String.valueOf(source.getProperty(name));
    }

    boolean isVariable() {
      return source instanceof SystemEnvironmentPropertySource;
    }

    /** Returns the key in lower case, with dots between all its parts. */
    String key() {
      char separator = name.contains(".") ? '.' : '_';
      return Property.path(ConfigurationPropertyName.adapt(name, separator), 0, Form.DASHED);
    }

    /** Spring translates PRIMACY_CANDIDATE only if it is a variable, and not in a file. */
    boolean isBound() {
      return isVariable() || name.contains(".");
    }

    boolean isInherited() {
      return isVariable()
          || !name.contains(".")
          || source instanceof ConfigTreePropertySource // It also lists files such as primacy.p12.
          || source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    }

    String describe(String problem) {
      Object origin = OriginLookup.getOrigin(source, name);
      return Property.withOrigin(
          Excerpt.of(name) + problem, origin == null ? source.getName() : origin);
    }
  }

  private final Environment environment;
  private final ElectionProperties settings;
  private final List<Entry> entries = new ArrayList<>();

  IneffectiveKeys(Environment environment, ElectionProperties settings) {
    this.environment = environment;
    this.settings = settings;
    ((ConfigurableEnvironment) environment).getPropertySources().forEach(this::add);
  }

  private void add(PropertySource<?> source) {
    if (source instanceof CompositePropertySource composite) {
      composite.getPropertySources().forEach(this::add);
    } else if (source instanceof EnumerablePropertySource<?> listed) {
      Stream.of(listed.getPropertyNames()).forEach(name -> entries.add(new Entry(listed, name)));
    }
  }

  List<String> problems() {
    List<String> problems = new ArrayList<>();
    Map<String, Entry> read = new HashMap<>();
    for (Entry entry : entries) {
      String key = entry.key();
      if (entry.isBound() && (READ.matcher(key).matches() || key.equals(APPLICATION_NAME))) {
        Entry twin = read.putIfAbsent(entry.source.getName() + ":" + key.replace("-", ""), entry);
        if (HIDDEN_COMMENT.matcher(entry.name).matches()) {
          problems.add(
              entry.describe(
                  " is in effect, because a byte-order mark hides the comment sign. Remove the"
                      + " sign to keep the setting, or else the line."
                      + CAUTION));
        } else if (twin != null && !twin.value().equals(entry.value()) && !isOption(key)) {
          problems.add(
              entry.describe(
                  " is also set as " + Excerpt.of(twin.name) + ". Remove one of the two."));
        }
      } else if (!belongsToOthers(entry, key)) {
        cure(entry, key)
            .filter(_ -> !isHarmless(entry, key))
            .map(cure -> entry.describe(" has no effect. " + cure))
            .ifPresent(problems::add);
      }
    }
    return problems;
  }

  /** Returns whether the end of a key is chosen by the user, so that its case may matter. */
  private boolean isOption(String key) {
    return key.startsWith(ElectionProperties.PREFIX)
        ? settings.declaredKey(key.substring(ElectionProperties.PREFIX.length())).isEmpty()
        : key.contains(".attributes.");
  }

  private static boolean belongsToOthers(Entry entry, String key) {
    return ((entry.isVariable() || VARIABLE.matcher(entry.name).matches())
            && !key.matches("(spring\\.)?primacy\\..*"))
        || OF_COMMANDS.matcher(entry.name).matches()
        || OF_SPRING.matcher(key).matches();
  }

  private boolean isHarmless(Entry entry, String key) {
    return Property.isServiceLink(key, entry.value())
        // YAML reports a section without entries as an empty text.
        || (key.equals("primacy.election") && entry.value().isBlank())
        || entries.stream()
            .flatMap(other -> Property.references(other.value()))
            .map(ElectionProperties::lettersAndDigits)
            .anyMatch(ElectionProperties.lettersAndDigits(entry.name)::equals);
  }

  /** Returns what to do about a key that the starter does not read; empty if it is no mistake. */
  private Optional<String> cure(Entry entry, String key) {
    String own = key.replaceFirst("^spring\\.(?=primacy\\.)", "");
    Optional<String> intended =
        own.startsWith(PREFIX) ? intendedForOwn(own) : intendedForForeign(entry, key);
    if (intended.isPresent()) {
      return intended
          .filter(right -> !isSet(right))
          .map(right ->
              "Write " + Excerpt.of(right.replaceFirst("\\.(\\d+)\\b", "[$1]")) + "." + CAUTION);
    }
    if (SET_IN_CODE.matcher(own).matches()) {
      return Optional.of(
          "In Spring Boot, set it with a bean of type Consumer<ElectionService.Builder>.");
    }
    return own.startsWith("primacy.elections.") || (own.startsWith(PREFIX) && !entry.isInherited())
        ? Optional.of(
            "Remove it, or correct it: the settings are below primacy.election, and"
                + " primacy.elections is a list, as in primacy.elections[0].priority.")
        : Optional.empty();
  }

  /** Returns the right key for one below {@code primacy} whose section is missing or misspelt. */
  private Optional<String> intendedForOwn(String key) {
    if (READ.matcher(key).matches()) {
      return Optional.of(key);
    }
    String name = key.substring(PREFIX.length());
    String[] parts = name.split("\\.", 2);
    String rest = parts[parts.length - 1];
    boolean hasSection = Nearest.to(parts[0], List.of("election")).isPresent();
    return Stream.of(name, "timing." + name, hasSection ? rest : name)
        .flatMap(each -> settings.declaredKey(each).stream())
        .findFirst()
        .or(() -> Nearest.to(name, FLAGS).map(flag -> PREFIX + flag))
        .or(() ->
            Optional.of("primacy.elections" + name.substring(parts[0].length()))
                .filter(list ->
                    hasSection && !name.equals("election") && READ.matcher(list).matches()));
  }

  /** Returns the right key for one whose prefix is missing, misspelt or nested in another. */
  private static Optional<String> intendedForForeign(Entry entry, String key) {
    String dashed = entry.name.replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    return Stream.of(key, dashed)
        .flatMap(each -> MisplacedKeys.intendedKey(each, Elections::providers).stream())
        .filter(right -> right.startsWith("primacy.election"))
        .findFirst()
        .or(() ->
            FLAGS.stream()
                .map(flag -> PREFIX + flag)
                .filter(flag -> key.endsWith("." + flag))
                .findFirst());
  }

  private boolean isSet(String key) {
    // The names of the elections can be written in several forms.
    return key.matches("primacy\\.elections(\\W\\d+]?(\\.name)?)?")
        ? Stream.of("", "[0]", "[0].name")
            .anyMatch(form -> Property.find(environment, "primacy.elections" + form).isPresent())
        : Property.find(environment, key).isPresent();
  }
}

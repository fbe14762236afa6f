package io.primacy.spring.internal.config;

import static java.util.function.Predicate.not;

import io.primacy.election.internal.text.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** One of Spring's properties, with the place where it is set. */
record Property(
    ConfigurationProperty found, ConfigurationPropertySource source, Environment environment) {

  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^${}:]++)");

  /** The variables that Kubernetes sets for a Service, whose name may begin with "primacy". */
  private static final Pattern SERVICE_LINK =
      Pattern.compile(
          "(?s).*\\.(service\\.(host|port(\\.[^=]*)?)=|port\\.\\d+\\.(tcp|udp|sctp)[.=]|port=(tcp|udp|sctp)://).*");

  /** Returns all sources, beginning with the one of the highest precedence. */
  static List<ConfigurationPropertySource> sources(Environment environment) {
    List<ConfigurationPropertySource> sources = new ArrayList<>();
    ConfigurationPropertySources.get(environment).forEach(sources::add);
    return sources;
  }

  /** Returns the property that is in effect for a key, in any of its spellings. */
  static Optional<Property> find(Environment environment, String key) {
    return find(environment, ConfigurationPropertyName.adapt(key, '.'));
  }

  static Optional<Property> find(Environment environment, ConfigurationPropertyName name) {
    return sources(environment).stream()
        .flatMap(source -> in(source, name, environment).stream())
        .findFirst();
  }

  static Optional<Property> in(
      ConfigurationPropertySource source, ConfigurationPropertyName name, Environment environment) {
    return Optional.ofNullable(source.getConfigurationProperty(name))
        .map(found -> new Property(found, source, environment));
  }

  /** Returns the names that one source has below a section. */
  static List<ConfigurationPropertyName> namesBelow(
      ConfigurationPropertyName section, ConfigurationPropertySource source) {
    return source instanceof IterableConfigurationPropertySource names
        ? names.stream()
            .filter(section::isAncestorOf)
            .filter(name -> !isServiceLink(name, source))
            .toList()
        : List.of();
  }

  private static boolean isServiceLink(
      ConfigurationPropertyName name, ConfigurationPropertySource source) {
    ConfigurationProperty found = source.getConfigurationProperty(name);
    return source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource
        && found != null
        && isServiceLink(path(name, 0, Form.UNIFORM), found.getValue());
  }

  /**
   * @param key the name of a variable, in lower case and with dots
   */
  static boolean isServiceLink(String key, Object value) {
    return SERVICE_LINK.matcher(key + "=" + value).matches();
  }

  /** Returns the parts of a name, from a position on, joined with dots. */
  static String path(ConfigurationPropertyName name, int from, Form form) {
    return IntStream.range(from, name.getNumberOfElements())
        .mapToObj(i -> name.getElement(i, form))
        .collect(Collectors.joining("."));
  }

  /** Returns the keys that the placeholders in a value refer to. */
  static Stream<String> references(Object value) {
    return PLACEHOLDER.matcher(value.toString()).results().map(match -> match.group(1));
  }

  /** Returns the value as text. A placeholder that has no value stays as it is. */
  String value() {
    return new Binder(List.of(source), new PropertySourcesPlaceholdersResolver(environment))
        .bind(found.getName(), Bindable.of(String.class))
        .orElse("");
  }

  boolean isWrittenLike(Property other) {
    return found.getValue().toString().equals(other.found.getValue().toString());
  }

  /** Returns the value as it stands in the file, even if YAML has made 8 of 010. */
  String written() {
    return YamlNumbers.originalText(found).orElseGet(this::value);
  }

  /**
   * Returns a problem if YAML has changed this value, or one that it refers to. Restoring the text
   * is no cure for a name, because running instances may use the changed one.
   */
  Optional<String> changeByYaml(String key) {
    return Stream.concat(
            Stream.of(this),
            references(found.getValue()).flatMap(other -> find(environment, other).stream()))
        // Only a number or a flag can have changed. A text such as ${random.uuid} differs each
        // time.
        .filter(each ->
            YamlNumbers.originalText(each.found).filter(not(each.value()::equals)).isPresent())
        .findFirst()
        .map(each ->
            each.withOrigin(
                ("%s: YAML reads %s without quotes as %s. Write \"%3$s\" to keep this value. To"
                        + " change it to \"%2$s\", stop all instances first.")
                    .formatted(key, Excerpt.of(each.written()), Excerpt.of(each.value()))));
  }

  /** Adds the file and line, or the variable, to the description of a problem. */
  String withOrigin(String problem) {
    return withOrigin(problem, found.getOrigin());
  }

  static String withOrigin(String problem, @Nullable Object origin) {
    return origin == null ? problem : problem + "\n    Origin: " + origin;
  }
}

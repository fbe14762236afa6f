package io.primacy.election.node.config;

import static io.primacy.election.node.config.ConfigFile.refused;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.primacy.election.internal.text.ConfigLimits;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.service.internal.config.Origin;
import io.primacy.election.service.internal.config.Origin.Syntax;
import io.primacy.election.service.internal.config.Value;
import java.io.File;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses a HOCON file with all that it includes. Left to itself, the library would ignore an
 * include that is missing or unreadable, and the node would go on without its namespace, for
 * example. It would also read one of any size.
 */
final class HoconIncludes
    implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL, ConfigIncluderClasspath {

  private static final List<String> EXTENSIONS = List.of(".conf", ".json", ".properties");

  /*
   * The library needs seconds for several hundred lines that extend one value, and then runs out of
   * stack.
   */
  private static final int MAX_EXTENSIONS = 250;
  private static final Pattern EXTENDED_KEY =
      Pattern.compile("(?m)^[ \\t]*+([\\w.-]++) *+(?:\\+=|[=:] *+\\$\\{\\??(?:[\\w.-]*\\.)?\\1})");

  /** Finds a file's number and line in the description of an origin, such as "merge of #1: 3". */
  private static final Pattern PLACE = Pattern.compile("#(\\d+)(?:: (\\d+))?");

  private record Open(URI file, Origin origin, String text) {}

  private final Path main;
  private final LimitedFiles reader = new LimitedFiles();
  private final List<Origin> files = new ArrayList<>();
  private final Deque<Open> openFiles = new ArrayDeque<>();
  private final Map<String, Integer> extensions = new HashMap<>();

  HoconIncludes(Path main) {
    this.main = main;
    files.add(ConfigFile.mainFile(main, Syntax.HOCON));
  }

  ConfigObject parse() {
    String text = reader.readText(main.toUri(), LimitedFiles.subjectOfMainFile(main));
    return parse(new Open(main.toUri(), files.getFirst(), text), ConfigSyntax.CONF);
  }

  /** Returns where something is written, or the main file if it comes from the environment. */
  Origin place(@Nullable ConfigOrigin origin) {
    Matcher place = PLACE.matcher(origin == null ? "" : origin.description());
    if (!place.find()) {
      return files.getFirst();
    }
    Origin file = files.get(Integer.parseInt(place.group(1)));
    return place.group(2) == null ? file : file.atLine(Integer.parseInt(place.group(2)));
  }

  private ConfigObject parse(Open file, ConfigSyntax syntax) {
    EXTENDED_KEY
        .matcher(file.text)
        .results()
        .forEach(found -> {
          if (extensions.merge(found.group(1), 1, Integer::sum) > MAX_EXTENSIONS) {
            String message =
                "%s is extended, as with +=, more than %d times. Write one list: [a, b].";
            throw refused(
                file.origin.describe(
                    message.formatted(Excerpt.of(found.group(1)), MAX_EXTENSIONS)));
          }
        });
    ConfigParseOptions options =
        ConfigParseOptions.defaults()
            .setSyntax(syntax)
            .setIncluder(this)
            .setOriginDescription("#" + file.origin.file());
    openFiles.push(file);
    ConfigObject parsed = ConfigFactory.parseString(file.text, options).root();
    openFiles.pop();
    return parsed;
  }

  /** Handles {@code include "..."}: a URL, a file beside the including one, or else a resource. */
  @Override
  public ConfigObject include(ConfigIncludeContext context, String target) {
    URI from = openFiles.getFirst().file;
    return includeAll(
        target,
        () -> {
          if (target.matches("(?i)(file|https?|jar|ftp):.*")) {
            return List.of(URI.create(target));
          }
          if (from.getScheme().startsWith("http")) {
            return List.of(from.resolve(target));
          }
          boolean isFile = from.getScheme().equals("file") && !from.isOpaque();
          List<URI> found = files((isFile ? Path.of(from) : main).resolveSibling(target));
          return found.isEmpty() ? resources(target) : found;
        });
  }

  /** Handles {@code include file("...")}, whose path is relative to the working directory. */
  @Override
  public ConfigObject includeFile(ConfigIncludeContext context, File target) {
    return includeAll(target.getPath(), () -> files(target.toPath()));
  }

  @Override
  public ConfigObject includeURL(ConfigIncludeContext context, URL target) {
    return includeAll(target.toString(), () -> List.of(uri(target)));
  }

  @Override
  public ConfigObject includeResources(ConfigIncludeContext context, String target) {
    return includeAll(target, () -> resources(target));
  }

  @Override
  public ConfigIncluder withFallback(ConfigIncluder fallback) {
    return this;
  }

  /* A file that a directory's permissions hide must not be mistaken for a missing one. */
  private static List<URI> files(Path path) {
    return names(path.toString())
        .map(Path::of)
        .filter(file -> !Files.notExists(file))
        .map(Path::toUri)
        .toList();
  }

  private static List<URI> resources(String target) {
    return names(target.replaceFirst("^/", ""))
        .flatMap(Thread.currentThread().getContextClassLoader()::resources)
        .map(HoconIncludes::uri)
        .toList();
  }

  private static URI uri(URL url) {
    return URI.create(url.toString().replace(" ", "%20"));
  }

  /* Like the library, tries every known extension if the name has none. */
  private static Stream<String> names(String name) {
    return EXTENSIONS.stream().anyMatch(name::endsWith)
        ? Stream.of(name)
        : EXTENSIONS.stream().map(name::concat);
  }

  private ConfigObject includeAll(String target, Supplier<List<URI>> search) {
    Open from = openFiles.getFirst();
    // The library does not tell the line of an include.
    int position = Math.max(0, from.text.indexOf('"' + target + '"'));
    Origin place = from.origin.atLine((int) from.text.substring(0, position + 1).lines().count());
    String subject = place.describe("the included file '" + Excerpt.of(target) + "'");
    List<URI> found;
    try {
      found = search.get();
    } catch (IllegalArgumentException _) {
      throw refused(subject + " has no valid name. Correct the line.");
    }
    if (found.isEmpty()) {
      String tried =
          names(target).count() > 1 ? " with the extension .conf, .json or .properties" : "";
      throw refused(subject + " does not exist" + tried + ". Create it, or correct the line.");
    }
    if (openFiles.size() > ConfigLimits.MAX_DEPTH) {
      throw refused(subject + " includes itself, or " + ConfigLimits.TOO_DEEP + ". Remove that.");
    }
    ConfigObject merged = ConfigFactory.empty().root();
    for (URI file : found) {
      merged = merged.withFallback(parseIncluded(file, subject));
    }
    return merged;
  }

  private ConfigObject parseIncluded(URI file, String subject) {
    // The name is relative if the file is below the main file's folder.
    URI relative = main.toUri().resolve(".").relativize(file);
    String name = Excerpt.of(relative.isOpaque() ? relative.toString() : relative.getPath());
    boolean isProperties = file.toString().endsWith(".properties");
    Origin origin =
        new Origin(isProperties ? Syntax.PROPERTIES : Syntax.HOCON, files.size(), name, 0);
    files.add(origin);
    if (!isProperties) {
      ConfigSyntax syntax =
          file.toString().endsWith(".json") ? ConfigSyntax.JSON : ConfigSyntax.CONF;
      return parse(new Open(file, origin, reader.readText(file, subject)), syntax);
    }
    Map<String, Value> values = PropertiesFile.parse(reader.read(file, subject), origin);
    Properties properties = new Properties();
    values.forEach((key, value) -> properties.put(key, value.text()));
    return withLines(ConfigFactory.parseProperties(properties).root(), "", values);
  }

  private static ConfigObject withLines(
      ConfigObject object, String prefix, Map<String, Value> values) {
    Map<String, ConfigValue> placed = new HashMap<>();
    object.forEach((name, value) -> {
      Value written = values.get(prefix + name);
      if (value instanceof ConfigObject inner) {
        placed.put(name, withLines(inner, prefix + name + ".", values));
      } else if (written != null) {
        ConfigOrigin file = ConfigOriginFactory.newSimple("#" + written.origin().file());
        placed.put(name, value.withOrigin(file.withLineNumber(written.origin().line())));
      }
    });
    return ConfigValueFactory.fromMap(placed);
  }
}

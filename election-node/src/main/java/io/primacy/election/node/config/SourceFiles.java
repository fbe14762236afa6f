package io.primacy.election.node.config;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import io.primacy.election.ConfigurationException;
import io.primacy.election.node.config.WrittenText.Include;
import io.primacy.election.spi.Excerpt;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a configuration file and the files that it includes. Left to itself, the HOCON library
 * would ignore an unreadable include, and garble one in another encoding. This class also keeps
 * each file's original spelling and line numbers, as {@link WrittenText}, for messages.
 *
 * <p>Primacy's first release ignored some includes, and may still run on other nodes during an
 * upgrade. This class can emulate it, so that callers can check that both releases read the same
 * {@link SharedNames}.
 */
final class SourceFiles implements ConfigIncluder, ConfigIncluderFile {

  /**
   * A place in one of the files.
   *
   * @param file the number of the file, in the order in which they are read
   * @param name the file name to show in messages
   * @param line -1 if unknown
   */
  record Place(int file, String name, int line) {

    @Override
    public String toString() {
      return line > 0 ? name + ":" + line : name;
    }
  }

  /*
   * The limit for all files together, which is far more than any hand-written file. It depends on
   * the heap, because the library needs up to 200 bytes of heap per character.
   */
  private static final long MAX_TOTAL_BYTES =
      Math.min(4 << 20, Math.max(64 << 10, Runtime.getRuntime().maxMemory() / 256));

  private static final int MAX_INCLUDE_DEPTH = 20;
  // Extracts the first file name and line from a ConfigOrigin's description, such as "a.conf: 3".
  private static final Pattern DESCRIPTION =
      Pattern.compile("(?:merge of )?(.*?)(?:: (\\d+)(?:-\\d+)?)?(?:,.*)?", Pattern.DOTALL);
  private static final List<String> EXTENSIONS = List.of(".conf", ".json", ".properties");

  private final Path main;
  private final boolean emulatesFirstRelease;
  private final List<String> names = new ArrayList<>();
  private final Map<String, WrittenText> texts = new HashMap<>();
  private final Deque<Source> openFiles =
      new ArrayDeque<>(); // The files being read, innermost first.
  private final List<Missing> missing = new ArrayList<>();
  private final ExpandedSize size = new ExpandedSize();
  private @Nullable ConfigIncluder defaultIncluder;
  private boolean firstReleaseIgnoresInclude;
  private long totalBytes;

  /** An included file that does not exist. HOCON allows that, but it may be a typo. */
  private record Missing(Place place, String message) {}

  /** A file that is being read. */
  private static final class Source {

    final Path path;
    final String name;
    private final String parentKey; // The key of the object that includes it.
    private final Iterator<Include> includes;

    Source(Path path, String name, String parentKey, WrittenText written) {
      this.path = path;
      this.name = name;
      this.parentKey = parentKey;
      this.includes = written.includes().iterator();
    }

    /**
     * Returns the next include statement, with its full key. The library does not say which
     * statement it is processing, so this relies on their order.
     */
    Include next() {
      Include next = includes.hasNext() ? includes.next() : new Include("", -1);
      String dot = parentKey.isEmpty() || next.parentKey().isEmpty() ? "" : ".";
      return new Include(parentKey + dot + next.parentKey(), next.line());
    }
  }

  private SourceFiles(Path main, boolean emulatesFirstRelease) {
    this.main = main;
    this.emulatesFirstRelease = emulatesFirstRelease;
    names.add(String.valueOf(main.getFileName()));
  }

  static boolean isNamedProperties(Path file) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(".properties");
  }

  static SourceFiles of(Path main) {
    return new SourceFiles(main, /* emulatesFirstRelease= */ false);
  }

  /**
   * Reads the files as the first release did, which ignored a file's includes if its path had no
   * directory.
   */
  static SourceFiles asFirstRelease(Path main) {
    return new SourceFiles(main, /* emulatesFirstRelease= */ true);
  }

  /** Returns whether the first release would have ignored one of the included files. */
  boolean firstReleaseIgnoresInclude() {
    return firstReleaseIgnoresInclude;
  }

  /** Returns the name of the main file, for messages. */
  String name() {
    return names.get(0);
  }

  /** Returns where a value is written, or the main file without a line if that is unknown. */
  Place place(@Nullable ConfigOrigin origin) {
    if (origin != null) {
      Matcher description = DESCRIPTION.matcher(origin.description());
      if (description.matches() && names.contains(description.group(1))) {
        int line = description.group(2) == null ? -1 : Integer.parseInt(description.group(2));
        return new Place(names.indexOf(description.group(1)), description.group(1), line);
      }
    }
    return new Place(0, name(), -1);
  }

  /**
   * Returns where a key's value is written. If the library reports no line, as for an environment
   * variable, searches the files for the one line that assigns the key.
   *
   * @param key the full key, without list indexes
   */
  Place place(String key, @Nullable ConfigOrigin origin) {
    Place place = place(origin);
    if (origin == null || place.line() > 0) {
      return place;
    }
    boolean comesFromFile = names.contains(origin.description());
    List<Place> found = new ArrayList<>();
    for (String name : comesFromFile ? List.of(place.name()) : names) {
      for (WrittenText.Value value : texts.getOrDefault(name, WrittenText.NONE).values()) {
        // A suffix matches too, because an included file's keys are relative to where it is
        // included.
        boolean matchesKey = key.equals(value.key()) || key.endsWith("." + value.key());
        if (matchesKey && (comesFromFile || value.text().contains("${"))) {
          found.add(new Place(names.indexOf(name), name, value.line()));
        }
      }
    }
    return found.size() == 1 ? found.get(0) : place;
  }

  /**
   * Returns the first syntax error that {@link TextScanner} found in a file, unless it comes after
   * the given place.
   */
  Optional<String> syntaxErrorBefore(Place place) {
    return Optional.ofNullable(texts.get(place.name()))
        .flatMap(WrittenText::syntaxError)
        .filter(syntaxError -> place.line() < 0 || syntaxError.line() <= place.line())
        .map(
            syntaxError ->
                new Place(place.file(), place.name(), syntaxError.line())
                    + ": is not HOCON: "
                    + syntaxError.message());
  }

  /**
   * Reports values that are probably mistakes, but only under the top-level keys that the predicate
   * accepts.
   */
  void reportWarnings(ConfigProblems problems, Predicate<String> isPrimacyKey) {
    missing.forEach(file -> problems.warnAt("", file.place(), file.message()));
    for (String name : names) {
      WrittenText written = texts.get(name);
      if (written != null) {
        for (SuspiciousValues.Warning warning : SuspiciousValues.find(written, problems::quoting)) {
          Place place = new Place(names.indexOf(name), name, warning.line());
          if (isPrimacyKey.test(warning.key().split("\\.", 2)[0])) {
            problems.warnAt(warning.key(), place, warning.message());
          }
        }
      }
    }
  }

  /** Returns whether the values would be too large once all substitutions are expanded. */
  boolean isTooLarge() {
    return size.isTooLarge();
  }

  /**
   * Returns the text of the main file, decoded as UTF-8 or else as ISO 8859-1, which Java
   * properties also allow.
   */
  String propertiesText() {
    byte[] content = readBytes(main, mainFileMessagePrefix(), "");
    String text = new String(content, StandardCharsets.UTF_8);
    if (text.indexOf('\0') >= 0) {
      throw refused(mainFileMessagePrefix() + "is not text in UTF-8. Save it as UTF-8.");
    }
    return text.contains("\uFFFD") ? new String(content, StandardCharsets.ISO_8859_1) : text;
  }

  private String mainFileMessagePrefix() {
    return "Configuration file '" + Excerpt.of(main.toString()) + "' ";
  }

  /** Parses the main file with everything that it includes. */
  ConfigObject parse() {
    String messagePrefix = mainFileMessagePrefix();
    if (!Files.exists(main)) {
      throw refused(messagePrefix + "does not exist. Name an existing one with --config.");
    }
    // The syntax is set, so that the name of the file does not matter.
    ConfigParseOptions options =
        ConfigParseOptions.defaults().setSyntax(ConfigSyntax.CONF).setIncluder(this);
    return parse(main, name(), "", read(main, messagePrefix, ""), options);
  }

  private ConfigObject parse(
      Path path, String name, String parentKey, String text, ConfigParseOptions options) {
    boolean isHocon = options.getSyntax() != ConfigSyntax.PROPERTIES;
    texts.put(name, isHocon ? TextScanner.scan(text) : WrittenText.ofProperties(text));
    WrittenText written = texts.getOrDefault(name, WrittenText.NONE);
    size.add(parentKey, written);
    openFiles.push(new Source(path, name, parentKey, written));
    try {
      return ConfigFactory.parseString(text, options.setOriginDescription(name)).root();
    } finally {
      openFiles.pop();
    }
  }

  @Override
  public ConfigObject include(ConfigIncludeContext context, String target) {
    Source from = openFiles.getFirst();
    Include include = from.next();
    if (isUrl(target)) {
      return includeWithLibrary(context, target, include);
    }
    Path named = path(target, include);
    if (from.path.getParent() == null && !named.isAbsolute()) {
      if (emulatesFirstRelease) {
        return ConfigFactory.empty().root();
      }
      firstReleaseIgnoresInclude = true;
    }
    List<Path> found = existingFiles(from.path.toAbsolutePath().resolveSibling(named));
    return found.isEmpty()
        ? includeWithLibrary(context, target, include)
        : includeAll(context, include, found);
  }

  /** Handles {@code include file("...")}, whose path is relative to the working directory. */
  @Override
  public ConfigObject includeFile(ConfigIncludeContext context, File target) {
    Include include = openFiles.getFirst().next();
    List<Path> found = existingFiles(path(target.getPath(), include));
    if (found.isEmpty()) {
      reportMissing(context, target.getPath(), include);
    }
    return includeAll(context, include, found);
  }

  @Override
  public ConfigIncluder withFallback(ConfigIncluder fallback) {
    defaultIncluder = fallback;
    return this;
  }

  /* Leaves classpath resources and URLs to the library. */
  private ConfigObject includeWithLibrary(
      ConfigIncludeContext context, String target, Include include) {
    ConfigObject found = ConfigFactory.empty().root();
    try {
      found = defaultIncluder == null ? found : defaultIncluder.include(context, target);
    } catch (ConfigException.IO e) {
      // A required include is missing, which is reported below.
    }
    if (found.isEmpty()) {
      reportMissing(context, target, include);
    }
    return found;
  }

  private void reportMissing(ConfigIncludeContext context, String target, Include include) {
    String message =
        includeMessagePrefix(target) + "does not exist. Create it, or correct the line.";
    if (!context.parseOptions().getAllowMissing()) {
      throw refused(place(include) + ": " + message);
    }
    missing.add(new Missing(place(include), message));
  }

  private ConfigObject includeAll(ConfigIncludeContext context, Include include, List<Path> files) {
    ConfigObject merged = ConfigFactory.empty().root();
    for (Path file : files) {
      merged = merged.withFallback(parseIncluded(context, include, file));
    }
    return merged;
  }

  private ConfigObject parseIncluded(ConfigIncludeContext context, Include include, Path file) {
    String name = nameOf(file);
    String subject = place(include) + ": " + includeMessagePrefix(name);
    if (openFiles.size() > MAX_INCLUDE_DEPTH) {
      throw refused(
          subject + "includes itself, or too many files include each other. Remove that.");
    }
    if (!names.contains(name)) {
      names.add(name);
    }
    ConfigSyntax syntax =
        name.endsWith(".json")
            ? ConfigSyntax.JSON
            : name.endsWith(".properties") ? ConfigSyntax.PROPERTIES : ConfigSyntax.CONF;
    String text = read(file, subject, STOP_NODES_ADVICE);
    return parse(file, name, include.parentKey(), text, context.parseOptions().setSyntax(syntax));
  }

  private static String includeMessagePrefix(String name) {
    return "the included file '" + Excerpt.of(name) + "' ";
  }

  private Place place(Include include) {
    String name = openFiles.getFirst().name;
    return new Place(names.indexOf(name), name, include.line());
  }

  private String nameOf(Path file) {
    Path directory = main.toAbsolutePath().normalize().getParent();
    Path full = file.toAbsolutePath().normalize();
    return directory != null && full.startsWith(directory)
        ? directory.relativize(full).toString()
        : full.toString();
  }

  /*
   * Returns the files that an include refers to. Like the library, this tries every known extension
   * if the name has none.
   */
  private static List<Path> existingFiles(Path path) {
    String name = path.toString();
    return EXTENSIONS.stream().anyMatch(name::endsWith)
        ? Stream.of(path).filter(SourceFiles::mayExist).toList()
        : EXTENSIONS.stream()
            .map(end -> Path.of(name + end))
            .filter(SourceFiles::mayExist)
            .toList();
  }

  /*
   * Also returns true if directory permissions hide the file, which must not be mistaken for a
   * missing file.
   */
  private static boolean mayExist(Path file) {
    return !Files.notExists(file);
  }

  private Path path(String text, Include include) {
    try {
      return Path.of(text);
    } catch (InvalidPathException e) {
      throw refused(
          place(include)
              + ": "
              + includeMessagePrefix(text)
              + "has no valid name: "
              + e.getReason());
    }
  }

  private static boolean isUrl(String target) {
    try {
      return URI.create(target).isAbsolute();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /*
   * Appended to errors about an included file. The first release ignored unreadable includes, so
   * nodes may still be running with other node, namespace, election or store names than that file
   * sets.
   */
  private static final String STOP_NODES_ADVICE =
      " If it contains the name of a node, namespace, election or store, stop all nodes first.";

  /* Reads a file. An error message consists of 'subject', the reason and 'caution'. */
  private byte[] readBytes(Path path, String subject, String caution) {
    if (Files.isDirectory(path)) {
      throw refused(subject + "is a directory. Name the file in it." + caution);
    }
    byte[] content;
    try (InputStream in = Files.newInputStream(path)) {
      content = in.readNBytes((int) (MAX_TOTAL_BYTES + 1 - totalBytes));
    } catch (AccessDeniedException e) {
      throw refused(
          subject + "cannot be read: permission denied. Let this user read it." + caution);
    } catch (IOException e) {
      throw refused(subject + "cannot be read: " + e.getMessage() + ". Check the disk." + caution);
    }
    totalBytes += content.length;
    if (totalBytes > MAX_TOTAL_BYTES) {
      throw refused(
          subject
              + "is too large: Primacy reads at most "
              + (MAX_TOTAL_BYTES >> 10)
              + " KB with this memory (-Xmx). Remove what is not configuration."
              + caution);
    }
    return content;
  }

  private String read(Path path, String subject, String caution) {
    byte[] content = readBytes(path, subject, caution);
    ByteBuffer bytes = ByteBuffer.wrap(content);
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
      // A NUL character suggests UTF-16 without a byte-order mark, which also decodes as UTF-8.
      if (text.indexOf('\0') >= 0) {
        throw refused(subject + "is not text in UTF-8. Save it as UTF-8." + caution);
      }
      return text.contains("\n") ? text : text.replace('\r', '\n');
    } catch (CharacterCodingException e) {
      long line = new String(content, 0, bytes.position(), StandardCharsets.UTF_8).lines().count();
      String where = line > 1 ? " (line " + line + ")" : "";
      throw refused(subject + "is not text in UTF-8" + where + ". Save it as UTF-8." + caution);
    }
  }

  static ConfigurationException refused(String problem) {
    return new ConfigurationException(List.of(problem));
  }
}

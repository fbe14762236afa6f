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
 * would ignore an unreadable include, and garble one in another encoding. So the library calls this
 * class for the included files.
 *
 * <p>Suppose that line 1 of {@code node.conf} is {@code include "store.conf"}, and only root may
 * read {@code store.conf}. The library would go on without the store's settings. This class fails
 * with a message that begins "node.conf:1: the included file 'store.conf' cannot be read:
 * permission denied." A file that does not exist causes only a warning, unless the include is
 * {@code required}.
 *
 * <p>The library does not say in which line an include stands. So {@link TextScanner} scans each
 * file first. The resulting {@link WrittenText} keeps the lines and the original spelling for
 * messages.
 *
 * <p>Primacy's first release ignored a relative include if the path of the including file had no
 * directory, as with {@code --config node.conf}. That release may still run on other nodes during
 * an upgrade. {@link #asFirstRelease} emulates it, so that callers can check that both releases
 * read the same {@link SharedNames}.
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
   * The limit for all files together: 1/256 of the heap, but from 64 KB to 4 MB. That is far more
   * than any hand-written file. The limit depends on the heap, because the library needs up to 200
   * bytes of heap per character.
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
  // The main file comes first. Place.file is an index into this list.
  private final List<String> fileNames = new ArrayList<>();
  private final Map<String, WrittenText> texts = new HashMap<>();
  // The files being read, innermost first.
  private final Deque<Source> openFiles = new ArrayDeque<>();
  private final List<Missing> missingIncludes = new ArrayList<>();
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
      Include next = includes.hasNext() ? includes.next() : new Include("", /* line= */ -1);
      String dot = parentKey.isEmpty() || next.parentKey().isEmpty() ? "" : ".";
      return new Include(parentKey + dot + next.parentKey(), next.line());
    }
  }

  private SourceFiles(Path main, boolean emulatesFirstRelease) {
    this.main = main;
    this.emulatesFirstRelease = emulatesFirstRelease;
    fileNames.add(String.valueOf(main.getFileName()));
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
    return fileNames.get(0);
  }

  /** Returns where a value is written, or the main file without a line if that is unknown. */
  Place place(@Nullable ConfigOrigin origin) {
    if (origin != null) {
      Matcher description = DESCRIPTION.matcher(origin.description());
      if (description.matches() && fileNames.contains(description.group(1))) {
        int line = description.group(2) == null ? -1 : Integer.parseInt(description.group(2));
        return new Place(fileNames.indexOf(description.group(1)), description.group(1), line);
      }
    }
    return new Place(/* file= */ 0, name(), /* line= */ -1);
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
    boolean comesFromFile = fileNames.contains(origin.description());
    List<Place> found = new ArrayList<>();
    for (String name : comesFromFile ? List.of(place.name()) : fileNames) {
      for (WrittenText.Value value : texts.getOrDefault(name, WrittenText.NONE).values()) {
        // A suffix matches too, because an included file's keys are relative to where it is
        // included.
        boolean matchesKey = key.equals(value.key()) || key.endsWith("." + value.key());
        // The value of an environment variable enters through a substitution.
        if (matchesKey && (comesFromFile || value.text().contains("${"))) {
          found.add(new Place(fileNames.indexOf(name), name, value.line()));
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
        .map(syntaxError ->
            new Place(place.file(), place.name(), syntaxError.line())
                + ": is not HOCON: "
                + syntaxError.message());
  }

  /**
   * Reports values that are probably mistakes, but only under the top-level keys that the predicate
   * accepts.
   */
  void reportWarnings(ConfigProblems problems, Predicate<String> isPrimacyKey) {
    missingIncludes.forEach(file -> problems.warnAt("", file.place(), file.message()));
    for (String name : fileNames) {
      WrittenText written = texts.get(name);
      if (written != null) {
        for (SuspiciousValues.Warning warning : SuspiciousValues.find(written, problems::quoting)) {
          Place place = new Place(fileNames.indexOf(name), name, warning.line());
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
    byte[] content = readBytes(main, mainFileMessagePrefix(), /* advice= */ "");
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
    return parse(
        main,
        name(),
        /* parentKey= */ "",
        readText(main, messagePrefix, /* advice= */ ""),
        options);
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
    Path named = parsePath(target, include);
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
    List<Path> found = existingFiles(parsePath(target.getPath(), include));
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
    missingIncludes.add(new Missing(place(include), message));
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
    String messagePrefix = place(include) + ": " + includeMessagePrefix(name);
    if (openFiles.size() > MAX_INCLUDE_DEPTH) {
      throw refused(
          messagePrefix + "includes itself, or too many files include each other. Remove that.");
    }
    if (!fileNames.contains(name)) {
      fileNames.add(name);
    }
    ConfigSyntax syntax =
        name.endsWith(".json")
            ? ConfigSyntax.JSON
            : (name.endsWith(".properties") ? ConfigSyntax.PROPERTIES : ConfigSyntax.CONF);
    String text = readText(file, messagePrefix, STOP_NODES_ADVICE);
    return parse(file, name, include.parentKey(), text, context.parseOptions().setSyntax(syntax));
  }

  private static String includeMessagePrefix(String name) {
    return "the included file '" + Excerpt.of(name) + "' ";
  }

  private Place place(Include include) {
    String name = openFiles.getFirst().name;
    return new Place(fileNames.indexOf(name), name, include.line());
  }

  /*
   * Returns the name for messages, which is relative if the file is below the main file's folder.
   */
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

  private Path parsePath(String text, Include include) {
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
   * Appended to errors about an included file. The first release ignored unreadable includes. So
   * running nodes may use other names than that file sets, for the node, the namespace, an election
   * or the store.
   */
  private static final String STOP_NODES_ADVICE =
      " If it contains the name of a node, namespace, election or store, stop all nodes first.";

  /* Reads a file. An error message consists of 'messagePrefix', the reason and 'advice'. */
  private byte[] readBytes(Path path, String messagePrefix, String advice) {
    if (Files.isDirectory(path)) {
      throw refused(messagePrefix + "is a directory. Name the file in it." + advice);
    }
    byte[] content;
    try (InputStream in = Files.newInputStream(path)) {
      content = in.readNBytes((int) (MAX_TOTAL_BYTES + 1 - totalBytes));
    } catch (AccessDeniedException e) {
      throw refused(
          messagePrefix + "cannot be read: permission denied. Let this user read it." + advice);
    } catch (IOException e) {
      throw refused(
          messagePrefix + "cannot be read: " + e.getMessage() + ". Check the disk." + advice);
    }
    totalBytes += content.length;
    if (totalBytes > MAX_TOTAL_BYTES) {
      throw refused(
          messagePrefix
              + "is too large: Primacy reads at most "
              + (MAX_TOTAL_BYTES >> 10)
              + " KB with this memory (-Xmx). Remove what is not configuration."
              + advice);
    }
    return content;
  }

  private String readText(Path path, String messagePrefix, String advice) {
    byte[] content = readBytes(path, messagePrefix, advice);
    ByteBuffer bytes = ByteBuffer.wrap(content);
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
      // A NUL character suggests UTF-16 without a byte-order mark, which also decodes as UTF-8.
      if (text.indexOf('\0') >= 0) {
        throw refused(messagePrefix + "is not text in UTF-8. Save it as UTF-8." + advice);
      }
      return text.contains("\n") ? text : text.replace('\r', '\n');
    } catch (CharacterCodingException e) {
      long line = new String(content, 0, bytes.position(), StandardCharsets.UTF_8).lines().count();
      String where = line > 1 ? " (line " + line + ")" : "";
      throw refused(
          messagePrefix + "is not text in UTF-8" + where + ". Save it as UTF-8." + advice);
    }
  }

  static ConfigurationException refused(String problem) {
    return new ConfigurationException(List.of(problem));
  }
}

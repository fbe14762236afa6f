package io.primacy.lab.inventory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * What the files of the project promise: Maven artifacts, packages, the systemd unit, variables.
 */
final class ProjectFiles {

  private static final Pattern MODULE = Pattern.compile("<module>([\\w/-]+)</module>");
  private static final Pattern ARTIFACT =
      Pattern.compile("(?s)</parent>.*?<artifactId>([\\w-]+)</artifactId>");
  private static final Pattern MANAGED =
      Pattern.compile("<artifactId>(primacy-[\\w-]+)</artifactId>\\s*<version>");
  private static final Pattern VARIABLE =
      Pattern.compile("\\$\\{?\\??(JAVA_HOME|PRIMACY_[A-Z_]+|XDG_CACHE_HOME|CACHE_DIRECTORY)\\b");

  /* Names and paths of the unit. Times and the order of services can change. */
  private static final Pattern PROMISE =
      Pattern.compile("User|Group|Exec\\w+|EnvironmentFile|\\w+Directory|WantedBy");

  /* They restrict what the node and its program can do. */
  private static final Pattern RESTRICTION =
      Pattern.compile(
          "(?:Protect|Private|Restrict|SystemCall|NoNew|Lock|Capability|Ambient|RemoveIPC|UMask).*");

  private static final String FENCE_SQL =
      "extensions/fence-jdbc/src/main/resources/io/primacy/fence/jdbc/";

  private final Path root;

  ProjectFiles(Path root) {
    this.root = root;
  }

  /** The folders of the modules that are published, in the order of the build. */
  List<Path> publishedModules() {
    String pom = text("pom.xml");
    return MODULE
        .matcher(pom.substring(0, pom.indexOf("<profiles>")))
        .results()
        .map(module -> root.resolve(module.group(1)))
        .filter(module -> !module.startsWith(root.resolve("tools")))
        .filter(module -> !text(module.resolve("pom.xml")).contains("<not.published>true"))
        .toList();
  }

  /** The coordinates of the published artifacts, and those whose versions the BOM manages. */
  Set<Entry> artifacts() {
    Set<Entry> entries = new TreeSet<>();
    for (Path module : publishedModules()) {
      Matcher artifact = ARTIFACT.matcher(text(module.resolve("pom.xml")));
      if (!artifact.find()) {
        throw new IllegalStateException(module + "/pom.xml has no artifactId after its parent");
      }
      entries.add(new Entry("Maven", "io.primacy:" + artifact.group(1)));
    }
    MANAGED
        .matcher(text("packaging/bom/pom.xml"))
        .results()
        .forEach(found -> entries.add(new Entry("Maven BOM", "io.primacy:" + found.group(1))));
    return entries;
  }

  /** The SQL files that create the fence's tables. Flyway refuses a migration that has changed. */
  Set<Entry> fenceTables() {
    Set<Entry> entries = new TreeSet<>();
    for (String name : List.of("V1__primacy_fence.sql", "mysql/V1__primacy_fence.sql")) {
      String content = text(FENCE_SQL + name);
      CRC32 checksum = new CRC32();
      checksum.update(content.getBytes(StandardCharsets.UTF_8));
      entries.add(
          new Entry("migrations", "%s, checksum %08x".formatted(name, checksum.getValue())));
    }
    // Administrators run this one by name. It is repeatable and has no version, so it may change.
    String slots = "primacy_fence_slots.sql";
    if (Files.exists(root.resolve(FENCE_SQL + slots))) {
      entries.add(new Entry("migrations", slots));
    }
    return entries;
  }

  /** The lines of the systemd unit. */
  Set<Entry> unit() {
    Set<Entry> entries = new TreeSet<>();
    for (String line : text("packaging/primacy@.service").lines().toList()) {
      String key = line.replaceFirst("=.*", "");
      boolean restricts = RESTRICTION.matcher(key).matches();
      if (restricts || PROMISE.matcher(key).matches()) {
        entries.add(new Entry("primacy@.service", (restricts ? "required " : "") + line));
      }
    }
    return entries;
  }

  /**
   * The files in the archives for servers, without their libraries.
   *
   * @param directory for a copy of them
   */
  Set<Entry> archives(Path directory) throws IOException, InterruptedException {
    String script = text("packaging/build");
    int start = script.indexOf("mkdir -p \"$home\"/");
    int end = script.indexOf("\n\n", start);
    if (start < 0 || end < 0) {
      throw new IllegalStateException("packaging/build no longer copies files after mkdir $home");
    }
    Path home = directory.resolve("home");
    Path build = directory.resolve("dist");
    Files.createDirectories(build.resolve("lib"));
    for (String store : names(root.resolve("extensions/node/target/dist/backends"))) {
      Files.createDirectories(build.resolve("backends").resolve(store));
    }
    ProcessBuilder copy = new ProcessBuilder("bash", "-euc", script.substring(start, end));
    copy.environment().put("root", root.toString());
    copy.environment().put("home", home.toString());
    copy.environment().put("dist", build.toString());
    int code = copy.inheritIO().start().waitFor();
    if (code != 0) {
      throw new IllegalStateException("the commands of packaging/build failed with " + code);
    }
    Set<Entry> entries = new TreeSet<>();
    try (Stream<Path> files = Files.walk(home)) {
      files
          .filter(file -> !file.equals(home))
          .forEach(
              file -> entries.add(new Entry("/opt/primacy", home.relativize(file).toString())));
    }
    return entries;
  }

  /** The environment variables that the launcher and the examples of configurations read. */
  Set<Entry> variables() throws IOException {
    Set<Entry> entries = new TreeSet<>();
    for (String file : List.of("primacy", "packaging/primacy")) {
      Stream.concat(variables(file), variables("packaging/launcher.sh"))
          .forEach(name -> entries.add(new Entry("environment of " + file, name)));
    }
    for (String example : names(root.resolve("docs/examples"))) {
      if (example.endsWith(".conf")) {
        variables("docs/examples/" + example)
            .forEach(name -> entries.add(new Entry("environment of examples/*.conf", name)));
      }
    }
    return entries;
  }

  private Stream<String> variables(String file) {
    return VARIABLE.matcher(text(file)).results().map(found -> found.group(1)).distinct();
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private String text(String file) {
    return text(root.resolve(file));
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

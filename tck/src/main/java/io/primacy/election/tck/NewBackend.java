package io.primacy.election.tck;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URISyntaxException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates a Maven project for a new store: {@code java -jar primacy-tck.jar [--blocking] NAME
 * [PACKAGE]}. The project compiles, runs one rule, and builds the folder that a node loads. It also
 * contains the source code of the examples in {@code docs/internals/write-a-store.md}.
 *
 * <p>Uses only classes of the JDK, because it runs from the jar alone. The templates are a project
 * for a store named {@code shelf} in the package {@code org.shelf}.
 */
public final class NewBackend {

  private static final String TEMPLATES = "io/primacy/election/tck/new-backend";

  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9]*");
  private static final Pattern PACKAGE = Pattern.compile("[a-z][a-z0-9_]*(\\.[a-z][a-z0-9_]*)*");

  private final String name;
  private final String inPackage;
  private final boolean isBlocking;
  private final Path kit;

  private NewBackend(String name, String inPackage, boolean isBlocking, Path kit) {
    this.name = name;
    this.inPackage = inPackage;
    this.isBlocking = isBlocking;
    this.kit = kit;
  }

  /** The version of this kit. Classes that are not in a jar have none. */
  static String version() {
    return Optional.ofNullable(NewBackend.class.getPackage().getImplementationVersion())
        .orElse("unknown");
  }

  public static void main(String[] args) throws IOException, URISyntaxException {
    System.exit(run(Path.of(""), System.out, System.err, args));
  }

  /** Creates the project {@code election-NAME} in a directory, and returns the exit code. */
  static int run(Path directory, PrintStream out, PrintStream err, String... options)
      throws IOException, URISyntaxException {
    boolean isBlocking = options.length > 0 && options[0].equals("--blocking");
    String[] args = Arrays.copyOfRange(options, isBlocking ? 1 : 0, options.length);
    if (args.length < 1
        || args.length > 2
        || !NAME.matcher(args[0]).matches()
        || !PACKAGE.matcher(args[args.length - 1]).matches()) {
      err.println(
          """
          Creates a Maven project for a new store in the directory election-NAME.
          Usage: java -jar primacy-tck-VERSION.jar [--blocking] NAME [PACKAGE]
            --blocking  for a client library whose calls block until the store answers, such as JDBC
            NAME        the name of the store in the configuration: lower-case letters and digits
            PACKAGE     the Java package; by default org.NAME""");
      return 2;
    }
    String inPackage = args.length == 2 ? args[1] : "org." + args[0];
    Path kit =
        Path.of(NewBackend.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path project = directory.resolve("election-" + args[0]);
    try {
      new NewBackend(args[0], inPackage, isBlocking, kit).create(project);
    } catch (FileAlreadyExistsException e) {
      err.println(project + " exists. Delete it, or choose another name.");
      return 1;
    }
    out.println("Created " + project + ". Next: cd " + project + " && mvn verify");
    return 0;
  }

  /*
   * The Maven repository that contains this jar, if it was published to one; the new project needs
   * that repository too. Maven's local cache does not count, and is recognized by having no
   * maven-metadata.xml.
   */
  static Optional<Path> repositoryOf(Path jar) {
    Path versions = jar.resolve("../..").normalize(); // io/primacy/primacy-tck
    return Files.exists(versions.resolve("maven-metadata.xml"))
        ? Optional.of(versions.resolve("../../..").normalize())
        : Optional.empty();
  }

  private void create(Path project) throws IOException {
    Files.createDirectory(project);
    if (Files.isDirectory(kit)) { // When run from Primacy's own build.
      copy(kit.resolve(TEMPLATES), project);
    } else {
      try (FileSystem jar = FileSystems.newFileSystem(kit)) {
        copy(jar.getPath(TEMPLATES), project);
      }
    }
  }

  private void copy(Path templates, Path project) throws IOException {
    String otherKind = isBlocking ? "ShelfBackend.java" : "ShelfConnection.java";
    try (Stream<Path> files = Files.walk(templates)) {
      for (Path template :
          files.filter(file -> Files.isRegularFile(file) && !file.endsWith(otherKind)).toList()) {
        Path file = project.resolve(filled(templates.relativize(template).toString()));
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, filled(Files.readString(template)));
      }
    }
  }

  private String filled(String template) {
    String className = name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1);
    return template
        .replace("new ShelfBackend(", isBlocking ? "ShelfConnection.open(" : "new ShelfBackend(")
        .replace("org.shelf", inPackage)
        .replace("org/shelf", inPackage.replace('.', '/'))
        .replace("Shelf", className)
        .replace("shelf", name)
        .replace("@version@", version())
        .replace("@repositories@\n", repositoryOf(kit).map(NewBackend::repositories).orElse("\n"));
  }

  private static String repositories(Path repository) {
    return """

          <repositories>
            <repository>
              <id>primacy</id>
              <url>%1$s</url>
            </repository>
          </repositories>
          <pluginRepositories>
            <pluginRepository>
              <id>primacy</id>
              <url>%1$s</url>
            </pluginRepository>
          </pluginRepositories>

        """
        .formatted(repository.toUri());
  }
}

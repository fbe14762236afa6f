package io.primacy.election.tck;

import io.primacy.election.tck.internal.report.Specification;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URISyntaxException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Creates a Maven project for a new store: {@code java -jar primacy-tck-VERSION.jar [--blocking]
 * [--containers] NAME [PACKAGE]}. The project compiles, runs one rule, and builds the folder that a
 * node loads. It also contains the examples of {@code docs/vendors/write-a-store.md}, as projects
 * that run all rules.
 *
 * <p>Uses only classes of the JDK, because it runs from the jar alone.
 */
public final class NewBackend {

  private static final String TEMPLATES = "io/primacy/election/tck/new-backend";

  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9]*");
  private static final Pattern PACKAGE = Pattern.compile("[a-z][a-z0-9_]*(\\.[a-z][a-z0-9_]*)*");

  private NewBackend() {}

  public static void main(String[] args) throws IOException, URISyntaxException {
    System.exit(run(Path.of(""), System.out, System.err, args));
  }

  /** Creates the project {@code election-NAME} in a directory, and returns the exit code. */
  static int run(Path directory, PrintStream out, PrintStream err, String... options)
      throws IOException, URISyntaxException {
    List<String> args = new ArrayList<>(List.of(options));
    boolean isBlocking = args.remove("--blocking");
    boolean usesContainers = args.remove("--containers");
    if (args.isEmpty()
        || args.size() > 2
        || !NAME.matcher(args.get(0)).matches()
        || !PACKAGE.matcher(args.getLast()).matches()) {
      err.println(
          """
          Creates a Maven project for a new store in the directory election-NAME.
          Usage: java -jar primacy-tck-VERSION.jar [--blocking] [--containers] NAME [PACKAGE]
            --blocking    for a client library whose calls block until the store answers, such as JDBC
            --containers  test with the server's container image instead of an installed server
            NAME          the name of the store in the configuration: lower-case letters and digits
            PACKAGE       the Java package; by default org.NAME\
          """);
      return 2;
    }
    String name = args.get(0);
    String packageName = args.size() == 2 ? args.get(1) : "org." + name;
    Path kitLocation =
        Path.of(NewBackend.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path project = directory.resolve("election-" + name);
    String repositories = repositoryOf(kitLocation).map(NewBackend::repositoriesXml).orElse("\n");
    try {
      create(
          new StoreProject(
              name,
              packageName,
              isBlocking,
              usesContainers,
              Specification.kitVersion(),
              repositories),
          kitLocation,
          project);
    } catch (FileAlreadyExistsException _) {
      err.println(project + " exists. Delete it, or choose another name.");
      return 1;
    }
    out.println("Created " + project + ". Next: cd " + project + " && mvn verify");
    return 0;
  }

  /*
   * Returns the Maven repository that contains this jar, if it was published to one; the new
   * project needs that repository too. Maven's local cache does not count, and is recognized by
   * having no maven-metadata.xml.
   */
  static Optional<Path> repositoryOf(Path jar) {
    Path artifactDirectory = jar.resolve("../..").normalize(); // io/primacy/primacy-tck
    return Files.exists(artifactDirectory.resolve("maven-metadata.xml"))
        ? Optional.of(artifactDirectory.resolve("../../..").normalize())
        : Optional.empty();
  }

  private static void create(StoreProject files, Path kitLocation, Path project)
      throws IOException {
    Files.createDirectory(project);
    if (Files.isDirectory(kitLocation)) { // In Primacy's own build, the kit is not a jar.
      files.write(kitLocation.resolve(TEMPLATES), project);
    } else {
      try (FileSystem jar = FileSystems.newFileSystem(kitLocation)) {
        files.write(jar.getPath(TEMPLATES), project);
      }
    }
  }

  private static String repositoriesXml(Path repository) {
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

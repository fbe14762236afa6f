package io.primacy.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** Builds the command that runs the example, with a class data sharing archive if there is one. */
final class Launcher {

  private static final Path TARGET = Path.of("target").toAbsolutePath();
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  private final List<String> libraries = new ArrayList<>();
  private final List<String> ownCode = new ArrayList<>();
  private final Path directory;
  private final Path archive;
  private final Path classList;
  private boolean listsClasses;

  Launcher(Path directory) throws IOException {
    Path primacy = ROOT.resolve(System.getProperty("ledger.primacy", ""));
    String classPath = Files.readString(TARGET.resolve("runtime-class-path.txt")).strip();
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      Path path = Path.of(entry);
      if (path.startsWith(ROOT)) {
        Path built = inClone(primacy, ROOT.relativize(path).toString());
        assertThat(built).as("a built module of Primacy").exists();
        ownCode.add(built.toString());
      } else {
        libraries.add(entry);
      }
    }
    ownCode.add(TARGET.resolve("classes").toString());
    ownCode.add(TARGET.resolve("test-classes").toString());
    this.directory = directory;
    classList = directory.resolve("classes.txt");
    archive =
        TARGET.resolve(
            "libraries-%x.jsa".formatted((libraries + " " + Runtime.version()).hashCode()));
  }

  /* Preview 14 has the extensions in other folders. */
  private static Path inClone(Path clone, String file) {
    return clone.resolve(
        Files.exists(clone.resolve("extensions"))
            ? file
            : file.replaceFirst("^extensions/(?=fence|guice|spring)", "integrations/")
                .replaceFirst("^extensions/", "election-"));
  }

  JavaCommand command() {
    // The archived jars must come first on the class path.
    JavaCommand command =
        ChildProcess.command(HeldApplication.class.getName())
            .classPath(join(libraries) + File.pathSeparator + join(ownCode));
    if (Files.exists(archive)) {
      command.options("-XX:SharedArchiveFile=" + archive);
    } else if (!listsClasses) {
      listsClasses = true;
      command.options("-XX:DumpLoadedClassList=" + classList);
    }
    return command;
  }

  /**
   * Archives the library classes that the first process loaded. This pays off only in a long run.
   */
  void archiveLibraries() throws IOException, InterruptedException {
    if (!Files.exists(archive)) {
      // The process is still writing the list, so its last line may be incomplete.
      List<String> lines = Files.readAllLines(classList);
      Path loaded =
          Files.write(directory.resolve("archived.txt"), lines.subList(0, lines.size() - 1));
      Path created = directory.resolve("libraries.jsa");
      ChildProcess.run(
          JavaCommand.of(HeldApplication.class)
              .options(ChildProcess.QUICK_START)
              .options(
                  "-Xshare:dump",
                  "-XX:SharedClassListFile=" + loaded,
                  "-XX:SharedArchiveFile=" + created)
              .classPath(join(libraries)),
          directory.resolve("archive.log"));
      Files.move(created, archive, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private static String join(List<String> entries) {
    return String.join(File.pathSeparator, entries);
  }
}

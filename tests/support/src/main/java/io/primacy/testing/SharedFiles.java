package io.primacy.testing;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Files that are expensive to create, and that the tests of all modules therefore share. */
public final class SharedFiles {

  /** Fills an empty directory. */
  @FunctionalInterface
  public interface Content {
    void writeTo(Path directory) throws IOException;
  }

  private SharedFiles() {}

  /** Returns the folder {@code target/NAME} of the whole project. */
  public static Path folder(String name) throws IOException {
    // The launcher sets the root, because it can be called from any directory.
    Path start = Path.of(System.getProperty("primacy.root", "")).toAbsolutePath();
    Path root = start;
    while (root != null && !Files.exists(root.resolve("mvnw"))) {
      root = root.getParent();
    }
    return Files.createDirectories((root == null ? start : root).resolve("target").resolve(name));
  }

  /** Creates the directory unless some process has done so. Nobody sees it half filled. */
  public static synchronized Path createOnce(Path directory, Content content) throws IOException {
    try (FileChannel turn = FileChannel.open(Path.of(directory + ".lock"), CREATE, WRITE)) {
      turn.lock();
      if (!Files.isDirectory(directory)) {
        Path draft = Files.createTempDirectory(directory.getParent(), "draft-");
        content.writeTo(draft);
        Files.move(draft, directory);
      }
    }
    return directory;
  }

  /** Returns the empty database of a server program, which is created again after an update. */
  public static Path template(Path folder, Path program, String recipe, Content content)
      throws IOException {
    String origin = program + " " + Files.getLastModifiedTime(program) + " " + recipe;
    return createOnce(folder.resolve("template-%x".formatted(origin.hashCode())), content);
  }
}

package io.primacy.testing;

import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the folders of published modules, for a test that runs two levels below the root. */
public final class Modules {

  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  private Modules() {}

  /** Returns the folder of an artifact, which is named without the prefix {@code primacy-}. */
  public static Path folderOf(String artifact) {
    Path top = ROOT.resolve(artifact);
    return Files.exists(top.resolve("pom.xml"))
        ? top
        : ROOT.resolve("extensions", artifact.replaceFirst("^election-", ""));
  }
}

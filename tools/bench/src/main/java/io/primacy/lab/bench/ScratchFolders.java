package io.primacy.lab.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Temporary folders of a measurement. The process that started the measurement deletes them. */
final class ScratchFolders {

  /** The system property with the parent folder of {@link #create()}. */
  static final String PARENT_PROPERTY = "bench.scratch";

  private ScratchFolders() {}

  /** Creates a temporary folder for the data of a server or the logs of processes. */
  static Path create() throws IOException {
    String parent = System.getProperty(PARENT_PROPERTY, System.getProperty("java.io.tmpdir"));
    return Files.createTempDirectory(Path.of(parent), "primacy-bench");
  }
}

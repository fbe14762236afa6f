package io.primacy.testing;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The files that this process has open. Needs Linux. */
public final class OpenFiles {

  private static final int O_DSYNC = 0x1000;

  private OpenFiles() {}

  /** Returns the open files in a directory and its subdirectories, once for each descriptor. */
  public static List<Path> below(Path directory) throws IOException {
    Path real = directory.toRealPath();
    return all().values().stream().filter(file -> file.startsWith(real)).toList();
  }

  /** Returns the kernel's lines about each descriptor of a file, such as its flags and locks. */
  public static List<String> details(Path file) throws IOException {
    Path real = file.toRealPath();
    List<String> lines = new ArrayList<>();
    for (Map.Entry<String, Path> open : all().entrySet()) {
      if (open.getValue().equals(real)) {
        lines.addAll(Files.readAllLines(Path.of("/proc/self/fdinfo", open.getKey())));
      }
    }
    return lines;
  }

  /** Returns for each descriptor of a file whether the kernel syncs every write. */
  public static List<Boolean> syncsEachWrite(Path file) throws IOException {
    return details(file).stream()
        .filter(line -> line.startsWith("flags:"))
        .map(line -> Integer.parseInt(line.substring("flags:".length()).strip(), 8))
        .map(flags -> (flags & O_DSYNC) != 0)
        .toList();
  }

  /* Returns the files by the numbers of their descriptors. */
  private static Map<String, Path> all() throws IOException {
    Map<String, Path> files = new HashMap<>();
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors) {
        try {
          files.put(String.valueOf(descriptor.getFileName()), Files.readSymbolicLink(descriptor));
        } catch (NoSuchFileException _) {
          // Another thread has closed it.
        }
      }
    }
    return files;
  }
}

package io.primacy.election.node.supervise;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Finds the JVM options on this process's command line, as they are written there. Any user can
 * read them already, so they may appear on another command line too. Java's own list of its options
 * also has those from {@code JAVA_TOOL_OPTIONS} and from argument files, where operators keep
 * passwords. A child JVM reads those sources itself.
 */
final class JvmOptions {

  private static final Set<String> CLASS_PATH_OPTIONS = Set.of("-cp", "-classpath", "--class-path");

  private JvmOptions() {}

  /** Returns the options, or Java's own list where the command line is unknown, as on Windows. */
  static List<String> ofThisProcess() {
    return arguments()
        .flatMap(words -> before(System.getProperty("sun.java.command", ""), words))
        .orElseGet(() -> ManagementFactory.getRuntimeMXBean().getInputArguments());
  }

  /**
   * Returns the words before the main class or jar, without the program and the class path. The
   * result is empty if the words do not name the main class, which an argument file can do instead.
   *
   * @param application the main class or jar and its arguments, separated by spaces
   */
  static Optional<List<String>> before(String application, List<String> words) {
    List<String> options = new ArrayList<>();
    boolean isClassPath = false;
    for (String word : words) {
      if (!isClassPath && (application + " ").startsWith(word + " ")) {
        return Optional.of(withoutProgram(options));
      }
      boolean precedesClassPath = CLASS_PATH_OPTIONS.contains(word);
      if (!isClassPath && !precedesClassPath && !word.equals("-jar")) {
        options.add(word);
      }
      isClassPath = precedesClassPath;
    }
    return Optional.empty();
  }

  /*
   * A loader or an emulator, such as Rosetta, puts its own name and options before Java's name, and
   * may repeat that name.
   */
  private static List<String> withoutProgram(List<String> words) {
    int java =
        IntStream.range(0, words.size())
            .filter(index -> words.get(index).matches("([^-@].*/|/)?java"))
            .findFirst()
            .orElse(0);
    return words.stream()
        .skip(java)
        .dropWhile(word -> !word.startsWith("-") && !word.startsWith("@"))
        .toList();
  }

  /**
   * Removes options once, because the launcher may have set the same ones for both processes. They
   * are removed as one run of words if possible, so that {@code --add-opens} keeps its own value.
   */
  static List<String> without(List<String> options, List<String> unwanted) {
    List<String> remaining = new ArrayList<>(options);
    int start = Collections.lastIndexOfSubList(remaining, unwanted);
    if (start >= 0) {
      remaining.subList(start, start + unwanted.size()).clear();
    } else {
      unwanted.forEach(remaining::remove);
    }
    return remaining;
  }

  /* Prefers /proc, because ProcessHandle gives up on a command line of more than 4 KiB on Linux. */
  private static Optional<List<String>> arguments() {
    try {
      byte[] bytes = Files.readAllBytes(Path.of("/proc/self/cmdline"));
      Charset charset = Charset.forName(System.getProperty("native.encoding"));
      return Optional.of(List.of(new String(bytes, charset).split("\0", -1)));
    } catch (IOException | IllegalArgumentException _) {
      return ProcessHandle.current().info().arguments().map(List::of);
    }
  }
}

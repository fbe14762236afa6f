package io.primacy.election.node.exec;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The shell that waits for a confirmation, and then execs a program with the environment that it
 * was given. If this process dies first, the shell reads end of file and exits.
 */
final class StartShell {

  private static final String CONFIRMATION = "start";

  // The name is ours, because 'read' would overwrite a variable of the program with the same name.
  private static final String WAIT_AND_EXEC =
      "read -r primacy_word && [ \"$primacy_word\" = "
          + CONFIRMATION
          + " ] && exec \"$@\" </dev/null; exit 125";

  private static final Pattern SHELL_NAME = Pattern.compile("[A-Za-z_]\\w*");

  private StartShell() {}

  /**
   * Returns the command line that precedes the program and its arguments. It uses bash if the
   * environment has a name such as {@code spring.profiles.active}, because dash, the {@code
   * /bin/sh} of Debian and Ubuntu, would drop that variable. The {@code primacy} script needs bash
   * too.
   */
  static List<String> commandPrefix(Map<String, String> environment) {
    Optional<Path> bash =
        environment.keySet().stream().allMatch(SHELL_NAME.asMatchPredicate())
            ? Optional.empty()
            : findBash(environment.getOrDefault("PATH", ""));
    // With --norc and -p, bash runs no start-up file, and takes no options or functions from the
    // environment. It then switches -p off, which an exported SHELLOPTS would pass on.
    return bash.map(path ->
            List.of(path.toString(), "--norc", "-pc", "set +p; " + WAIT_AND_EXEC, "primacy"))
        .orElse(List.of("/bin/sh", "-c", WAIT_AND_EXEC, "primacy"));
  }

  private static Optional<Path> findBash(String searchPath) {
    return Stream.concat(Stream.of("/bin"), Stream.of(searchPath.split(File.pathSeparator)))
        .map(directory -> Path.of(directory, "bash"))
        .filter(file -> file.isAbsolute() && Files.isExecutable(file))
        .findFirst();
  }

  /** Tells the shell to exec its program. */
  static void confirm(Process shell) throws IOException {
    try (OutputStream input = shell.getOutputStream()) {
      input.write((CONFIRMATION + "\n").getBytes(StandardCharsets.US_ASCII));
    }
  }
}

package io.primacy.election.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Starts programs, and explains why a JVM cannot after its installation was updated. It starts them
 * through {@code jspawnhelper}, which refuses a JVM of another version, or has gone with the old
 * folder.
 */
public final class Subprocess {

  private static final String OPTION = "jdk.lang.Process.launchMechanism";

  private Subprocess() {}

  /** Starts a program. If an update is why that fails, the message begins with the remedy. */
  public static Process start(ProcessBuilder program) throws IOException {
    try {
      return program.start();
    } catch (IOException e) {
      // The remedy comes first, because the status shows only the beginning of a failure.
      throw remedy(e).map(remedy -> new IOException(remedy + " " + e.getMessage(), e)).orElse(e);
    }
  }

  /** What to do about a program that did not start; empty if nothing points to an update. */
  public static Optional<String> remedy(IOException failure) {
    return String.valueOf(failure.getMessage()).contains("spawn helper") || isHelperGone()
        ? Optional.of(
            "Java may have been updated. Restart this process, with -D"
                + OPTION
                + "=FORK to survive updates.")
        : Optional.empty();
  }

  /* Java then reports that the program itself does not exist. */
  private static boolean isHelperGone() {
    String home = System.getProperty("java.home"); // A native image has none.
    return home != null
        && !System.getProperty("os.name", "").startsWith("Windows")
        && System.getProperty(OPTION, "POSIX_SPAWN").equalsIgnoreCase("POSIX_SPAWN")
        && Files.notExists(Path.of(home, "lib", "jspawnhelper"));
  }
}

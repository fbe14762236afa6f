package io.primacy.election.node;

import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.exec.OnceOptions;
import io.primacy.election.node.operate.Seconds;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options of {@code exec} for a program that runs once. */
final class OnceArguments {

  @Option(
      names = "--once",
      description =
          "Wait for the leadership, run the program once, hand over, and exit with its code.")
  private boolean once;

  @Option(
      names = "--no-wait",
      description =
          "With --once: skip the run and exit with 0 if another process holds the election, or has held it since this command started. Waits only for the lease of a dead holder.")
  private boolean noWait;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description =
          "With --once: exit with 75 if this node does not lead in time. Does not limit the program.")
  private @Nullable Integer timeout;

  @Option(
      names = "--min-hold",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description =
          "With --once: hold the election for at least this long, so that a host that starts late does not repeat a short job.")
  private int minHold;

  @Option(
      names = {"-E", "--conflict-exit-code"},
      paramLabel = "CODE",
      description =
          "With --once: the exit code if the program does not run because another process holds the election.")
  private @Nullable Integer conflictCode;

  @Option(
      names = {"-q", "--quiet"},
      description =
          "With --once: print only failures, the names of withheld secrets, and the program's own output.")
  private boolean quiet;

  boolean isQuiet() {
    return quiet;
  }

  /**
   * Returns the validated options, or empty without {@code --once}.
   *
   * @param startedAt when the command started, in milliseconds since the epoch
   */
  Optional<OnceOptions> read(long startedAt) {
    require(
        once || !(noWait || quiet || timeout != null || minHold != 0 || conflictCode != null),
        "--no-wait, --timeout, --min-hold, --conflict-exit-code and --quiet apply to a single run. Add --once.");
    require(
        timeout == null || timeout > 0, "--timeout: write at least 1 second, or use --no-wait.");
    require(minHold >= 0, "--min-hold: write 0 seconds or more.");
    require(
        conflictCode == null || (conflictCode >= 0 && conflictCode <= 255),
        "--conflict-exit-code: write 0 to 255.");
    require(
        conflictCode == null || noWait || timeout != null,
        "--conflict-exit-code needs --no-wait or --timeout.");
    return once
        ? Optional.of(
            new OnceOptions(
                noWait,
                Optional.ofNullable(timeout).map(Duration::ofSeconds),
                Duration.ofSeconds(minHold),
                Optional.ofNullable(conflictCode),
                startedAt))
        : Optional.empty();
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw CommandException.refused(message);
    }
  }
}

package io.primacy.election.service.health.internal;

import io.primacy.election.internal.stores.Subprocess;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs a program. Exit code 0 means healthy. The first line it prints goes into the result's
 * detail. Output beyond {@value #MAX_OUTPUT} bytes is read and dropped.
 *
 * <p>On timeout, the program and its descendants are killed, except those that have left its
 * process tree. If the program exits by itself, any processes it leaves behind keep running.
 */
final class ScriptCheck implements DescribedCheck {

  private static final Setting<List<String>> COMMAND =
      Setting.command("command", "the program and its arguments");

  static final CheckConfig.Type TYPE =
      new CheckConfig.Type(
          "script",
          List.of(COMMAND),
          Schedule.DEFAULT,
          settings -> new ScriptCheck(settings.get(COMMAND)));

  private static final int MAX_OUTPUT = 4096;

  /*
   * The pause between two polls of the output. A program blocks while the pipe is full (64 KB), so
   * the pause is short after output, and doubles while there is none.
   */
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final List<String> command;

  ScriptCheck(List<String> command) {
    this.command = List.copyOf(command);
  }

  @Override
  public HealthCheck.Result check(Duration timeout) throws IOException, InterruptedException {
    Process process = Subprocess.start(new ProcessBuilder(command).redirectErrorStream(true));
    try {
      process.getOutputStream().close();
      Output output = new Output(process.getInputStream());
      // Poll instead of reading to the end, because an orphaned child process can keep the pipe
      // open forever.
      long pause = MIN_PAUSE_NANOS;
      while (process.isAlive()) {
        if (output.drain()) {
          pause = MIN_PAUSE_NANOS;
        } else {
          process.waitFor(pause, TimeUnit.NANOSECONDS);
          pause = Math.min(2 * pause, MAX_PAUSE_NANOS);
        }
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
      output.drain(); // Read what the program printed just before it exited.
      int code = process.exitValue();
      String detail = command.get(0) + " exited with code " + code + output.firstLine();
      return code == 0 ? HealthCheck.Result.healthy(detail) : HealthCheck.Result.unhealthy(detail);
    } finally {
      if (process.isAlive()) {
        ProcessTree.kill(process.toHandle());
      }
      process.getInputStream().close();
    }
  }

  /* Omits the arguments, which can contain a secret. */
  @Override
  public String describeAttempt() {
    return "run " + command.get(0);
  }

  /** Collects a program's output up to a limit, without blocking. */
  private static final class Output {

    private final InputStream stream;
    private final byte[] kept = new byte[MAX_OUTPUT];
    private final byte[] dropped = new byte[1 << 16];
    private int length;

    Output(InputStream stream) {
      this.stream = stream;
    }

    /* Reads what is available, and returns whether there was anything. */
    boolean drain() throws IOException {
      int ready = stream.available();
      int room = Math.min(ready, MAX_OUTPUT - length);
      if (room > 0) {
        length += Math.max(0, stream.read(kept, length, room));
      } else if (ready > 0) {
        stream.read(dropped, 0, Math.min(ready, dropped.length));
      }
      return ready > 0;
    }

    String firstLine() {
      String text = new String(kept, 0, length, StandardCharsets.UTF_8).strip();
      return text.isEmpty() ? "" : ": " + text.lines().findFirst().orElse("");
    }
  }
}

package io.primacy.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import org.jspecify.annotations.Nullable;

/**
 * A database server that cannot outlive its test. A shell runs it, and reads commands from a pipe.
 * When the pipe closes, even because this JVM was killed, the shell stops the server and deletes
 * its data. Not thread-safe.
 */
public final class SupervisedServer implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /* The server must not inherit the pipe as its standard input, because it would keep it open. */
  private static final String SUPERVISOR =
      """
      trap '' HUP INT TERM
      signal=$1; pidfile=$2; data=$3; shift 3
      while read -r command; do
        case $command in
          start) "$@" </dev/null & server=$! ;;
          crash) kill -s "$signal" $server; wait $server; rm -f "$pidfile" ;;
        esac
      done
      kill -s "$signal" $server 2>/dev/null; wait
      rm -rf "$data"
      """;

  private final Path pidFile;
  private final Path log;
  private final Process supervisor;
  private @Nullable SQLException refusal;

  /**
   * Starts the shell, but not yet the server.
   *
   * @param crashSignal ends all of the server's processes without a clean shutdown
   * @param pidFile the name of the file in {@code data} that the server creates when it starts
   */
  public SupervisedServer(
      List<String> server, String crashSignal, Path data, String pidFile, Path log)
      throws IOException {
    this.pidFile = data.resolve(pidFile);
    this.log = log;
    List<String> command = new ArrayList<>(List.of("sh", "-c", SUPERVISOR, "supervisor"));
    command.addAll(List.of(crashSignal, this.pidFile.toString(), data.toString()));
    command.addAll(server);
    this.supervisor = Processes.start(command, log);
  }

  public Path log() {
    return log;
  }

  /** Starts the server, and waits until it answers at this JDBC URL. */
  public void start(String url) {
    send("start");
    await(() -> answers(url));
  }

  /** Stops the server like a crash. Keeps its data. */
  public void crash() {
    send("crash");
    await(() -> !Files.exists(pidFile));
  }

  @Override
  public void close() {
    try {
      supervisor.getOutputStream().close();
      if (!supervisor.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("The database server does not stop; see " + log);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void send(String command) {
    try {
      supervisor.getOutputStream().write((command + "\n").getBytes(StandardCharsets.US_ASCII));
      supervisor.getOutputStream().flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void await(BooleanSupplier done) {
    try {
      Await.await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(20))
          .failFast(() -> !supervisor.isAlive())
          .until(done::getAsBoolean);
    } catch (ConditionTimeoutException | TerminalFailureException _) {
      close();
      throw new IllegalStateException(
          "The database server does not start or stop; see " + log, refusal);
    }
  }

  private boolean answers(String url) {
    try (Connection connection = DriverManager.getConnection(url)) {
      return connection.isValid(5);
    } catch (SQLException notYet) {
      refusal = notYet;
      return false;
    }
  }
}

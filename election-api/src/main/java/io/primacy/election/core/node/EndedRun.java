package io.primacy.election.core.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.Names;
import io.primacy.election.core.admin.DeadSessionClosing;
import io.primacy.election.core.election.NodeScope;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.internal.stores.ShortFile;
import io.primacy.election.spi.embedded.DataDirectory;
import io.primacy.election.threads.ThreadNames;
import io.primacy.election.threads.Threads;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets a voter's next process close the session that this one could not close, usually because the
 * other voters had stopped.
 *
 * <p>A file in the voter's directory holds the node name and the run id of a process that has
 * stopped its work and will never open another session. This fact can never become false, so a
 * stale, restored or copied file is harmless, and nothing needs to delete it.
 */
final class EndedRun {

  private static final Logger LOG = System.getLogger(NodeScope.LOGGER_NAME);
  private static final String FILE_NAME = "ended-run";

  /** Captures the node name and the run id. */
  private static final Pattern CONTENT = Pattern.compile("(\\S+) ([0-9a-f]+)\\s*");

  private static final int MAX_FILE_BYTES = 1000;

  private final Supplier<List<Path>> directories;
  private final String runId;
  private final CoreContext context;

  EndedRun(Supplier<List<Path>> directories, String runId, CoreContext context) {
    this.directories = directories;
    this.runId = runId;
    this.context = context;
  }

  /**
   * Records in each voter directory that this process has ended, unless its work may still run.
   * Call this only after the session has begun to close. Blocks for at most a call timeout, even if
   * the disk hangs.
   */
  void recordEnd(String node, boolean mayStillWork) {
    List<Path> voterDirectories = directories.get();
    if (voterDirectories.isEmpty()) {
      return;
    }
    if (mayStillWork) {
      warn(
          node
              + " leaves its session open, because its work has not stopped or a lock was not released");
      return;
    }
    try {
      Thread writer =
          Threads.start(
              ThreadNames.endedRun(node),
              () -> voterDirectories.forEach(each -> write(each, node)));
      if (!writer.join(context.timing().callTimeout())) {
        warn(
            "Cannot write "
                + FILE_NAME
                + " in "
                + voterDirectories
                + ", because the disk is not responding");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (OutOfMemoryError noThread) {
      warn("Cannot write " + FILE_NAME + ", because no thread can be created");
    }
  }

  private void write(Path directory, String node) {
    try {
      DataDirectory.replace(directory, FILE_NAME, (node + " " + runId + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      warn("Cannot write " + directory.resolve(FILE_NAME) + ": " + e + ". Free or repair the disk");
    }
  }

  /**
   * Closes the session of each earlier process that a file names. Retries in the background until
   * the store responds or the node closes.
   */
  void closePreviousSession(BooleanSupplier isClosing) {
    for (Path directory : directories.get()) {
      Path file = directory.resolve(FILE_NAME);
      try {
        Matcher content = CONTENT.matcher(new String(ShortFile.read(file, MAX_FILE_BYTES), UTF_8));
        if (content.matches() && Names.isValid(content.group(1))) {
          context.loop().execute(() -> closeSession(content.group(1), content.group(2), isClosing));
        } else {
          warn("Ignoring " + file + ", which names no node and run. Delete it");
        }
      } catch (NoSuchFileException _) {
        // There is no file if the earlier processes closed their sessions, or crashed.
      } catch (IOException e) {
        warn("Ignoring " + file + ", which cannot be read: " + e + ". Delete it");
      }
    }
  }

  /* A failure is not logged here, because the new session needs the same record and reports it. */
  private void closeSession(String node, String endedRunId, BooleanSupplier isClosing) {
    if (!isClosing.getAsBoolean()) {
      Duration retryDelay = Duration.ofNanos(context.retryNanos());
      DeadSessionClosing.start(
          node,
          endedRunId,
          context,
          outcome -> {},
          _ ->
              context.loop().schedule(retryDelay, () -> closeSession(node, endedRunId, isClosing)));
    }
  }

  private void warn(String problem) {
    String message = problem + ". The restarted node may have to wait one lease, as after a crash.";
    context.log().write(() -> LOG.log(Level.WARNING, message));
  }
}

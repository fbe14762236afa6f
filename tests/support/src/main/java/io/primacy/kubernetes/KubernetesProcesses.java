package io.primacy.kubernetes;

import static io.primacy.testing.Await.await;

import io.primacy.testing.Processes;
import io.primacy.testing.ServerPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/** The processes of a server, which a test starts, ends and starts again. Not thread-safe. */
public final class KubernetesProcesses implements AutoCloseable {

  private static final Duration LIMIT = Duration.ofMinutes(2); // The machine can be busy.
  private static final Duration POLL = Duration.ofMillis(20);

  private final KubernetesServer server;
  private List<ProcessHandle> all = List.of();

  /**
   * Prepares a server on free ports of 127.0.0.1.
   *
   * @param directory receives its files
   */
  public KubernetesProcesses(Path directory) throws IOException, InterruptedException {
    server =
        new KubernetesServer(
            directory, ServerPorts.reserve(), ServerPorts.reserve(), ServerPorts.reserve());
  }

  /** Starts a server with the default options, and waits until it answers. */
  public static KubernetesProcesses started(Path directory)
      throws IOException, InterruptedException {
    KubernetesProcesses processes = new KubernetesProcesses(directory);
    processes.start();
    return processes;
  }

  /** The server, which can have ended. */
  public KubernetesServer server() {
    return server;
  }

  /**
   * Starts the server, and waits until it answers.
   *
   * @param options more options of the API server
   */
  public void start(String... options) throws IOException, InterruptedException {
    Path log = server.directory().resolve("log");
    Process process = Processes.start(server.command(options), log);
    all = List.of(process.toHandle());
    try {
      await()
          .atMost(LIMIT)
          .pollInterval(POLL)
          .failFast(() -> !process.isAlive())
          .until(server::isReady);
    } catch (ConditionTimeoutException | TerminalFailureException e) {
      stop();
      throw new IOException("The API server does not answer, see " + log, e);
    }
    all = Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
  }

  /** Sends a signal to etcd only. */
  public void signalEtcd(String signal) throws IOException, InterruptedException {
    Processes.signal(signal, all.get(0).pid());
  }

  /** Kills all processes. The data remains. */
  public void stop() {
    Stream.concat(all.stream().flatMap(ProcessHandle::descendants), all.stream())
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
    all.forEach(one -> one.onExit().join());
    all = List.of();
  }

  @Override
  public void close() {
    stop();
  }
}

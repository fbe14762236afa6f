package io.primacy.election.node.supervise;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Names;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.node.console.ShortLines;
import io.primacy.election.node.run.SupervisorConnection;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Receives the heartbeats of one process: the supervisor's end of a {@link SupervisorConnection}.
 * The socket is in a directory that only this user can enter, and is deleted as soon as the process
 * has connected.
 */
final class HeartbeatServer implements AutoCloseable {

  private static final int MAX_LINE_LENGTH = 64;
  private static final Pattern RUN_ID = Pattern.compile("[0-9a-f]{1,16}");
  private static final Duration FINAL_READ_TIMEOUT = Duration.ofSeconds(1);

  private final Path socket;
  private final ServerSocketChannel server;
  private final HeartbeatMonitor monitor;
  private final Optional<ProgramGuard> guard;
  private final Thread listener = NodeThreads.daemon("lifeline", this::listen);
  private volatile Optional<String> runId = Optional.empty(); // Written by the listener.
  private volatile Optional<String> node = Optional.empty(); // Written by the listener.
  private volatile boolean askedToEnd; // Written by the listener.
  private volatile boolean hasReported; // Written by the listener.

  private HeartbeatServer(
      Path socket,
      ServerSocketChannel server,
      HeartbeatMonitor monitor,
      Optional<ProgramGuard> guard) {
    this.socket = socket;
    this.server = server;
    this.monitor = monitor;
    this.guard = guard;
  }

  /**
   * Starts a server for one process. A background thread passes its heartbeats to the monitor, and
   * its messages about a program to the guard.
   */
  static HeartbeatServer start(HeartbeatMonitor monitor, Optional<ProgramGuard> guard) {
    Path socket = Path.of("");
    try {
      socket = Files.createTempDirectory("primacy-").resolve("lifeline");
      ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      server.bind(UnixDomainSocketAddress.of(socket));
      HeartbeatServer listening = new HeartbeatServer(socket, server, monitor, guard);

      listening.listener.start();
      return listening;
    } catch (IOException e) {
      throw new CommandException(
          ExitCode.SOFTWARE,
          "The socket "
              + socket
              + " for the heartbeats of the node cannot be created: "
              + e.getMessage()
              + ". Choose a writable directory with a short path:"
              + " PRIMACY_SUPERVISOR_OPTS=-Djava.io.tmpdir=DIRECTORY.");
    }
  }

  /** Returns the socket to which the process connects. */
  Path socket() {
    return socket;
  }

  /**
   * Returns the run id that the process sent. Call this only when the process is dead: it waits
   * until all messages are read. Returns empty if there is no session for the supervisor to close:
   * the process opened no elections, has closed the session itself, or has kept trying to.
   */
  Optional<String> awaitRunId() throws InterruptedException {
    // Unblock the listener in case the process never connected. A real connection is accepted
    // first.
    try (SocketChannel wakeUp = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      wakeUp.shutdownOutput();
    } catch (IOException _) {
      // The socket is gone, so the process had connected, and its death unblocks the listener.
    }
    listener.join(FINAL_READ_TIMEOUT.toMillis());
    close();
    return runId;
  }

  /**
   * Returns the name under which the node last ran a program. Call this after {@link #awaitRunId}.
   */
  Optional<String> node() {
    return node;
  }

  /** Returns whether somebody asked the process to end. Call this after {@link #awaitRunId}. */
  boolean wasAskedToEnd() {
    return askedToEnd;
  }

  /** Returns whether the process has sent any message. Call this after {@link #awaitRunId}. */
  boolean hasReported() {
    return hasReported;
  }

  @Override
  public void close() {
    try {
      server.close();
      Files.deleteIfExists(socket);
      Files.deleteIfExists(requireNonNull(socket.getParent(), "in a directory"));
    } catch (IOException _) {
      // The socket is not used again, so a leftover file does no harm.
    }
  }

  private void listen() {
    try (SocketChannel channel = server.accept();
        InputStream in = Channels.newInputStream(channel)) {
      close();
      ShortLines lines = new ShortLines(in);
      for (String line = lines.next(); line != null; line = lines.next()) {
        hasReported = true;
        handleMessage(line, channel);
      }
    } catch (IOException _) {
      // The process ended. The supervisor detects that by its exit status.
    }
  }

  private void handleMessage(String line, SocketChannel channel) throws IOException {
    if (line.startsWith(SupervisorConnection.NODE)) {
      node = Optional.of(line.substring(SupervisorConnection.NODE.length())).filter(Names::isValid);
      return;
    }
    if (line.length() > MAX_LINE_LENGTH) {
      return;
    }
    if (line.equals(SupervisorConnection.BEAT)) {
      monitor.onHeartbeat(System.nanoTime());
    } else if (line.equals(SupervisorConnection.CLOSED)) {
      monitor.onClosed(System.nanoTime());
    } else if (line.equals(SupervisorConnection.ASKED_TO_END)) {
      askedToEnd = true;
    } else if (line.equals(SupervisorConnection.SESSION_SETTLED)) {
      runId = Optional.empty();
    } else if (line.startsWith(SupervisorConnection.RUN)) {
      Optional<String> received = Optional.of(line.substring(SupervisorConnection.RUN.length()));
      runId = runId.or(() -> received.filter(id -> RUN_ID.matcher(id).matches()));
    } else {
      Optional<String> reply = guard.flatMap(programs -> programs.handleMessage(line));
      if (reply.isPresent()) {
        channel.write(ByteBuffer.wrap((reply.get() + "\n").getBytes(StandardCharsets.US_ASCII)));
      }
    }
  }
}

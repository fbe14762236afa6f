package io.primacy.election.node.run;

import io.primacy.election.Elections;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.node.console.ShortLines;
import io.primacy.election.spi.Environment;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Connects a supervised node to its supervisor by a Unix socket. The node sends its run id before
 * it becomes a candidate, and then heartbeats. Each heartbeat passes through the event loop that
 * renews the session, so a node whose loop hangs sends none, whatever its other threads do.
 *
 * <p>The kernel keeps unread messages for the supervisor, even if this process dies. It closes the
 * connection when the supervisor dies.
 */
public final class SupervisorConnection {

  /** The system property that tells a node where its supervisor listens. */
  public static final String PROPERTY = "primacy.lifeline";

  /** The prefix of the message with the run id. */
  public static final String RUN = "run ";

  /** The prefix of the message with the node's name, which the node may have chosen at start-up. */
  public static final String NODE = "node ";

  /** The heartbeat message. */
  public static final String BEAT = "beat";

  /** The message that the elections are closed and the process will end. */
  public static final String CLOSED = "closed";

  /** The message that somebody asked this process to end, so it must not be restarted. */
  public static final String ASKED_TO_END = "asked-to-end";

  /**
   * The message that this process has closed its session, or has already kept trying to, so the
   * supervisor need not try; see {@link NodeEnding}. If this process was the store's only voter,
   * the supervisor would wait for an answer in vain.
   */
  public static final String SESSION_SETTLED = "stayed";

  /**
   * The prefix of the message with the end of the lease: nanoseconds on the monotonic clock, which
   * both processes share (CLOCK_MONOTONIC on Linux), and milliseconds on the wall clock.
   */
  public static final String LEASE = "lease ";

  /**
   * The prefix of a message before {@link #LEASE} with the end of the lease on the uptime of the
   * machine, if it is known. The wall clock is then ignored.
   */
  public static final String LEASE_BY_UPTIME = "lease-by-uptime ";

  /**
   * The prefix of a message before {@link #PROGRAM} with the node's lease and {@code kill-before},
   * in milliseconds. A restarted node may have read other values than its supervisor did.
   */
  public static final String TIMING = "timing ";

  /** The prefix of the message that a program will run, with its process id. */
  public static final String PROGRAM = "program ";

  /**
   * The prefix of the supervisor's only reply, which confirms that it will kill this program before
   * the lease expires.
   */
  public static final String GUARDED = "guarded ";

  private static final int MAX_REPLIES = 16;
  private static final Duration LAST_MESSAGE_TIMEOUT = Duration.ofSeconds(1);

  private final SocketChannel channel;
  private final Elections elections;
  private final Duration heartbeatInterval;
  private final CountDownLatch disconnected = new CountDownLatch(1);
  private volatile boolean runsPrograms; // Written by the thread that starts a program.
  private final BlockingQueue<String> replies = new ArrayBlockingQueue<>(MAX_REPLIES);

  private SupervisorConnection(
      SocketChannel channel, Elections elections, Duration heartbeatInterval) {
    this.channel = channel;
    this.elections = elections;
    this.heartbeatInterval = heartbeatInterval;
  }

  /**
   * Connects this process to its supervisor, if it has one.
   *
   * @param heartbeatInterval the time between two heartbeats
   * @param onSupervisorDeath called once, on its own thread, when the supervisor is dead
   * @return the connection; empty without a living supervisor
   */
  static Optional<SupervisorConnection> connect(
      Elections elections, Duration heartbeatInterval, Runnable onSupervisorDeath) {
    Optional<String> path = Optional.ofNullable(System.getProperty(PROPERTY));
    if (path.isEmpty()) {
      return Optional.empty();
    }
    try {
      SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(path.get()));
      SupervisorConnection connection =
          new SupervisorConnection(channel, elections, heartbeatInterval);
      connection.send(RUN + elections.runId());
      NodeThreads.start("lifeline-beats", connection::sendHeartbeats);
      NodeThreads.start("lifeline-end", () -> connection.readReplies(onSupervisorDeath));
      return Optional.of(connection);
    } catch (IOException _) {
      // The supervisor died after it started this process.
      NodeThreads.start("lifeline-end", onSupervisorDeath);
      return Optional.empty();
    }
  }

  /**
   * Asks the supervisor to kill a program when the lease is almost over. The program must not do
   * anything before this method has returned true.
   *
   * @return whether the supervisor has confirmed within one lease
   */
  public boolean guard(String node, long pid, Duration lease, Duration killBefore)
      throws InterruptedException {
    long deadline = System.nanoTime() + lease.toNanos();
    String timing = TIMING + lease.toMillis() + " " + killBefore.toMillis();
    runsPrograms = true;
    // Use another thread, because the write would block forever if the supervisor is frozen.
    NodeThreads.start("lifeline-program", () -> sendGuardRequest(node, timing, pid));
    while (true) {
      String reply = replies.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (reply == null || reply.equals(GUARDED + pid)) {
        return reply != null;
      }
    }
  }

  private void sendGuardRequest(String node, String timing, long pid) {
    try {
      send(String.join("\n", NODE + node, timing, leaseMessages(), PROGRAM + pid));
    } catch (IOException _) {
      // The reader thread will detect the broken connection.
    }
  }

  /**
   * Tells the supervisor not to restart this process, whatever its exit code. Call this just before
   * exiting.
   */
  void sendAskedToEnd(boolean isSessionSettled) {
    String message = isSessionSettled ? SESSION_SETTLED + "\n" + ASKED_TO_END : ASKED_TO_END;
    try {
      // A frozen supervisor does not read, and must not keep this process from exiting.
      NodeThreads.start("lifeline-last", () -> sendLast(message))
          .join(LAST_MESSAGE_TIMEOUT.toMillis());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Builds the lease messages. The clocks are read before the remaining time, so the reported end
   * is never later than the real one.
   */
  private String leaseMessages() {
    OptionalLong uptime = Environment.system().time().uptimeNanos();
    long nanos = System.nanoTime();
    long wall = System.currentTimeMillis();
    Duration remaining = elections.session().remaining();
    String byUptime =
        uptime.isPresent()
            ? LEASE_BY_UPTIME + (uptime.getAsLong() + remaining.toNanos()) + "\n"
            : "";
    return byUptime + LEASE + (nanos + remaining.toNanos()) + " " + (wall + remaining.toMillis());
  }

  private void sendHeartbeats() {
    try {
      do {
        elections.pulse().toCompletableFuture().get();
        send(runsPrograms ? leaseMessages() + "\n" + BEAT : BEAT);
      } while (!disconnected.await(heartbeatInterval.toNanos(), TimeUnit.NANOSECONDS));
    } catch (ExecutionException closed) {
      sendLast(CLOSED);
    } catch (IOException _) {
      // The reader thread will detect the broken connection.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void sendLast(String message) {
    try {
      send(message);
    } catch (IOException _) {
      // The process ends anyway.
    }
  }

  /** Reads replies until the connection closes, which means that the supervisor is dead. */
  private void readReplies(Runnable onSupervisorDeath) {
    try {
      ByteBuffer next = ByteBuffer.allocate(1);
      StringBuilder line = new StringBuilder();
      while (channel.read(next.clear()) >= 0) {
        char letter = (char) next.get(0);
        if (letter == '\n') {
          replies.offer(line.toString()); // If the queue is full, nobody is waiting for a reply.
          line.setLength(0);
        } else if (line.length() < ShortLines.MAX_LENGTH) {
          line.append(letter);
        }
      }
    } catch (IOException _) {
      // A broken connection also means that the supervisor is dead.
    }
    disconnected.countDown();
    onSupervisorDeath.run();
  }

  private synchronized void send(String line) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.US_ASCII));
    while (bytes.hasRemaining()) {
      channel.write(bytes);
    }
  }
}

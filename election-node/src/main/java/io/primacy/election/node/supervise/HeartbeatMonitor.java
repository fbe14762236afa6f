package io.primacy.election.node.supervise;

import io.primacy.election.node.console.NodeThreads;
import static java.util.Objects.requireNonNull;
import io.primacy.election.node.config.WatchdogConfig;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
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
   * Decides by the time of the last heartbeat whether a process hangs. All times are of the same
   * monotonic clock. Thread-safe.
   *
   * <p>Ignores time during which the supervisor itself was suspended: the process then gets the
   * whole limit again.
   */
  final class HeartbeatMonitor {

    /** The limit for a process that has closed its elections and only has to end. */
    static final Duration LAST_STEPS = Duration.ofSeconds(10);

    private final long stallNanos;
    private final long startNanos;
    private final long longestGap;

    // All guarded by this.
    private long since; // The last heartbeat, or what counts as one.
    private long lookedAt;
    private long limit;

    /** Monitors a process that starts now. */
    HeartbeatMonitor(WatchdogConfig config, long now) {
      this.stallNanos = config.stallLimit().toNanos();
      this.startNanos = config.startLimit().toNanos();
      this.longestGap = stallNanos / 2;
      this.since = now;
      this.lookedAt = now;
      this.limit = startNanos;
    }

    /** The process sent a heartbeat. */
    synchronized void beat(long now) {
      since = now;
      limit = stallNanos;
    }

    /** The process reported that its elections are closed. */
    synchronized void closed(long now) {
      since = now;
      limit = LAST_STEPS.toNanos();
    }

    /** The time since the last heartbeat if it exceeds the limit, otherwise zero. */
    synchronized Duration silentTooLong(long now) {
      if (now - lookedAt > longestGap) {
        since = now;
      }
      lookedAt = now;
      return now - since >= limit ? Duration.ofNanos(now - since) : Duration.ZERO;
    }
  }

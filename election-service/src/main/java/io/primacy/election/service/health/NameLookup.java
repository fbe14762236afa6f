package io.primacy.election.service.health;

import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.JvmProxy;
import io.primacy.election.spi.Registration;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Warms the JVM's DNS cache before a health check runs, so that the lookup does not use up the
 * check's timeout. If the first name server is down, a lookup takes 5 s. A frequent check fails
 * once and then finds the address in the cache, but an infrequent check would time out every time.
 *
 * <p>The check runs whether or not the lookup succeeds. Confined to the event loop.
 */
final class NameLookup {

  /**
   * How long the JVM caches an address by default. A check waits no longer than this, or the first
   * address that was resolved would expire.
   */
  private static final Duration CACHE_TTL = Duration.ofSeconds(30);

  private final Runnable resolve;
  private final Duration maxWait;
  private final EventLoop loop;
  private final Executor executor;

  private boolean isResolving;
  private @Nullable Runnable pendingCheck;
  private Registration timer = () -> {};

  NameLookup(Runnable resolve, Schedule schedule, EventLoop loop, Executor executor) {
    this.resolve = resolve;
    this.maxWait = maxWait(schedule);
    this.loop = loop;
    this.executor = executor;
  }

  /**
   * Returns how long a check waits for its lookup. Returns zero if the schedule leaves no spare
   * time, or if the check runs often enough to become healthy while an address is cached.
   */
  static Duration maxWait(Schedule schedule) {
    Duration spare = schedule.every().minus(schedule.timeout());
    if (spare.isNegative()
        || schedule.every().multipliedBy(schedule.rise() + 1L).compareTo(CACHE_TTL) <= 0) {
      return Duration.ZERO;
    }
    return spare.compareTo(CACHE_TTL) < 0 ? spare : CACHE_TTL;
  }

  /** Resolves the hosts of these URLs, except those that a proxy resolves. */
  static void resolve(List<String> servers) {
    for (String server : servers) {
      try {
        if (JvmProxy.describe(server).isEmpty()) {
          // Not getHost(), which rejects names with an underscore.
          String authority = Objects.toString(URI.create(server).getAuthority(), "");
          var _ = InetAddress.getAllByName(authority.replaceFirst(":\\d+$", ""));
        }
      } catch (UnknownHostException | IllegalArgumentException e) {
        // The check itself will report this failure.
      }
    }
  }

  /**
   * Runs a check once the lookup has finished or timed out, or at once if an earlier lookup is
   * still running.
   */
  void runAfterLookup(Runnable check) {
    if (isResolving) {
      check.run();
      return;
    }
    pendingCheck = check;
    timer = loop.schedule(maxWait, this::runPendingCheck);
    executor.execute(() -> {
      try {
        resolve.run();
      } finally {
        loop.execute(this::onResolved);
      }
    });
    isResolving = true;
  }

  private void onResolved() {
    isResolving = false;
    runPendingCheck();
  }

  private void runPendingCheck() {
    Runnable check = pendingCheck;
    pendingCheck = null;
    timer.close();
    if (check != null) {
      check.run();
    }
  }

  void close() {
    pendingCheck = null;
    timer.close();
    Prober.Threads.close(executor);
  }
}

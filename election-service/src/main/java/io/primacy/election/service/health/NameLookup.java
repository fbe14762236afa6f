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
 * Fills Java's cache of host names before a check, so that the lookup does not use up its timeout.
 * With a dead first name server, a lookup takes 5 s. A frequent check pays that once and then
 * passes from the cache, but a rare one would time out every time.
 *
 * <p>The check runs whatever comes of the lookup. Confined to the loop.
 */
final class NameLookup {

  /** How long Java caches an address by default. A longer wait would outlast the first answer. */
  private static final Duration CACHED = Duration.ofSeconds(30);

  private final Runnable resolve;
  private final Duration limit;
  private final EventLoop loop;
  private final Executor thread;

  private boolean isResolving;
  private @Nullable Runnable waiting;
  private Registration timer = () -> {};

  NameLookup(Runnable resolve, Schedule schedule, EventLoop loop, Executor thread) {
    this.resolve = resolve;
    this.limit = limit(schedule);
    this.loop = loop;
    this.thread = thread;
  }

  /** How long a check waits for its lookup. Zero if it can recover while one answer is cached. */
  static Duration limit(Schedule schedule) {
    Duration spare = schedule.every().minus(schedule.timeout());
    if (spare.isNegative()
        || schedule.every().multipliedBy(schedule.rise() + 1L).compareTo(CACHED) <= 0) {
      return Duration.ZERO;
    }
    return spare.compareTo(CACHED) < 0 ? spare : CACHED;
  }

  /** Resolves the hosts of these URLs, except those that a proxy resolves. */
  static void resolve(List<String> servers) {
    for (String server : servers) {
      try {
        if (JvmProxy.describe(server).isEmpty()) {
          // Not getHost(), which rejects names with an underscore.
          String authority = Objects.toString(URI.create(server).getAuthority(), "");
          var unused = InetAddress.getAllByName(authority.replaceFirst(":\\d+$", ""));
        }
      } catch (UnknownHostException | IllegalArgumentException e) {
        // The check reports that in its own words.
      }
    }
  }

  /** Runs a check after the lookup or the limit, or at once if an earlier lookup still hangs. */
  void before(Runnable check) {
    if (isResolving) {
      check.run();
      return;
    }
    waiting = check;
    timer = loop.schedule(limit, this::release);
    thread.execute(
        () -> {
          try {
            resolve.run();
          } finally {
            loop.execute(this::resolved);
          }
        });
    isResolving = true;
  }

  private void resolved() {
    isResolving = false;
    release();
  }

  private void release() {
    Runnable check = waiting;
    waiting = null;
    timer.close();
    if (check != null) {
      check.run();
    }
  }

  void close() {
    waiting = null;
    timer.close();
    Prober.Threads.close(thread);
  }
}

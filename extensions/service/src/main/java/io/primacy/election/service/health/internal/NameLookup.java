package io.primacy.election.service.health.internal;

import io.primacy.election.internal.stores.JvmProxy;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Warms the JVM's DNS cache before a health check runs, so that the lookup does not use up the
 * check's timeout. If the first name server is down, a lookup takes 5 s. A frequent check fails
 * once and then finds the address in the cache, but an infrequent check would time out every time.
 *
 * <p>The check runs whether or not the lookup succeeds. Confined to the event loop.
 */
public final class NameLookup {

  /**
   * Finds the servers in a URL, including Oracle's forms {@code @db:1521} and {@code (HOST=db)}.
   */
  private static final Pattern JDBC_HOSTS =
      Pattern.compile("(?i)(?://|@|\\(host ?= ?)([\\w.:,-]++)(?!.*@|//)");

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

  public NameLookup(Runnable resolve, Schedule schedule, EventLoop loop, Executor executor) {
    this.resolve = resolve;
    this.maxWait = maxWait(schedule);
    this.loop = loop;
    this.executor = executor;
  }

  /**
   * Returns how long a check waits for its lookup. Returns zero if the schedule leaves no spare
   * time, or if the check runs often enough to become healthy while an address is cached.
   */
  public static Duration maxWait(Schedule schedule) {
    Duration spare = schedule.every().minus(schedule.timeout());
    if (spare.isNegative()
        || schedule.every().multipliedBy(schedule.rise() + 1L).compareTo(CACHE_TTL) <= 0) {
      return Duration.ZERO;
    }
    return spare.compareTo(CACHE_TTL) < 0 ? spare : CACHE_TTL;
  }

  /**
   * Returns the hosts of a JDBC URL, as {@code socket://HOST}. That is the scheme under which the
   * JVM selects a proxy for a TCP connection.
   */
  public static List<String> hostsOf(String url) {
    String beforeOptions = url.split("[;?]", 2)[0];
    if (url.indexOf('@', beforeOptions.length()) >= 0) {
      return List.of(); // What looks like a host could be part of a password.
    }
    return JDBC_HOSTS
        .matcher(beforeOptions)
        .results()
        .flatMap(found -> Stream.of(found.group(1).split(",")))
        .map(server -> "socket://" + server.replaceFirst(":.*", ""))
        .toList();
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
      } catch (UnknownHostException | IllegalArgumentException _) {
        // The check itself will report this failure.
      }
    }
  }

  /**
   * Runs a check once the lookup has finished or timed out, or at once if an earlier lookup is
   * still running.
   */
  public void runAfterLookup(Runnable check) {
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

  public void close() {
    pendingCheck = null;
    timer.close();
    Prober.Threads.close(executor);
  }
}

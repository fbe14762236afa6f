package io.primacy.election.spi.embedded;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Logs the connections and requests that a voter rejects. Per minute, it logs each reason once per
 * address, and limits the number of reasons and addresses, so that a hostile client cannot fill the
 * log. Thread-safe.
 */
public final class RefusalLog {

  private static final Logger LOG = System.getLogger(RefusalLog.class.getName());
  private static final int MAX_ADDRESSES = 100;
  private static final int MAX_REASONS_PER_ADDRESS = 5;
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Map<InetAddress, Set<String>> loggedReasons = new HashMap<>(); // Guarded by this.
  private long windowStartNanos = System.nanoTime(); // Guarded by this.
  private int suppressed; // Guarded by this.

  /**
   * Logs a refusal.
   *
   * @param refusal for example "Refused a connection"
   * @param from the address of the other side
   * @param port the local port
   */
  public void report(String refusal, InetAddress from, int port, String reason) {
    String suppressedNote = "";
    synchronized (this) {
      if (System.nanoTime() - windowStartNanos > WINDOW_NANOS) {
        suppressedNote =
            suppressed == 0 ? "" : " (" + suppressed + " earlier refusals were not logged)";
        windowStartNanos = System.nanoTime();
        suppressed = 0;
        loggedReasons.clear();
      }
      boolean known = loggedReasons.containsKey(from);
      if (!known && loggedReasons.size() == MAX_ADDRESSES) {
        suppressed++;
        return;
      }
      Set<String> reasons = loggedReasons.computeIfAbsent(from, address -> new HashSet<>());
      if (reasons.size() == MAX_REASONS_PER_ADDRESS || !reasons.add(refusal + reason)) {
        suppressed++;
        return;
      }
    }
    LOG.log(
        Level.WARNING,
        refusal
            + " from "
            + from.getHostAddress()
            + " to port "
            + port
            + ": "
            + reason
            + suppressedNote);
  }
}

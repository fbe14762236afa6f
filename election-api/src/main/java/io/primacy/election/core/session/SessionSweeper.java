package io.primacy.election.core.session;

import io.primacy.election.ElectionException;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.SharedSessions;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Closes expired sessions in all namespaces of the store, because a recovery waits for every open
 * session. Confined to the event loop.
 *
 * <p>The nodes share this work. The store lists the open sessions in a circular order, the
 * <em>ring</em>. About once per lease, each node scans the sessions that follow its own, and {@link
 * Sweep} decides which of them have expired.
 */
public final class SessionSweeper {

  private static final Logger LOG = System.getLogger(SessionSweeper.class.getName());

  /**
   * {@link Session} already reports outages of the store, so a failed sweep deserves a warning only
   * if it keeps failing while renewals succeed.
   */
  private static final int FAILURES_BEFORE_WARNING = 6;

  private final Supplier<Optional<SharedSessions>> sharedSessions;
  private final Supplier<Optional<String>> nodeName;
  private final CoreContext context;
  private final Timer timer;
  private Sweep sweep = Sweep.START;
  private boolean isRunning;
  private boolean lastSweepSucceeded;
  private int consecutiveFailures;

  /**
   * @param sharedSessions supplies the sessions of the current store, which changes if the
   *     elections are moved
   * @param nodeName the name of this node while it has a valid session
   */
  public SessionSweeper(
      Supplier<Optional<SharedSessions>> sharedSessions,
      Supplier<Optional<String>> nodeName,
      CoreContext context) {
    this.sharedSessions = sharedSessions;
    this.nodeName = nodeName;
    this.context = context;
    this.timer = context.timer(this::scan);
  }

  /**
   * Starts sweeping, and discards earlier observations: whatever ended this node's last session may
   * also have kept other nodes from renewing.
   */
  public void sessionOpened() {
    sweep = Sweep.START;
    consecutiveFailures = 0;
    if (!isRunning) {
      isRunning = true;
      // The first scan falls midway between two renewals.
      timer.set(context.now() + context.renewNanos() / 2);
    }
  }

  /**
   * Returns whether the last sweep succeeded, so that other nodes can rely on this node for its
   * part of the ring.
   */
  public boolean isWorking() {
    return lastSweepSucceeded;
  }

  private void scan() {
    Optional<SharedSessions> sessions = sharedSessions.get();
    Optional<String> self = nodeName.get();
    if (self.isEmpty()) {
      isRunning = false;
    } else if (sessions.isEmpty()) {
      startOver();
    } else {
      context
          .store()
          .ask(
              "for open sessions",
              unusedBackend -> sessions.get().after(self.get(), sweep.limit()),
              ring -> handleScan(sessions.get(), ring),
              this::handleFailure);
    }
  }

  private void handleScan(SharedSessions sessions, Map<String, StoredRecord> ring) {
    sweep = sweep.withScan(ring, context.safety(), context.timing(), context.now());
    closeNext(sessions, sweep.expired().iterator());
  }

  /** Closes the sessions one at a time, so that a renewal never waits behind hundreds of writes. */
  private void closeNext(SharedSessions sessions, Iterator<Sweep.Watched> expired) {
    if (!expired.hasNext() || nodeName.get().isEmpty()) {
      lastSweepSucceeded = true;
      consecutiveFailures = 0;
      scheduleNextScan();
      return;
    }
    Sweep.Watched next = expired.next();
    context
        .store()
        .ask(
            "to close " + next.path(),
            unusedBackend -> sessions.close(next.path(), next.stored(), next.encodeAsClosed()),
            isClosed -> {
              context.loop().execute(() -> closeNext(sessions, expired));
              if (isClosed) {
                LOG.log(
                    Level.INFO,
                    "Closed the expired session "
                        + next.path()
                        + ", so that a recovery of the store will not wait for it");
              }
            },
            this::handleFailure);
  }

  private void handleFailure(ElectionException failure) {
    startOver();
    LOG.log(
        ++consecutiveFailures == FAILURES_BEFORE_WARNING ? Level.WARNING : Level.DEBUG,
        "Cannot close expired sessions, so a dead node may hold up the next recovery. "
            + failure.getMessage());
  }

  private void startOver() {
    sweep = Sweep.START;
    lastSweepSucceeded = false;
    scheduleNextScan();
  }

  /** Waits a lease plus the safety margin, after which an unchanged session has expired. */
  private void scheduleNextScan() {
    timer.set(context.now() + context.timing().patience(context.timing().lease()).toNanos());
  }
}

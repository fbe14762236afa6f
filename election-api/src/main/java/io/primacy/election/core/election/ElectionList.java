package io.primacy.election.core.election;

import io.primacy.election.ElectionException;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.ElectionNames;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordUpdate;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Adds the elections in which this node is a candidate to the {@link ElectionNames}. Confined to
 * the event loop.
 *
 * <p>It does so as soon as the node has a session, so that the status page also shows the election
 * of a node that dies right after its start. It repeats this every hour, so an operator can delete
 * the records to remove old names.
 */
public final class ElectionList {

  private static final Logger LOG = System.getLogger(ElectionList.class.getName());
  private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);
  private static final Duration UPDATE_INTERVAL = Duration.ofHours(1);

  /**
   * The pause after an update, for each record that it has read. It limits the load from a node
   * that joins thousands of elections one by one.
   */
  private static final Duration PAUSE_PER_RECORD = Duration.ofMillis(100);

  /** An update is pending from its first read until the end of the pause after it. */
  private enum State {
    IDLE,
    PENDING,
    FAILED,
    CLOSED
  }

  private final CoreContext context;
  private final BooleanSupplier hasSession;
  private final Timer pauseTimer;
  private final Timer hourlyTimer;
  private final Set<String> localNames = new HashSet<>();
  private Set<String> unlisted = new TreeSet<>(); // Without the names of a pending update.
  private State state = State.IDLE;
  private boolean problemLogged;

  public ElectionList(CoreContext context, BooleanSupplier hasSession) {
    this.context = context;
    this.hasSession = hasSession;
    this.pauseTimer = context.timer(this::endPause);
    this.hourlyTimer = context.timer(this::listAllAgain);
  }

  public void add(String election) {
    if (localNames.add(election)) {
      unlisted.add(election);
      update();
    }
  }

  /** A new session shows that the store works, so a failed update need not wait any longer. */
  public void sessionOpened() {
    if (state == State.FAILED) {
      pauseTimer.set(Timer.NEVER);
      state = State.IDLE;
    }
    update();
  }

  public void close() {
    state = State.CLOSED;
    pauseTimer.set(Timer.NEVER);
    hourlyTimer.set(Timer.NEVER);
  }

  private void listAllAgain() {
    unlisted.addAll(localNames);
    update();
  }

  private void endPause() {
    state = State.IDLE;
    update();
  }

  private void update() {
    if (state == State.IDLE && !unlisted.isEmpty() && hasSession.getAsBoolean()) {
      state = State.PENDING;
      hourlyTimer.setNoLaterThan(context.now() + UPDATE_INTERVAL.toNanos());
      Set<String> missing = unlisted;
      unlisted = new TreeSet<>();
      addTo(ElectionNames.FIRST, missing, PAUSE_PER_RECORD);
    }
  }

  /** Adds as many names as fit to one record, and continues with the next one. */
  private void addTo(RecordKey key, Set<String> missing, Duration pause) {
    RecordUpdate.start(
        key,
        ElectionNames.FORMAT,
        context,
        stored -> withNames(stored.orElse(Set.of()), missing),
        found -> {
          if (state == State.CLOSED) {
            return;
          }
          Set<String> stored = found.content().orElse(Set.of());
          stored.forEach(missing::remove);
          ElectionNames.next(key, stored)
              .filter(_ -> !missing.isEmpty())
              .ifPresentOrElse(
                  next -> addTo(next, missing, pause.plus(PAUSE_PER_RECORD)),
                  () -> pauseTimer.set(context.now() + pause.toNanos()));
        },
        error -> onFailure(missing, error));
  }

  /** Returns the stored names plus as many others as fit, or empty if none is added. */
  private static Optional<Set<String>> withNames(Set<String> stored, Set<String> wanted) {
    Set<String> names = new TreeSet<>(stored);
    for (Iterator<String> more = wanted.iterator();
        more.hasNext() && names.size() < ElectionNames.PER_RECORD; ) {
      names.add(more.next());
    }
    return names.size() > stored.size() ? Optional.of(names) : Optional.empty();
  }

  private void onFailure(Set<String> missing, ElectionException error) {
    if (state == State.CLOSED) {
      return;
    }
    state = State.FAILED;
    unlisted.addAll(missing);
    pauseTimer.set(context.now() + RETRY_INTERVAL.toNanos());
    if (!problemLogged) {
      problemLogged = true;
      LOG.log(
          Level.WARNING,
          "The status page may not show all elections: "
              + error.getMessage()
              + " Retrying every minute.");
    }
  }
}

package io.primacy.election.core.node;

import static java.util.Objects.requireNonNull;

import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.rules.Peer;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Finds a name for a node without a configured one: {@code payments-1}, {@code payments-2}, and so
 * on. Confined to the event loop.
 *
 * <p>A name is free if its session is closed, or has not been renewed for its lease. The lowest
 * name with a closed session is used, otherwise the lowest one with an expired session. A new name
 * is used only when this process has seen that all lower ones are renewed. So there are never more
 * session records than the peak number of processes.
 *
 * <p>Two processes can find the same name. The write that opens the session decides: it is
 * conditional on the version that was found, so it succeeds for one of them, and the other searches
 * again.
 */
final class NodeNames {

  /** Limits the search if something fills the store with records. */
  private static final int HIGHEST_NUMBER = 9_999;

  private final String application;
  private final CoreContext context;
  private final BiConsumer<String, Peer> found;
  private final Timer timer;
  private final NavigableMap<Integer, Name> names = new TreeMap<>(); // By number.
  private boolean searching;
  private long answeredAt;

  /**
   * Does not access the store yet.
   *
   * @param found receives a free name and the last known state of its session record
   */
  NodeNames(String application, CoreContext context, BiConsumer<String, Peer> found) {
    this.application = application;
    this.context = context;
    this.found = found;
    this.timer = context.timer(() -> read(1));
  }

  boolean isSearching() {
    return searching;
  }

  void search() {
    searching = true;
    read(1);
  }

  void close() {
    searching = false;
    timer.set(Timer.NEVER);
  }

  private void read(int number) {
    RecordKey key = new RecordKey("sessions", application + "-" + number);
    context
        .store()
        .read(
            key,
            true,
            answer -> {
              if (searching && answer != null) {
                answered(number, answer);
              } else if (searching) {
                readAgain();
                context.store().failures().log(Level.WARNING);
              }
            });
  }

  private void answered(int number, Optional<StoredRecord> answer) {
    long now = context.now();
    boolean outage = now - answeredAt > context.outageNanos();
    answeredAt = now;
    if (outage) {
      names.clear(); // The store was down, so unchanged sessions say nothing about their processes.
    }
    if (outage && number > 1) {
      read(1);
      return;
    }
    names.put(number, names.getOrDefault(number, Name.UNSEEN).after(answer, now));
    if (answer.isPresent() && number < HIGHEST_NUMBER) {
      read(number + 1);
      return;
    }
    names.tailMap(number, false).clear();
    lowestFree(now).ifPresentOrElse(this::finish, this::readAgain);
  }

  private void readAgain() {
    timer.set(context.now() + context.retryNanos());
  }

  private void finish(int number) {
    searching = false;
    found.accept(application + "-" + number, requireNonNull(names.get(number)).session());
  }

  /** A closed session is certainly free, so it comes before one that has expired. */
  private Optional<Integer> lowestFree(long now) {
    return lowest(Name::isClosed)
        .or(() -> lowest(name -> name.hasExpired(context, now)))
        .or(() -> lowest(name -> !name.inUse()).filter(number -> isNew(number)));
  }

  private boolean isNew(int number) {
    return requireNonNull(names.get(number)).session().session().isEmpty();
  }

  private Optional<Integer> lowest(Predicate<Name> condition) {
    return names.entrySet().stream()
        .filter(name -> condition.test(name.getValue()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * What this process has observed about one name.
   *
   * @param session its session record
   * @param inUse whether a process has renewed the session since it was first seen, or the record
   *     cannot be read
   */
  private record Name(Peer session, boolean inUse) {

    static final Name UNSEEN = new Name(Peer.UNSEEN, false);

    Name after(Optional<StoredRecord> record, long now) {
      if (record.isEmpty()) {
        return new Name(session.after(0, Optional.empty(), now), false);
      }
      Optional<SessionRecord> content =
          SessionRecord.FORMAT.refusingBlocked().decoder().tryDecode(record.get().value());
      if (content.isEmpty()) {
        return new Name(Peer.UNSEEN, true);
      }
      long version = record.get().version();
      boolean renewed = session.seen() && version != session.version();
      return new Name(
          session.after(version, content, now), content.get().open() && (inUse || renewed));
    }

    boolean isClosed() {
      return session.session().filter(found -> !found.open()).isPresent();
    }

    boolean hasExpired(CoreContext context, long now) {
      return session
          .session()
          .map(found -> context.expiresAt(session.versionSince(), found.leaseMillis()))
          .filter(at -> now - at >= 0)
          .isPresent();
    }
  }
}

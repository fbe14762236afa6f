package io.primacy.election.core.session;

import static java.util.Objects.requireNonNull;

import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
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
 * name with a closed session is used, otherwise the lowest one with an expired session. Otherwise a
 * new name is used, so that a crash does not make the next process wait for a lease. That skips
 * sessions which may be abandoned, because this process has not seen them renewed. If there are
 * more than {@link #MAX_SKIPPED}, the search waits until they are renewed or expire. So even a
 * crash loop leaves at most that many more session records than the peak number of processes.
 *
 * <p>Two processes can find the same name. The write that opens the session decides: it is
 * conditional on the version that was found, so it succeeds for one of them, and the other searches
 * again.
 */
final class NodeNames {

  /** Limits the search if something fills the store with records. */
  private static final int MAX_NUMBER = 9_999;

  private static final int MAX_SKIPPED = 8;

  private final String application;
  private final CoreContext context;
  private final BiConsumer<String, Peer> onNameFound;
  private final Timer timer;
  private final NavigableMap<Integer, Name> names = new TreeMap<>(); // By number.
  private final List<SkippedSession> skipped = new ArrayList<>();
  private boolean searching;
  private long lastAnswerAt;

  /**
   * Creates an idle instance, which does not access the store until {@link #search}.
   *
   * @param onNameFound receives a free name and the last known state of its session record
   */
  NodeNames(String application, CoreContext context, BiConsumer<String, Peer> onNameFound) {
    this.application = application;
    this.context = context;
    this.onNameFound = onNameFound;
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
    stopWatching();
  }

  private void stopWatching() {
    skipped.forEach(SkippedSession::stop);
    skipped.clear();
  }

  private RecordKey key(int number) {
    return new RecordKey(RecordKinds.SESSIONS, application + "-" + number);
  }

  /** Reads the sessions from this number upwards, until a name has no record. */
  private void read(int number) {
    context
        .store()
        .read(
            key(number),
            /* urgent= */ true,
            answer -> {
              // A null answer means that the read has failed.
              if (searching && answer != null) {
                handleRead(number, answer);
              } else if (searching) {
                scheduleRetry();
                context.store().failures().log(Level.WARNING);
              }
            });
  }

  private void handleRead(int number, Optional<StoredRecord> answer) {
    long now = context.now();
    boolean outage = now - lastAnswerAt > context.outageNanos();
    lastAnswerAt = now;
    if (outage) {
      names.clear(); // The store was down, so unchanged sessions say nothing about their processes.
    }
    if (outage && number > 1) {
      read(1);
      return;
    }
    names.put(number, names.getOrDefault(number, Name.UNSEEN).afterRead(answer, now));
    if (answer.isPresent() && number < MAX_NUMBER) {
      read(number + 1);
      return;
    }
    names.tailMap(number, /* inclusive= */ false).clear();
    lowestFree(now).ifPresentOrElse(this::finish, this::scheduleRetry);
  }

  private void scheduleRetry() {
    timer.set(context.now() + context.retryNanos());
  }

  private void finish(int number) {
    searching = false;
    stopWatching();
    names.forEach((other, name) -> {
      if (other != number && name.mayBeAbandoned()) {
        skipped.add(new SkippedSession(key(other), name.session(), context));
      }
    });
    onNameFound.accept(key(number).name(), requireNonNull(names.get(number)).session());
  }

  /**
   * Returns the number of the best free name. A closed session is certainly free, so it is
   * preferred to an expired session.
   */
  private Optional<Integer> lowestFree(long now) {
    return lowest(Name::isClosed)
        .or(() -> lowest(name -> name.hasExpired(context, now)))
        .or(() -> mayUseNewName() ? lowest(Name::isNew) : Optional.empty());
  }

  private boolean mayUseNewName() {
    return names.values().stream().filter(Name::mayBeAbandoned).count() <= MAX_SKIPPED;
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

    static final Name UNSEEN = new Name(Peer.UNSEEN, /* inUse= */ false);

    Name afterRead(Optional<StoredRecord> record, long now) {
      if (record.isEmpty()) {
        return new Name(session.after(0, Optional.empty(), now), /* inUse= */ false);
      }
      Optional<SessionRecord> content =
          SessionRecord.FORMAT.refusingBlocked().decoder().tryDecode(record.get().value());
      if (content.isEmpty()) {
        return new Name(Peer.UNSEEN, /* inUse= */ true);
      }
      long version = record.get().version();
      boolean renewed = session.seen() && version != session.version();
      return new Name(
          session.after(version, content, now), content.get().open() && (inUse || renewed));
    }

    boolean isNew() {
      return !inUse && session.session().isEmpty();
    }

    boolean mayBeAbandoned() {
      return !inUse && session.session().filter(SessionRecord::open).isPresent();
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

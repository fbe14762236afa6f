package io.primacy.election.core.locks;

import io.primacy.election.core.locks.LockHost.OwnSession;
import io.primacy.election.core.locks.LockRequest.Obstacle;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.LockRecord;
import io.primacy.election.core.record.LockRecord.Claim;
import io.primacy.election.core.rules.LockPace;
import io.primacy.election.core.rules.LockRules;
import io.primacy.election.core.rules.LockRules.Claimant;
import io.primacy.election.core.rules.LockRules.Decision;
import io.primacy.election.core.rules.LockRules.Place;
import io.primacy.election.core.rules.LockRules.Wish;
import io.primacy.election.core.rules.Peer.Status;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordClient;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes one bucket in the store agree with the requests of this node, as {@link LockRules} decide.
 * One write is under way at a time, and the next one contains everything that has changed in the
 * meantime. Confined to the event loop.
 */
final class LockBucket implements RecordClient.Listener<LockRecord> {

  /**
   * A request in this bucket.
   *
   * @param answers how often the store had shown the record when the request came
   */
  private record Entry(LockRequest request, Wish wish, long answers) {}

  private record Leaving(long request, Runnable done) {}

  private record Write(LockRecord content, WriteWindow.Slot slot) {}

  private static final Status UNSEEN = new Status.Unseen();

  private final int number;
  private final LockScope scope;
  private final CoreContext context;
  private final LockTurns turns;
  private final RecordClient<LockRecord> record;
  private final LockHost.SessionWatch sessions;
  private final Runnable decision = this::decide;
  private final Timer review;
  private final Timer retry;
  private final Map<LockRequest, Entry> entries = new LinkedHashMap<>();
  private final Set<String> watched = new TreeSet<>();
  private List<Leaving> leaving = new ArrayList<>();
  private LockRecord content = LockRecord.EMPTY;
  private long version; // 0 until the store shows another: the first write is also the first read.
  private long answers;
  private OptionalLong uncertain = OptionalLong.empty(); // Expected by a write without an outcome.
  private @Nullable Write write;
  private int conflicts; // In a row.
  private boolean hasWaited; // Since the last review.
  private boolean isDue;
  private boolean isClosed;

  LockBucket(String set, int number, LockScope scope, LockTurns turns) {
    this.number = number;
    this.scope = scope;
    this.context = scope.context();
    this.turns = turns;
    this.record =
        new RecordClient<>(LockRecord.key(set, number), LockRecord.FORMAT, context, false, this);
    this.sessions = scope.host().newWatch(this::decideSoon);
    this.review = context.timer(this::review);
    this.retry = context.timer(decision);
  }

  RecordKey key() {
    return record.key();
  }

  void add(LockRequest request, Wish wish) {
    entries.put(request, new Entry(request, wish, answers));
    decideSoon();
  }

  /** Calls back later, when the record has no claim of the request and cannot get one. */
  void remove(LockRequest request, Runnable done) {
    leaving.add(new Leaving(entries.remove(request).wish().request(), done));
    decideSoon();
  }

  /** Decides after the tasks that are waiting already, so that their changes share one write. */
  void decideSoon() {
    if (!isDue) {
      isDue = true;
      context.loop().execute(decision);
    }
  }

  void close() {
    isClosed = true;
    record.close();
    review.set(Timer.NEVER);
    retry.set(Timer.NEVER);
    sessions.watch(Set.of());
  }

  // ---- What the store shows

  @Override
  public void recordSeen(long newVersion, Optional<LockRecord> found) {
    answers++;
    version = newVersion;
    content = found.orElse(LockRecord.EMPTY);
    uncertain.ifPresent(this::outcomeUnknown);
  }

  @Override
  public void outcomeUnknown(long expectedVersion) {
    boolean isOpen = scope.safety().mayTakeEffect(expectedVersion, version);
    uncertain = isOpen ? OptionalLong.of(expectedVersion) : OptionalLong.empty();
  }

  @Override
  public void unreadable() {
    answers++;
  }

  // ---- Decisions

  @Override
  public void decide() {
    isDue = false;
    if (write != null && !record.isWriting()) {
      endWrite(write);
    }
    if (!record.isReadable()) {
      endRequestsOfDamagedRecord();
    }
    Optional<OwnSession> session = scope.host().ownSession();
    if (isClosed || session.isEmpty() || !record.isReadable()) {
      confirmLeaving(request -> true); // This node can do nothing more about their claims.
      return;
    }
    Optional<Claimant> me = scope.session().claimant();
    if (!record.isWriting() && uncertain.isEmpty()) {
      Set<Long> stored = storedRequests(session.get().holder());
      confirmLeaving(request -> !stored.contains(request));
    }
    if (me.isPresent() && !isClosed) {
      execute(me.get(), session.get());
    }
  }

  /** A new request first makes it look again, because the record may have been repaired. */
  private void endRequestsOfDamagedRecord() {
    for (Entry entry : List.copyOf(entries.values())) {
      if (entry.answers() < answers) {
        entry.request().bucketIsDamaged(LockMessages.damaged(key()));
      } else {
        record.read();
      }
    }
  }

  private void execute(Claimant me, OwnSession session) {
    Map<Holder, Status> statuses = pursueOtherSessions(me);
    Set<Holder> gone = new HashSet<>(statuses.keySet());
    gone.removeIf(holder -> !scope.safety().isGone(statuses.getOrDefault(holder, UNSEEN)));
    List<Entry> present = List.copyOf(entries.values());
    Decision next =
        new LockRules(scope.safety(), content, version, me, gone)
            .decide(present.stream().map(Entry::wish).toList());
    for (Entry entry : present) {
      Place place = next.places().get(entry.wish().request());
      if (place != null && entry.equals(entries.get(entry.request()))) {
        report(entry, place, statuses, session);
      }
    }
    // If a request has come or gone meanwhile, this decision is outdated and another one is due.
    if (!isDue && !record.isWriting()) {
      writeIfNeeded(next.next());
    }
    if (!me.mayClaim() && !entries.isEmpty()) {
      retry.atLatest(context.now() + context.retryNanos());
    }
    if (!content.claims().isEmpty() || record.isFollowed() || !watched.isEmpty()) {
      review.atLatest(context.now() + context.renewNanos());
    }
  }

  /** The same proof as for a leader: only its session record shows that a holder is gone. */
  private Map<Holder, Status> pursueOtherSessions(Claimant me) {
    Map<Holder, Status> statuses = new LinkedHashMap<>();
    for (Claim claim : content.claims()) {
      if (!claim.holder().equals(me.holder())) {
        statuses.computeIfAbsent(claim.holder(), scope.host()::status);
      }
    }
    statuses.forEach(
        (holder, status) -> {
          if (!scope.safety().isGone(status)) {
            scope.host().pursue(holder, status);
          }
        });
    return statuses;
  }

  private void report(Entry entry, Place place, Map<Holder, Status> statuses, OwnSession session) {
    LockRequest request = entry.request();
    if (place instanceof Place.First first) {
      request.isFirst(number, first.token(), content.lost(), session);
    } else if (request.wasFirstIn(number)) {
      request.claimVanished();
    } else if (place instanceof Place.Behind behind) {
      request.mustWait(waitFor(behind.holders(), statuses));
    } else if (place instanceof Place.BehindOwn) {
      request.mustWait(Obstacle.OTHER_REQUEST);
    } else if (place instanceof Place.NoRoom) {
      waitFor(statuses.keySet(), statuses);
      if (entry.answers() == answers) {
        record.read(); // What this node saw last may be long out of date.
      }
      boolean isCertain = entry.answers() < answers && !statuses.containsValue(UNSEEN);
      request.mustWait(isCertain ? Obstacle.FULL_BUCKET : Obstacle.STORE);
    } else {
      request.isUnwritten();
    }
  }

  /** Watches the record and these sessions. One that may have ended is no obstacle yet. */
  private Obstacle waitFor(Set<Holder> holders, Map<Holder, Status> statuses) {
    hasWaited = true;
    if (!record.isFollowed()) {
      record.follow();
    }
    if (watched.addAll(holders.stream().map(Holder::node).toList())) {
      sessions.watch(watched);
    }
    return holders.stream().map(statuses::get).anyMatch(Status.PossiblyLeading.class::isInstance)
        ? Obstacle.OTHER_REQUEST
        : Obstacle.STORE;
  }

  private Set<Long> storedRequests(Holder me) {
    Set<Long> stored = new HashSet<>();
    if (!leaving.isEmpty()) {
      content.claims().stream()
          .filter(claim -> claim.holder().equals(me))
          .forEach(claim -> stored.add(claim.request()));
    }
    return stored;
  }

  private void confirmLeaving(LongPredicate hasLeft) {
    List<Leaving> all = leaving;
    leaving = new ArrayList<>();
    for (Leaving one : all) {
      if (hasLeft.test(one.request())) {
        one.done().run();
      } else {
        leaving.add(one);
      }
    }
  }

  // ---- Writes

  /**
   * After an unknown outcome, it writes even if nothing has changed, until it sees another version.
   * Otherwise the earlier write could add claims later, which nobody would remove.
   */
  private void writeIfNeeded(LockRecord next) {
    boolean mustCreate = version == 0 && !entries.isEmpty();
    if (next.equals(content) && uncertain.isEmpty() && !mustCreate) {
      conflicts = 0;
      return;
    }
    long ready = record.readyAt();
    long turn = turns.readyAt(number, conflicts);
    ready = turn - ready > 0 ? turn : ready;
    if (ready - context.now() > 0) {
      retry.set(ready);
      return;
    }
    Optional<WriteWindow.Slot> slot =
        scope.window().take(decision, LockPace.weight(next.claims().size()));
    if (slot.isPresent()) {
      write = new Write(next, slot.get());
      record.write(version, next);
    }
  }

  private void endWrite(Write ended) {
    write = null;
    scope.window().give(ended.slot());
    if (uncertain.isEmpty() && !isClosed) {
      conflicts = ended.content().equals(content) ? 0 : conflicts + 1;
      turns.wrote(number, conflicts, context.now() - ended.slot().sentAt());
    }
  }

  /** Finds a deleted record, and the claims of dead nodes on keys that nobody is waiting for. */
  private void review() {
    watched.clear();
    content.claims().forEach(claim -> watched.add(claim.holder().node()));
    sessions.watch(watched);
    if (!hasWaited) {
      record.unfollow();
    }
    hasWaited = false;
    record.read();
  }
}

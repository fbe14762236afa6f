package io.primacy.election.core.election;

import io.primacy.election.ElectionException;
import io.primacy.election.ElectionObserver;
import io.primacy.election.ElectionView;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.SessionView;
import io.primacy.election.core.loop.Serial;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.RecordFormat;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the state of one election to the application. The event loop updates it, and any thread
 * may read it.
 *
 * <p>A view is created when it is first needed and kept until the record changes: most elections
 * are never looked at, and some are looked at often.
 */
public final class Publisher {

  private final String name;
  private final CoreContext context;
  private List<Feed> feeds = List.of(); // Guarded by this; replaced as a whole.
  private @Nullable CompletableFuture<Leadership>
      nextLeadership; // Guarded by this; created on demand.
  private volatile @Nullable Seen seen;
  private volatile @Nullable HeldLeadership leadership;
  private long publishedVersion = -1; // -1 if no view is published. Confined to the event loop.

  Publisher(String name, CoreContext context) {
    this.name = name;
    this.context = context;
  }

  // ---- For all threads

  Optional<ElectionView> view() {
    return Optional.ofNullable(seen).map(Seen::view);
  }

  Optional<Leadership> leadership() {
    return Optional.<Leadership>ofNullable(leadership).filter(Leadership::isHeld);
  }

  /**
   * Blocks until this node leads.
   *
   * @param session supplies the state of this node's session, for the message after a timeout
   */
  Leadership awaitLeadership(Duration timeout, Supplier<SessionView> session)
      throws InterruptedException, TimeoutException {
    long deadline =
        System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout); // The conversion saturates.
    while (true) {
      CompletableFuture<Leadership> awaited = nextLeadership();
      Optional<Leadership> held = leadership();
      if (held.isPresent()) {
        return held.get();
      }
      try {
        Leadership granted =
            awaited.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
        if (granted.isHeld()) {
          return granted;
        }
      } catch (TimeoutException _) {
        throw new TimeoutException(
            "This node does not lead '"
                + name
                + "' after "
                + TimeUnit.MILLISECONDS.convert(timeout)
                + " ms: "
                + explainNotLeading(session.get()));
      } catch (ExecutionException e) {
        throw e.getCause() instanceof ElectionException failure
            ? failure
            : new IllegalStateException("Only neverLeads fails this future", e);
      }
    }
  }

  private String explainNotLeading(SessionView sessionView) {
    if (sessionView.state() == SessionView.State.REFUSED) {
      return sessionView.detail() + ".";
    }
    Optional<ElectionView> current = view();
    if (current.isEmpty()) {
      return "the store has not answered yet.";
    }
    return current
        .flatMap(ElectionView::leader)
        .map(leader -> "node '" + leader.node() + "' is recorded as the leader.")
        .orElse("no node is recorded as the leader.");
  }

  Registration observe(ElectionObserver observer) {
    Feed feed = new Feed(observer, new Serial(context.callbacks()));
    synchronized (this) {
      List<Feed> more = new ArrayList<>(feeds);
      more.add(feed);
      feeds = List.copyOf(more);
      Seen current = seen;
      if (current != null) {
        feed.offer(current);
      }
    }
    return () -> {
      feed.closed = true;
      synchronized (this) {
        feeds = feeds.stream().filter(other -> other != feed).toList();
      }
    };
  }

  /** Fails all threads that wait for a leadership, now and later. */
  void neverLeads(ElectionException cause) {
    nextLeadership().completeExceptionally(cause);
  }

  private synchronized CompletableFuture<Leadership> nextLeadership() {
    if (nextLeadership == null) {
      nextLeadership = new CompletableFuture<>();
    }
    return nextLeadership;
  }

  // ---- For the event loop

  void update(ElectionState state) {
    if (!state.seen() || state.version() == publishedVersion) {
      return;
    }
    publishedVersion = state.version();
    Seen current = new Seen(state.version(), state.record(), context.now());
    // The lock keeps a new observer from receiving an older view after this one.
    synchronized (this) {
      seen = current;
      feeds.forEach(feed -> feed.offer(current));
    }
  }

  /** Discards the view until the record is read again. */
  void discardView() {
    publishedVersion = -1;
    synchronized (this) {
      seen = null;
    }
  }

  void publishLeadership(HeldLeadership granted) {
    leadership = granted;
    CompletableFuture<Leadership> awaited;
    synchronized (this) {
      awaited = nextLeadership;
      nextLeadership = null;
    }
    if (awaited != null) {
      context.callbacks().execute(() -> awaited.complete(granted));
    }
  }

  void clearLeadership() {
    leadership = null;
  }

  /** Converts a record to its public form. */
  public static ElectionView view(
      String name, long version, Optional<ElectionRecord> found, long now) {
    ElectionRecord record = found.orElse(ElectionRecord.EMPTY);
    return new ElectionView(
        name,
        found.isPresent(),
        version,
        record.holder().map(leader -> new ElectionView.Holder(leader.node(), leader.incarnation())),
        record.holder().filter(Holder::confirmed).isPresent(),
        record.epoch() > 0 ? Optional.of(new FencingToken(record.epoch())) : Optional.empty(),
        record.inPrecedence().stream()
            .map(each ->
                new ElectionView.Candidate(
                    each.node(),
                    each.incarnation(),
                    each.priority(),
                    each.eligible(),
                    each.arrival(),
                    each.attributes()))
            .toList(),
        record.directives(),
        record
            .request()
            .map(open ->
                new ElectionView.Request(
                    open.id(),
                    RecordFormat.word(open.kind()),
                    open.target(),
                    open.by().orElseThrow(),
                    open.setAt())),
        record.transitions().stream()
            .filter(transition -> transition.token() > 0)
            .map(transition ->
                new ElectionView.Transition(
                    new FencingToken(transition.token()),
                    transition.node(),
                    transition.from(),
                    transition.cause().word(),
                    transition.cause().by(),
                    transition.cause().gapMillis(),
                    transition.cause().wallMillis()))
            .toList(),
        record.cleared(),
        now);
  }

  /** A record and its view, which is created when it is first needed. */
  private final class Seen {

    private final long version;
    private final Optional<ElectionRecord> record;
    private final long seenAt;
    private @Nullable ElectionView view; // Guarded by this.

    Seen(long version, Optional<ElectionRecord> record, long seenAt) {
      this.version = version;
      this.record = record;
      this.seenAt = seenAt;
    }

    synchronized ElectionView view() {
      if (view == null) {
        view = Publisher.view(name, version, record, seenAt);
      }
      return view;
    }
  }

  /** Delivers the latest view to one observer. A slow observer skips intermediate views. */
  private static final class Feed {

    private final ElectionObserver observer;
    private final Serial serial;
    private final AtomicReference<@Nullable Seen> latest = new AtomicReference<>();
    private volatile boolean closed;

    Feed(ElectionObserver observer, Serial serial) {
      this.observer = observer;
      this.serial = serial;
    }

    void offer(Seen snapshot) {
      if (latest.getAndSet(snapshot) == null) {
        serial.execute(this::deliver);
      }
    }

    private void deliver() {
      Seen snapshot = latest.getAndSet(null);
      if (snapshot != null && !closed) {
        observer.changed(snapshot.view());
      }
    }
  }
}

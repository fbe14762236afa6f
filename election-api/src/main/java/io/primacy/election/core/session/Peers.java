package io.primacy.election.core.session;

import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordClient;
import io.primacy.election.core.store.RecordUpdate;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.WritePurpose;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Watches the sessions of other nodes, each with one watch and one timer for all elections that
 * depend on it. Confined to the event loop, except {@link #view}.
 */
public final class Peers {

  private static final Logger LOG = System.getLogger(Peers.class.getName());

  /**
   * This many elections decide in one task. Between tasks, the session can be renewed, and the
   * first elections can start leading while the others still wait for the store.
   */
  private static final int DECISIONS_PER_TASK = 64;

  private final CoreContext context;
  private final Consumer<SessionRecord> onUnwatched;
  private final Map<String, Watch> watches = new HashMap<>();
  private final Map<String, Peer> snapshots =
      new ConcurrentHashMap<>(); // By node, for other threads.
  private final Set<Decider> pendingDecisions = new LinkedHashSet<>();

  /**
   * @param onUnwatched receives the last session record of each node that is not watched any more
   */
  public Peers(CoreContext context, Consumer<SessionRecord> onUnwatched) {
    this.context = context;
    this.onUnwatched = onUnwatched;
  }

  /** Returns what this process has observed about a node. */
  public Peer peer(String node) {
    Watch watch = watches.get(node);
    return watch == null ? Peer.UNSEEN : watch.peer;
  }

  /**
   * Returns the session of a watched node, with the time of the last renewal on the wall clock of
   * this machine. Any thread may call this.
   */
  public Optional<NodeView> view(String node) {
    Peer peer = snapshots.get(node);
    if (peer == null) {
      return Optional.empty();
    }
    long age = TimeUnit.NANOSECONDS.toMillis(context.now() - peer.versionSince());
    return Optional.of(
        view(node, new RecordUpdate.Found<>(peer.version(), peer.session()))
            .withRenewedAt(OptionalLong.of(context.time().wallMillis() - age)));
  }

  /** Returns how many nodes are watched. A leader watches all other candidates. */
  public int count() {
    return watches.size();
  }

  /** Returns the combined interruptions that the watched nodes have recorded. */
  public Interruptions interruptions() {
    return snapshots.values().stream()
        .flatMap(peer -> peer.session().stream())
        .map(session -> session.interruptions().interruptions())
        .reduce(Interruptions.NONE, Interruptions::and);
  }

  /**
   * Changes the nodes that are watched for an election from {@code before} to {@code wanted}, and
   * returns the new set.
   */
  public Set<String> follow(Decider election, Set<String> before, Set<String> wanted) {
    if (before.equals(wanted)) {
      return before;
    }
    for (String node : wanted) {
      if (!before.contains(node)) {
        watches.computeIfAbsent(node, Watch::new).elections.add(election);
      }
    }
    for (String node : before) {
      Watch watch = watches.get(node);
      if (!wanted.contains(node) && watch != null) {
        watch.elections.remove(election);
        if (watch.elections.isEmpty()) {
          watch.close();
          watches.remove(node);
          snapshots.remove(node);
          watch.peer.session().ifPresent(onUnwatched);
        }
      }
    }
    return Set.copyOf(wanted);
  }

  /**
   * Lets the elections decide again at the given time, unless the node renews its session first.
   */
  public void decideAt(String node, long time) {
    Watch watch = watches.get(node);
    if (watch != null && time != Timer.NEVER) {
      watch.timer.setNoLaterThan(time);
    }
  }

  /** Closes the expired session of a node if it has not changed. One write serves all elections. */
  public void closeSession(String node, Peer.Status.Expired expired) {
    Watch watch = watches.get(node);
    if (watch != null) {
      watch.closeSession(expired);
    }
  }

  /** Follows the session record of one node for the elections that depend on it. */
  private final class Watch implements RecordClient.Listener<SessionRecord> {

    private final RecordClient<SessionRecord> record;
    private final Timer timer = context.timer(this::decideIfDue);
    private final Set<Decider> elections = new LinkedHashSet<>();
    private Peer peer = Peer.UNSEEN;
    private boolean closing;
    private Optional<SessionRecord> sentClose = Optional.empty(); // Until the store shows it.
    private boolean changed;

    Watch(String node) {
      record =
          new RecordClient<>(
              new RecordKey(RecordKinds.SESSIONS, node),
              SessionRecord.FORMAT,
              context,
              /* urgent= */ false,
              this);
      record.follow();
    }

    void close() {
      record.close();
      timer.set(Timer.NEVER);
    }

    void closeSession(Peer.Status.Expired expired) {
      if (closing || !record.isReadable()) {
        return;
      }
      long now = context.now();
      if (now - record.readyAt() < 0) {
        timer.setNoLaterThan(record.readyAt());
        return;
      }
      closing = true;
      sentClose = Optional.of(expired.closed());
      record.write(expired.version(), expired.closed(), WritePurpose.CLOSE_SESSION);
    }

    private void logIfClosed(Optional<SessionRecord> content, long now) {
      if (content.isPresent() && content.equals(sentClose)) {
        sentClose = Optional.empty();
        String text =
            "Closed the expired session of node "
                + record.key().name()
                + ", which had not renewed it for "
                + TimeUnit.NANOSECONDS.toMillis(now - peer.versionSince())
                + " ms";
        // Logs in a separate task, so that a logger that throws cannot abort this update.
        context.loop().execute(() -> LOG.log(Level.INFO, text));
      }
    }

    @Override
    public void recordSeen(long version, Optional<SessionRecord> content) {
      long now = context.now();
      // A node that was silent for a whole lease counts as dead, so its next renewal is a real
      // change.
      boolean wasAlive =
          peer.session().filter(found -> peer.isAlive(found.incarnation(), now)).isPresent();
      logIfClosed(content, now);
      peer = peer.after(version, content, now);
      snapshots.put(record.key().name(), peer);
      // A routine renewal of a live node changes no decision, so it wakes no election.
      boolean plainRenewal = peer.renewals() > 1 && wasAlive;
      changed |= !plainRenewal;
    }

    @Override
    public void outcomeUnknown(long expectedVersion) {
      record.read();
    }

    @Override
    public void unreadable() {
      peer = peer.withDamage();
    }

    /** After an attempt to close the session, the elections decide again whatever its outcome. */
    @Override
    public void decide() {
      boolean closeFinished = closing && !record.isWriting();
      closing &= !closeFinished;
      if (changed || closeFinished) {
        decideAll();
      }
    }

    /** If the node has renewed its session since the timer was set, the decision is postponed. */
    private void decideIfDue() {
      Optional<SessionRecord> open = peer.session().filter(SessionRecord::open);
      if (open.isPresent()) {
        long due = context.expiresAt(peer.versionSince(), open.get().leaseMillis());
        if (context.now() - due < 0) {
          timer.set(due);
          return;
        }
      }
      decideAll();
    }

    private void decideAll() {
      changed = false;
      decideSoon(elections);
    }
  }

  /**
   * Queues the elections for a decision. All watches share one queue, so an election decides only a
   * few times even if hundreds of nodes change at once.
   */
  private void decideSoon(Set<Decider> elections) {
    boolean batchScheduled = !pendingDecisions.isEmpty();
    pendingDecisions.addAll(elections);
    if (!batchScheduled) {
      decideNext();
    }
  }

  private void decideNext() {
    List<Decider> next = pendingDecisions.stream().limit(DECISIONS_PER_TASK).toList();
    next.forEach(pendingDecisions::remove);
    if (!pendingDecisions.isEmpty()) {
      context.loop().execute(this::decideNext);
    }
    Decider.decideAll(next);
  }

  /** Converts a session record to the view that operators see. */
  public static NodeView view(String name, RecordUpdate.Found<SessionRecord> found) {
    SessionRecord session = found.content().orElseGet(() -> SessionRecord.fresh(0));
    return new NodeView(
        name,
        found.content().isPresent(),
        found.version(),
        session.incarnation(),
        session.open(),
        Duration.ofMillis(session.leaseMillis()),
        session.writtenAt(),
        session.application(),
        session.process(),
        session.refusedWrites(),
        session.interruptions().interruptions());
  }
}

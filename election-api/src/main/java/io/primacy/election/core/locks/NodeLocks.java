package io.primacy.election.core.locks;

import io.primacy.election.ElectionException;
import io.primacy.election.LockUsage;
import io.primacy.election.Locks;
import io.primacy.election.core.election.NodeScope;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.spi.Registration;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** All sets of locks of one node. Confined to the event loop, except where it says otherwise. */
public final class NodeLocks implements NodeScope.Part {

  private static final Logger LOG = System.getLogger(NodeLocks.class.getName());

  /**
   * Each set keeps 65 records (64 buckets of keys and a {@link TurnRecord}) in the store forever,
   * so names must not be made from data.
   */
  static final int MAX_SETS = 100;

  private final LockScope scope;
  private final Map<String, LockSet> sets = new TreeMap<>(); // Guarded by itself.
  private final List<Consumer<LockUsage>> observers = new ArrayList<>(); // Guarded by sets.
  private boolean areOverdue;

  /** Does not access the store before the first request. */
  public NodeLocks(Supplier<String> namespace, NodeScope node, CoreContext context) {
    LockHost host = new LockHost(node);
    WriteWindow window = new WriteWindow(host, context);
    LockSession session =
        new LockSession(
            namespace,
            host,
            context,
            window,
            this::decideSoon,
            () -> forEachSet(LockSet::restartWaiting));
    this.scope =
        new LockScope(
            node,
            host,
            context,
            session,
            window,
            new AtomicInteger(),
            () -> node.onElectionSettled(this));
  }

  /** Returns the set with this name, creating it on first use. Thread-safe. */
  public Locks named(String name) {
    LockLimits.requireValidName(name);
    LockSet created;
    List<Consumer<LockUsage>> interested;
    synchronized (sets) {
      LockSet known = sets.get(name);
      if (known != null) {
        return known;
      }
      if (sets.size() >= MAX_SETS) {
        throw new IllegalStateException(
            ("Cannot use the set of locks '%s': this node already uses %d sets, which is the limit."
                    + " Use a few fixed names, and put what varies into the keys.")
                .formatted(name, MAX_SETS));
      }
      created = new LockSet(name, scope);
      sets.put(name, created);
      interested = List.copyOf(observers);
    }
    interested.forEach(observer -> notifyObserver(created, observer));
    return created;
  }

  /** Passes each existing and future set to the observer once. Thread-safe. */
  public Registration observe(Consumer<LockUsage> observer) {
    List<LockSet> present;
    synchronized (sets) {
      observers.add(observer);
      present = allSets();
    }
    present.forEach(set -> notifyObserver(set, observer));
    return () -> {
      synchronized (sets) {
        observers.remove(observer);
      }
    };
  }

  /** Calls an observer, and only logs its failure, so that monitoring cannot break locking. */
  private static void notifyObserver(LockSet set, Consumer<LockUsage> observer) {
    try {
      observer.accept(set.statistics());
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "An observer of locks failed: set=" + set.name(), e);
    }
  }

  /** Makes every bucket re-evaluate its requests, for example because a session has opened. */
  public void decideSoon() {
    forEachSet(LockSet::decideSoon);
  }

  /** Ends the held locks and restarts the waiting requests. */
  public void sessionLost() {
    scope.session().reset();
    forEachSet(LockSet::sessionLost);
  }

  /** Fails the waiting requests. Holders can finish their work until {@link #endHeldLocks}. */
  public void beginClosing(ElectionException failure) {
    forEachSet(set -> set.failWaiting(failure));
  }

  /**
   * Tells the holders that their time is up. The keys stay claimed until they are released, because
   * the work under them may still be running.
   */
  public void endHeldLocks() {
    if (scope.safety().keepsSessionForHeldLocks()) {
      areOverdue = true;
      forEachSet(LockSet::endHeldLocks);
    }
  }

  @Override
  public Optional<String> overdueWork() {
    return areOverdue
        ? allSets().stream()
            .flatMap(set -> set.describeHeldLocks().stream())
            .reduce((first, second) -> first + ", " + second)
        : Optional.empty();
  }

  /** Returns true if no lock is held or requested, and the store has confirmed all releases. */
  @Override
  public boolean isIdle() {
    return allSets().stream().allMatch(LockSet::isIdle);
  }

  /** Returns whether the application has yet to release a lock. */
  public boolean holdsKeys() {
    return allSets().stream().anyMatch(LockSet::holdsKeys);
  }

  /** Returns whether the application may still be working under a lock, even a lost one. */
  public boolean areInUse() {
    return scope.uses().get() > 0;
  }

  /**
   * Returns false. An adaptive lease is shortened while the node leads, but not while it only holds
   * locks.
   */
  @Override
  public boolean leads() {
    return false;
  }

  /**
   * Stops using the store, before the session is closed. Claims whose removal is not confirmed stay
   * in the store, so the next holders treat these locks as lost rather than released.
   */
  public void close() {
    if (scope.safety().keepsSessionForHeldLocks()) {
      forEachSet(LockSet::close);
    }
  }

  private void forEachSet(Consumer<LockSet> action) {
    allSets().forEach(action);
  }

  private List<LockSet> allSets() {
    synchronized (sets) {
      return List.copyOf(sets.values());
    }
  }
}

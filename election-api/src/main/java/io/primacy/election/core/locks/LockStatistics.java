package io.primacy.election.core.locks;

import io.primacy.election.LockUsage;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Tracks the waiting and granted requests of one set of locks, for monitoring. The event loop
 * updates the statistics, and any thread can read them.
 */
final class LockStatistics implements LockUsage {

  private final String set;
  private final LongSupplier clock;

  // The nanoTime at which each request began to wait or hold, oldest first. Guarded by this.
  private final Map<Object, Long> waiting = new LinkedHashMap<>();
  private final Map<Object, Long> holding = new LinkedHashMap<>();

  LockStatistics(String set, LongSupplier clock) {
    this.set = set;
    this.clock = clock;
  }

  synchronized void onStarted(Object request) {
    waiting.put(request, clock.getAsLong());
  }

  synchronized void onGranted(Object request) {
    waiting.remove(request);
    holding.put(request, clock.getAsLong());
  }

  synchronized void onEnded(Object request) {
    waiting.remove(request);
    holding.remove(request);
  }

  @Override
  public String set() {
    return set;
  }

  @Override
  public synchronized int holders() {
    return holding.size();
  }

  @Override
  public synchronized int waiters() {
    return waiting.size();
  }

  @Override
  public synchronized Duration oldestHolder() {
    return ageOfOldest(holding);
  }

  @Override
  public synchronized Duration oldestWaiter() {
    return ageOfOldest(waiting);
  }

  private Duration ageOfOldest(Map<Object, Long> startTimes) {
    return startTimes.isEmpty()
        ? Duration.ZERO
        : Duration.ofNanos(clock.getAsLong() - startTimes.values().iterator().next());
  }
}

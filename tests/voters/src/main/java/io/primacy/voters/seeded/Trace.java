package io.primacy.voters.seeded;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** What happened in an episode, and what should not have. Thread-safe. */
final class Trace {

  private static final int MAX_LINES = 2000;

  private final long begun = System.nanoTime();
  private final Deque<String> lines = new ArrayDeque<>();
  private @Nullable String violation;

  synchronized void add(String event) {
    if (lines.size() == MAX_LINES) {
      lines.removeFirst();
    }
    lines.add("%6d ms  %s".formatted((System.nanoTime() - begun) / 1_000_000, event));
  }

  /** Keeps the first violation for the test's thread, because a voter would swallow an error. */
  synchronized void violated(String how) {
    if (violation == null) {
      violation = how;
      add("VIOLATION: " + how);
    }
  }

  synchronized void requireNoViolation() {
    if (violation != null) {
      throw new AssertionError(violation);
    }
  }

  @Override
  public synchronized String toString() {
    return String.join("\n", lines);
  }
}

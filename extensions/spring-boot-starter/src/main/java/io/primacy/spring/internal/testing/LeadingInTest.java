package io.primacy.spring.internal.testing;

import io.primacy.election.Contender;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a test wait until the leader's work has started or stopped. Works without {@code
 * primacy-tck}.
 */
public final class LeadingInTest implements NodeExtension {

  private static final Logger LOG = System.getLogger("io.primacy.spring.LeadingInTest");

  public static final Duration TIMEOUT = Duration.ofSeconds(20);

  /* All guarded by this. */
  private final Set<String> leading = new HashSet<>();
  private @Nullable NodeStatus node; // Never set if this instance is not a candidate.
  private boolean gaveUp;

  @Override
  public synchronized void open(NodeStatus opened) {
    node = opened;
  }

  @Override
  public Contender wrap(String election, Contender contender) {
    return new Contender() {
      @Override
      public void granted(Leadership leadership) throws Exception {
        contender.granted(leadership);
        markLeading(election);
      }

      @Override
      public void revoked(Leadership leadership, EndReason reason) throws Exception {
        try {
          contender.revoked(leadership, reason);
        } finally {
          markNotLeading(election);
        }
      }
    };
  }

  private synchronized void markLeading(String election) {
    leading.add(election);
    notifyAll();
  }

  private synchronized void markNotLeading(String election) {
    leading.remove(election);
    notifyAll();
  }

  /** Waits until this instance leads all its elections. Returns false on timeout. */
  public synchronized boolean awaitAll() {
    return await(() -> leading.containsAll(node == null ? List.of() : node.names()));
  }

  /** Waits until this instance leads no election. Returns false on timeout. */
  public synchronized boolean awaitNone() {
    return await(leading::isEmpty);
  }

  /**
   * Like {@link #awaitAll}, but only warns on timeout, because a test that does not need the
   * leadership must still pass. After one timeout, later calls do not wait.
   */
  public synchronized void awaitAllOrWarn() {
    if (!gaveUp && !awaitAll()) {
      gaveUp = true;
      LOG.log(
          Level.WARNING,
          "The test begins without the leadership, so methods with @LeaderOnly do not run: this"
              + " instance did not lead within {0} s. Check its database and its health checks, or"
              + " add @PrimacyTest to the test class.",
          TIMEOUT.toSeconds());
    }
  }

  private synchronized boolean await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      long millis = (deadline - System.nanoTime()) / 1_000_000;
      if (millis <= 0) {
        return false;
      }
      try {
        wait(millis);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("The test was interrupted.", e);
      }
    }
    return true;
  }
}

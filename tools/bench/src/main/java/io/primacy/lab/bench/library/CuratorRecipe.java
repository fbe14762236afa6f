package io.primacy.lab.bench.library;

import io.primacy.lab.cluster.Threads;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.StandardLockInternalsDriver;

/**
 * One of Curator's recipes that block a thread. Each election has a thread of its own, so all of
 * them proceed at the same time.
 */
record CuratorRecipe(String name) implements ElectionLibrary {

  static final CuratorRecipe SELECTOR = new CuratorRecipe("LeaderSelector");
  static final CuratorRecipe MUTEX = new CuratorRecipe("InterProcessMutex");

  private static final System.Logger LOG = System.getLogger(CuratorRecipe.class.getName());
  private static final Duration LIMIT = Duration.ofMinutes(5); // Thousands may be ahead in line.
  private static final Duration POLLING = Duration.ofMillis(1);

  @Override
  @SuppressWarnings("try") // close() may be interrupted
  public Client connect(String service, String node, Duration session) throws Exception {
    CuratorFramework curator = CuratorLibrary.open(service, session);
    List<Blocking> candidates = new ArrayList<>();
    return new Client() {
      @Override
      public Candidate campaign(String election, LeaderTask task) {
        Blocking candidate =
            CuratorRecipe.this.equals(MUTEX)
                ? new Mutex(curator, "/mutex/" + election, task)
                : new Selector(curator, "/selector/" + election, node, task);
        candidates.add(candidate);
        return candidate;
      }

      // Waits for the threads, which would otherwise disturb the next measurement.
      @Override
      public void close() throws Exception {
        try {
          candidates.forEach(Blocking::interrupt);
          for (Blocking candidate : candidates) {
            candidate.awaitEnd();
          }
        } finally {
          curator.close();
        }
      }
    };
  }

  /** A candidate whose thread waits for the leadership, and holds it until it is interrupted. */
  private abstract static class Blocking implements Candidate {

    private final LeaderTask task;
    private volatile boolean leads;

    Blocking(LeaderTask task) {
      this.task = task;
    }

    /** Makes the thread give up the leadership, or stop waiting for it. */
    abstract void interrupt();

    abstract void awaitEnd() throws InterruptedException;

    final void leadUntilInterrupted() throws InterruptedException {
      leads = true;
      task.start();
      try {
        Thread.currentThread().join();
      } finally {
        leads = false;
        task.stop();
      }
    }

    @Override
    public final boolean isLeader() {
      return leads;
    }

    @Override
    public final void leave() throws InterruptedException {
      interrupt();
      awaitEnd();
    }
  }

  private static final class Selector extends Blocking {

    // The same executor that a LeaderSelector creates by default, but this one can be awaited.
    private final ExecutorService thread =
        Executors.newSingleThreadExecutor(Threads.named("leader-selector"));
    private final LeaderSelector selector;

    Selector(CuratorFramework curator, String path, String node, LeaderTask task) {
      super(task);
      selector =
          new LeaderSelector(
              curator,
              path,
              thread,
              new LeaderSelectorListenerAdapter() {
                @Override
                public void takeLeadership(CuratorFramework client) {
                  try {
                    leadUntilInterrupted();
                  } catch (InterruptedException _) {
                    // Returning is how a listener gives up the leadership.
                  }
                }
              });
      selector.setId(node);
      selector.start();
    }

    @Override
    public void awaitRecorded() throws Exception {
      long deadline = System.nanoTime() + LIMIT.toNanos();
      while (!isLeader() && !isListed()) { // There is no notification.
        if (System.nanoTime() - deadline > 0) {
          throw new TimeoutException(
              "ZooKeeper has not recorded candidate " + selector.getId() + " within " + LIMIT);
        }
        Thread.sleep(POLLING);
      }
    }

    private boolean isListed() throws Exception {
      return selector.getParticipants().stream()
          .anyMatch(participant -> participant.getId().equals(selector.getId()));
    }

    @Override
    synchronized void interrupt() {
      if (!thread.isShutdown()) { // A selector can be closed only once.
        selector.close();
        thread.shutdown();
      }
    }

    @Override
    void awaitEnd() throws InterruptedException {
      if (!thread.awaitTermination(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("A LeaderSelector has not ended within " + LIMIT);
      }
    }
  }

  private static final class Mutex extends Blocking {

    private final CompletableFuture<String> recorded = new CompletableFuture<>();
    private final Thread thread;

    Mutex(CuratorFramework curator, String path, LeaderTask task) {
      super(task);
      InterProcessMutex mutex =
          new InterProcessMutex(
              curator,
              path,
              new StandardLockInternalsDriver() {
                @Override
                public String createsTheLock(CuratorFramework client, String prefix, byte[] data)
                    throws Exception {
                  String created = super.createsTheLock(client, prefix, data);
                  recorded.complete(created);
                  return created;
                }
              });
      thread = Threads.create("holds-mutex", () -> hold(mutex, path));
      thread.start();
    }

    private void hold(InterProcessMutex mutex, String path) {
      try {
        mutex.acquire();
        try {
          leadUntilInterrupted();
        } finally {
          mutex.release();
        }
      } catch (InterruptedException _) {
        // The candidate has left.
      } catch (Exception e) {
        recorded.completeExceptionally(e);
        LOG.log(Level.WARNING, "The mutex " + path + " failed", e);
      }
    }

    @Override
    public void awaitRecorded() throws Exception {
      recorded.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    void interrupt() {
      thread.interrupt();
    }

    @Override
    void awaitEnd() throws InterruptedException {
      thread.join(LIMIT.toMillis());
    }
  }
}

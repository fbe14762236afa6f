package io.primacy.lab.bench.library;

import io.primacy.lab.bench.library.ElectionLibrary.Candidate;
import io.primacy.lab.bench.library.ElectionLibrary.Client;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Curator's LeaderLatch. */
record CuratorLibrary() implements ElectionLibrary {

  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final long POLLING_NANOS = 200_000;

  @Override
  public String name() {
    return "LeaderLatch";
  }

  /** Returns a client that is connected. */
  static CuratorFramework open(String service, Duration session) throws InterruptedException {
    CuratorFramework curator =
        CuratorFrameworkFactory.builder()
            .connectString(service)
            .sessionTimeoutMs((int) session.toMillis())
            .connectionTimeoutMs((int) session.toMillis())
            .retryPolicy(new ExponentialBackoffRetry(100, 3))
            .build();
    curator.start();
    if (!curator.blockUntilConnected((int) LIMIT.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException("No ZooKeeper at " + service + " within " + LIMIT);
    }
    return curator;
  }

  @Override
  public Client connect(String service, String node, Duration session) throws Exception {
    CuratorFramework curator = open(service, session);
    return new Client() {
      @Override
      public Candidate campaign(String election, LeaderTask task) throws Exception {
        return new Latch(curator, node, election, task);
      }

      @Override
      public void close() {
        curator.close();
      }
    };
  }

  private static final class Latch implements Candidate {

    private final LeaderLatch latch;
    private final LeaderTask task;

    Latch(CuratorFramework curator, String node, String election, LeaderTask task)
        throws Exception {
      this.task = task;
      latch = new LeaderLatch(curator, "/latch/" + election, node);
      latch.addListener(
          new LeaderLatchListener() {
            @Override
            public void isLeader() {
              task.start();
            }

            @Override
            public void notLeader() {
              task.stop();
            }
          });
      latch.start();
    }

    @Override
    public void awaitRecorded() throws Exception {
      long deadline = System.nanoTime() + LIMIT.toNanos();
      while (latch.getOurPath() == null) { // There is no notification.
        if (System.nanoTime() > deadline) {
          throw new TimeoutException(
              "ZooKeeper has not recorded candidate " + latch.getId() + " within " + LIMIT);
        }
        LockSupport.parkNanos(POLLING_NANOS); // Thread.sleep would add 1 ms to the measurement.
      }
    }

    @Override
    public boolean isLeader() {
      return latch.hasLeadership();
    }

    /** By default a closed latch does not call its listener, so the task is stopped here. */
    @Override
    public void leave() throws Exception {
      if (latch.hasLeadership()) {
        task.stop();
      }
      latch.close();
    }
  }
}

package io.primacy.lab.bench;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.ExponentialBackoffRetry;

/**
 * The programs of {@link CachedStart}. Each takes ZooKeeper's address and a new namespace, leads,
 * prints its processor time, and exits. They use no other class of the benchmarks, which would
 * count as part of their start.
 */
final class FirstLeadership {

  static final Duration SESSION = Duration.ofSeconds(10);
  static final String PREFIX = "processor time: ";

  private static final int LIMIT_SECONDS = 60;

  private FirstLeadership() {}

  static final class WithPrimacy implements Contender {

    private final CountDownLatch leads = new CountDownLatch(1);

    static void main(String[] arguments) throws InterruptedException {
      ElectionsConfig config =
          ElectionsConfig.builder()
              .node("n1")
              .namespace(arguments[1])
              .lease(SESSION)
              .provider("zookeeper")
              .set("primacy.election.zookeeper.connect", arguments[0])
              .build();
      WithPrimacy contender = new WithPrimacy();
      try (Elections elections = Elections.open(config)) {
        var _ = elections.election("ledger").campaign(Candidacy.plain(), contender);
        report(contender.leads.await(LIMIT_SECONDS, TimeUnit.SECONDS));
      }
    }

    @Override
    public void granted(Leadership leadership) {
      leads.countDown();
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {}
  }

  static final class WithLatch {

    private WithLatch() {}

    static void main(String[] arguments) throws Exception {
      int session = (int) SESSION.toMillis();
      try (CuratorFramework curator =
          CuratorFrameworkFactory.newClient(
              arguments[0], session, session, new ExponentialBackoffRetry(100, 3))) {
        curator.start();
        try (LeaderLatch latch = new LeaderLatch(curator, "/latch/" + arguments[1] + "/ledger")) {
          latch.start();
          report(latch.await(LIMIT_SECONDS, TimeUnit.SECONDS));
        }
      }
    }
  }

  private static void report(boolean leads) {
    if (!leads) {
      throw new IllegalStateException("Not the leader after " + LIMIT_SECONDS + " s");
    }
    Duration used = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    System.out.println(PREFIX + used.toMillis());
  }
}

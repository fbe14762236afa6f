package io.primacy.lab.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Timing;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes can be prepared so that their adaptive lease becomes short within seconds. */
class AdaptiveLeaseTest {

  private static final Duration SHORTEST = Duration.ofMillis(500);
  private static final Duration LONGEST = Duration.ofSeconds(5);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir Path directory;

  @Test
  void aCalmWeekReplacesWhatTheSessionRecordRemembers() {
    String before = "primacy/1\nsession run=a interruptions=900:5:800:6:7 state=closed\nnext x=1\n";
    String after =
        "primacy/1\nsession run=a state=closed interruptions=0:604800000:0:0:0\nnext x=1\n";

    assertEquals(after, new String(AdaptiveLease.CalmWeek.calm(before.getBytes(UTF_8)), UTF_8));
    assertEquals(after, new String(AdaptiveLease.CalmWeek.calm(after.getBytes(UTF_8)), UTF_8));
  }

  @Test
  @Tag("service")
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void theLeaseOfALeaderBecomesShortAfterACalmWeek() throws Exception {
    ClusterStore store = new ZooKeeperStore(1);
    try (Cluster cluster = Cluster.in(directory)) {
      Timing timing = Timing.ofLease(LONGEST);
      store.start(cluster, timing, LIMIT);
      ClusterProcess node = LedgerNode.process(cluster, store, "n1", timing, "");
      AdaptiveLease.configure(cluster.configFile("n1"), SHORTEST);
      node.start();
      Timeline timeline = cluster.timeline();
      timeline.await(0, "n1 leads", LIMIT, events -> leases(events).findAny().isPresent());
      node.terminate(LIMIT);
      assertTrue(leases(timeline.events()).allMatch(lease -> lease == LONGEST.toMillis()));

      AdaptiveLease.pretendCalmWeek(Operator.start(cluster), node, LIMIT);
      node.start();

      // How short it becomes depends on how busy this machine is. Without the calm week, it stays.
      timeline.await(
          timeline.size(),
          "the lease is shorter than the longest",
          LIMIT,
          events -> leases(events).anyMatch(lease -> lease < LONGEST.toMillis()));
    }
  }

  private static LongStream leases(List<Timeline.Event> events) {
    return Timeline.only(events, Timeline.NodeEvent.class)
        .filter(event -> event.name().equals("appended"))
        .mapToLong(event -> event.details().path("leaseMillis").asLong());
  }
}

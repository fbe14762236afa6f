package io.primacy.election.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.node.metrics.NodeMetrics;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The work of monitoring grows no faster than the number of elections. */
@Tag("slow")
class ManyElectionsTest {

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  /*
   * Twenty times the elections would take 400 times as long if the time grew with their square.
   * The limit leaves room for sorting and for the processor's caches.
   */
  @Test
  void twentyTimesTheElectionsTakeAboutTwentyTimesTheProcessorTime() {
    Map<String, Long> large = nanosWith(4_000); // Comes first, to warm up the code.
    Map<String, Long> small = nanosWith(200);
    assertThat(large)
        .allSatisfy((work, nanos) -> assertThat(nanos / small.get(work)).as(work).isLessThan(100));
  }

  private static Map<String, Long> nanosWith(int elections) {
    VirtualTime time = VirtualTime.seeded(7);
    NodeMetrics metrics = new NodeMetrics();
    ElectionService.Builder builder =
        ElectionService.builder(SimulatedStore.in(time).elections("n1")).environment(time);
    for (int i = 0; i < elections; i++) {
      builder.candidate("tenant-" + (10_000 + i), Candidacy.plain());
    }
    NodeStatus node = builder.extension(metrics).build().status();
    Map<String, Endpoint> endpoints = new NodeEndpoints.Endpoints(node, metrics).all();
    Endpoint.Request all = new Endpoint.Request(Optional.empty(), "");

    Map<String, Long> nanos = new LinkedHashMap<>();
    nanos.put("all statuses", leastNanos(10, node::all));
    nanos.put("/ready", leastNanos(10, () -> endpoints.get("ready").respond(all)));
    nanos.put("/status", leastNanos(3, () -> endpoints.get("status").respond(all)));
    nanos.put("/metrics", leastNanos(2, () -> endpoints.get("metrics").respond(all)));
    nanos.put("closing the metrics", leastNanos(1, metrics::close));
    return nanos;
  }

  private static long leastNanos(int runs, Runnable work) {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < runs; i++) {
      long began = THREADS.getCurrentThreadCpuTime();
      work.run();
      least = Math.min(least, THREADS.getCurrentThreadCpuTime() - began);
    }
    return least;
  }
}

package io.primacy.lab.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Timing;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.Operator;
import io.primacy.lab.cluster.Timeline;
import io.primacy.lab.cluster.ZooKeeperStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The status page of real nodes, in Chromium. Needs the commands chromium and chromedriver. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("soak")
class StatusPageBrowserTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(3));
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String REASON = "<img src=x onerror=alert(1)>";
  private static final Path SCREENSHOTS = Path.of("target", "status-page");

  @TempDir Path directory;

  @Test
  void thePageShowsTheNewLeaderAfterTheOldOneIsKilled() throws Exception {
    ClusterStore store = new ZooKeeperStore(1);
    try (Cluster cluster = Cluster.in(directory);
        Browser browser = new Browser()) {
      store.start(cluster, TIMING, LIMIT);
      Map<String, ClusterProcess> nodes = new HashMap<>();
      Map<String, Integer> ports = new HashMap<>();
      for (String name : List.of("n1", "n2")) {
        nodes.put(name, LedgerNode.process(cluster, store, name, TIMING, ""));
        ports.put(name, FreePorts.one());
        String port = "primacy.http.port = " + ports.get(name) + "\n";
        Files.writeString(cluster.configFile(name), port, StandardOpenOption.APPEND);
        nodes.get(name).start();
        cluster
            .timeline()
            .await(
                0, name + " is a candidate", LIMIT, events -> Timeline.isCandidate(events, name));
      }
      String[] prefer = {"prefer", LedgerNode.ELECTION, "n2", "--reason", REASON};
      Operator.start(cluster).run(nodes.get("n1"), LIMIT, prefer);

      browser.resize(1280, 1000);
      browser.open("http://127.0.0.1:" + ports.get("n2") + "/");
      browser.await("document.querySelector('#elections td .node')?.textContent === 'n1'");
      browser.await("document.body.textContent.includes('" + REASON + "')");
      assertEquals("0", browser.evaluate("String(document.querySelectorAll('img').length)"));

      nodes.get("n1").kill(LIMIT);
      browser.await("document.querySelector('#elections td .node')?.textContent === 'n2'");
      browser.await("document.getElementById('age').textContent.startsWith('Live')");
      browser.awaitText("#summary", "1 election without a successor");
      Files.createDirectories(SCREENSHOTS);
      for (String scheme : List.of("light", "dark")) {
        browser.prefer(scheme);
        Files.write(SCREENSHOTS.resolve(scheme + ".png"), browser.screenshot());
      }

      store.processes().get(0).kill(LIMIT);
      browser.await("document.getElementById('age').textContent.startsWith('Data is')");
      browser.await(
          "document.getElementById('summary').textContent.includes('does not answer n2')");
      browser.await(
          "document.getElementById('summary').textContent.includes('leaders are unknown')");
      assertEquals("[]", browser.errors().toString());
    }
  }
}

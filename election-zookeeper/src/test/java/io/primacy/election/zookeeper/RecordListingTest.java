package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.Environment;
import java.time.Duration;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class RecordListingTest {

  @Test
  void aCommandListsMoreNamesThanFitIntoAnOrdinaryAnswer() throws Exception {
    try (TestEnsemble ensemble = TestEnsemble.of(1);
        Operator operator = new Operator(ensemble.connect());
        ZookeeperBackend node = Nodes.open(ensemble.connect());
        ZookeeperBackend command = openCommand(ensemble.connect())) {
      Nodes.committed(Nodes.write(node, "ledger", 0, "first"));
      String prefix = "/primacy/test/elections/" + "x".repeat(116);
      for (int from = 0; from < 9_000; from += 500) {
        operator
            .zooKeeper()
            .multi(
                IntStream.range(from, from + 500)
                    .mapToObj(i ->
                        Op.create(
                            prefix + i, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                    .toList());
      }

      assertThat(Nodes.get(command.listRecords(200_000)).orElseThrow().size()).isEqualTo(9_001);
      assertThatThrownBy(() -> Nodes.get(node.listRecords(200_000)))
          .hasMessageContaining("/primacy/test/elections has 9001 children")
          .hasMessageContaining("jute.maxbuffer");
    }
  }

  private static ZookeeperBackend openCommand(String connect) {
    return ZookeeperBackend.open(
        ElectionsConfig.builder()
            .node("command")
            .provider(new ZookeeperProvider())
            .lease(Duration.ofMinutes(2))
            .set("election.zookeeper.connect", connect)
            .build()
            .asClientOnly()
            .backendContext(Environment.system()));
  }
}

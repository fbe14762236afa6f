package io.primacy.lab.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.Timing;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ClusterStores;
import io.primacy.lab.cluster.EmbeddedStore;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.PostgresStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each store lists its records, so a URL is enough to find the leader. */
class StatusFromUrlTest {

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(30));

  @TempDir Path directory;

  @Test
  @Tag("service")
  void statusFindsTheLeader() throws Exception {
    requireFound(new PostgresStore());
  }

  static Stream<ClusterStore> otherStores() {
    return ClusterStores.minimal().stream().filter(store -> !(store instanceof PostgresStore));
  }

  @ParameterizedTest
  @MethodSource("otherStores")
  @Tag("soak")
  void statusFindsTheLeaderOnTheOtherStores(ClusterStore store) throws Exception {
    assumeTrue(store.missing().isEmpty(), () -> store.missing().orElse(""));
    requireFound(store);
  }

  private void requireFound(ClusterStore store) throws Exception {
    try (Cluster cluster = Cluster.in(directory)) {
      store.start(cluster, TIMING, LIMIT);
      List<String> command = new ArrayList<>(List.of("status", "--wait", "2m"));
      Map<String, String> settings = new HashMap<>(store.settings("n1"));
      command.add(
          "--url=" + Objects.requireNonNullElse(settings.remove("url"), store.provider() + "://"));
      settings.forEach((setting, value) -> command.add("--set=" + setting + "=" + value));
      String[] status = command.toArray(String[]::new);
      if (!(store instanceof EmbeddedStore)) { // It has no majority without the node.
        Answer empty = Commands.run(status);
        assertThat(empty.err()).as(empty::toString).contains("contains no elections");
      }

      // An embedded store needs all voters for its first start.
      try (Elections n1 = open(store, "n1");
          Elections n2 = open(store, "n2")) {
        n1.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
        n1.election("ledger").awaitLeadership(LIMIT);

        Answer answer = Commands.run(status);

        assertThat(answer.out())
            .as(answer::toString)
            .contains("namespace " + n2.config().namespace());
        assertThat(answer.out()).as(answer::toString).contains("ledger  led by n1");
      }
    }
  }

  private Elections open(ClusterStore store, String node) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve(node + ".conf"), LedgerNode.config(store, node, TIMING, ""));
    return Elections.open(NodeConfig.read(file).elections());
  }
}

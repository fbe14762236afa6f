package io.primacy.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.Timing;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("service")
class ClusterStoreTest {

  @TempDir Path directory;

  @Test
  void aStoreWhoseWitnessRunsButDoesNotVoteIsNotReady() throws Exception {
    ClusterStore store = new EmbeddedStore(EmbeddedStore.Provider.RAFT);
    try (Cluster cluster = Cluster.in(directory)) {
      store.start(cluster, Timing.ofLease(Duration.ofSeconds(1)), Duration.ofMinutes(2));

      String message =
          assertThrows(ClusterException.class, () -> store.awaitReady(Duration.ofMillis(200)))
              .getMessage();
      assertThat(message).startsWith("witness is not ready after ");
    }
  }
}

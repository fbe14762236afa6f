package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.ElectionsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A witness includes the file of the nodes, to which an operator has added {@code move-from}. */
class WitnessDuringMoveTest {

  private static final String RAFT = "provider = raft, raft.members = \"w=127.0.0.1:1\"";
  private static final String ZOOKEEPER =
      "provider = zookeeper, zookeeper.connect = \"127.0.0.1:5\"";

  @TempDir private Path directory;

  @Test
  void aWitnessUsesOnlyTheStoreInWhichItVotes() throws IOException {
    ElectionsConfig away = read(ZOOKEEPER, RAFT);
    ElectionsConfig in = read(RAFT, ZOOKEEPER);

    assertThat(List.of(away, in))
        .allMatch(store -> store.provider().name().equals("raft") && store.moveFrom().isEmpty())
        .extracting(ElectionsConfig::namespace)
        .containsExactly("old", "new");
  }

  @Test
  void aWitnessOfBothStoresOrNeitherGetsAnErrorThatNamesTheSharedFile() {
    assertThatThrownBy(() -> read(RAFT.replace(":1", ":3"), RAFT))
        .hasMessageStartingWith("shared.conf:2: ")
        .hasMessageContaining("member of both");
    assertThatThrownBy(() -> read(ZOOKEEPER, ZOOKEEPER))
        .hasMessageStartingWith("shared.conf:2: ")
        .hasMessageContaining("member of neither");
  }

  private ElectionsConfig read(String store, String oldStore) throws IOException {
    Files.writeString(
        directory.resolve("shared.conf"),
        "primacy.election { namespace = new, %s\nmove-from { namespace = old, %s } }"
            .formatted(store, oldStore));
    Path own =
        Files.writeString(
            directory.resolve("w.conf"), "include \"shared.conf\"\nprimacy.election.node = w");
    return NodeConfig.WitnessConfig.read(own).elections();
  }
}

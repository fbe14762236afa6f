package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jgroups.Version;
import org.junit.jupiter.api.Test;

final class JgroupsVersionTest {

  /* The witness has this build's JGroups, which discards the messages of another minor version. */
  @Test
  void theManualListsOnlyVersionsThatCanTalkToTheWitness() throws IOException {
    String row =
        Files.readAllLines(Path.of("../docs/reference/versions.md")).stream()
            .filter(line -> line.startsWith("| JGroups, for a Raft voter |"))
            .findFirst()
            .orElseThrow();

    assertThat(row.split("\\|", -1)[2].strip().split(", ", -1))
        .allMatch(listed -> Version.isBinaryCompatible(Version.parse(listed)));
  }
}

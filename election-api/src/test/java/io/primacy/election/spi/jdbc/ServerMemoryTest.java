package io.primacy.election.spi.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ServerMemoryTest {

  /* In MySQL, each record counts its own writes, so a later version can be lower. */
  @Test
  void eachRecordIsComparedWithItsOwnVersionAndTheHighestIsKept() {
    ServerMemory memory = new ServerMemory();
    memory.remember(Map.of("a", 9L));
    memory.remember(Map.of("b", 5L));

    assertThat(memory.highest()).isEqualTo(9);
    assertThat(memory.knows(Map.of("a", 9L, "b", 6L))).isFalse();
    assertThat(memory.contradiction(new TreeMap<>(Map.of("a", 9L, "b", 4L))))
        .contains("b has version 4 and had 5");
    assertThat(memory.missingFrom(Map.of("b", 5L))).isEqualTo(Map.of("a", 9L));
  }
}

package io.primacy.election.spi.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerMemoryTest {

  /* In MySQL, each record counts its own writes, so a later version can be lower. */
  @Test
  void eachRecordIsComparedWithItsOwnVersionAndTheHighestIsKept() {
    ServerMemory memory = new ServerMemory("MySQL", Duration.ofSeconds(10));
    memory.remember(Map.of("a", 9L));
    memory.remember(Map.of("b", 5L));

    assertThat(memory.highest()).isEqualTo(9);
    assertThat(memory.knows(Map.of("a", 9L, "b", 6L))).isFalse();
    assertThat(memory.contradiction(new TreeMap<>(Map.of("a", 9L, "b", 4L))))
        .contains("b has version 4 and had 5");
    assertThat(memory.missingFrom(Map.of("b", 5L))).isEqualTo(Map.of("a", 9L));
  }

  @ParameterizedTest
  @CsvSource({"500, 1", "10000, 13", "600000, 751"})
  void aRefusalMakesTheAdministratorWaitLongerThanALease(long leaseMillis, long seconds) {
    ServerMemory memory = new ServerMemory("PostgreSQL", Duration.ofMillis(leaseMillis));

    assertThat(memory.secondsToWait()).isEqualTo(seconds);
    assertThat(memory.refusal("another timeline", "CALL accept();"))
        .hasMessageContainingAll("PostgreSQL", "another timeline", "waits for " + seconds + " s")
        .hasMessageEndingWith("\nCALL accept();");
  }
}

package io.primacy.election.spi.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerMemoryTest {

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

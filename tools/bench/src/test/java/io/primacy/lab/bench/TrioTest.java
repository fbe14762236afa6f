package io.primacy.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.lab.bench.library.QuorumLibrary;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("soak")
class TrioTest {

  private static final Duration SESSION = Duration.ofSeconds(10); // Enough for a busy machine.
  private static final long HALF_SESSION = SESSION.toNanos() / 2;

  /** Each fault needs the voter that was restarted after the previous one. */
  @ParameterizedTest
  @EnumSource(names = {"HAZELCAST", "RAFT", "ATOMIX"})
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void onlyAKilledMasterCostsASession(QuorumLibrary library, @TempDir Path folder)
      throws Exception {
    try (Trio trio = new Trio(library, Trio.freeAddresses(), SESSION, folder)) {
      prepare(trio, true);
      assertThat(trio.endMaster(true).orElseThrow()).isBetween(0L, HALF_SESSION);

      prepare(trio, false);
      assertThat(trio.endMaster(false).orElseThrow()).isGreaterThan(HALF_SESSION);

      prepare(trio, true);
      assertThat(trio.handOver().orElseThrow()).isBetween(0L, HALF_SESSION);
      assertThat(trio.masterLeadsVoters()).isFalse();
      assertThat(trio.endMaster(false)).isPresent();
    }
  }

  private static void prepare(Trio trio, boolean masterLeadsVoters) throws Exception {
    trio.start();
    trio.assignRoles(masterLeadsVoters);
    assertThat(trio.masterLeadsVoters()).isEqualTo(masterLeadsVoters);
  }
}

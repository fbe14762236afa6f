package io.primacy.election.node.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.node.run.LeaseStatistics.Summary;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaseStatisticsTest {

  private static final Duration OUTAGE = Duration.ofSeconds(5);

  @TempDir Path directory;

  @Test
  void theLongestInterruptionSurvivesARestart() throws IOException {
    Path file = directory.resolve("n1.statistics");
    VirtualTime time = VirtualTime.seeded(7);
    SimulatedStore store = SimulatedStore.in(time);
    Elections elections = store.elections("n1");
    campaign(elections);
    LeaseStatistics first = observe(elections, file, time);
    time.advance(Duration.ofMinutes(2));
    Summary calm = LeaseStatistics.summary(file);
    assertThat(calm.gap()).as(calm.toString()).isLessThan(SimulatedStore.LEASE.dividedBy(2));

    store.disconnect("n1");
    time.advance(OUTAGE);
    store.reconnect("n1");
    time.advance(Duration.ofMinutes(2));
    first.close();
    observe(elections, file, time);
    time.advance(Duration.ofMinutes(2));

    Summary all = LeaseStatistics.summary(file);
    assertThat(all.gap()).as(all.toString()).isGreaterThanOrEqualTo(OUTAGE);
    assertThat(all.observed()).as(all.toString()).isGreaterThan(Duration.ofMinutes(4));
    assertEquals(Optional.empty(), all.recommendedLease(), "a few minutes are not enough");
  }

  @Test
  void aShortenedLeaseDoesNotCountAsAnInterruption() throws IOException {
    Path file = directory.resolve("n1.statistics");
    VirtualTime time = VirtualTime.seeded(7);
    SimulatedStore store = SimulatedStore.in(time);
    Elections elections =
        Elections.open(
            ElectionsConfig.builder()
                .node("n1")
                .adaptiveLease(Duration.ofSeconds(1), SimulatedStore.LEASE)
                .provider(store)
                .build(),
            store.machine("n1"));
    campaign(elections);
    observe(elections, file, time);
    time.advance(Duration.ofHours(1));

    Duration lease = elections.session().lease();
    assertThat(lease).isLessThan(SimulatedStore.LEASE.dividedBy(2));
    Summary calm = LeaseStatistics.summary(file);
    assertThat(calm.gap()).as(calm.toString()).isLessThan(SimulatedStore.LEASE.dividedBy(2));
  }

  @Test
  void aFileThatIsTooLargeIsNotRead() throws IOException {
    Path file = directory.resolve("n1.statistics");
    try (RandomAccessFile large = new RandomAccessFile(file.toFile(), "rw")) {
      large.setLength(3L << 30); // It uses no space on the disk.
    }

    IOException refused = assertThrows(IOException.class, () -> LeaseStatistics.summary(file));

    assertThat(refused.getMessage()).contains(" has 3221225472 bytes; at most ");
  }

  @Test
  void theLeaseIsAboveTheLongestGapAndTheLongestPause() {
    Duration week = LeaseStatistics.MIN_OBSERVATION;
    Duration little = Duration.ofMillis(20);
    assertEquals(
        Optional.of(Duration.ofMillis(4500)),
        new Summary(week, little, Duration.ofSeconds(3), little).recommendedLease());
    assertEquals(
        Optional.of(Duration.ofMillis(6100)),
        new Summary(week, little, little, Duration.ofMillis(4001)).recommendedLease());
    assertEquals(
        Optional.of(Duration.ofMillis(500)),
        new Summary(week, little, little, little).recommendedLease());
    assertEquals(
        Optional.empty(),
        new Summary(week.minusMillis(1), little, little, little).recommendedLease());
  }

  @Test
  void theFileIsLimitedAndDamageIsReported() throws IOException {
    Path file = directory.resolve("n1.statistics");
    Files.write(file, Collections.nCopies(LeaseStatistics.MAX_HOURS, "1 1000 2 3 4"));
    VirtualTime time = VirtualTime.seeded(7);
    Elections elections = SimulatedStore.in(time).elections("n1");
    campaign(elections);
    observe(elections, file, time);
    time.advance(Duration.ofMinutes(2));
    assertEquals(LeaseStatistics.MAX_HOURS, Files.readAllLines(file).size());

    Files.writeString(file, "damaged");
    assertThrows(IOException.class, () -> LeaseStatistics.summary(file));
  }

  private static void campaign(Elections elections) {
    Contender idle = Contender.withoutWork();
    var _ = elections.election("ledger").campaign(Candidacy.plain(), idle);
  }

  private static LeaseStatistics observe(Elections elections, Path file, VirtualTime time) {
    LeaseStatistics statistics = new LeaseStatistics(file, time);
    LifecycleState state =
        new LifecycleState(LifecycleState.Phase.STANDBY, OptionalLong.empty(), Instant.EPOCH, "");
    statistics.open(new NodeStatus(elections, List.of("ledger"), name -> state, List::of));
    return statistics;
  }
}

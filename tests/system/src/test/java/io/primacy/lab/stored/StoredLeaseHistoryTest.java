package io.primacy.lab.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Interruptions;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node with an adaptive lease uses what it learned with a released version. The script {@code
 * stored/write} wrote the records. In virtual time, this machine adds no interruptions of its own.
 */
@ParameterizedClass
@ValueSource(strings = {"preview-2", "preview-14"})
class StoredLeaseHistoryTest {

  @Parameter private String release;

  /** The longest interruption and the observed time of this week, then those of the last one. */
  private static final Pattern HISTORY =
      Pattern.compile(" interruptions=(\\d+):(\\d+):(\\d+):(\\d+):\\d+ ");

  private static final Duration LONGEST_LEASE = Duration.ofSeconds(20);

  private final VirtualTime time = VirtualTime.seeded(1);
  @AutoClose private final SimulatedStore store = SimulatedStore.in(time);
  private final ElectionsConfig config =
      ElectionsConfig.builder()
          .node("n1")
          .namespace("demo")
          .provider(store)
          .adaptiveLease(Duration.ofSeconds(1), LONGEST_LEASE)
          .build();
  private final Elections n1 = Elections.open(config, store.machine("n1"));

  @Test
  void bothWeeksAreRead() throws IOException {
    restore();

    assertEquals(stored(), await(n1.operations().node("n1")).interruptions());
  }

  @Test
  void theLeaderUsesTheLearnedLeaseAndAddsToTheHistory() throws IOException {
    restore();

    lead();

    assertEquals(stored().longest().multipliedBy(3), n1.session().lease());
    Interruptions written = await(n1.operations().node("n1")).interruptions();
    assertEquals(stored().longest(), written.longest());
    assertThat(written.observed()).as(written::toString).isGreaterThan(stored().observed());
  }

  /** Shows that the lease of the other test comes from the history. */
  @Test
  void withoutTheHistoryTheLeaderKeepsTheLongestLease() {
    lead();

    assertEquals(LONGEST_LEASE, n1.session().lease());
  }

  private void lead() {
    await(n1.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork()));
    time.advance(LONGEST_LEASE.plusSeconds(10)); // No renewal may cut the first, long lease short.
    assertThat(n1.election("ledger").leadership()).isPresent();
  }

  private Path records() {
    return Path.of("src/test/resources/stored", release, "lease-history/records");
  }

  private Interruptions stored() throws IOException {
    Matcher history = HISTORY.matcher(Files.readString(records().resolve("sessions/n1")));
    assertTrue(history.find());
    long longest = Math.max(Long.parseLong(history.group(1)), Long.parseLong(history.group(3)));
    long observed = Long.parseLong(history.group(2)) + Long.parseLong(history.group(4));
    return new Interruptions(Duration.ofMillis(longest), Duration.ofMillis(observed));
  }

  private void restore() throws IOException {
    try (ElectionBackend backend = store.open(config.backendContext(time));
        Stream<Path> files = Files.walk(records())) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        RecordKey key =
            new RecordKey(file.getParent().getFileName().toString(), file.getFileName().toString());
        assertInstanceOf(
            WriteOutcome.Committed.class, await(backend.write(key, 0, Files.readAllBytes(file))));
      }
    }
  }

  private <T> T await(CompletionStage<T> call) {
    CompletableFuture<T> result = call.toCompletableFuture();
    assertTrue(time.runUntil(result::isDone, Duration.ofSeconds(10)));
    return result.join();
  }
}

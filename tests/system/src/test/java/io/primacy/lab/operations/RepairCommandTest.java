package io.primacy.lab.operations;

import static io.primacy.testing.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Timing;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ClusterStores;
import io.primacy.lab.cluster.LedgerNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The command {@code repair} for records that no node can read, on all stores. */
class RepairCommandTest {

  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(2));
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir Path directory;
  private String config = "";

  static Stream<ClusterStore> otherStores() {
    return ClusterStores.minimal().stream().skip(1);
  }

  @Test
  @Tag("service")
  void commandsNameAndReplaceAnUnreadableRecord() throws Exception {
    requireRepaired(ClusterStores.minimal().get(0));
  }

  @ParameterizedTest
  @MethodSource("otherStores")
  @Tag("soak")
  void commandsNameAndReplaceAnUnreadableRecordOnTheOtherStores(ClusterStore store)
      throws Exception {
    assumeTrue(store.missing().isEmpty(), () -> store.missing().orElse(""));
    requireRepaired(store);
  }

  private void requireRepaired(ClusterStore store) throws Exception {
    try (Cluster cluster = Cluster.in(directory)) {
      store.start(cluster, TIMING, LIMIT);
      Path file = directory.resolve("n1.conf");
      Files.writeString(file, LedgerNode.config(store, "n1", TIMING, ""));
      config = file.toString();
      Path other = directory.resolve("n2.conf");
      Files.writeString(other, LedgerNode.config(store, "n2", TIMING, ""));
      // The first start of embedded voters needs all of them.
      try (Elections n1 = Elections.open(NodeConfig.read(file).elections());
          Elections n2 = Elections.open(NodeConfig.read(other).elections())) {
        assertThat(n2.election("ledger").leadership()).isEmpty();
        n1.election("ledger")
            .campaign(Candidacy.plain(), Contender.withoutWork())
            .toCompletableFuture()
            .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        long before = n1.election("ledger").awaitLeadership(LIMIT).token().value();
        requireWrongInputIsRefused();

        damage(new RecordKey("elections", "ledger"));
        await("n1 stops leading")
            .atMost(LIMIT)
            .until(() -> n1.election("ledger").leadership().isEmpty());
        requireNamed("status", "'primacy repair ledger --reason damaged-record'");
        requireNamed("doctor", "'primacy repair ledger --reason damaged-record'");
        long begin = System.nanoTime();
        repair("ledger");
        long after = n1.election("ledger").awaitLeadership(LIMIT).token().value();
        System.out.printf(
            "%s: %d ms from 'repair' until a node leads, lease %d ms%n",
            store.provider(),
            Duration.ofNanos(System.nanoTime() - begin).toMillis(),
            TIMING.lease().toMillis());
        assertThat(after).as(after + " follows " + before).isGreaterThan(before);

        long incarnation = n1.session().incarnation();
        damage(new RecordKey("sessions", "n1"));
        await("n1 stops leading")
            .atMost(LIMIT)
            .until(() -> n1.election("ledger").leadership().isEmpty());
        requireNamed("status", "'primacy repair --session n1 --reason damaged-record'");
        repair("--session", "n1");
        assertThat(n1.election("ledger").awaitLeadership(LIMIT).token().value())
            .isGreaterThan(after);
        assertThat(n1.session().incarnation()).isGreaterThan(incarnation);
      }
    }
  }

  private void requireWrongInputIsRefused() {
    Answer typingError = run("repair", "ledgr", "--reason", "test", "--yes");
    assertEquals(2, typingError.code(), typingError.err());
    assertThat(typingError.err()).contains("Closest: ledger");
    Answer stranger = run("repair", "--session", "n7", "--reason", "test", "--yes");
    assertEquals(2, stranger.code(), stranger.err());
    for (String[] readable : new String[][] {{"ledger"}, {"--session", "n1"}}) {
      Answer refused = repairing(readable);
      assertEquals(1, refused.code(), refused.err());
      assertThat(refused.err()).contains("can be read. Nothing was changed.");
    }
  }

  private void requireNamed(String command, String remedy) {
    Answer answer = run(command);
    assertEquals(1, answer.code(), answer.out() + answer.err());
    String text = answer.out().replaceAll("\\s+", " ");
    assertThat(text).contains("cannot be used: it begins with 'something else'");
    assertThat(text).contains(remedy);
  }

  private void repair(String... which) throws Exception {
    Path saved = directory.resolve("saved");
    Files.deleteIfExists(saved);
    Answer answer = repairing(which);
    assertEquals(0, answer.code(), answer.out() + answer.err());
    assertEquals("something else", Files.readString(saved));
  }

  private Answer repairing(String... which) {
    return run(
        Stream.concat(
                Stream.of("repair", "--reason", "test", "--yes", "--save", directory + "/saved"),
                Stream.of(which))
            .toArray(String[]::new));
  }

  private Answer run(String... command) {
    return Commands.run(
        Stream.concat(Stream.of(command), Stream.of("--config", config)).toArray(String[]::new));
  }

  /* Writes what a program with a wrong namespace could write. */
  private void damage(RecordKey key) throws Exception {
    ElectionsConfig visitor = NodeConfig.read(Path.of(config)).clientConfig();
    try (ElectionBackend backend =
        visitor.provider().open(visitor.backendContext(Environment.system()))) {
      await(key + " is written between two renewals")
          .atMost(LIMIT)
          .until(() -> {
            Optional<StoredRecord> found =
                backend.read(key).toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            WriteOutcome outcome =
                backend
                    .write(key, found.orElseThrow().version(), "something else".getBytes(UTF_8))
                    .toCompletableFuture()
                    .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            return outcome instanceof WriteOutcome.Committed;
          });
    }
  }
}

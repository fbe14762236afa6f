package io.primacy.election.kubernetes.internal.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.LeaderElection;
import io.primacy.election.kubernetes.FakeKubernetes;
import io.primacy.election.kubernetes.KubernetesProvider;
import io.primacy.election.kubernetes.Stores;
import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.Environment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * This build continues from the Lease objects that a released version wrote to a real API server.
 * Here, an imitated one serves them; {@code StoredDataTest} in {@code lab} uses a real one.
 */
@ParameterizedClass
@ValueSource(strings = {"preview-2", "preview-14"})
final class StoredLeasesTest {

  private static final Path STORED = Path.of("../../tests/system/src/test/resources/stored");

  @Parameter private String release;
  @TempDir Path directory;
  @AutoClose private FakeKubernetes kubernetes;
  private final List<ObjectNode> leases = new ArrayList<>();
  private ElectionsConfig config;

  @BeforeEach
  void restore() throws IOException {
    read("kubernetes.leases").forEach(lease -> leases.add((ObjectNode) lease));
    kubernetes = new FakeKubernetes();
    kubernetes.load(leases);
    config =
        ElectionsConfig.builder()
            .node("n1")
            .namespace("demo")
            .provider(new KubernetesProvider())
            .set("election.timing.lease", "1m")
            .set("election.timing.stagger", "10ms") // The head start of n2, which is preferred.
            .set(
                "election.kubernetes.kubeconfig",
                Stores.kubeconfig(directory, kubernetes.address()).toString())
            .build();
  }

  @Test
  void eachRecordIsFoundWithItsContentAndNoLowerVersion() {
    Set<String> found = new TreeSet<>();
    try (ElectionBackend store =
        config.provider().open(config.backendContext(Environment.system()))) {
      for (JsonNode lease : leases) {
        String[] path = annotation(lease, "path").split("/", -1);
        if (path.length == 1) {
          continue; // The object with the number for new records.
        }
        StoredRecord record = await(store.read(new RecordKey(path[1], path[2]))).orElseThrow();

        assertArrayEquals(Base64.getDecoder().decode(annotation(lease, "record")), record.value());
        if (release.equals("preview-2")) {
          // The offset follows the time now, which is above what the administrator had added.
          assertThat(record.version()).isGreaterThan(version(lease));
        } else {
          assertThat(record.version()).isEqualTo(version(lease));
        }
        found.add(path[1] + "/" + path[2]);
      }
    }
    assertEquals(
        Set.of("elections/ledger", "lists/elections", "sessions/n1", "sessions/n2"), found);
  }

  @Test
  void theNextLeaderHasAHigherTokenAndKeepsTheDirectives() throws Exception {
    long last = read("kubernetes.json").at("/elections/0/token").asLong();
    try (Elections n1 = Elections.open(config)) {
      ElectionView before = await(n1.operations().election("ledger"));
      assertEquals(last, before.token().orElseThrow().value());
      for (String killed : List.of("n1", "n2")) { // Saves the wait for the end of their leases.
        await(n1.operations().fence(killed, new Actor("test", "was killed")));
      }

      long token = lead(n1.election("ledger"));

      assertThat(token).as("token " + token + " after " + last).isGreaterThan(last);
      assertEquals(before.directives(), await(n1.operations().election("ledger")).directives());
    }
    assertEquals(leases.size(), kubernetes.backup().size(), "the same objects are used");
  }

  @Test
  void aNewElectionBeginsAboveAllStoredVersions() throws Exception {
    long highest = leases.stream().mapToLong(StoredLeasesTest::version).max().orElseThrow();
    try (Elections n1 = Elections.open(config)) {
      await(n1.operations().fence("n1", new Actor("test", "was killed")));

      long token = lead(n1.election("another"));

      assertThat(token).as("token " + token + " after version " + highest).isGreaterThan(highest);
    }
  }

  private static long lead(LeaderElection election) throws Exception {
    await(election.campaign(Candidacy.plain(), Contender.withoutWork()));
    return election.awaitLeadership(Stores.PATIENCE).token().value();
  }

  private JsonNode read(String file) throws IOException {
    return Json.MAPPER.readTree(STORED.resolve(release).resolve(file).toFile());
  }

  /* Not with the methods of LeaseObject, which would follow a change of the format. */
  private static String annotation(JsonNode lease, String name) {
    return lease.at("/metadata/annotations").path("primacy.io/" + name).asString();
  }

  private static long version(JsonNode lease) {
    return lease.at("/metadata/resourceVersion").asLong()
        + Long.parseLong(annotation(lease, "added-to-versions"));
  }

  private static <T> T await(CompletionStage<T> call) {
    return call.toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
  }
}

package io.primacy.election.kubernetes.internal.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.LastRecovery;
import io.primacy.election.kubernetes.FakeKubernetes;
import io.primacy.election.kubernetes.KubernetesProvider;
import io.primacy.election.kubernetes.Stores;
import io.primacy.election.kubernetes.internal.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * This build continues from the marks that released versions wrote to a real API server in a
 * recovery.
 */
@Tag("service")
final class StoredRecoveryMarksTest {

  private static final Path STORED = Path.of("../../tests/system/src/test/resources/stored");

  @TempDir Path directory;
  @AutoClose private FakeKubernetes kubernetes;

  @ParameterizedTest
  @ValueSource(strings = {"preview-3", "preview-4", "preview-14"})
  void anInterruptedRecoveryIsCompleted(String release) throws Exception {
    long token = restore(release, "recovering");
    try (Elections n3 = open()) {
      assertThat(await(n3.operations().pendingRecovery())).isPresent();

      await(n3.operations().accept(new Actor("operator", "upgraded"), false));

      assertLeadsAbove(token, n3);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"preview-3", "preview-4", "preview-14"})
  void aCompletedRecoveryIsRememberedAndNotRepeated(String release) throws Exception {
    long token = restore(release, "recovered");
    try (Elections n3 = open()) {
      assertThat(await(n3.operations().pendingRecovery())).isEmpty();

      assertThat(assertLeadsAbove(token, n3).evidence()).endsWith("test = 100 %, ok?");
    }
  }

  private static LastRecovery assertLeadsAbove(long token, Elections node) throws Exception {
    await(node.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork()));
    long next = node.election("ledger").awaitLeadership(Stores.PATIENCE).token().value();
    LastRecovery last = await(node.operations().lastRecovery()).orElseThrow();
    assertThat(last.floor()).isStrictlyBetween(token, next);
    return last;
  }

  /** Returns the last token that the released version granted. */
  private long restore(String release, String state) throws IOException {
    JsonNode stored =
        Json.MAPPER.readTree(
            STORED.resolve(release + "/features/" + state + "-kubernetes.leases").toFile());
    List<ObjectNode> leases = new ArrayList<>();
    stored.path("items").forEach(lease -> leases.add((ObjectNode) lease));
    kubernetes = new FakeKubernetes();
    kubernetes.load(leases);
    return stored.required("token").asLong();
  }

  private Elections open() throws IOException {
    return Elections.open(
        ElectionsConfig.builder()
            .node("n3")
            .namespace("demo")
            .provider(new KubernetesProvider())
            .set("election.timing.lease", "5s")
            .set(
                "election.kubernetes.kubeconfig",
                Stores.kubeconfig(directory, kubernetes.address()).toString())
            .build());
  }

  private static <T> T await(CompletionStage<T> call) {
    return call.toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
  }
}

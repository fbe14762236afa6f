package io.primacy.election.zookeeper;

import static io.primacy.election.zookeeper.Nodes.commit;
import static io.primacy.election.zookeeper.Nodes.read;
import static io.primacy.election.zookeeper.Nodes.text;
import static io.primacy.election.zookeeper.Nodes.unknown;
import static io.primacy.election.zookeeper.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.testing.LogCapture;
import io.primacy.voters.LocalVoters;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node uses the servers of its own ensemble, and no others. */
@Tag("service")
final class OwnEnsembleTest {

  @AutoClose private static final TestEnsemble ensemble = TestEnsemble.ofOneMember();
  @AutoClose private static final TestEnsemble other = TestEnsemble.ofOneMember();
  @AutoClose private static final TestEnsemble standalone = TestEnsemble.of(1);

  private final String namespace = "n" + UUID.randomUUID();
  private final String space = "/primacy/" + namespace;
  @AutoClose private final LogCapture log = Nodes.captureWarnings();
  @AutoClose private MovableAddress first;
  @AutoClose private MovableAddress second;

  @BeforeEach
  void listen() throws IOException {
    first = new MovableAddress();
    second = new MovableAddress();
  }

  @Test
  void noNodeWritesToAListedServerThatRunsStandalone() throws Exception {
    first.leadTo(standalone);
    second.leadTo(ensemble);

    // Each node picks its first server at random.
    for (int node = 0; node < 64 && !hasLeft(first); node++) {
      try (var backend = openBoth()) {
        commit(backend, "of-" + node, 0, "one");
      }
      assertThat(hasNamespace(standalone)).isFalse();
    }

    assertThat(hasLeft(first)).isTrue();
  }

  @Test
  void aNodeThatFindsOnlyAStandaloneServerWaitsForTheEnsemble() throws Exception {
    first.leadTo(standalone);
    try (var backend = openBoth()) {
      CompletionStage<WriteOutcome> waiting = backend.write(Nodes.key("new"), 0, Nodes.bytes("x"));
      await().until(() -> hasLeft(first) || hasNamespace(standalone));
      assertThat(hasNamespace(standalone)).isFalse();

      second.leadTo(ensemble);

      Nodes.committed(Nodes.get(waiting));
      assertThat(hasNamespace(ensemble)).isTrue();
      assertThat(log.messages())
          .as("The standalone server may have the only copy of the data")
          .anyMatch(text -> text.contains("If only this server has it"))
          .noneMatch(text -> text.contains("delete"));
    }
  }

  @Test
  void aNodeThatHasUsedTheEnsembleWaitsForItBesideAnEmptyStandaloneServer() throws Exception {
    first.leadTo(ensemble);
    try (var backend = openBoth()) {
      settle(backend);

      moveWithoutSession(backend, standalone);

      await().until(() -> hasLeft(first));
      first.leadTo(ensemble);
      assertThat(read(backend, "ledger")).isPresent();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeRefusesAStandaloneCopyEvenWhileNoMemberAnswers(boolean keepsSession) throws Exception {
    first.leadTo(ensemble);
    try (var backend = openBoth()) {
      settle(backend);
      ZookeeperSession before = session(backend);
      try (TestEnsemble copy = ensemble.standaloneCopy()) {
        if (keepsSession) {
          first.leadTo(copy);
        } else {
          moveWithoutSession(backend, copy);
        }

        await().until(() -> log.contains(first + " runs standalone"));
        assertThat(hasLeft(first)).isTrue();
        await().until(() -> !backend.connection().isLatest(before));
        CompletionStage<WriteOutcome> waiting =
            backend.write(Nodes.key("new"), 0, Nodes.bytes("x"));
        int surveys = first.surveys();
        await().until(() -> first.surveys() > surveys);
        second.leadTo(ensemble);

        Nodes.committed(Nodes.get(waiting));
        assertThat(exists(copy, space + "/elections/new")).isFalse();
      }
    }
  }

  @Test
  @Tag("soak")
  void aNodeThatIsAheadOfItsEnsembleAfterAStandaloneCopyFailsSoThatItIsRestarted()
      throws Exception {
    first.leadTo(ensemble);
    ElectionsConfig config =
        ElectionsConfig.builder()
            .node("n1")
            .namespace(namespace)
            .provider(new ZookeeperProvider())
            .set("election.zookeeper.connect", first + "," + second)
            .build();
    try (Elections earlier = Elections.open(config)) {
      Nodes.get(earlier.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork()));
    }
    try (TestEnsemble copy = ensemble.standaloneCopy()) {
      first.leadTo(copy);
      first.ignoreSurveys(true);
      try (Elections elections = Elections.open(config)) {
        Nodes.get(
            elections.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork()));
        first.ignoreSurveys(false);
        await().until(() -> hasLeft(first));

        first.leadTo(ensemble);

        assertThat(Nodes.get(elections.failed())).hasMessageContaining("standalone");
      }
    }
  }

  /* Both copies have the same mark and count the same number of writes. */
  @Test
  void aNodeThatStartedOnAStandaloneCopyLeavesItAndOverwritesNothingAtHome() throws Exception {
    try (var rival = open(ensemble.connect())) {
      long shared = commit(rival, "ledger", 0, "shared");
      try (TestEnsemble copy = ensemble.standaloneCopy();
          Operator operator = new Operator(ensemble.connect());
          var backend = Nodes.open(first + "," + second, namespace, Nodes.SHORT_TIMEOUT)) {
        first.ignoreSurveys(true); // So it is used until it states its role.
        first.leadTo(copy);
        long astray = commit(backend, "ledger", shared, "astray");
        operator.writeOften("/busy", 50);
        commit(rival, "ledger", shared, "rival");
        ZookeeperSession before = session(backend);

        second.leadTo(ensemble);
        first.ignoreSurveys(false);
        await().until(() -> !backend.connection().isLatest(before));

        assertThat(LocalVoters.writeUntilKnown(backend, Nodes.key("ledger"), astray, "late"))
            .isInstanceOf(WriteOutcome.Conflict.class);
        assertThat(text(read(rival, "ledger").orElseThrow())).isEqualTo("rival");
      }
    }
  }

  @Test
  void aRunningNodeWritesNothingToAnotherEnsembleAndReturnsToItsOwn() throws Exception {
    first.leadTo(ensemble);
    try (var backend = open(first.toString())) {
      settle(backend);

      moveWithoutSession(backend, other);
      CompletionStage<WriteOutcome> waiting = backend.write(Nodes.key("new"), 0, Nodes.bytes("x"));
      await().until(() -> log.contains(first + " does not have") || hasNamespace(other));

      assertThat(hasNamespace(other)).isFalse();
      first.leadTo(ensemble);
      Nodes.committed(Nodes.get(waiting));
    }
  }

  @Test
  void aNamespaceOfTheSameNameInAnotherEnsembleIsRefusedAndEachCallSaysWhy() throws Exception {
    first.leadTo(ensemble);
    try (var backend = Nodes.open(first.toString(), namespace, Nodes.SHORT_TIMEOUT);
        var namesake = open(other.connect())) {
      settle(backend);
      settle(namesake);

      moveWithoutSession(backend, other);

      await()
          .until(
              () -> unknown(write(backend, "new", 0, "x")).getMessage(),
              why -> why.contains(space) && why.contains("restart this process"));
      assertThat(log.messages()).filteredOn(text -> text.contains(space)).hasSize(1);
    }
  }

  @Test
  void aNamespaceMayBeDeletedAndCreatedAgainWhileTheNodeIsConnected() throws Exception {
    first.leadTo(ensemble);
    try (var backend = open(first.toString());
        Operator operator = new Operator(ensemble.connect())) {
      settle(backend);
      operator.deleteAll(space);
      assertThat(read(backend, "ledger")).isEmpty();

      moveWithoutSession(backend, ensemble);
      settle(backend);
      moveWithoutSession(backend, ensemble);

      assertThat(read(backend, "ledger")).isPresent();
    }
  }

  @Test
  void aNamespaceThatCannotBeReadIsAccepted() throws Exception {
    first.leadTo(ensemble);
    try (var backend = open(first.toString());
        Operator operator = new Operator(ensemble.connect())) {
      settle(backend);
      List<ACL> unreadable = Collections.singletonList(new ACL(Perms.CREATE, Ids.ANYONE_ID_UNSAFE));
      operator.zooKeeper().setACL(space, unreadable, -1);

      moveWithoutSession(backend, ensemble);

      assertThat(read(backend, "ledger")).isPresent();
    }
  }

  @Test
  void twoStandaloneServersAreBothRefusedAndEachCallSaysWhy() throws Exception {
    first.leadTo(standalone);
    second.leadTo(standalone);
    try (var backend = Nodes.open(first + "," + second, namespace, Nodes.SHORT_TIMEOUT)) {
      await()
          .until(
              () -> unknown(write(backend, "new", 0, "x")).getMessage(),
              why -> why.contains("runs standalone") && why.contains("list only this one"));
    }
  }

  @Test
  void aServerThatDoesNotStateItsRoleIsUsedAndAskedAgain() throws Exception {
    first.leadTo(standalone);
    first.ignoreSurveys(true);
    try (var backend = Nodes.open(first + "," + second, namespace, Duration.ofSeconds(1))) {
      commit(backend, "ledger", 0, "one");
      await().until(() -> log.contains(first + " does not answer srvr"));

      second.leadTo(ensemble);
      first.ignoreSurveys(false);

      await().until(() -> hasLeft(first));
    }
  }

  @Test
  void reconnectingWithinASessionDoesNotWaitForTheCheck() throws Exception {
    first.leadTo(ensemble);
    try (var backend = Nodes.open(first + "," + second, namespace, Duration.ofHours(1))) {
      settle(backend);
      ZookeeperSession before = session(backend);
      first.ignoreSurveys(true);

      first.leadTo(ensemble);

      assertThat(read(backend, "ledger")).isPresent();
      assertThat(session(backend)).isSameAs(before);
    }
  }

  @Test
  void theOnlyListedServerIsNotAskedForItsRole() throws Exception {
    first.leadTo(standalone);
    try (var backend = open(first.toString())) {
      settle(backend);

      assertThat(first.surveys()).isZero();
      assertThat(log.messages()).isEmpty();
    }
  }

  private ZookeeperBackend openBoth() {
    return open(first + "," + second);
  }

  private ZookeeperBackend open(String connect) {
    return Nodes.open(connect, namespace, Nodes.CALL_TIMEOUT);
  }

  private static void settle(ZookeeperBackend backend) {
    commit(backend, "ledger", 0, "one");
  }

  private static ZookeeperSession session(ZookeeperBackend backend) {
    return await().until(backend.connection()::session, Optional::isPresent).orElseThrow();
  }

  private void moveWithoutSession(ZookeeperBackend backend, TestEnsemble to) throws IOException {
    ZookeeperSession before = session(backend);
    first.leadTo(to);
    before.zooKeeper().getTestable().injectSessionExpiration();
    await().until(() -> !backend.connection().isLatest(before));
  }

  private boolean hasLeft(MovableAddress server) {
    return log.contains(server + " runs standalone, and shares no data");
  }

  private boolean hasNamespace(TestEnsemble servers) throws Exception {
    return exists(servers, space);
  }

  private static boolean exists(TestEnsemble servers, String path) throws Exception {
    try (Operator operator = new Operator(servers.connect())) {
      return operator.zooKeeper().exists(path, false) != null;
    }
  }
}

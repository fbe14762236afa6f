package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.SessionView;
import io.primacy.election.ShardGroup;
import io.primacy.election.Timing;
import io.primacy.election.core.election.OtherApplications;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.sim.TestProvider;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node says and does about other applications in its elections. */
class OtherApplicationsTest extends ManualNodeFixture {

  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");

  private static final String LED_BY_N1 =
      "primacy/1\nelection epoch=3 reborn=0ms\nholder node=n1 incarnation=3 lease=4000ms\n";

  private LogCapture log;

  private List<String> errors() {
    return log.messagesAllAt(Level.SEVERE);
  }

  @BeforeEach
  void listen() {
    log = LogCapture.of(Level.ALL, OtherApplications.class);
    store.applicationSchemas = Set.of("north");
  }

  @AfterEach
  void stopListening() {
    log.close();
  }

  /** A node of the application "portal" in the schema north. */
  private Node portal(String... settings) {
    ElectionsConfig.Builder config =
        ElectionsConfig.builder()
            .node("n2")
            .identity("portal")
            .timing(Timing.ofLease(Duration.ofSeconds(4)))
            .provider(new TestProvider(store));
    for (String setting : settings) {
      config.set(setting, "true");
    }
    return Node.open(config.build(), loop.environment(threadsThatStay));
  }

  /** The leader renews its session, which says this of its process. */
  private void leader(String notes) {
    store.put(LEDGER, LED_BY_N1 + candidate("n1", 1));
    renewLeader(notes);
  }

  private void renewLeader(String notes) {
    putLeader(notes);
    pass(1_000);
  }

  private void putLeader(String notes) {
    store.put(
        new RecordKey("sessions", "n1"),
        "primacy/1\nsession incarnation=3 floor=2 run=r1 sequence="
            + ++sequence
            + " lease=4000ms state=open"
            + notes
            + "\n");
  }

  private Node follow(String notes, String... settings) {
    leader(notes);
    Node node = portal(settings);
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    renewLeader(notes);
    renewLeader(notes);
    assertEquals(SessionView.State.OPEN, node.session().state());
    return node;
  }

  private static String of(String name, String schema) {
    return " application=" + name + " process-run=r1 schema=" + schema;
  }

  private boolean isCandidate() {
    return text(LEDGER).contains("candidate node=n2 ");
  }

  private static Optional<String> obstacle(Node node) {
    return Internals.administration(node).campaignObstacle();
  }

  @Test
  void aNewcomerWithAnotherSchemaWaitsAndSaysSoEveryHour() {
    Node node = follow(of("portal", "south"));
    String record = text(LEDGER);
    String error =
        "Election ledger is shared by two applications, so this node does not campaign: node n1"
            + " belongs to \"portal\" (schema \"south\"), this node to \"portal\" (schema"
            + " \"north\"). Stop all instances of one application, and give it another"
            + " primacy.election.namespace. If they share the election on purpose, set"
            + " primacy.election.shared = true.";
    assertEquals(List.of(error), errors());
    assertEquals(error, node.session().detail() + ".");
    for (int i = 0; i < 3_600; i++) {
      putLeader(of("portal", "south"));
      loop.pass(2_000);
      threads.pass(2_000);
    }
    assertEquals(List.of(error, error, error), errors());
    assertThat(obstacle(node)).contains(node.session().detail());
    assertThat(isCandidate()).isFalse();
    assertEquals(record, text(LEDGER));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theWaitEndsWhenTheLeaderDies(boolean eligible) {
    leader(of("portal", "south"));
    Node node = portal();
    node.election("ledger").campaign(Candidacy.plain().withEligible(eligible), nobody);
    renewLeader(of("portal", "south"));
    renewLeader(of("portal", "south"));
    assertThat(isCandidate()).isFalse();

    pass(6_000);

    assertThat(isCandidate()).isTrue();
    assertEquals(eligible, node.election("ledger").leadership().isPresent());
    assertThat(obstacle(node)).isEmpty();
  }

  @Test
  void aFailoverWithinTheOtherApplicationDoesNotLetTheNewcomerIn() {
    Node node = follow(of("portal", "south"));

    store.put(LEDGER, "primacy/1\nelection epoch=3 reborn=0ms\n" + candidate("n1", 1));
    pass(10); // The other candidate has a head start.
    store.put(LEDGER, LED_BY_N1.replace("epoch=3", "epoch=4") + candidate("n1", 1));
    renewLeader(of("portal", "south"));

    assertThat(isCandidate()).isFalse();
    assertThat(obstacle(node)).isPresent();
  }

  @Test
  void theWaitEndsWhenTheLeaderSharesTheElection() {
    Node node = follow(of("portal", "south"));

    store.put(
        new RecordKey("sessions", "n1"),
        "primacy/1\nsession incarnation=4 floor=2 run=r2 sequence=1 lease=4000ms state=open\n");
    store.put(LEDGER, text(LEDGER).replace("incarnation=3", "incarnation=4"));
    pass(3_000);

    assertThat(isCandidate()).isTrue();
    assertThat(obstacle(node)).isEmpty();
  }

  @Test
  void aWithdrawalEndsTheWait() {
    Node node = follow(of("portal", "south"));

    var withdrawn = node.election("ledger").withdraw().toCompletableFuture();
    pass(100);

    assertThat(withdrawn).isCompleted();
    assertThat(obstacle(node)).isEmpty();
  }

  @Test
  void aNodeThatHasCampaignedNeverWaitsAgain() {
    Node node = follow(of("portal", "north"));
    node.election("ledger").withdraw();
    renewLeader(of("portal", "south"));
    assertThat(isCandidate()).isFalse();

    node.election("ledger").campaign(Candidacy.plain(), nobody);
    renewLeader(of("portal", "south"));

    assertThat(isCandidate()).isTrue();
    assertThat(obstacle(node)).isEmpty();
    assertThat(node.session().detail()).contains("only one of them works");
  }

  /** A schema can take a connection of its own, which is slower than the first session. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSchemaThatIsKnownALittleLaterCounts(boolean isOwn) {
    store.applicationSchemas = isOwn ? Set.of() : Set.of("north");
    leader(isOwn ? of("portal", "south") : " application=portal process-run=r1");
    Node node = portal();
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(1_000);

    store.applicationSchemas = Set.of("north");
    renewLeader(of("portal", "south"));

    assertThat(isCandidate()).isFalse();
    assertThat(obstacle(node)).isPresent();
  }

  @Test
  void aSchemaThatStaysUnknownOnlyDelaysTheCampaign() {
    store.applicationSchemas = Set.of();
    Node node = follow(of("portal", "south"));
    renewLeader(of("portal", "south"));

    assertThat(isCandidate()).isTrue();
    assertThat(obstacle(node)).isEmpty();
  }

  @Test
  void aNewcomerStaysOutOfAShardGroupToo() {
    leader(of("portal", "south"));
    Node node = portal();

    node.shards(ShardGroup.named("ledger", Map.of("a", 1)), shard -> idle);
    renewLeader(of("portal", "south"));

    assertThat(isCandidate()).isFalse();
    assertThat(obstacle(node)).isPresent();
  }

  @Test
  void aMemberOfAGroupTakesItsShardsFromAnyOwner() {
    RecordKey shard = new RecordKey("elections", "ledger.a");
    store.put(shard, LED_BY_N1 + candidate("n1", 1));
    Node node = portal();

    node.shards(ShardGroup.named("ledger", Map.of("a", 1)), name -> idle);
    for (int i = 0; i < 5; i++) {
      renewLeader(of("portal", "south"));
    }

    assertThat(text(shard)).contains("candidate node=n2 ");
    assertThat(obstacle(node)).isEmpty();
  }

  @Test
  void anotherNameIsOnlyReported() {
    Node node = follow(of("shop", "south"));

    assertThat(isCandidate()).isTrue();
    assertThat(obstacle(node)).isEmpty();
  }

  @Test
  void aSharedElectionIsJoinedWhateverTheSchema() {
    follow(of("portal", "south"), "election.shared");

    assertThat(isCandidate()).isTrue();
  }

  @Test
  void aLeaderReportsACandidateOfAnotherApplication() {
    Node node = portal();
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(1_000);
    assertThat(node.election("ledger").leadership()).isPresent();
    store.put(LEDGER, text(LEDGER) + candidate("n1", 1));
    renewLeader(of("shop", "north"));
    assertThat(errors()).hasSize(1);
    assertThat(errors().get(0)).contains("node n1 belongs to \"shop\"");
  }

  @Test
  void theReportEndsWithTheOtherApplication() {
    Node node = follow(of("shop", "north"));
    assertThat(errors()).hasSize(1);
    for (int i = 0; i < 12; i++) {
      pass(1_000); // The leader is dead.
    }
    assertThat(node.election("ledger").leadership()).isPresent();
    assertEquals("", node.session().detail());
  }

  @Test
  void theSameApplicationIsNotReported() {
    assertEquals("", follow(of("portal", "north")).session().detail());
    assertEquals(List.of(), errors());
  }

  /** One instance began before the schema of their role was created. */
  @Test
  void instancesWithTheSameRoleAreNotReportedWhenItsSchemaIsCreated() {
    store.applicationSchemas = Set.of("app");
    assertEquals("", follow(of("portal", "app,public")).session().detail());
    assertEquals(List.of(), errors());
  }

  @Test
  void nothingIsReportedOfALeaderThatDoesNotNameItsApplication() {
    assertEquals("", follow("").session().detail());
    renewLeader(" application=shop process-run=earlier");
    assertEquals(List.of(), errors());
  }

  @Test
  void applicationsCanShareAnElectionOnPurpose() {
    assertEquals("", follow(of("shop", "north"), "election.shared").session().detail());
    assertEquals(List.of(), errors());
    String own = text(new RecordKey("sessions", "n2"));
    assertThat(own).doesNotContain("application=");
  }

  @Test
  void theSessionNamesTheApplication() {
    follow("");
    String own = text(new RecordKey("sessions", "n2"));
    assertThat(own).contains(" application=portal ").contains(" schema=north");
  }

  @Test
  void aNodeWithoutAnApplicationSaysNothing() {
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(1_000);
    String own = text(new RecordKey("sessions", "n1"));
    assertThat(own).doesNotContain("application=").doesNotContain("schema=");
  }

  @Test
  void theNameOfTheApplicationIdentifiesItByDefault() {
    ElectionsConfig config =
        ElectionsConfig.builder().application("portal").provider(new TestProvider(store)).build();
    assertEquals(Optional.of("portal"), config.identity());
  }
}

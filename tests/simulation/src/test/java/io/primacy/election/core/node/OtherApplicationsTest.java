package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.SessionView;
import io.primacy.election.Timing;
import io.primacy.election.core.election.OtherApplications;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.sim.TestProvider;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node says about other applications in its elections. */
class OtherApplicationsTest extends ManualNodeFixture {

  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");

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
    store.put(
        LEDGER,
        "primacy/1\nelection epoch=3 reborn=0ms\nholder node=n1 incarnation=3 lease=4000ms\n"
            + candidate("n1", 1));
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

  @Test
  void anotherSchemaIsReportedAtOnceAndEveryHour() {
    Node node = follow(of("portal", "south"));
    String error =
        "Election ledger is shared by two applications, and only one of them works: node n1 belongs"
            + " to \"portal\" (schema \"south\"), this node to \"portal\" (schema \"north\"). Stop"
            + " all instances of one application, and give it another primacy.election.namespace."
            + " If they share the election on purpose, set primacy.election.shared = true.";
    assertEquals(List.of(error), errors());
    assertEquals(error, node.session().detail() + ".");
    for (int i = 0; i < 3_600; i++) {
      putLeader(of("portal", "south"));
      loop.pass(2_000);
      threads.pass(2_000);
    }
    assertEquals(List.of(error, error, error), errors());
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

package io.primacy.election.postgres;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.SessionView;
import io.primacy.postgres.PostgresServer;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An administrator takes a right from running nodes. All of them say so, and what to do. */
@Tag("service")
final class RevokedRightTest {

  private static final Contender NOTHING =
      new Contender() {
        @Override
        public void granted(Leadership leadership) {}

        @Override
        public void revoked(Leadership leadership, EndReason reason) {}
      };

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @BeforeAll
  static void start() throws Exception {
    Nodes.sql(server, "CREATE ROLE shop LOGIN; CREATE SCHEMA primacy");
    try (Elections owner = open("owner", "primacy")) {
      campaign(owner);
    }
    Nodes.sql(
        server,
        "GRANT USAGE ON SCHEMA primacy TO shop;"
            + " GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA primacy TO shop;"
            + " GRANT SELECT, USAGE ON SEQUENCE primacy.version TO shop");
  }

  private static Elections open(String node, String role) {
    return Elections.open(
        ElectionsConfig.builder()
            .node(node)
            .set("election.timing.lease", "2s")
            .set("election.provider", "postgres")
            .set("election.postgres.url", Nodes.url(server))
            .set("election.postgres.user", role)
            .build());
  }

  private static void campaign(Elections elections) throws Exception {
    elections.election("ledger").campaign(Candidacy.plain(), NOTHING);
    await("a session").until(() -> elections.session().state() == SessionView.State.OPEN);
  }

  @Test
  void allNodesNameTheRemedyAndLeadAgainAfterIt() throws Exception {
    try (Elections first = open("n1", "shop");
        Elections second = open("n2", "shop");
        Elections command = open("operator", "shop")) {
      campaign(first);
      campaign(second);
      Nodes.sql(server, "REVOKE INSERT, UPDATE ON primacy.record FROM shop");

      long begun = System.nanoTime();
      Directive drain = Directive.drain("n1", new Actor("alice", "a test"), 1);
      String refused =
          assertThrows(
                  CompletionException.class,
                  () -> command.operations().set("ledger", drain).toCompletableFuture().join())
              .getMessage();
      assertThat(refused).contains("The store refuses to change elections/ledger");
      assertThat(refused).contains("GRANT SELECT, INSERT, UPDATE ON primacy.record TO shop");
      assertThat(refused).endsWith("Nothing was changed.");
      long limit = first.config().timing().callTimeout().multipliedBy(8).toNanos();
      assertTrue(System.nanoTime() - begun < limit, "it did not wait for the limit");

      for (Elections each : new Elections[] {first, second}) {
        await("the remedy")
            .until(() ->
                each.session()
                    .refusal()
                    .filter(why ->
                        why.contains("GRANT SELECT, INSERT, UPDATE ON primacy.record TO shop"))
                    .isPresent());
      }
      Nodes.sql(server, "GRANT INSERT, UPDATE ON primacy.record TO shop");
      await("a leader")
          .until(() ->
              first.election("ledger").leadership().isPresent()
                  || second.election("ledger").leadership().isPresent());
      // If n2 leads, n1 may not have written again yet.
      await("the session of n1").until(() -> first.session().state() == SessionView.State.OPEN);
      assertEquals(SessionView.State.OPEN, first.session().state());
    }
  }
}

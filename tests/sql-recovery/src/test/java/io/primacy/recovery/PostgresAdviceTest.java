package io.primacy.recovery;

import static io.primacy.recovery.CheckedNodes.ELECTION;
import static io.primacy.recovery.CheckedNodes.OPERATOR;
import static io.primacy.recovery.CheckedNodes.get;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.postgres.PostgresServer;
import io.primacy.recovery.CheckedNodes.Node;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class PostgresAdviceTest extends AdviceScenarios {

  private static final String MARK = "UPDATE primacy.server SET system = -1";

  /* What a node does that has not noticed the recovery. */
  private static final String UNAWARE_NODE_RENEWS =
      """
      INSERT INTO primacy.record
      SELECT 'default/sessions/old', v, convert_to(regexp_replace(convert_from(value, 'UTF8'),
               ' run=\\S+ sequence=\\d+', ' run=old sequence=' || v), 'UTF8')
        FROM primacy.record, nextval('primacy.version') v WHERE path = 'default/sessions/n1'
      ON CONFLICT (path) DO UPDATE SET version = excluded.version, value = excluded.value
      """;

  private static final String LEAST_GRANTS =
      """
      CREATE ROLE node LOGIN;
      GRANT USAGE ON SCHEMA primacy TO node;
      GRANT SELECT, INSERT, UPDATE ON primacy.record TO node;
      GRANT SELECT, UPDATE ON primacy.server TO node;
      GRANT SELECT, USAGE ON SEQUENCE primacy.version TO node;
      """;

  @Override
  Server startServer() {
    return new Postgres(PostgresServer.start());
  }

  @Override
  void removeData(Server copy) throws Exception {
    copy.sql(
        "TRUNCATE primacy.record, primacy.server; ALTER SEQUENCE primacy.version RESTART;"
            + " CREATE ROLE writer LOGIN IN ROLE pg_read_all_data, pg_write_all_data");
  }

  /* A leader from before may still be at work, so this is not a new store. */
  @Test
  @Tag("soak")
  void truncatedTablesAreRecovered() throws Exception {
    useTables();
    primary.sql("TRUNCATE primacy.record, primacy.server");

    Node node = cluster.start("n1", url(primary));

    node.awaitReport("The recovery is under way");
    cluster.awaitAll();
  }

  @Test
  @Tag("soak")
  void anAdministratorAddsTheRowThatANodeMayNotInsert() throws Exception {
    useTables();
    primary.sql(LEAST_GRANTS + "GRANT UPDATE ON primacy.version TO node; TRUNCATE primacy.server");

    runAdvisedSql(cluster.start("n1", url(primary), "user", "node"));

    assertThat(get(cluster.awaitAll().elections.operations().lastRecovery())).isPresent();
  }

  @Test
  @Tag("soak")
  void aDumpThatWasLoadedIntoUsedTablesIsRecovered() throws Exception {
    useTables();
    primary.sql(
        "ALTER TABLE primacy.server DROP CONSTRAINT server_pkey;"
            + " INSERT INTO primacy.server VALUES (1, 42, 1, false)");

    runAdvisedSql(cluster.start("n1", url(primary)));

    assertThat(get(cluster.awaitAll().elections.operations().lastRecovery())).isPresent();
  }

  @Test
  @Tag("soak")
  void aDatabaseFromATemplateNeedsNoOperator() throws Exception {
    primary.sql("CREATE DATABASE original");
    String server = "jdbc:postgresql://" + primary.address();
    startLeader(server + "/original");
    cluster.stopNodes();
    primary.sql("CREATE DATABASE test TEMPLATE original");

    Node node = startLeader(server + "/test", "recovery", "manual");

    assertThat(get(node.elections.operations().lastRecovery())).isEmpty();
  }

  @Test
  @Tag("soak")
  void theOwnerAcceptsWhatANodeMayNotRaise() throws Exception {
    useTables();
    primary.sql(LEAST_GRANTS + MARK);
    Node node = cluster.start("n1", url(primary), "user", "node");

    runAdvisedCommand(node.awaitReport("as the owner"), primary);

    cluster.awaitAll();
  }

  @Test
  @Tag("soak")
  void theOtherServerThatAcceptsWritesIsStopped() throws Exception {
    Server rival = started(startServer());
    useTables();
    Node node = startLeader(url(primary, rival));
    long before = cluster.lastToken();
    primary.sql("ALTER SEQUENCE primacy.version RESTART");

    node.awaitReport("stop " + rival.address());
    rival.crash();

    cluster.awaitLeaderAbove(before);
  }

  @Test
  @Tag("soak")
  void aNodeThatKeepsRenewingIsRestarted() throws Exception {
    Node node = startLeader(url(primary), "recovery", "always");
    long before = cluster.lastToken();
    primary.sql(MARK);

    await("the advice")
        .pollInterval(Duration.ofMillis(200))
        .until(() -> {
          primary.sql(UNAWARE_NODE_RENEWS);
          return report(node.elections).contains("restart these nodes");
        });

    cluster.awaitLeaderAbove(before);
  }

  @Test
  @Tag("soak")
  void aMoveIsCompletedAfterTheOldStoreHasFailedOver() throws Exception {
    Server standby = started(primary.replica());
    Server next = started(startServer());
    useTables();
    ElectionsConfig moving =
        config(url(next))
            .set("election.move-from.provider", "postgres")
            .set("election.move-from.postgres.url", url(primary, standby))
            .set("election.move-from.postgres.user", "primacy")
            .build();
    long before;
    String report;
    try (Elections node = Elections.open(moving)) {
      var _ = node.election(ELECTION).campaign(Candidacy.plain());
      before = node.election(ELECTION).awaitLeadership(Duration.ofMinutes(2)).token().value();
      failOver(standby);
      report =
          await("the advice")
              .ignoreExceptions()
              .until(() -> report(node), text -> text.contains("Stop all nodes"));
    }

    runAdvisedCommand(report, standby);
    try (Elections command = Elections.open(moving.asClientOnly())) {
      get(command.operations().move(OPERATOR, report.contains("move --force"), moved -> {}));
    }

    startLeader(url(next));
    assertThat(cluster.lastToken()).isGreaterThan(before);
  }

  private static String report(Elections node) throws Exception {
    return get(node.operations().pendingRecovery()).orElse("");
  }

  private void useTables() throws Exception {
    startLeader(url(primary));
    cluster.stopNodes();
  }

  private void runAdvisedSql(Node node) throws Exception {
    String refusal =
        await("a refusal")
            .until(() -> node.elections.session().refusal(), Optional::isPresent)
            .orElseThrow();
    primary.sql(find("in the database:(.*)", refusal).group(1));
  }
}

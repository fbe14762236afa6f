package io.primacy.lab.flows;

import static io.primacy.lab.flows.WorkerCluster.LIMIT;
import static io.primacy.lab.flows.WorkerCluster.NODES;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.Pause;
import io.primacy.lab.cluster.Suspension;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.OwnThread;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the text of the worker in docs/develop/shard-requests.md through faults, with its flows in
 * PostgreSQL.
 */
@Tag("soak")
@Timeout(1_200)
class ManualWorkerTest {

  private static final int FLOWS_PER_ROUND = 150;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private Statement database;
  private Bank bank;

  @ParameterizedTest
  @ValueSource(strings = {"zookeeper", "raft", "atomix"})
  void everyAcceptedFlowCompletesExactlyOnce(String store) throws Exception {
    try (PostgresServer server = PostgresServer.start();
        Connection connection = server.dataSource().getConnection();
        WorkerCluster workers = new WorkerCluster(directory, store, server.url())) {
      createTables(connection);
      workers.startAll();
      workers.awaitOwners(NODES);

      kill(workers);
      freeze(workers);
      interruptTheStore(workers);
      loseALogin(workers);
      for (String node : NODES) {
        restartByTheRunbook(workers, node);
      }

      assertThat(bank.audit()).allMatch(Check::held);
      assertThat(count("accepted")).isEqualTo(bank.ordered());
      assertThat(count("accepted where rivals > 0")).as("flows that shared a coin").isZero();
    }
  }

  private void createTables(Connection connection) throws SQLException {
    JdbcFence.migrate(connection);
    database = connection.createStatement();
    bank = Bank.open(database);
    database.execute("create table accepted (id int primary key, shard text, rivals int)");
    for (String node : NODES) {
      database.execute("create role " + node + " login superuser");
    }
  }

  private void kill(WorkerCluster workers) throws Exception {
    beginRound("n2");
    workers.kill("n2");
    finishRound();
    workers.start("n2");
    workers.awaitOwners(NODES);
  }

  private void freeze(WorkerCluster workers) throws Exception {
    beginRound("n3");
    Suspension frozen = workers.freeze("n3");
    try {
      finishRound();
    } finally {
      frozen.end();
    }
    workers.awaitOwners(NODES);
  }

  private void interruptTheStore(WorkerCluster workers) throws Exception {
    beginRound("n1");
    workers.interruptStore();
    finishRound();
    workers.awaitOwners(NODES);
  }

  private void loseALogin(WorkerCluster workers) throws Exception {
    beginRound("n1");
    database.execute("alter role n1 nologin");
    database.execute("select pg_terminate_backend(pid) from pg_stat_activity where usename = 'n1'");
    finishRound();
    workers.awaitOwners(List.of("n2", "n3"));
    database.execute("alter role n1 login");
    workers.awaitOwners(NODES);
  }

  private void restartByTheRunbook(WorkerCluster workers, String node) throws Exception {
    beginRound(node);
    // The commands take several seconds to start, and the drain must meet running flows.
    FutureTask<String> prepared =
        new FutureTask<>(() -> workers.shell("prepare_stop %s %s.conf".formatted(node, node)));
    OwnThread.start(prepared);
    while (!prepared.isDone()) {
      bank.order(2);
      Pause.take(Duration.ofMillis(200));
    }
    assertThat(prepared.get()).contains("Checking the shards of customers");
    workers.terminate(node);
    workers.start(node);
    workers.shell(
        "primacy undrain %s --reason restarted --wait 60 --config %s.conf".formatted(node, node));
    finishRound();
    workers.awaitOwners(NODES);
  }

  /** Orders flows, and returns while the node is in the middle of one. */
  private void beginRound(String node) throws SQLException {
    bank.order(FLOWS_PER_ROUND);
    await(node + " runs a flow")
        .until(() ->
            count("pg_stat_activity where wait_event = 'PgSleep' and usename = '" + node + "'")
                > 0);
  }

  private void finishRound() {
    await("all flows complete")
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(200))
        .until(() -> bank.decided() == bank.ordered());
  }

  private long count(String rows) throws SQLException {
    try (ResultSet result = database.executeQuery("select count(*) from " + rows)) {
      result.next();
      return result.getLong(1);
    }
  }
}

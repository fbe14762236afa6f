package io.primacy.lab.inventory;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.Timing;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.LedgerNode;
import io.primacy.lab.cluster.PostgresStore;
import io.primacy.lab.cluster.ZooKeeperStore;
import io.primacy.postgres.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What Primacy creates in servers that belong to its users: they grant rights on it, back it up and
 * query it, and nodes of other versions use it at the same time.
 */
@Tag("service")
class StoresInventoryTest {

  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** For a busy machine. Nothing waits for the end of a lease. */
  private static final Timing TIMING = Timing.ofLease(Duration.ofMinutes(1));

  private static final int ZOOKEEPER_TICK_MILLIS = 2000; // Allows the sessions of this lease.

  private static final List<String> QUERIES =
      List.of(
          // A statement that adds a row must name the required columns.
          """
          SELECT table_schema || '.' || table_name,
            CASE WHEN is_nullable = 'NO' AND column_default IS NULL AND is_identity = 'NO'
              THEN 'required ' ELSE '' END
            || column_name || ' ' || data_type || coalesce('(' || character_maximum_length || ')', '')
            || CASE is_nullable WHEN 'NO' THEN ' not null' ELSE '' END
          FROM information_schema.columns WHERE table_schema IN ('primacy', 'public')
          """,
          """
          SELECT nspname || '.' || relname, lower(pg_get_constraintdef(pg_constraint.oid))
          FROM pg_constraint JOIN pg_class ON pg_class.oid = conrelid
            JOIN pg_namespace ON pg_namespace.oid = relnamespace
          WHERE nspname IN ('primacy', 'public') AND contype IN ('p', 'u', 'f', 'c')
          """,
          """
          SELECT sequence_schema || '.' || sequence_name, 'sequence of ' || data_type
          FROM information_schema.sequences WHERE sequence_schema = 'primacy'
          """,
          "SELECT 'primacy.record', 'row ' || path FROM primacy.record");

  private final Set<Entry> build = new TreeSet<>();
  private final Set<RecordKey> keys = StoredRecords.write().keys();

  @TempDir Path directory;

  @Test
  void tablesAndZnodesMatchTheInventory() throws Exception {
    try (Cluster cluster = Cluster.in(directory)) {
      PostgresStore postgres = new PostgresStore();
      writeRecords(postgres, cluster);
      addTables(PostgresServer.url(postgres.ports("postgres").get(0)));
      ZooKeeperStore zookeeper = new ZooKeeperStore(1, ZOOKEEPER_TICK_MILLIS);
      writeRecords(zookeeper, cluster);
      addZnodes(zookeeper.connect());
    }
    InventoryCheck.check(Inventory.STORES, build);
  }

  private void writeRecords(ClusterStore store, Cluster cluster) throws Exception {
    store.start(cluster, TIMING, LIMIT);
    Path file =
        Files.writeString(cluster.configFile("n1"), LedgerNode.config(store, "n1", TIMING, ""));
    ElectionsConfig config = NodeConfig.read(file).elections();
    try (ElectionBackend backend =
        config.provider().open(config.backendContext(Environment.system()))) {
      for (RecordKey key : keys) {
        WriteOutcome outcome =
            backend
                .write(key, 0, new byte[0])
                .toCompletableFuture()
                .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertInstanceOf(WriteOutcome.Committed.class, outcome);
      }
    }
  }

  private void addTables(String url) throws Exception {
    try (Connection connection = DriverManager.getConnection(url + "&currentSchema=public");
        Statement statement = connection.createStatement()) {
      JdbcFence.migrate(connection);
      for (String query : QUERIES) {
        try (ResultSet rows = statement.executeQuery(query)) {
          while (rows.next()) {
            build.add(new Entry("PostgreSQL " + rows.getString(1), rows.getString(2)));
          }
        }
      }
    }
  }

  private void addZnodes(String connect) throws Exception {
    ZooKeeper client = new ZooKeeper(connect, (int) LIMIT.toMillis(), event -> {});
    try {
      for (String path : ZKUtil.listSubTreeBFS(client, "/primacy")) {
        build.add(new Entry("ZooKeeper", path.replaceFirst("/[0-9a-f]{16}$", "/MARK")));
      }
    } finally {
      client.close();
    }
  }
}

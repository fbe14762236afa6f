package io.primacy.lab.manual;

import io.primacy.election.FencingToken;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.postgres.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.postgresql.ds.PGSimpleDataSource;

/** The application's database, and the ZooKeeper of the lock that it migrates from. */
final class ExampleServers implements AutoCloseable {

  private final ServerCnxnFactory zookeeper;
  private final PostgresServer postgres;

  ExampleServers(File directory) throws IOException, InterruptedException {
    zookeeper =
        ServerCnxnFactory.createFactory(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
    zookeeper.startup(new ZooKeeperServer(directory, directory, 3_000));
    postgres = PostgresServer.start();
  }

  /** Each example gets a schema whose fences remember high tokens, as after the loss of a store. */
  void connect(Scenario scenario) throws Exception {
    String schema = scenario.first().getClass().getSimpleName();
    PGSimpleDataSource database = new PGSimpleDataSource();
    database.setUrl(postgres.url());
    database.setCurrentSchema(schema);
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE SCHEMA " + schema);
      statement.execute("CREATE TABLE booking (cents int)");
      JdbcFence.migrate(connection);
    }
    for (String fence : List.of("ledger", "customers.0", "payments/payments")) {
      JdbcFence.of(database, fence).enter(new FencingToken(1L << 40), "former");
    }
    for (ExampleNode node : List.of(scenario.first(), scenario.second())) {
      node.database = database;
      node.zookeeper = "127.0.0.1:" + zookeeper.getLocalPort();
    }
  }

  @Override
  public void close() {
    zookeeper.shutdown();
    postgres.close();
  }
}

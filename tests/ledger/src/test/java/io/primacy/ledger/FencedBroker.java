package io.primacy.ledger;

import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.FencedDataSource;
import io.primacy.fence.jdbc.JdbcFence;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.storage.DatabaseStorageConfiguration;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ActiveMQServers;

/** The component of docs/develop/server-recipes.md. */
final class FencedBroker implements Component {
  private final Elections elections;
  private final DataSource pool;
  private final Callable<Configuration> configuration;
  private ActiveMQServer server;

  FencedBroker(Elections elections, DataSource pool, Callable<Configuration> configuration) {
    this.elections = elections;
    this.pool = pool;
    this.configuration = configuration;
  }

  @Override
  public String name() {
    return "broker";
  }

  @Override
  public void start(Activation activation) throws Exception {
    FenceEntry entry = JdbcFence.of(pool, "broker").enter(activation.leadership(), elections);
    var journal = new DatabaseStorageConfiguration();
    journal.setDataSource(FencedDataSource.of(pool, entry));
    server = ActiveMQServers.newActiveMQServer(configuration.call().setStoreConfiguration(journal));
    try {
      server.registerIOCriticalErrorListener((cause, message, file) -> activation.fail(cause));
      server.start();
      if (!server.isActive()) { // Artemis only logs most failures.
        throw new IllegalStateException("The broker did not start. See its log.");
      }
    } catch (Exception e) {
      server.stop(); // No call of stop follows a start that throws.
      throw e;
    }
  }

  @Override
  public void stop(Activation activation, EndReason reason) throws Exception {
    server.stop();
  }
}

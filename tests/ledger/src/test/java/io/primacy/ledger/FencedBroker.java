package io.primacy.ledger;

import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.FencedContender;
import io.primacy.fence.jdbc.FencedDataSource;
import io.primacy.fence.jdbc.JdbcFence;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.storage.DatabaseStorageConfiguration;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ActiveMQServers;

/** The component of docs/develop/existing-server.md. */
final class FencedBroker implements Component, FencedContender.Code {
  private final DataSource pool;
  private final Callable<Configuration> configuration;
  private final Contender fenced;
  private ActiveMQServer server;

  FencedBroker(Elections elections, DataSource pool, Callable<Configuration> configuration) {
    this.pool = pool;
    this.configuration = configuration;
    JdbcFence fence = JdbcFence.of(pool, "broker");
    fenced = new FencedContender(elections.election("broker"), fence, elections::node, this);
  }

  @Override
  public String name() {
    return "broker";
  }

  @Override
  public void start(Activation activation) throws Exception {
    server = null;
    fenced.granted(activation.leadership()); // Enters the fence, and calls granted below.
    if (server == null) {
      throw new IllegalStateException("The token was stale. The next one will be higher.");
    }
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
    fenced.revoked(activation.leadership(), reason);
  }

  @Override
  public void granted(Leadership leadership, FenceEntry entry) throws Exception {
    var journal = new DatabaseStorageConfiguration();
    journal.setDataSource(FencedDataSource.of(pool, entry));
    server = ActiveMQServers.newActiveMQServer(configuration.call().setStoreConfiguration(journal));
  }

  @Override
  public void revoked(Leadership leadership, EndReason reason) throws Exception {
    server.stop();
  }
}

package io.primacy.ledger;

import com.zaxxer.hikari.HikariDataSource;
import io.primacy.election.Elections;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.ServiceConfig;
import java.io.File;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;

/** A server with its own pool, broker and shutdown hook. System properties choose the store. */
final class BrokerHost {

  static final String QUEUE = "payments";

  private BrokerHost() {}

  public static void main(String[] arguments) {
    ServiceConfig config = ServiceConfig.parse(System.getProperties());
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(arguments[0]);
    String address = config.candidacy("broker").attributes().get("address");
    Callable<Configuration> artemis = () -> artemis(address, new File(arguments[1]));

    Elections elections = Elections.open(config.elections().closedByApplication());
    ElectionService service =
        ElectionService.builder(elections)
            .configure(config)
            .components("broker", new FencedBroker(elections, pool, artemis))
            .build();
    Runnable shutdown =
        () -> {
          service.close(); // Stops the components, and hands over.
          pool.close();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(shutdown));
    service.start();
    throw elections.failed().toCompletableFuture().join();
  }

  private static Configuration artemis(String address, File directory) throws Exception {
    ConfigurationImpl configuration = new ConfigurationImpl();
    configuration.setBrokerInstance(directory);
    return configuration
        .setSecurityEnabled(false)
        .setJMXManagementEnabled(false)
        .setMaxDiskUsage(-1)
        .addAcceptorConfiguration("tcp", address)
        .addQueueConfiguration(QueueConfiguration.of(QUEUE).setRoutingType(RoutingType.ANYCAST));
  }
}

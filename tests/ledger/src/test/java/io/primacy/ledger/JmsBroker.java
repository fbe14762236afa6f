package io.primacy.ledger;

import io.primacy.election.tck.internal.wire.FreePorts;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;

/**
 * ActiveMQ Artemis in this process. By its default, it drops a message after ten failed deliveries.
 */
final class JmsBroker implements Broker {

  private final String url;
  private final ActiveMQServer server;
  private final ActiveMQConnectionFactory connections;
  private final JMSContext sender;

  JmsBroker(Path directory, Duration redeliveryDelay) throws Exception {
    url = "tcp://127.0.0.1:" + FreePorts.one();
    ConfigurationImpl configuration = new ConfigurationImpl();
    configuration.setBrokerInstance(directory.toFile());
    configuration
        .setSecurityEnabled(false)
        .setJMXManagementEnabled(false)
        .setMaxDiskUsage(-1)
        .addAcceptorConfiguration("tcp", url)
        .addAddressSetting(
            "#",
            new AddressSettings()
                .setAutoDeleteQueues(false)
                .setRedeliveryDelay(redeliveryDelay.toMillis()));
    server = ActiveMQServers.newActiveMQServer(configuration, /* enablePersistence= */ false);
    server.start();
    connections = new ActiveMQConnectionFactory(url);
    sender = connections.createContext();
  }

  String url() {
    return url;
  }

  @Override
  public List<String> properties() {
    return List.of(
        "spring.artemis.mode=native",
        "spring.artemis.embedded.enabled=false",
        "spring.artemis.broker-url=" + url);
  }

  @Override
  public void send(String queue, List<String> messages) {
    messages.forEach(message -> send(queue, message, Map.of()));
  }

  synchronized void send(String queue, String message, Map<String, String> headers) {
    JMSProducer producer = sender.createProducer();
    headers.forEach(producer::setProperty);
    producer.send(sender.createQueue(queue), message);
  }

  /* The queue's own message count can briefly miss a message that is being rolled back. */
  @Override
  public long unacknowledged(String name) {
    var queue = server.locateQueue(name);
    return queue == null
        ? 0
        : queue.getMessagesAdded() - queue.getMessagesAcknowledged() - queue.getMessagesKilled();
  }

  void close() throws Exception {
    sender.close();
    connections.close();
    server.stop();
  }
}

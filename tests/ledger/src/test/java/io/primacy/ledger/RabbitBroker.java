package io.primacy.ledger;

import static io.primacy.testing.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Debian's RabbitMQ, with its own folder and its own Erlang port mapper. */
final class RabbitBroker implements Broker {

  private static final String PROGRAM = "/usr/lib/rabbitmq/bin/rabbitmq-server";

  private final int port = FreePorts.one();
  private final Process portMapper;
  private final Process server;
  private final Connection connection;
  private final Channel channel;

  RabbitBroker(Path directory) throws Exception {
    Platform.require(Files.exists(Path.of(PROGRAM)), "the Debian package rabbitmq-server");
    String mapperPort = String.valueOf(FreePorts.one());
    Path log = Path.of("target", "rabbitmq.log").toAbsolutePath();
    Path settings =
        Files.writeString(
            directory.resolve("rabbitmq.conf"),
            "listeners.tcp.1 = 127.0.0.1:"
                + port
                + "\ndistribution.listener.interface = 127.0.0.1\n");
    portMapper =
        Supervisor.start(
            List.of("epmd", "-address", "127.0.0.1", "-port", mapperPort), directory, log);
    server =
        Supervisor.start(
            List.of(
                "env",
                "HOME=" + directory,
                "LANG=C.UTF-8",
                "ERL_EPMD_ADDRESS=127.0.0.1",
                "ERL_EPMD_PORT=" + mapperPort,
                "RABBITMQ_NODENAME=ledger@localhost",
                "RABBITMQ_DIST_PORT=" + FreePorts.one(),
                "RABBITMQ_CONFIG_FILE=" + settings,
                "RABBITMQ_CONF_ENV_FILE=" + directory.resolve("none"),
                "RABBITMQ_ENABLED_PLUGINS_FILE=" + directory.resolve("plugins"),
                "RABBITMQ_MNESIA_BASE=" + directory.resolve("data"),
                "RABBITMQ_LOG_BASE=" + directory,
                "RABBITMQ_LOGS=-",
                PROGRAM),
            directory,
            log);
    ConnectionFactory factory = new ConnectionFactory();
    factory.setHost("127.0.0.1");
    factory.setPort(port);
    await("RabbitMQ starts; see " + log)
        .ignoreExceptions()
        .untilAsserted(() -> factory.newConnection().close());
    connection = factory.newConnection();
    channel = connection.createChannel();
    channel.confirmSelect();
  }

  @Override
  public List<String> properties() {
    return List.of("spring.rabbitmq.host=127.0.0.1", "spring.rabbitmq.port=" + port);
  }

  @Override
  public void send(String queue, List<String> messages) throws Exception {
    declare(queue);
    var text = new AMQP.BasicProperties.Builder().contentType("text/plain").build();
    for (String message : messages) {
      channel.basicPublish("", queue, text, message.getBytes(UTF_8));
    }
    channel.waitForConfirmsOrDie(60_000);
  }

  /** Counts only the waiting messages, because AMQP does not reveal those that consumers hold. */
  @Override
  public long unacknowledged(String queue) throws IOException {
    return declare(queue).getMessageCount();
  }

  private AMQP.Queue.DeclareOk declare(String queue) throws IOException {
    return channel.queueDeclare(
        queue, /* durable= */ true, /* exclusive= */ false, /* autoDelete= */ false, null);
  }

  void close() throws IOException {
    connection.abort();
    Supervisor.stop(server);
    Supervisor.stop(portMapper);
  }
}

package io.primacy.ledger;

import static io.primacy.testing.Await.await;

import io.primacy.election.tck.internal.wire.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.util.ClassUtils;

/**
 * Kafka in a process of its own. Each topic has one partition, and a consumer group of the same
 * name. The broker's classes are named as text, because most builds do not download them.
 */
final class KafkaBroker implements Broker {

  private final String address;
  private final Process process;
  private final Admin admin;
  private final KafkaProducer<String, String> producer;
  private final Map<String, Integer> sent = new HashMap<>();

  KafkaBroker(Path directory) throws Exception {
    address = "127.0.0.1:" + FreePorts.one();
    Path settings = directory.resolve("server.properties");
    Files.writeString(
        settings,
        """
        node.id=1
        process.roles=broker,controller
        listeners=PLAINTEXT://%1$s,CONTROLLER://127.0.0.1:%2$d
        advertised.listeners=PLAINTEXT://%1$s
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@127.0.0.1:%2$d
        log.dirs=%3$s
        log.cleaner.enable=false
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=1
        group.initial.rebalance.delay.ms=0
        """
            .formatted(address, FreePorts.one(), directory.resolve("data")));
    if (!ClassUtils.isPresent("kafka.Kafka", null)) {
      throw new IllegalStateException("The Kafka broker is missing. Run Maven with -Dsoak.");
    }
    Path log = Path.of("target", "kafka.log").toAbsolutePath();
    ChildProcess.run(
        ChildProcess.command("kafka.tools.StorageTool")
            .arguments("format", "--cluster-id=" + Uuid.randomUuid(), "--config=" + settings),
        log);
    process =
        ChildProcess.start(ChildProcess.command("kafka.Kafka").arguments(settings.toString()), log);
    Map<String, Object> client = Map.of("bootstrap.servers", address);
    admin = Admin.create(client);
    await("Kafka starts")
        .failFast("Kafka has exited; see " + log, () -> !process.isAlive())
        .ignoreExceptions()
        .until(() -> !admin.describeCluster().nodes().get(5, TimeUnit.SECONDS).isEmpty());
    producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
  }

  @Override
  public List<String> properties() {
    return List.of(
        "spring.kafka.bootstrap-servers=" + address,
        "spring.kafka.consumer.group-id=${destination}",
        "spring.kafka.consumer.auto-offset-reset=earliest");
  }

  @Override
  public void send(String topic, List<String> messages) throws Exception {
    for (String message : messages) {
      producer.send(new ProducerRecord<>(topic, message)).get();
    }
    sent.merge(topic, messages.size(), Integer::sum);
  }

  @Override
  public long unacknowledged(String topic) throws Exception {
    OffsetAndMetadata committed =
        admin
            .listConsumerGroupOffsets(topic)
            .partitionsToOffsetAndMetadata()
            .get()
            .get(new TopicPartition(topic, 0));
    return sent.get(topic) - (committed == null ? 0 : committed.offset());
  }

  void close() {
    producer.close(Duration.ZERO);
    admin.close(Duration.ZERO);
    process.destroyForcibly().onExit().join();
  }
}

package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;

/** The listener of docs/develop/spring-boot.md. */
final class ListenerTest {

  private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @AfterEach
  void close() {
    store.close();
  }

  static class Payouts {

    private final KafkaListenerEndpointRegistry listeners;
    final List<String> paid = new CopyOnWriteArrayList<>();

    Payouts(KafkaListenerEndpointRegistry listeners) {
      this.listeners = listeners;
    }

    @KafkaListener(id = "payouts", topics = "payouts", autoStartup = "false")
    void pay(String payout) {
      paid.add(payout);
    }

    @EventListener
    void start(LeadershipEvent.Granted event) {
      listeners.getListenerContainer("payouts").start();
    }

    @EventListener
    void stop(LeadershipEvent.Revoked event) throws Exception {
      CompletableFuture<Void> stopped = new CompletableFuture<>();
      listeners.getListenerContainer("payouts").stop(() -> stopped.complete(null));
      stopped.get();
    }

    boolean listens() {
      return listeners.getListenerContainer("payouts").isRunning();
    }
  }

  /** Gives the same message to each consumer. */
  static final class Broker extends DefaultKafkaConsumerFactory<String, String> {

    Broker() {
      super(Map.of());
    }

    @Override
    @SuppressWarnings("deprecation") // The Kafka of Spring Boot 3 has no other constructor.
    protected Consumer<String, String> createRawConsumer(Map<String, Object> configuration) {
      TopicPartition partition = new TopicPartition("payouts", 0);
      MockConsumer<String, String> consumer = new MockConsumer<>(OffsetResetStrategy.EARLIEST);
      consumer.updateBeginningOffsets(Map.of(partition, 0L));
      consumer.schedulePollTask(
          () -> {
            consumer.rebalance(List.of(partition));
            consumer.addRecord(new ConsumerRecord<>("payouts", 0, 0, "", "first"));
          });
      return consumer;
    }
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @EnableKafka
  @Import(Payouts.class)
  static class Application {

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
      var containers = new ConcurrentKafkaListenerContainerFactory<String, String>();
      containers.setConsumerFactory(new Broker());
      return containers;
    }
  }

  @Test
  void onlyTheLeaderReceivesMessages() throws Exception {
    try (Instance first = Instance.start(store, "n1", Application.class)) {
      Payouts leader = first.bean(Payouts.class);
      await("the leader receives a message").until(() -> !leader.paid.isEmpty());
      try (Instance second = Instance.start(store, "n2", Application.class)) {
        Payouts standby = second.bean(Payouts.class);
        assertFalse(standby.listens());

        first.stop();

        assertFalse(leader.listens());
        await("the next leader receives a message").until(() -> !standby.paid.isEmpty());
        assertEquals(List.of("first"), leader.paid);
      }
    }
  }
}

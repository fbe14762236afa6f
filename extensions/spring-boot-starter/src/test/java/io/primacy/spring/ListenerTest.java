package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.Elections;
import io.primacy.election.NotLeadingException;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;

/** Kafka listeners, with a simulated consumer. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
final class ListenerTest {

  private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @AfterEach
  void close() {
    store.close();
  }

  @Import(Application.class)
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

    private volatile boolean hasFailed;

    Broker() {
      super(Map.of());
    }

    @Override
    @SuppressWarnings("deprecation") // The Kafka of Spring Boot 3 has no other constructor.
    protected Consumer<String, String> createRawConsumer(Map<String, Object> configuration) {
      if ("unresolvable".equals(configuration.get("group.id")) && !hasFailed) {
        hasFailed = true;
        throw new IllegalStateException("No resolvable bootstrap urls");
      }
      TopicPartition partition = new TopicPartition("payouts", 0);
      MockConsumer<String, String> consumer = new MockConsumer<>(OffsetResetStrategy.EARLIEST);
      consumer.updateBeginningOffsets(Map.of(partition, 0L));
      consumer.schedulePollTask(() -> {
        consumer.rebalance(List.of(partition));
        consumer.addRecord(new ConsumerRecord<>("payouts", 0, 0, "", "first"));
      });
      return consumer;
    }
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @EnableKafka
  static class Application {

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
      var containers = new ConcurrentKafkaListenerContainerFactory<String, String>();
      containers.setConsumerFactory(new Broker());
      return containers;
    }
  }

  @Import({Application.class, WholeClass.class})
  static class Managed {
    @KafkaListener(id = "payments", topics = "payouts")
    @LeaderOnly
    void pay(String payout) {}

    @KafkaListener(id = "everywhere", topics = "payouts")
    void cache(String payout) {}
  }

  @KafkaListener(id = "reports", topics = "payouts")
  @LeaderOnly("reports")
  static class WholeClass {
    @KafkaHandler
    void report(String payout) {}
  }

  private static List<String> running(Instance instance) {
    KafkaListenerEndpointRegistry listeners = instance.bean(KafkaListenerEndpointRegistry.class);
    return listeners.getListenerContainerIds().stream()
        .filter(id -> listeners.getListenerContainer(id).isRunning())
        .toList();
  }

  @Test
  void eachContainerFollowsItsOwnElection(CapturedOutput output) {
    String elections = "primacy.elections=payments,reports";
    try (Instance first = Instance.start(store, "n1", Managed.class, elections)) {
      await("all containers").until(() -> running(first).size() == 3);
      try (Instance second = Instance.start(store, "n2", Managed.class, elections)) {
        assertThat(running(second)).containsExactly("everywhere");
        var payments =
            first.bean(KafkaListenerEndpointRegistry.class).getListenerContainer("payments");
        assertThat(payments.isAutoStartup()).as("or a standby would start it briefly").isFalse();
        assertThat(payments.getContainerProperties().isStopImmediate())
            .as("the rest of a poll is left to the next leader")
            .isTrue();

        first.bean(Elections.class).election("reports").withdraw();

        await("the handover").until(() -> running(second).contains("reports"));
        assertThat(running(first)).containsExactlyInAnyOrder("everywhere", "payments");
        assertThat(running(second)).containsExactlyInAnyOrder("everywhere", "reports");
      }
    }
    assertThat(output).doesNotContain("can miss messages", "did not stop");
  }

  @Import(Application.class)
  @KafkaListener(id = "mixed", topics = "payouts")
  static class Mixed {
    @KafkaHandler
    @LeaderOnly
    void guarded(String payout) {}

    @KafkaHandler
    void unguarded(Integer payout) {}
  }

  @Import(Application.class)
  static class Eager {
    @KafkaListener(id = "eager", topics = "payouts", properties = "enable.auto.commit=true")
    @LeaderOnly
    void pay(String payout) {}
  }

  @Import(Application.class)
  static class Later {
    @KafkaListener(id = "later", topics = "payouts")
    @LeaderOnly
    CompletableFuture<Void> pay(String payout) {
      return new CompletableFuture<>();
    }
  }

  @Test
  void setupsThatLoseRefusedMessagesPreventTheStart() {
    assertThat(refusalOf(Mixed.class)).contains("Mixed share one container");
    assertThat(refusalOf(Eager.class)).containsPattern("Eager.pay.*Set enable.auto.commit");
    assertThat(refusalOf(Later.class)).containsPattern("Later.pay.*it is asynchronous");
  }

  private String refusalOf(Class<?> application) {
    return Instance.refusal(() -> Instance.start(store, "n1", application).close());
  }

  @Import({Application.class, Ledger.class})
  static class Plain {
    final CompletableFuture<Boolean> caught = new CompletableFuture<>();
    final CompletableFuture<Boolean> booked = new CompletableFuture<>();
    @Autowired private Ledger ledger;

    @KafkaListener(id = "plain", topics = "payouts")
    void pay(String payout) {
      booked.complete(ledger.book());
    }

    @KafkaListener(id = "everywhere", topics = "payouts")
    void cache(String payout) {
      try {
        ledger.book();
      } catch (NotLeadingException e) {
        caught.complete(true);
      }
    }
  }

  @Test
  void aPlainListenerThatFailsOnAStandbyStopsUntilItsInstanceLeads(CapturedOutput output)
      throws Exception {
    try (Instance leader =
            Instance.start(store, "n1", Managed.class, "primacy.elections=payments,reports")
                .onceLeading();
        Instance standby = Instance.start(store, "n2", Plain.class)) {
      standby.bean(Plain.class).caught.get();
      await("the error").until(() -> output.getAll().contains("Put @LeaderOnly on the listener"));
      assertThat(running(standby)).containsExactly("everywhere");

      leader.stop();

      await("the booking").until(standby.bean(Plain.class).booked::isDone);
    }
    assertThat(output).containsOnlyOnce("Stopped the listener").doesNotContain("exhausted");
  }

  @Import(Application.class)
  static class FailsAtFirst {
    private final List<String> paid = new CopyOnWriteArrayList<>();

    @KafkaListener(id = "unresolvable", topics = "payouts")
    @LeaderOnly
    void pay(String payout) {
      paid.add(payout);
    }

    List<String> paid() {
      return paid;
    }
  }

  @Test
  void aFailedStartIsRetriedWithoutEndingTheLeadership(CapturedOutput output) {
    try (Instance instance = Instance.start(store, "n1", FailsAtFirst.class)) {
      await("a message").until(() -> !instance.bean(FailsAtFirst.class).paid().isEmpty());
      assertThat(output).contains("Cannot start the listener").doesNotContain("no longer leads");
    }
  }

  static class Ledger {

    @LeaderOnly
    boolean book() {
      return true;
    }
  }

  @Import({Application.class, Ledger.class})
  static class StopsWithoutWaiting {

    final CompletableFuture<Boolean> received = new CompletableFuture<>();
    final CompletableFuture<Boolean> revoked = new CompletableFuture<>();
    final CompletableFuture<Boolean> paid = new CompletableFuture<>();
    @Autowired private KafkaListenerEndpointRegistry listeners;
    @Autowired private Ledger ledger;

    @KafkaListener(id = "payouts", topics = "payouts")
    void pay(String payout) {
      received.complete(true);
      revoked.join();
      // Its many calls take longer than a handover that does not wait.
      paid.completeAsync(
          () -> IntStream.range(0, 2_000).allMatch(step -> ledger.book()), Runnable::run);
    }

    @EventListener
    void stop(LeadershipEvent.Revoked event) {
      listeners.getListenerContainer("payouts").stop(() -> {});
      revoked.complete(true);
    }
  }

  @Test
  void aHandoverWaitsForTheMessageOfAContainerThatRevokedHasStopped() throws Exception {
    String lease = "primacy.election.timing.lease=2m";
    try (Instance instance = Instance.start(store, "n1", StopsWithoutWaiting.class, lease)) {
      StopsWithoutWaiting listener = instance.bean(StopsWithoutWaiting.class);
      NodeStatus status = instance.bean(PrimacyLifecycle.class).status();
      await("a message on the leader")
          .until(() -> listener.received.isDone() && status.election("payments").isActive());
      instance.stop();
      assertThat(listener.paid.get()).isTrue();
    }
  }

  @Test
  void onlyTheLeaderReceivesMessages() throws Exception {
    try (Instance first = Instance.start(store, "n1", Payouts.class)) {
      Payouts leader = first.bean(Payouts.class);
      await("the leader receives a message").until(() -> !leader.paid.isEmpty());
      try (Instance second = Instance.start(store, "n2", Payouts.class)) {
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

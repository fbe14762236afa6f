package io.primacy.ledger;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.PrimacyAutoConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;

@Tag("soak")
final class KafkaListenerTest extends ListenerTests {

  private static KafkaBroker broker;

  @BeforeAll
  static void startBroker(@TempDir Path directory) throws Exception {
    broker = new KafkaBroker(directory);
  }

  @AfterAll
  static void stopBroker() throws Exception {
    broker.close();
  }

  @Override
  Broker broker() {
    return broker;
  }

  @Override
  Style annotated() {
    return new Style(Annotated.class, List.of());
  }

  @Override
  Style recipe() {
    return new Style(Recipe.class, List.of());
  }

  @Override
  Style plain() {
    return new Style(Plain.class, List.of());
  }

  @Test
  void aPlainBatchListenerOnAStandbyLosesNoMessage() throws Exception {
    refuseOnAStandby(new Style(Batch.class, List.of()));
  }

  @Test
  void aPlainAsynchronousListenerOnAStandbyLosesNoMessage() throws Exception {
    refuseOnAStandby(new Style(Asynchronous.class, List.of()));
  }

  @ImportAutoConfiguration({PrimacyAutoConfiguration.class, KafkaAutoConfiguration.class})
  abstract static class KafkaPayouts extends Payouts {

    @Autowired private KafkaListenerEndpointRegistry listeners;

    @Override
    SmartLifecycle container() {
      return listeners.getListenerContainer("payouts");
    }
  }

  static class Annotated extends KafkaPayouts {

    @KafkaListener(id = "payouts", idIsGroup = false, topics = "${destination}")
    @LeaderOnly
    void pay(String payout) {
      handle(payout);
    }
  }

  static class Plain extends KafkaPayouts {

    @KafkaListener(id = "payouts", idIsGroup = false, topics = "${destination}")
    void pay(String payout) {
      handle(payout);
    }
  }

  static class Batch extends KafkaPayouts {

    @KafkaListener(id = "payouts", idIsGroup = false, topics = "${destination}", batch = "true")
    void pay(List<String> payouts) {
      payouts.forEach(this::handle);
    }
  }

  static class Asynchronous extends KafkaPayouts {

    @KafkaListener(id = "payouts", idIsGroup = false, topics = "${destination}")
    CompletableFuture<Void> pay(String payout) {
      return CompletableFuture.runAsync(() -> handle(payout));
    }
  }

  static class Recipe extends KafkaPayouts {

    @KafkaListener(
        id = "payouts",
        idIsGroup = false,
        topics = "${destination}",
        autoStartup = "false")
    void pay(String payout) {
      handle(payout);
    }

    @EventListener
    void start(LeadershipEvent.Granted event) {
      startAndLoad();
    }

    @EventListener
    void stop(LeadershipEvent.Revoked event) throws Exception {
      stopAndWait();
    }
  }
}

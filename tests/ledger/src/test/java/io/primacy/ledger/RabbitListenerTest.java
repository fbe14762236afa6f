package io.primacy.ledger;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.rabbitmq.autoconfigure.RabbitAutoConfiguration;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;

/** The recipe of docs/reference/spring.md, on the broker for which it is written. */
@Tag("soak")
final class RabbitListenerTest extends RecipeTests {

  private static RabbitBroker broker;

  @BeforeAll
  static void startBroker(@TempDir Path directory) throws Exception {
    broker = new RabbitBroker(directory);
  }

  @AfterAll
  static void stopBroker() throws Exception {
    if (broker != null) {
      broker.close();
    }
  }

  @Override
  Broker broker() {
    return broker;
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
  void aListenerThatStandbysWouldRunPreventsTheStart() {
    assertThatThrownBy(() -> start("n1", new Style(Annotated.class, List.of())))
        .hasMessageContaining("would receive messages on standbys");
  }

  @ImportAutoConfiguration({PrimacyAutoConfiguration.class, RabbitAutoConfiguration.class})
  abstract static class RabbitPayouts extends Payouts {

    @Autowired private RabbitListenerEndpointRegistry listeners;

    @Override
    SmartLifecycle container() {
      return listeners.getListenerContainer("payouts");
    }
  }

  static class Annotated extends RabbitPayouts {

    @RabbitListener(id = "payouts", queues = "${destination}")
    @LeaderOnly
    void pay(String payout) {
      handle(payout);
    }
  }

  static class Plain extends RabbitPayouts {

    @RabbitListener(id = "payouts", queues = "${destination}")
    void pay(String payout) {
      handle(payout);
    }
  }

  static class Recipe extends RabbitPayouts {

    @RabbitListener(id = "payouts", queues = "${destination}", autoStartup = "false")
    void pay(String payout) {
      handle(payout);
    }

    @EventListener
    void start(LeadershipEvent.Granted event) {
      startAndLoad();
    }

    @EventListener
    void stop(LeadershipEvent.Revoked event) {
      CompletableFuture<Void> stopped = new CompletableFuture<>();
      container().stop(() -> stopped.complete(null));
      stopped.join();
    }
  }
}

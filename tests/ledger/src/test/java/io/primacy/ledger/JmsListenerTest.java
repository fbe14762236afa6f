package io.primacy.ledger;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.PrimacyAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.artemis.autoconfigure.ArtemisAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.JmsListenerEndpointRegistry;

@Tag("service")
final class JmsListenerTest extends ListenerTests {

  private static JmsBroker broker;

  @BeforeAll
  static void startBroker(@TempDir Path directory) throws Exception {
    broker = new JmsBroker(directory, Duration.ZERO);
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
    return new Style(Recipe.class, List.of("spring.jms.listener.auto-startup=false"));
  }

  @Override
  Style plain() {
    return new Style(Plain.class, List.of());
  }

  @ImportAutoConfiguration({
    PrimacyAutoConfiguration.class,
    ArtemisAutoConfiguration.class,
    JmsAutoConfiguration.class
  })
  abstract static class JmsPayouts extends Payouts {

    @Autowired private JmsListenerEndpointRegistry listeners;

    @Override
    SmartLifecycle container() {
      return listeners.getListenerContainer("payouts");
    }
  }

  static class Annotated extends JmsPayouts {

    @JmsListener(id = "payouts", destination = "${destination}")
    @LeaderOnly
    void pay(String payout) {
      handle(payout);
    }
  }

  static class Plain extends JmsPayouts {

    @JmsListener(id = "payouts", destination = "${destination}")
    void pay(String payout) {
      handle(payout);
    }
  }

  static class Recipe extends JmsPayouts {

    @JmsListener(id = "payouts", destination = "${destination}")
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

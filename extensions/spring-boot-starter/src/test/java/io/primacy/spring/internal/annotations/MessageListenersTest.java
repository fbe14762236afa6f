package io.primacy.spring.internal.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.PrimacyAutoConfiguration;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.integration.annotation.ServiceActivator;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.kafka.annotation.KafkaListener;

/** A leader-only listener that would run on standbys, and its valid relatives. */
final class MessageListenersTest {

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @Retention(RetentionPolicy.RUNTIME)
  @interface RabbitListener {
    String autoStartup() default "";
  }

  @Retention(RetentionPolicy.RUNTIME)
  @interface RabbitHandler {}

  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class Application {}

  @LeaderOnly
  static class Rabbit extends Application {
    @RabbitListener
    void receive(String message) {}
  }

  @LeaderOnly
  @RabbitListener(autoStartup = "${listen:true}")
  static class RabbitClass extends Application {
    @RabbitHandler
    void receive(String message) {}
  }

  @LeaderOnly
  static class Channel extends Application {
    @ServiceActivator
    void receive(String message) {}
  }

  @LeaderOnly
  static class Callback extends Application implements MessageListener {
    @Override
    public void onMessage(Message message) {}
  }

  @ParameterizedTest
  @ValueSource(classes = {Rabbit.class, RabbitClass.class, Channel.class, Callback.class})
  void aListenerThatPrimacyCannotStopPreventsTheStart(Class<?> application) {
    assertThat(Instance.refusal(() -> Instance.start(store, "n1", application).close()))
        .contains(application.getName(), "LeadershipEvent.Granted");
  }

  @Retention(RetentionPolicy.RUNTIME)
  @EventListener
  @interface OrderListener {}

  interface MessageHandler {
    void handle(String message);
  }

  @LeaderOnly
  @Import({Rabbit.class, RabbitClass.class})
  static class Valid implements MessageHandler {
    @RabbitListener(autoStartup = "false")
    void rabbit(String message) {}

    @JmsListener(destination = "a")
    @JmsListener(destination = "b")
    void jms(String message) {}

    @KafkaListener(topics = "a")
    void kafka(String message) {}

    @OrderListener
    void event(String event) {}

    @Override
    public void handle(String message) {}
  }

  @Test
  void listenersThatNoStandbyRunsAreAccepted() {
    String off = "spring.rabbitmq.listener.simple.auto-startup=false";
    try (Instance instance = Instance.start(store, "n1", Valid.class, off, "listen=false")) {
      assertThat(instance.context().isRunning()).isTrue();
    }
  }
}

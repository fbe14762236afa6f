package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.annotation.Order;

/** Listeners of a {@link LeadershipEvent} that throw. */
@ExtendWith(OutputCaptureExtension.class)
final class FailingListenerTest {

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class Listeners {
    final List<String> trace = new CopyOnWriteArrayList<>();

    @EventListener(LeadershipEvent.Granted.class)
    void start() {
      trace.add("start");
    }

    @Order(1)
    @EventListener(LeadershipEvent.Revoked.class)
    void flush() {
      trace.add("flush");
      throw new IllegalStateException("cannot flush");
    }

    @Order(2)
    @EventListener(LeadershipEvent.Revoked.class)
    void stop() {
      trace.add("stop");
      throw new IllegalStateException("stopped badly");
    }
  }

  @Import(Listeners.class)
  static class OwnMulticaster {
    @Bean
    static SimpleApplicationEventMulticaster applicationEventMulticaster() {
      return new SimpleApplicationEventMulticaster() {};
    }
  }

  @Import(Listeners.class)
  static class FailedStart {
    @EventListener(LeadershipEvent.Granted.class)
    void load() {
      throw new IllegalStateException("cannot load");
    }
  }

  private static List<String> onceStarted(Instance instance) {
    List<String> trace = instance.bean(Listeners.class).trace;
    await("the start").until(() -> trace.contains("start"));
    return trace;
  }

  @Test
  void allListenersOfRevokedRun(CapturedOutput output) {
    try (var parent = new GenericApplicationContext();
        Instance instance = Instance.start(store, "n1", Listeners.class)) {
      List<String> trace = onceStarted(instance);
      parent.refresh();
      parent.addApplicationListener(
          ApplicationListener.forPayload((LeadershipEvent.Revoked event) -> trace.add("parent")));
      instance.context().setParent(parent);

      instance.context().stop();

      assertThat(trace).containsExactly("start", "flush", "stop", "parent");
      assertThat(output).contains("cannot flush", "stopped badly");
    }
  }

  @Test
  void anApplicationsOwnMulticasterIsUsedAndItsGapReported(CapturedOutput output) {
    try (Instance instance = Instance.start(store, "n1", OwnMulticaster.class)) {
      List<String> trace = onceStarted(instance);
      instance.stop();

      assertThat(trace).containsExactly("start", "flush");
      assertThat(output).contains("cannot flush", "may have left out the later ones");
    }
  }

  @Test
  void aFailedStartKeepsItsCauseAndWarnsOfUnloadedState(CapturedOutput output) {
    try (Instance instance = Instance.start(store, "n1", FailedStart.class)) {
      await("the failure").until(() -> output.getAll().contains("did not start"));

      assertThat(instance.bean(Listeners.class).trace).contains("stop");
      assertThat(output)
          .contains("did not start: java.lang.IllegalStateException: cannot load")
          .contains("state that was never loaded", "cannot flush");
    }
  }
}

package io.primacy.spring.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

import io.primacy.election.ElectionException;
import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.Leadership;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.PrimacyAutoConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;

/** Leaderships are handed over first, but the node closes last. */
@Tag("slow")
final class ShutdownOrderTest {

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  /** Uses locks while it stops, like a web server with a graceful shutdown. */
  static class Server implements SmartLifecycle, DisposableBean {
    @Autowired Elections elections;
    @Autowired Leadership leadership;
    final List<String> log = new CopyOnWriteArrayList<>();
    Runnable beforeStop = () -> {};
    private boolean running;

    void lock(String key) {
      try (HeldLock lock =
          elections
              .locks("orders")
              .tryLock(Set.of(key), key, Duration.ofMinutes(1))
              .orElseThrow()) {
        log.add(key + ": locked " + lock.isHeld() + ", leads " + leadership.isHeld());
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public int getPhase() {
      return DEFAULT_PHASE - 1024;
    }

    @Override
    public void start() {
      running = true;
    }

    @Override
    public void stop() {
      running = false;
      beforeStop.run();
      lock("stop");
    }

    @Override
    public boolean isRunning() {
      return running;
    }

    @Override
    public void destroy() {
      lock("destroy");
    }
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(Server.class)
  static class Application {
    final List<Runnable> hooks = new CopyOnWriteArrayList<>();

    @Bean
    @Primary
    Environment withHooks() {
      Environment jvm = mock(Environment.class, delegatesTo(Environment.system()));
      doAnswer(
              call -> {
                Runnable hook = call.getArgument(0);
                hooks.add(hook);
                return (Registration) () -> hooks.remove(hook);
              })
          .when(jvm)
          .atShutdown(any());
      return jvm;
    }
  }

  @Test
  void locksWorkUntilTheBeansThatUseThemAreDestroyed() throws Exception {
    try (Instance instance = Instance.start(store, "n1", Application.class)) {
      instance.awaitLeadership();
      Server server = instance.bean(Server.class);
      List<Runnable> hooks = instance.bean(Application.class).hooks;
      server.beforeStop = hooks.get(0); // After SIGTERM, it runs at the same time as Spring's.

      instance.stop();

      assertThat(server.log)
          .containsExactly("stop: locked true, leads false", "destroy: locked true, leads false");
      assertThatThrownBy(() -> server.lock("late")).isInstanceOf(ElectionException.class);
      assertThat(hooks).isEmpty();
    }
  }

  /** Spring creates it before the elections, and would therefore destroy it after them. */
  static class Workers implements Executor, DisposableBean {
    private final List<Runnable> queued = new CopyOnWriteArrayList<>();

    @Override
    public void execute(Runnable task) {
      queued.add(task);
    }

    @Override
    public void destroy() {
      queued.forEach(Runnable::run);
    }
  }

  @Import({Workers.class, Application.class})
  static class WithWorkers {}

  @Test
  void locksWorkWhileAnExecutorFinishesItsTasks() {
    try (Instance instance = Instance.start(store, "n1", WithWorkers.class)) {
      Server server = instance.bean(Server.class);
      instance.bean(Workers.class).execute(() -> server.lock("task"));
      instance.stop();
      assertThat(server.log).contains("task: locked true, leads false");
    }
  }

  @Test
  void aStoppedContextDisconnectsAfterItsOtherBeans() throws Exception {
    try (Instance instance = Instance.start(store, "n1", Application.class)) {
      instance.awaitLeadership();
      Server server = instance.bean(Server.class);
      instance.context().stop();
      assertThat(server.log).containsExactly("stop: locked true, leads false");
      assertThatThrownBy(() -> server.lock("late")).isInstanceOf(ElectionException.class);
      instance.context().start();
      instance.awaitLeadership();
    }
  }

  @Test
  void theNodeClosesItselfIfNobodyClosesTheContext() throws Exception {
    try (Instance instance = Instance.start(store, "n1", Application.class)) {
      instance.awaitLeadership();
      instance.bean(Application.class).hooks.get(0).run();
      assertThat(instance.leads()).isFalse();
      assertThatThrownBy(() -> instance.bean(Server.class).lock("late"))
          .isInstanceOf(ElectionException.class);
    }
  }
}

package io.primacy.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.NotLeadingException;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.ScriptedApplication.Caller;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.integration.handler.MessageProcessor;
import org.springframework.integration.handler.ServiceActivatingHandler;
import org.springframework.kafka.listener.adapter.FilteringMessageListenerAdapter;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.servlet.HandlerMapping;

/** Which calls a standby skips, and which throw. */
final class StandbyCallsTest {

  private static final List<String> RAN = new CopyOnWriteArrayList<>();
  private static final AtomicReference<Runnable> NEXT_SCHEDULED = new AtomicReference<>(() -> {});

  private static SimulatedStore store;
  private static Instance standby;

  record Ordered() {}

  record Shipped() {}

  record Audited() {}

  @LeaderOnly
  static class Bank implements ApplicationRunner, ApplicationListener<ContextRefreshedEvent> {
    void poll() {
      RAN.add("poll");
    }

    void pay(String payout) {
      RAN.add(payout);
    }

    int count() {
      return 1;
    }

    @Async
    void pollLater() {
      poll();
    }

    @Async
    void payLater(String payout) {
      pay(payout);
    }

    @EventListener
    void ordered(Ordered event) {
      poll();
    }

    @Async
    @EventListener
    void shipped(Shipped event) {
      poll();
    }

    @EventListener
    void audited(Audited event) {
      poll();
    }

    @Override
    public void run(ApplicationArguments arguments) {
      poll();
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
      poll();
    }
  }

  @EnableAsync(proxyTargetClass = true)
  @EnableScheduling
  @ImportAutoConfiguration({PrimacyAutoConfiguration.class, TaskSchedulingAutoConfiguration.class})
  @Import(Bank.class)
  static class Application {
    @Scheduled(fixedDelay = 5)
    void tick() {
      NEXT_SCHEDULED.getAndSet(() -> {}).run();
    }

    @EventListener
    void plain(Runnable task) {
      task.run();
    }
  }

  @BeforeAll
  static void start() {
    store = SimulatedStore.in(Environment.system());
    standby = Instance.start(store, "n1", Application.class, "primacy.candidate=false");
  }

  @AfterEach
  void nothingHasRun() {
    assertThat(RAN).isEmpty();
  }

  @AfterAll
  static void stop() {
    standby.close();
    store.close();
  }

  @Import(Application.class)
  static class PaysAtStartup {
    @Bean
    ApplicationRunner firstPayment(Bank bank) {
      return _ -> bank.pay("rent");
    }
  }

  @Test
  void aCallThatFailsTheStartNamesTheMethodAndTheRemedy() {
    assertThatThrownBy(
            () -> Instance.start(store, "n2", PaysAtStartup.class, "primacy.candidate=false"))
        .hasStackTraceContaining("Bank.pay was called during the application's start")
        .hasStackTraceContaining("LeadershipEvent.Granted");
  }

  @ParameterizedTest
  @CsvSource({
    "thread,      poll pollLater event asyncEvent",
    "listener,    poll pollLater event asyncEvent",
    "@Scheduled,  poll pollLater event asyncEvent",
    "periodic,    poll pollLater event asyncEvent pay payLater listenerMethod",
    "controller,  ''",
    "Kafka,       ''",
    "Integration, ''",
    "JMS client,  ''"
  })
  void onlyCallsThatLoseNoWorkAreSkipped(String caller, String skipped) {
    List<String> calls =
        List.of(
            "poll",
            "pollLater",
            "event",
            "asyncEvent",
            "pay",
            "payLater",
            "listenerMethod",
            "count");
    for (String name : calls) {
      var end = Caller.on(executor(caller), call(name)::run).end();
      if (List.of(skipped.split(" ")).contains(name)) {
        assertThat(end).as(name).succeedsWithin(Duration.ofMinutes(1));
      } else {
        assertThatThrownBy(end::join, name).hasCauseInstanceOf(NotLeadingException.class);
      }
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aSkippedCallIsReportedOnceIfItHadArguments(CapturedOutput output) {
    standby.bean(Bank.class).poll();
    standby.context().publishEvent(new Audited());
    standby.context().publishEvent(new Audited());
    assertThat(output).containsOnlyOnce("did not run").contains("Bank.audited(");
  }

  private static Runnable call(String name) {
    Bank bank = standby.bean(Bank.class);
    return switch (name) {
      case "poll" -> bank::poll;
      case "pollLater" -> bank::pollLater;
      case "event" -> () -> standby.context().publishEvent(new Ordered());
      case "asyncEvent" -> () -> standby.context().publishEvent(new Shipped());
      case "pay" -> () -> bank.pay("a");
      case "payLater" -> () -> bank.payLater("a");
      case "listenerMethod" -> () -> bank.ordered(new Ordered());
      default -> bank::count;
    };
  }

  private static Executor executor(String caller) {
    return switch (caller) {
      case "thread" -> Runnable::run;
      case "listener" -> standby.context()::publishEvent;
      case "@Scheduled" -> NEXT_SCHEDULED::set;
      case "periodic" ->
          task -> standby.bean(TaskScheduler.class).scheduleAtFixedRate(task, Duration.ofDays(1));
      case "controller" -> StandbyCallsTest::inController;
      case "Kafka" ->
          task ->
              new FilteringMessageListenerAdapter<String, String>(_ -> task.run(), _ -> false)
                  .onMessage(new ConsumerRecord<>("payouts", 0, 0, "", ""), null, null);
      case "Integration" -> task -> executor("periodic").execute(() -> inIntegrationFlow(task));
      default -> StandbyCallsTest::onMessage;
    };
  }

  private static void onMessage(Runnable task) {
    task.run();
  }

  private static void inIntegrationFlow(Runnable task) {
    new ServiceActivatingHandler(
            (MessageProcessor<Object>)
                _ -> {
                  task.run();
                  return null;
                })
        .handleMessage(new GenericMessage<>("payout"));
  }

  private static void inController(Runnable task) {
    ServletRequestAttributes request = new ServletRequestAttributes(new MockHttpServletRequest());
    request.getRequest().setAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE, "/");
    RequestContextHolder.setRequestAttributes(request);
    try {
      task.run();
    } finally {
      RequestContextHolder.resetRequestAttributes();
    }
  }
}

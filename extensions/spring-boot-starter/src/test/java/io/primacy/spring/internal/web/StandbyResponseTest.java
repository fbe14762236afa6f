package io.primacy.spring.internal.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;

import io.primacy.election.FencingToken;
import io.primacy.election.NotLeadingException;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.testing.OwnThread;
import jakarta.servlet.ServletException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.ResponseEntity;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.test.web.reactive.server.ExchangeResult;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.reactive.config.EnableWebFlux;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

final class StandbyResponseTest {

  private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @AfterEach
  void close() {
    // After an exception, MockMvc leaves its request on this thread, which later tests use.
    RequestContextHolder.resetRequestAttributes();
    store.close();
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(Payments.class) // Without work of its own, it would soon yield to the standby.
  static class Leader {}

  @Configuration
  @EnableWebMvc
  @Import({Payments.class, Plain.class, Handling.class})
  static class Application {}

  static class Payments {
    private final AtomicInteger paid = new AtomicInteger();

    @LeaderOnly
    void pay() {
      paid.incrementAndGet();
    }

    int paid() {
      return paid.get();
    }

    @LeaderOnly
    int balance() {
      return 42;
    }
  }

  @RestController
  static class Plain {
    private final Payments payments;

    Plain(Payments payments) {
      this.payments = payments;
    }

    @GetMapping("/pay")
    void pay() {
      payments.pay();
    }

    @GetMapping("/balance")
    String balance() {
      return "" + payments.balance();
    }

    @GetMapping("/interrupted")
    void interrupted() {
      throw NotLeadingException.during("payments", new FencingToken(4));
    }
  }

  @RestController
  static class Handling {
    private final Payments payments;

    Handling(Payments payments) {
      this.payments = payments;
    }

    @GetMapping("/handled")
    void pay() {
      payments.pay();
    }

    @ExceptionHandler
    ResponseEntity<Void> answer(NotLeadingException refused) {
      return ResponseEntity.status(421).build();
    }
  }

  @Configuration
  @EnableWebFlux
  @Import({Payments.class, Plain.class, Handling.class, Reactive.class})
  static class ReactiveApplication {

    @Bean
    RouterFunction<ServerResponse> function(Payments payments) {
      return RouterFunctions.route()
          .GET(
              "/function",
              request -> {
                payments.pay();
                return ServerResponse.ok().build();
              })
          .build();
    }
  }

  @RestController
  static class Reactive {
    private final Payments payments;

    Reactive(Payments payments) {
      this.payments = payments;
    }

    @PostMapping("/body")
    void payWithBody(@RequestBody String amount) {
      payments.pay();
    }

    @GetMapping("/other-thread")
    Mono<Integer> balance() {
      return Mono.fromCallable(payments::balance).subscribeOn(Schedulers.boundedElastic());
    }
  }

  /**
   * Runs a web application beside another instance that leads.
   *
   * @param run accepts what connects the application to the store
   */
  private void runStandby(
      Consumer<ApplicationContextInitializer<ConfigurableApplicationContext>> run)
      throws Exception {
    try (Instance leader = Instance.start(store, "n1", Leader.class)) {
      leader.awaitLeadership();
      run.accept(context -> {
        TestPropertyValues.of("spring.application.name=payments", "primacy.election.node=n2")
            .applyTo(context);
        GenericApplicationContext beans = (GenericApplicationContext) context;
        beans.registerBean(
            "store",
            ElectionProvider.class,
            () -> store,
            bean -> ((AbstractBeanDefinition) bean).setDestroyMethodName(""));
        beans.registerBean("machine", Environment.class, () -> store.machine("n2"));
      });
    }
  }

  @Test
  @Tag("slow")
  void aStandbyWithWebFluxAnswersThatTheServiceIsUnavailable() throws Exception {
    runStandby(joins ->
        new ReactiveWebApplicationContextRunner()
            .withInitializer(joins)
            .withConfiguration(AutoConfigurations.of(PrimacyAutoConfiguration.class))
            .withUserConfiguration(ReactiveApplication.class)
            .run(context -> {
              assertNull(context.getStartupFailure());
              WebTestClient browser =
                  WebTestClient.bindToApplicationContext(context)
                      .configureClient()
                      .responseTimeout(Duration.ofSeconds(20))
                      .build();
              for (String path : new String[] {"/pay", "/balance", "/function", "/other-thread"}) {
                assertRefused(browser.get().uri(path));
              }
              assertRefused(browser.post().uri("/body").bodyValue("12"));
              assertEquals(421, answer(browser.get().uri("/handled")).getStatus().value());
              assertEquals(500, answer(browser.get().uri("/interrupted")).getStatus().value());
              assertEquals(0, context.getBean(Payments.class).paid());
            }));
  }

  private static void assertRefused(WebTestClient.RequestHeadersSpec<?> request) {
    ExchangeResult answer = answer(request);
    assertEquals(503, answer.getStatus().value(), () -> "" + answer.getUrl());
    assertEquals("1", answer.getResponseHeaders().getFirst("Retry-After"));
  }

  private static ExchangeResult answer(WebTestClient.RequestHeadersSpec<?> request) {
    return request.exchange().returnResult(String.class);
  }

  @Test
  void aStandbyAnswersThatTheServiceIsUnavailable() throws Exception {
    runStandby(joins ->
        new WebApplicationContextRunner()
            .withInitializer(joins)
            .withConfiguration(AutoConfigurations.of(PrimacyAutoConfiguration.class))
            .withUserConfiguration(Application.class)
            .run(context -> {
              assertNull(context.getStartupFailure());
              MockMvc browser = MockMvcBuilders.webAppContextSetup(context).build();
              for (String path : new String[] {"/pay", "/balance"}) {
                MockHttpServletResponse answer =
                    browser.perform(get(path)).andReturn().getResponse();
                assertEquals(503, answer.getStatus(), path);
                assertEquals("1", answer.getHeader("Retry-After"), path);
              }
              assertEquals(
                  421, browser.perform(get("/handled")).andReturn().getResponse().getStatus());
              assertThrows(ServletException.class, () -> browser.perform(get("/interrupted")));

              // Without a request, as from a scheduler: no exception.
              Payments payments = context.getBean(Payments.class);
              CompletableFuture.runAsync(payments::pay, OwnThread::start)
                  .get(120, TimeUnit.SECONDS);
              assertEquals(0, payments.paid());
            }));
  }
}

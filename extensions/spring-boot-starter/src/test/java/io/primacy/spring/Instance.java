package io.primacy.spring;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.internal.StartupException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** A running instance of an application, with a store in memory. */
public record Instance(ConfigurableApplicationContext context, String name)
    implements AutoCloseable {

  /** Starts the application with its own name in the elections; empty if it takes a free one. */
  public static Instance start(
      SimulatedStore store, String name, Class<?> application, String... more) {
    List<String> settings = new ArrayList<>(List.of("spring.application.name=payments"));
    settings.addAll(List.of(more));
    if (!name.isEmpty()) {
      settings.add("primacy.election.node=" + name);
    }
    ConfigurableApplicationContext context =
        new SpringApplicationBuilder(application)
            .web(WebApplicationType.NONE)
            .properties(settings.toArray(String[]::new))
            .initializers((GenericApplicationContext empty) -> {
              // Closed by the test.
              empty.registerBean(
                  "store",
                  ElectionProvider.class,
                  () -> store,
                  bean -> bean.setDestroyMethodName(""));
              empty.registerBean("machine", Environment.class, () -> store.machine(name));
            })
            .run();
    return new Instance(context, name);
  }

  /** The message with which Primacy refuses a start, as Spring Boot prints it. */
  public static String refusal(Runnable start) {
    Throwable failure = assertThrows(RuntimeException.class, start::run);
    while (!(failure instanceof StartupException) && failure.getCause() != null) {
      failure = failure.getCause();
    }
    return assertInstanceOf(StartupException.class, failure).getMessage();
  }

  public <T> T bean(Class<T> type) {
    return context.getBean(type);
  }

  /** The actuator's answer. Its types are in another package in Spring Boot 4. */
  public Object health(String path) throws ReflectiveOperationException {
    Object endpoint = context.getBean("healthEndpoint");
    return endpoint
        .getClass()
        .getMethod("healthForPath", String[].class)
        .invoke(endpoint, (Object) new String[] {path});
  }

  public boolean leads() {
    return bean(Leadership.class).isHeld();
  }

  public Leadership awaitLeadership() throws Exception {
    return bean(LeaderElection.class).awaitLeadership(Duration.ofMinutes(2));
  }

  /** Waits until it leads, so that an instance that starts next cannot overtake it. */
  public Instance onceLeading() throws Exception {
    awaitLeadership();
    return this;
  }

  /** Stops the application before the end of a test. */
  public void stop() {
    context.close();
  }

  @Override
  public void close() {
    stop();
  }
}

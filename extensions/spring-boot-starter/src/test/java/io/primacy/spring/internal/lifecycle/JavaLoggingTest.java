package io.primacy.spring.internal.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.testing.JavaCommand;
import java.io.File;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Configuration;

/** An application that logs with java.util.logging, as Primacy does. */
@Tag("slow")
final class JavaLoggingTest {

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class Application {

    public static void main(String[] args) throws Exception {
      SimulatedStore store = SimulatedStore.in(Environment.system());
      try (Instance instance = Instance.start(store, "n1", Application.class)) {
        instance.awaitLeadership();
      }
      store.close();
    }
  }

  @Test
  void eachMessageIsLoggedOnce() throws Exception {
    String classPath =
        Stream.of(
                System.getProperty(
                        "surefire.test.class.path", System.getProperty("java.class.path"))
                    .split(File.pathSeparator))
            .filter(entry -> !entry.matches(".*(slf4j|logback|log4j).*"))
            .collect(Collectors.joining(File.pathSeparator));
    Process process =
        JavaCommand.of(Application.class)
            .classPath(classPath)
            .toProcessBuilder()
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    long leads =
        output.lines().filter(line -> line.contains("n1 leads payments with token ")).count();
    assertEquals(1, leads, output);
  }
}

package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.postgres.PostgresServer;
import io.primacy.testing.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the Spring Boot quick start: its database, its application and its commands. */
@Tag("service")
final class QuickStartTest {

  /** Without the object mapper of another test, which starts slowly, and without a web server. */
  private static final String CLASS_PATH =
      Stream.of(
              System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                  .split(File.pathSeparator))
          .filter(entry -> !entry.matches(".*(hibernate|spring-data|spring-web|servlet-api).*"))
          .collect(Collectors.joining(File.pathSeparator));

  private static final List<String> JVM_OPTIONS =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private static final int START_SECONDS = 60;

  private final List<Process> processes = new ArrayList<>();

  @TempDir private Path directory;
  private Map<String, String> store = Map.of();

  @AfterEach
  void end() {
    processes.forEach(Process::destroyForcibly);
  }

  @Test
  void oneInstancePaysAndCommandsMoveTheWorkToTheOther() throws Exception {
    String quickStart =
        Files.readString(Path.of("..", "..", "docs", "start", "spring-quick-start.md"));
    Path source = directory.resolve("Payments.java");
    Files.writeString(source, block(quickStart, "java"));
    int failed =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null, null, null, "-d", directory.toString(), "-cp", CLASS_PATH, source.toString());
    assertEquals(0, failed);

    try (PostgresServer server = PostgresServer.start()) {
      String yaml = block(quickStart, "yaml");
      try (Connection connection = server.dataSource().getConnection();
          Statement statement = connection.createStatement()) {
        for (String sql : block(quickStart, "sql").lines().toList()) {
          statement.execute(sql);
        }
      }
      Files.writeString(
          directory.resolve("application.yaml"),
          yaml.replace("localhost/", "localhost:" + server.port() + "/"));

      Matcher export =
          Pattern.compile("export PRIMACY_URL=(\\S+) PRIMACY_USER=(\\S+) PGPASSWORD=(\\S+)")
              .matcher(quickStart);
      assertTrue(export.find(), "The page does not show how commands reach the database");
      store =
          Map.of(
              "PRIMACY_URL",
              export.group(1).replace("localhost/", "localhost:" + server.port() + "/"),
              "PRIMACY_USER",
              export.group(2),
              "PGPASSWORD",
              export.group(3));

      Path first = start("first");
      awaitPayments(first, 1);
      Path second = start("second");
      await("the second instance runs")
          .atMost(Duration.ofSeconds(START_SECONDS))
          .until(() -> text(second).contains("Started Payments"));
      await("the second instance is a candidate")
          .atMost(Duration.ofSeconds(START_SECONDS))
          .until(() -> command("status --json").contains("\"payments-2\""));
      assertEquals(0, payments(second));

      List<String> outputs =
          Pattern.compile("(?m)^\\./primacy (.*?) +#")
              .matcher(quickStart)
              .results()
              .map(line -> command(line.group(1)))
              .toList();
      assertThat(outputs).hasSize(3).last().asString().contains("step-down");
      awaitPayments(second, 1);

      long before = payments(first);
      long stopped = System.nanoTime();
      processes.get(1).destroy(); // SIGTERM
      awaitPayments(first, before + 1);
      long millis = (System.nanoTime() - stopped) / 1_000_000;
      assertThat(millis)
          .as(() -> "after " + millis + " ms, which is like the lease of 10 s")
          .isLessThan(8_000);
      assertTrue(processes.get(1).waitFor(START_SECONDS, TimeUnit.SECONDS));
      assertThat(text(second)).contains("payments-2 no longer leads payments");
    }
  }

  /* As the launcher ./primacy runs a command. */
  private String command(String command) {
    Path program = Path.of("..", "node", "target", "dist").toAbsolutePath().normalize();
    ProcessBuilder start =
        JavaCommand.of("io.primacy.election.node.Main")
            .options(JVM_OPTIONS)
            .options("-Dprimacy.backends=" + program.resolve("backends"))
            .classPath(program.resolve("lib") + "/*")
            .arguments(command.split(" "))
            .toProcessBuilder()
            .directory(directory.toFile());
    start.environment().putAll(store);
    try {
      Process process = start.redirectErrorStream(true).start();
      processes.add(process);
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertEquals(0, process.waitFor(), output);
      return output;
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static String block(String document, String language) {
    Matcher block =
        Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL).matcher(document);
    assertTrue(block.find(), language);
    return block.group(1);
  }

  private Path start(String name) throws IOException {
    Path output = directory.resolve(name + ".log");
    ProcessBuilder start =
        JavaCommand.of("payments.Payments")
            .options(JVM_OPTIONS)
            .classPath(directory + File.pathSeparator + CLASS_PATH)
            .toProcessBuilder()
            .directory(directory.toFile());
    start.environment().put("PGPASSWORD", store.get("PGPASSWORD"));
    processes.add(start.redirectErrorStream(true).redirectOutput(output.toFile()).start());
    return output;
  }

  private static void awaitPayments(Path output, long count) throws InterruptedException {
    try {
      await("a payment")
          .atMost(Duration.ofSeconds(START_SECONDS))
          .until(() -> payments(output) >= count);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(text(output), e);
    }
  }

  private static long payments(Path output) {
    return text(output).lines().filter("Only the leader pays."::equals).count();
  }

  private static String text(Path output) {
    try {
      return Files.readString(output);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}

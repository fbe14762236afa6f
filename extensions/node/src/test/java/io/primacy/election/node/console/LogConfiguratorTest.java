package io.primacy.election.node.console;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogConfiguratorTest {

  @ParameterizedTest
  @CsvSource({
    "INFO, INFO, ''",
    "info, INFO, ''",
    "OFF, OFF, ''",
    "WARNING, WARN, '-Dprimacy.log=WARNING: write ERROR, WARN, INFO'",
    "'', WARN, '-Dprimacy.log=: write ERROR, WARN, INFO'"
  })
  void anUnknownLevelIsReported(String written, String level, String report) {
    PrintStream before = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    LoggerContext context = new LoggerContext();
    context.setMDCAdapter(new LogbackMDCAdapter());
    System.setProperty("primacy.log", written);
    System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      new LogConfigurator().configure(context);
    } finally {
      System.setErr(before);
      System.clearProperty("primacy.log");
    }
    // Another thread prints the report.
    String log =
        await()
            .atMost(Duration.ofSeconds(10))
            .until(
                () -> printed.toString(StandardCharsets.UTF_8),
                text -> report.isEmpty() || !text.isEmpty());
    assertEquals(Level.toLevel(level), context.getLogger("io.primacy").getLevel());
    assertEquals(report.isEmpty(), log.isEmpty(), log);
    assertThat(log).contains(report);
  }
}

package io.primacy.election.node.console;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import io.primacy.election.node.console.Output.Failure;
import io.primacy.testing.ThreadShortage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Text that others wrote must not control the terminal. */
class OutputTest {

  private static final String HOSTILE = "down\u001b[2J\u009b8m\u202e\r\nn2\tleads";

  @Test
  void eventsAreOneLine() {
    StringWriter out = new StringWriter();
    Clock clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
    EventPrinter events = new EventPrinter("n1", false, new PrintWriter(out), clock);
    events.accept(NodeEvents.checkFailed("db", HOSTILE));
    events.flush();
    assertEquals(
        "00:00:00.000  n1  health check 'db' failed: down?[2J?8m? n2 leads",
        out.toString().strip());
  }

  @Test
  void aStalledReaderDelaysNoEventAndLearnsHowManyItMissed() {
    CompletableFuture<Void> reads = new CompletableFuture<>();
    StringWriter out =
        new StringWriter() {
          @Override
          public void flush() {
            reads.join();
          }
        };
    EventPrinter events = new EventPrinter("n1", false, new PrintWriter(out), Clock.systemUTC());

    int count = 2_000;
    assertTimeoutPreemptively(
        Duration.ofMinutes(2),
        () -> {
          for (int i = 0; i < count; i++) {
            events.accept(NodeEvents.checkPassed("db"));
          }
          events.flush(); // The end of a process does not wait for the reader either.
        });
    reads.complete(null);
    await()
        .until(() -> {
          events.flush();
          return out.toString().contains("not printed");
        });

    List<String> lines = out.toString().lines().toList();
    String missed = (count - lines.size() + 1) + " events were not printed";
    assertThat(lines.getLast()).as(() -> missed + lines).contains(missed);
  }

  @Test
  void aStalledReaderDelaysNoLogMessage() throws IOException {
    CompletableFuture<Void> reads = new CompletableFuture<>();
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    PrintStream out =
        new PrintStream(read, false, StandardCharsets.UTF_8) {
          @Override
          public void flush() {
            reads.join();
          }
        };
    var log = new LogConfigurator.LogStream(out);

    assertTimeoutPreemptively(
        Duration.ofMinutes(2),
        () -> {
          for (int i = 0; i < 900; i++) {
            log.write(new byte[] {'a', '\n'});
          }
        });
    reads.complete(null);
    log.write(new byte[] {'b', '\n'});

    await().until(() -> read.toString(StandardCharsets.UTF_8).endsWith("b\n"));
    assertEquals(901, read.toString(StandardCharsets.UTF_8).lines().count());
  }

  @Test
  void theFirstLogMessageNeedsNoNewThread() {
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    var log = new LogConfigurator.LogStream(new PrintStream(read, false, StandardCharsets.UTF_8));

    try (ThreadShortage shortage = new ThreadShortage()) {
      shortage.begin();
      assertThatCode(() -> log.write('a')).doesNotThrowAnyException();
    }

    await().until(() -> read.toString(StandardCharsets.UTF_8), "a"::equals);
  }

  @Test
  void failuresAreOneLineEach() {
    assertEquals(
        "down?[2J?8m? n2 leads" + System.lineSeparator() + "second",
        new Failure(ExitCode.NO, List.of(HOSTILE, "second")).text());
  }

  @Test
  void theLogShowsByDefaultWhoChangedAnElection() {
    assertTrue(LoggerFactory.getLogger("primacy.audit").isInfoEnabled());
  }

  @Test
  void logMessagesAndExceptionsDoNotControlTheTerminal() {
    Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    var stderr = (ConsoleAppender<ILoggingEvent>) root.getAppender("stderr");
    var event =
        new LoggingEvent("", root, Level.WARN, HOSTILE, new IOException(HOSTILE), new Object[0]);
    String logged = new String(stderr.getEncoder().encode(event), StandardCharsets.UTF_8);
    assertEquals("", logged.replaceAll("[^\\p{Cc}\\p{Cf}]|[\n\t]", ""), logged);
    assertThat(logged).contains(" ROOT down?[2J?8m??\nn2\tleads\n");
    assertThat(logged).contains("IOException: down?[2J?8m??\n");
  }
}

package io.primacy.election.internal.text;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.LogCapture;
import io.primacy.testing.ThreadShortage;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LogWriterTest {

  private final Queue<Object> written = new ConcurrentLinkedQueue<>();
  private final LogWriter writer = new LogWriter(Duration.ofMinutes(10));

  @Test
  void aLineIsWrittenUnderTheCallersNameBeforeItContinues() {
    Thread.currentThread().interrupt();
    writer.write(() -> written.add(Thread.currentThread().getName()));
    written.add("callback");

    assertThat(Thread.interrupted()).isTrue();
    assertThat(written).containsExactly(Thread.currentThread().getName(), "callback");
  }

  @Test
  void aBlockedLogIsWaitedForOnceAndGetsTheLinesThatFit() {
    LogWriter blocked = new LogWriter(Duration.ofMillis(50));
    Semaphore pipe = new Semaphore(0);
    try (LogCapture log = LogCapture.of(Level.WARNING, LogWriter.class)) {
      blocked.write(pipe::acquireUninterruptibly);
      IntStream.range(1, LogWriter.MAX_LINES + 3).forEach(i -> blocked.write(() -> written.add(i)));
      pipe.release();
      await().until(() -> written.size() == LogWriter.MAX_LINES - 1);

      assertThat(written.stream().mapToInt(Integer.class::cast)).isSorted();
      assertThat(log.messages())
          .containsExactly("3 lines were dropped, because the log was blocked");
    }
  }

  @Test
  void aFlushWaitsForOverdueLines() {
    LogWriter slow = new LogWriter(Duration.ZERO);
    Thread closing = Thread.currentThread();
    slow.write(() -> await().until(() -> closing.getState() == Thread.State.TIMED_WAITING));
    slow.write(() -> written.add("last"));

    slow.flush();

    assertThat(written).containsExactly("last");
  }

  @Test
  void theWriterSurvivesABrokenLoggerAndALackOfThreads() {
    try (ThreadShortage shortage = new ThreadShortage()) {
      writer.write(() -> {
        throw new OutOfMemoryError("thrown by a test");
      });
      shortage.begin();
      writer.write(() -> written.add("without a thread"));
      shortage.end();
      writer.write(() -> written.add("with one"));
    }

    assertThat(written).containsExactly("without a thread", "with one");
  }
}

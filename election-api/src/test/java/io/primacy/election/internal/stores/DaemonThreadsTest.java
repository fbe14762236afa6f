package io.primacy.election.internal.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.LogCapture;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

class DaemonThreadsTest {

  @Test
  void anUncaughtExceptionIsLoggedAndReachesTheApplication() throws InterruptedException {
    IllegalStateException bug = new IllegalStateException("a bug");
    List<Throwable> handled = new CopyOnWriteArrayList<>();
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> handled.add(failure));
    try (LogCapture log = LogCapture.of(Level.SEVERE, DaemonThreads.class)) {
      Thread thread =
          DaemonThreads.create(
              "broken",
              () -> {
                throw bug;
              });
      assertThat(thread.isDaemon()).isTrue();

      thread.start();
      thread.join();

      assertThat(log.messages()).containsExactly("Thread broken failed");
      assertThat(handled).contains(bug);
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }
  }
}

package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.LogCapture;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

class AtomixThreadsTest {

  @Test
  void anUncaughtExceptionIsLogged() throws InterruptedException {
    try (LogCapture log = LogCapture.of(Level.SEVERE, AtomixThreads.class)) {
      Thread thread =
          AtomixThreads.daemon(
              "broken",
              () -> {
                throw new IllegalStateException("a bug");
              });
      thread.start();
      thread.join();

      assertThat(log.messages()).containsExactly("Thread broken failed");
    }
  }
}

package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.LogCapture;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

class RaftThreadsTest {

  @Test
  void anUncaughtExceptionIsLogged() throws InterruptedException {
    try (LogCapture log = LogCapture.of(Level.SEVERE, RaftThreads.class)) {
      Thread thread =
          RaftThreads.daemon(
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

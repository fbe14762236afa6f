package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The thread that accepts connections. It is never replaced. */
final class HandshakeLimiterTest {

  private static final int EVENTUALLY_MILLIS = 120_000;

  private final EventLoop loop = Environment.system().newLoop("test");
  private final HandshakeLimiter limiter =
      new HandshakeLimiter(List.of(), Optional.empty(), Duration.ofMinutes(1), loop);
  private ServerSocket listening;

  @BeforeEach
  void open() throws IOException {
    listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  @AfterEach
  void close() throws IOException {
    listening.close();
    loop.close();
  }

  /* With too many open files, each attempt fails at once. */
  @Test
  void anErrorIsNotRepeatedAllTheTime() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    accept(
        () -> {
          attempts.incrementAndGet();
          throw new IOException("Too many open files");
        },
        new CountDownLatch(1));

    await("another attempt").until(() -> attempts.get() > 1);
    Thread.sleep(500);
    assertThat(attempts.get()).as(attempts + " attempts").isLessThan(100);
  }

  @Test
  void connectionsAreAcceptedAfterAnError() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    CountDownLatch greeted = new CountDownLatch(1);
    accept(
        () -> {
          if (attempts.getAndIncrement() == 0) {
            throw new OutOfMemoryError("thrown by a test");
          }
          return listening.accept();
        },
        greeted);

    try (Socket client = new Socket(listening.getInetAddress(), listening.getLocalPort())) {
      assertTrue(greeted.await(EVENTUALLY_MILLIS, TimeUnit.MILLISECONDS), client::toString);
    }
  }

  private void accept(HandshakeLimiter.Source source, CountDownLatch greeted) {
    Thread accepting =
        new Thread(() ->
            limiter.acceptUntilClosed(
                listening,
                source,
                (socket, connection) -> {
                  greeted.countDown();
                  return () -> {};
                }));
    accepting.setDaemon(true);
    accepting.start();
  }
}

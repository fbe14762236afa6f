package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.atomix.cluster.messaging.ManagedMessagingService;
import io.atomix.cluster.messaging.MessagingConfig;
import io.atomix.cluster.messaging.MessagingException;
import io.atomix.cluster.messaging.MessagingService;
import io.atomix.cluster.messaging.impl.NettyMessagingService;
import io.atomix.utils.net.Address;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.ThreadShortage;
import io.primacy.voters.SystemMessages;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the transport's connections, and that closing it frees its port and ends its threads. */
@Isolated
@Tag("service")
final class ConnectionsTest {

  private static final Duration LONG = Duration.ofSeconds(10);

  private final EventLoop loop = Environment.system().newLoop("connections");

  @AfterEach
  void end() {
    loop.close();
  }

  /* The library is the reference for the wire format, which must not change between releases. */
  @Test
  void theLibrarysOwnConnectionsAreUnderstood() throws Exception {
    Address own = address();
    Address other = address();
    NettyTransport connections = new NettyTransport("mixed", own, Optional.empty(), loop);
    MessagingService library =
        new NettyMessagingService(
                "mixed", other, new MessagingConfig().setInterfaces(List.of(other.host())))
            .start()
            .join();
    try {
      connections.listen(own.host());
      connections.receive("echo", CompletableFuture::completedFuture);
      library.registerHandler("echo", (from, content) -> content, Runnable::run);
      for (int length : new int[] {0, 1, 127, 128, 20_000, 3_000_000}) {
        byte[] content = new byte[length];
        Arrays.fill(content, (byte) length);

        assertArrayEquals(content, connections.sendRequest(other, "echo", content, LONG).join());
        assertArrayEquals(content, library.sendAndReceive(own, "echo", content, LONG).join());
      }
      assertThrows(
          CompletionException.class,
          () -> connections.sendRequest(other, "nothing", new byte[0], LONG).join());
      assertInstanceOf(
          MessagingException.NoRemoteHandler.class,
          assertThrows(
                  CompletionException.class,
                  () -> library.sendAndReceive(own, "nothing", new byte[0], LONG).join())
              .getCause());
    } finally {
      connections.close();
      ((ManagedMessagingService) library).stop();
    }
  }

  @Test
  void aHostIsLookedUpAgainAfterALackOfThreads() throws Exception {
    Address own = address();
    Address byName = Address.from("localhost", own.port());
    NettyTransport connections = new NettyTransport("threads", own, Optional.empty(), loop);
    byte[] content = {1};
    try (ThreadShortage shortage = new ThreadShortage()) {
      connections.listen("localhost");
      connections.receive("echo", CompletableFuture::completedFuture);

      shortage.begin();
      assertThatThrownBy(() -> connections.sendRequest(byName, "echo", content, LONG).join())
          .hasCauseInstanceOf(UnknownHostException.class);
      shortage.end();

      assertArrayEquals(content, connections.sendRequest(byName, "echo", content, LONG).join());
    } finally {
      connections.close();
    }
  }

  @Test
  void aConnectionThatAnnouncesAHugeMessageIsClosed() throws Exception {
    Address own = address();
    NettyTransport connections = new NettyTransport("limits", own, Optional.empty(), loop);
    try {
      connections.listen(own.host());
      try (BareClient client = new BareClient("limits", own.port())) {
        client.stateAddress(127, 0, 0, 1);

        client.announceRequest(2_000_000_000);

        assertFalse(client.hears());
      }
    } finally {
      connections.close();
    }
  }

  @Test
  void aVoterListensAgainAtOnceWhileTheApplicationUsesTheCommonPool() throws Exception {
    ForkJoinPool pool = ForkJoinPool.commonPool();
    CountDownLatch busy = new CountDownLatch(pool.getParallelism());
    CountDownLatch released = new CountDownLatch(1);
    try (TestVoters voters = TestVoters.of("n1", "n2", "w")) {
      voters.start("n1");
      for (int i = 0; i < pool.getParallelism(); i++) {
        pool.execute(() -> occupy(busy, released));
      }
      assertTrue(busy.await(10, TimeUnit.SECONDS));

      voters.stop("n1");

      voters.start("n1");
    } finally {
      released.countDown();
    }
  }

  @Test
  void thePortIsFreeOnceCloseCompletes() throws Exception {
    Address own = address();
    for (int i = 0; i < 100; i++) {
      NettyTransport connections = new NettyTransport("ports", own, Optional.empty(), loop);
      connections.listen(own.host());
      assertTrue(
          connections
              .close()
              .thenApply(done -> FreePorts.isFree(own.port()))
              .get(10, TimeUnit.SECONDS),
          "the port is still taken");
    }
  }

  @Test
  void aFailureToListenLeavesNothingBehind() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        TestVoters voters = TestVoters.of("n1", "n2", "w")) {
      String at = "127.0.0.1:" + taken.getLocalPort();
      var settings = voters.settings("n1");
      settings.put("members", "n1=" + at + ",n2=127.0.0.1:1,w=127.0.0.1:2");
      Set<Thread> before = Thread.getAllStackTraces().keySet();

      String refused =
          assertThrows(BackendException.class, () -> TestVoters.open("n1", settings)).getMessage();

      assertThat(refused).contains("cannot listen at " + at);
      assertThat(refused).contains(SystemMessages.addressInUse());
      await("its threads end").until(() -> before.containsAll(own()));
    }
  }

  private static Address address() {
    return Address.from("127.0.0.1", FreePorts.one());
  }

  private static Set<Thread> own() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("atomix-"))
        .collect(Collectors.toSet());
  }

  private static void occupy(CountDownLatch busy, CountDownLatch released) {
    busy.countDown();
    try {
      released.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

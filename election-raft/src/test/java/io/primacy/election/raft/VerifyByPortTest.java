package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.tck.internal.wire.FreePorts;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.stack.IpAddress;
import org.jgroups.stack.Protocol;
import org.jgroups.util.DefaultThreadFactory;
import org.jgroups.util.ThreadFactory;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A suspected voter whose ports are closed counts as gone without waiting for the timeout. */
@Tag("service")
final class VerifyByPortTest {

  private static final Duration NEVER = Duration.ofHours(1);
  private static final Duration EVENTUALLY = Duration.ofMinutes(2);
  private static final Duration FOR_A_WHILE = Duration.ofMillis(300);

  private final Address suspect = UUID.randomUUID();
  private final CountDownLatch passedOn = new CountDownLatch(1);
  private int port;
  private IpAddress at;
  private volatile boolean noThreads;
  private VERIFY_SUSPECT2 verify;

  @BeforeEach
  void findPort() throws Exception {
    port = FreePorts.inRows(1, TestVoters.PORTS_EACH).get(0);
    at = new IpAddress("127.0.0.1", port);
  }

  @AfterEach
  void end() {
    verify.stop();
    verify.destroy();
  }

  @Test
  void theLibraryWaitsEvenIfTheSuspectsPortsAreClosed() throws Exception {
    suspectTo(new VERIFY_SUSPECT2());

    assertTrue(!passedOn.await(FOR_A_WHILE.toMillis(), TimeUnit.MILLISECONDS));
  }

  @Test
  void aNodeWithTwoClosedPortsIsGone() throws Exception {
    suspectTo(new VerifyByPort());

    assertTrue(passedOn.await(EVENTUALLY.toMillis(), TimeUnit.MILLISECONDS));
  }

  @Test
  void theCloseWaitsForListeners() throws Exception {
    for (int offset : List.of(0, ClientEndpoint.PORT_OFFSET)) {
      try (ServerSocket open = new ServerSocket(port + offset, 1, at.getIpAddress())) {
        suspectTo(new VerifyByPort());

        assertTrue(!passedOn.await(FOR_A_WHILE.toMillis(), TimeUnit.MILLISECONDS), open::toString);
      }
      end();
    }
  }

  @Test
  void aMissingThreadOnlyDelaysTasks() throws Exception {
    noThreads = true;
    suspectTo(new VerifyByPort());
    noThreads = false;

    verify.up(new Event(Event.SUSPECT, List.of(suspect)));

    assertTrue(passedOn.await(EVENTUALLY.toMillis(), TimeUnit.MILLISECONDS));
  }

  /* The library waits for all suspects together. */
  @Test
  void eachSuspectGetsTheFullTimeoutToRespond() throws Exception {
    Duration timeout = Duration.ofSeconds(1);
    try (ServerSocket open = new ServerSocket(port, 2, at.getIpAddress())) {
      suspectTo(new VerifyByPort(), timeout, UUID.randomUUID());
      Thread.sleep(timeout.toMillis() / 2);

      long begun = System.nanoTime();
      verify.up(new Event(Event.SUSPECT, List.of(suspect)));

      assertTrue(passedOn.await(EVENTUALLY.toMillis(), TimeUnit.MILLISECONDS), open::toString);
      Duration waited = Duration.ofNanos(System.nanoTime() - begun);
      assertThat(waited).isGreaterThanOrEqualTo(timeout);
    }
  }

  private void suspectTo(VERIFY_SUSPECT2 protocol) throws Exception {
    suspectTo(protocol, NEVER, suspect);
  }

  private void suspectTo(VERIFY_SUSPECT2 protocol, Duration timeout, Address first)
      throws Exception {
    verify = protocol.setTimeout(timeout.toMillis());
    verify.setDownProtocol(new Below());
    verify.setUpProtocol(new Above());
    verify.init();
    verify.up(new Event(Event.SUSPECT, List.of(first)));
  }

  /** Knows where the suspect was, and gets no answer from it. */
  private final class Below extends Protocol {

    @Override
    public Object down(Event event) {
      return event.getType() == Event.GET_PHYSICAL_ADDRESS ? at : null;
    }

    @Override
    public Object down(Message message) {
      return null;
    }

    @Override
    public ThreadFactory getThreadFactory() {
      return new DefaultThreadFactory("test", true) {
        @Override
        public Thread newThread(Runnable task, String name) {
          return noThreads ? new Impossible() : super.newThread(task, name);
        }
      };
    }
  }

  /** As when the limit of processes is reached. */
  private static final class Impossible extends Thread {

    @Override
    public synchronized void start() {
      throw new OutOfMemoryError("unable to create native thread");
    }
  }

  private final class Above extends Protocol {

    @Override
    public Object up(Event event) {
      if (event.getType() == Event.SUSPECT && event.<List<Address>>getArg().contains(suspect)) {
        passedOn.countDown();
      }
      return null;
    }
  }
}

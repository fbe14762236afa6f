package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.primacy.testing.NeedsLinux;
import io.primacy.testing.OwnThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A voter listens at another address than it advertises, and may not reach itself there. */
@Tag("slow")
@NeedsLinux("uses loopback addresses other than 127.0.0.1")
final class BehindNatTest {

  private static final String INSIDE = "127.0.0.3";

  @Test
  void aVoterServesIfItsAddressLeadsBackToIt() throws IOException {
    try (TestVoters voters = TestVoters.of("n1");
        ServerSocket router = routerOf(voters);
        RaftBackend voter = open(voters, "5m");
        Socket outside = router.accept();
        Socket inside = new Socket(INSIDE, router.getLocalPort())) {
      OwnThread.start(() -> forward(outside, inside));
      OwnThread.start(() -> forward(inside, outside));

      requireServing(voter);
    }
  }

  @Test
  void aVoterServesIfItsAddressNeverAnswers() throws IOException {
    try (TestVoters voters = TestVoters.of("n1");
        ServerSocket router = routerOf(voters);
        RaftBackend voter = open(voters, "200ms");
        Socket ignored = router.accept()) {
      requireServing(voter);
      ignored.setSoTimeout(router.getSoTimeout());
      assertThatCode(() -> ignored.getInputStream().readAllBytes())
          .as("the voter has closed the connection")
          .doesNotThrowAnyException();
    }
  }

  @Test
  void aVoterServesIfItsAddressRefusesTheConnection() throws IOException {
    try (TestVoters voters = TestVoters.of("n1");
        RaftBackend voter = open(voters, "5m")) {
      requireServing(voter);
    }
  }

  private static ServerSocket routerOf(TestVoters voters) throws IOException {
    int port = voters.port("n1") + ClientEndpoint.PORT_OFFSET;
    ServerSocket router = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
    router.setSoTimeout((int) Duration.ofMinutes(2).toMillis());
    return router;
  }

  private static RaftBackend open(TestVoters voters, String handshakeTimeout) {
    Map<String, String> settings = voters.settings("n1");
    settings.put("bind", INSIDE);
    settings.put("handshake-timeout", handshakeTimeout);
    return (RaftBackend) TestVoters.open("n1", settings);
  }

  private static void requireServing(RaftBackend voter) {
    await().until(() -> TestVoters.isOpen(voter));
    assertThat(TestVoters.commit(voter, "x", 0, "written")).isPositive();
  }

  private static void forward(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException closed) {
      // The voter or the test has ended the connection.
    }
  }
}

package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.atomix.cluster.MemberId;
import io.primacy.election.atomix.Network.StaticMembership;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.embedded.VoterAddress;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.election.tck.internal.wire.TcpProxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connections that do not lead to the voter for which they were opened. */
@Tag("service")
final class StaleAddressTest {

  private static final String ECHO = "echo";

  @AutoClose private final EventLoop loop = Environment.system().newLoop("stale-address");

  /** After a power loss, TCP needs a quarter of an hour to give up. */
  @Test
  void aConnectionThatHasGoneSilentIsReplaced() throws Exception {
    VoterAddress n2 = voter("n2", FreePorts.one());
    try (Network other = open(n2);
        TcpProxy proxy = new TcpProxy(n2.port());
        Network own = open(voter("n1", FreePorts.one()), VoterAddress.at("n2", proxy.connect()))) {
      echo(other);
      await("an answer").ignoreExceptions().until(() -> ask(own).length == 1);

      proxy.silence();

      await("an answer on a new connection").ignoreExceptions().until(() -> ask(own).length == 1);
    }
  }

  /** A pod can get the address of another one while that is still in a DNS cache. */
  @Test
  void anotherVoterAtTheAddressIsNotTakenForTheRightOne() {
    int port = FreePorts.one();
    try (Network witness = open(voter("w", port));
        Network own = open(voter("n1", FreePorts.one()), voter("n2", port))) {
      echo(witness);

      await("the refusal")
          .untilAsserted(() ->
              assertThatThrownBy(() -> ask(own)).hasMessageContaining("leads to the voter w"));
    }
  }

  private static VoterAddress voter(String id, int port) {
    return new VoterAddress(id, "127.0.0.1", port);
  }

  /** Opens the first of the voters. */
  private Network open(VoterAddress... voters) {
    StaticMembership members = StaticMembership.ofVoter(voters[0], List.of(voters));
    Network network =
        Network.open("stale", members, "127.0.0.1", Optional.empty(), Duration.ofSeconds(1), loop);
    network.enableIdentityCheck(() -> "");
    return network;
  }

  private static void echo(Network network) {
    network
        .messenger()
        .subscribe(
            ECHO, Function.identity(), CompletableFuture::completedFuture, Function.identity());
  }

  private static byte[] ask(Network network) {
    return network.ask(MemberId.from("n2"), ECHO, new byte[1]).join();
  }
}

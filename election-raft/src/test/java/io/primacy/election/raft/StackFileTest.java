package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.raft.Stack.StackFile;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.embedded.OwnAddress;
import io.primacy.testing.Certificates;
import io.primacy.testing.LogCapture;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.Level;
import java.util.stream.Collectors;
import org.jgroups.protocols.TP;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.raft.ELECTION2;
import org.jgroups.protocols.raft.RAFT;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A custom JGroups stack works if it contains the protocols that safety requires. */
@Tag("service")
final class StackFileTest {

  private static final String GOOD =
      """
      <config xmlns="urn:org:jgroups">
        <TCP bind_addr="127.0.0.1" bind_port="${port}" port_range="0"
             bundler_type="sender-sends"/>
        <TCPPING initial_hosts="${hosts}" port_range="0"/>
        <MERGE3 min_interval="300" max_interval="600"/>
        <FD_ALL3 timeout="1000" interval="250"/>
        <VERIFY_SUSPECT2 timeout="200"/>
        <pbcast.NAKACK2 use_mcast_xmit="false"/>
        <UNICAST3/>
        <pbcast.STABLE/>
        <raft.NO_DUPES/>
        <pbcast.GMS join_timeout="500" print_local_addr="false"/>
        <FRAG2/>
        <raft.ELECTION2/>
        <raft.RAFT/>
      </config>
      """;

  @TempDir Path directory;

  @Test
  void aSafeStackCarriesAnElection() throws Exception {
    try (TestVoters voters = TestVoters.of("n1", "n2", "w")) {
      String all =
          voters.ids().stream()
              .map(id -> "127.0.0.1[" + voters.port(id) + "]")
              .collect(Collectors.joining(","));
      for (String id : voters.ids()) {
        String port = String.valueOf(voters.port(id));
        Path file = write(GOOD.replace("${port}", port).replace("${hosts}", all));
        voters.with("config-file", file.toString()).start(id);
        await(id + " has read it").until(() -> voters.channel(id) != null);
      }
      voters.awaitLeader();

      assertEquals(
          TestVoters.FIRST_VERSION, TestVoters.commit(voters.voter("n1"), "x", 0, "first"));
      // Whatever its bundler, it does not wait for a machine that lost power.
      TP transport = voters.channel("n1").getProtocolStack().getTransport();
      assertInstanceOf(ParallelTcp.class, transport);
      assertEquals("sender-sends", transport.getBundlerType());
      SuspicionsTest.assertSuspicionIsWithdrawn(voters);
    }
  }

  @ParameterizedTest
  @CsvSource({"TCP, true, false, 0", "TCP_NIO2, true, true, 1", "TCP_NIO2, false, false, 0"})
  void aTransportStartsIfItUsesTlsOrNeedNot(
      String transport, boolean tls, boolean insecure, int warnings) throws Exception {
    try (LogCapture log = LogCapture.of(Level.WARNING, Stack.class);
        TestVoters voters = TestVoters.of("n1").with("insecure", String.valueOf(insecure))) {
      if (tls) {
        useTls(voters);
      }
      useTransport(voters, transport).start("n1");
      voters.awaitLeader();

      assertThat(log.messages())
          .hasSize(warnings)
          .allSatisfy(message -> assertThat(message).contains("without TLS", transport));
    }
  }

  @Test
  void aTransportThatIgnoresTheTlsSettingsIsRefused() throws Exception {
    try (TestVoters voters = TestVoters.of("n1")) {
      useTls(voters);
      useTransport(voters, "TCP_NIO2");

      assertThat(assertThrows(BackendException.class, () -> voters.start("n1")))
          .hasMessageContainingAll("without TLS", "TCP_NIO2", "raft.insecure = true");
    }
  }

  /* The address is reserved for documentation, and the voter refuses it before it opens a port. */
  @Test
  void aStackCannotExposeAVoterWithoutTls() throws Exception {
    try (TestVoters voters = TestVoters.of("n1")) {
      RaftBackend voter =
          voters.startWith(
              "n1",
              stack -> { // As bind_addr does, which JGroups accepts only for a local address.
                ((TP) stack.getFirst()).setBindAddress(InetAddress.ofLiteral("192.0.2.1"));
                return stack;
              });

      await()
          .untilAsserted(() ->
              assertThat(voter.store().describeVoters())
                  .contains("must not listen at 192.0.2.1 without TLS"));
    }
  }

  private void useTls(TestVoters voters) throws Exception {
    Certificates certificates = new Certificates(directory);
    voters
        .with("tls-keystore", certificates.selfSigned("n1", "OU=primacy-voter").toString())
        .with("tls-keystore-password", Certificates.PASSWORD)
        .with("tls-truststore", certificates.trustStore("trusted", "n1").toString())
        .with("tls-truststore-password", Certificates.PASSWORD);
  }

  private TestVoters useTransport(TestVoters voters, String transport) throws Exception {
    String stack =
        GOOD.replace("<TCP ", "<" + transport + " ")
            .replace("${port}", String.valueOf(voters.port("n1")))
            .replace("${hosts}", "127.0.0.1[" + voters.port("n1") + "]");
    return voters.with("config-file", write(stack).toString());
  }

  @Test
  void mergesFollowOurOrderUnlessTheFileSetsAPolicy() throws Exception {
    Class<?> own = GMS.DefaultMembershipPolicy.class;

    assertThat(policy("").getEnclosingClass()).isEqualTo(MergeOrder.class);
    assertThat(policy("membership_change_policy=\"" + own.getName() + "\"")).isEqualTo(own);
  }

  private Class<?> policy(String attribute) throws Exception {
    String stack =
        GOOD.replace("${port}", "7800")
            .replace("${hosts}", "127.0.0.1[7800]")
            .replace("<pbcast.GMS", "<pbcast.GMS " + attribute);
    InetAddress loopback = InetAddress.getLoopbackAddress();
    TransportAddress address = new TransportAddress(new OwnAddress(loopback, loopback), 7800);
    return StackFile.read(write(stack).toString())
        .protocols(new RAFT(), new ELECTION2(), address)
        .stream()
        .filter(GMS.class::isInstance)
        .map(GMS.class::cast)
        .findAny()
        .orElseThrow()
        .getMembershipChangePolicy()
        .getClass();
  }

  @Test
  void everythingThatIsMissingIsNamed() throws Exception {
    String bad =
        GOOD.replace("<raft.NO_DUPES/>", "")
            .replace("<raft.ELECTION2/>", "<raft.ELECTION/>")
            .replace("<MERGE3 min_interval=\"300\" max_interval=\"600\"/>", "")
            .replace("<FD_ALL3 timeout=\"1000\" interval=\"250\"/>", "")
            .replace("<raft.RAFT/>", "<raft.RAFT log_use_fsync=\"false\"/><raft.REDIRECT/>");

    requireProblems(
        bad,
        "raft.NO_DUPES is missing",
        "raft.ELECTION2 is missing",
        "raft.ELECTION is not allowed",
        "MERGE3 is missing",
        "FD_ALL3 is missing",
        "sets log_use_fsync",
        "raft.REDIRECT is not allowed");
  }

  @Test
  void duplicatesMustBeKeptOutBelowTheMembership() throws Exception {
    String bad =
        GOOD.replace("<raft.NO_DUPES/>", "").replace("<FRAG2/>", "<raft.NO_DUPES/><FRAG2/>");

    requireProblems(bad, "raft.NO_DUPES must come before pbcast.GMS");
  }

  @Test
  void aMalformedStackFileIsRefused() throws Exception {
    requireProblems("<config", "cannot be read");
  }

  private void requireProblems(String stack, String... problems) throws Exception {
    Path file = write(stack);
    BackendException refused =
        assertThrows(BackendException.class, () -> StackFile.read(file.toString()));
    for (String problem : problems) {
      assertThat(refused.getMessage()).contains(problem);
    }
  }

  private Path write(String stack) throws Exception {
    return Files.writeString(Files.createTempFile(directory, "stack", ".xml"), stack);
  }
}

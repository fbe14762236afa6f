package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.raft.Stack.StackFile;
import io.primacy.election.spi.embedded.OwnAddress;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.LogCapture;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.logging.Level;
import org.jgroups.Global;
import org.jgroups.JChannel;
import org.jgroups.protocols.MPING;
import org.jgroups.protocols.TP;
import org.jgroups.protocols.raft.ELECTION2;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.stack.Protocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The application has a JGroups channel of its own, and configures it with system properties. */
@NeedsLinux("uses loopback addresses other than 127.0.0.1")
final class HostPropertiesTest {

  private static final String STACK =
      """
      <config xmlns="urn:org:jgroups">
        <TCP %s port_range="0"/>
        <TCPPING initial_hosts="127.0.0.1[%d]" port_range="0"/>
        <MERGE3/>
        <FD_ALL3/>
        <pbcast.NAKACK2 use_mcast_xmit="false"/>
        <UNICAST3/>
        <raft.NO_DUPES/>
        <pbcast.GMS join_timeout="50" print_local_addr="false"/>
        <raft.ELECTION2/>
        <raft.RAFT/>
      </config>
      """;

  private final Properties before = (Properties) System.getProperties().clone();

  @TempDir Path directory;
  private TestVoters voters;
  private int port;

  @BeforeEach
  void configureTheOtherChannel() throws IOException {
    voters = TestVoters.of("n1").with("failure-timeout", "200ms");
    port = voters.port("n1");
    System.setProperty(Global.BIND_ADDR, "127.0.0.2");
    System.setProperty(Global.BIND_PORT, Integer.toString(FreePorts.one()));
    System.setProperty(Global.EXTERNAL_ADDR, "127.0.0.4");
    System.setProperty(Global.EXTERNAL_PORT, "9");
    System.setProperty(Global.TCP_CLIENT_BIND_ADDR, "127.0.0.5");
  }

  @AfterEach
  void restore() {
    voters.close();
    System.setProperties(before);
  }

  @Test
  void aVoterListensAtItsMemberAddress() {
    try (LogCapture log = LogCapture.of(Level.INFO, Stack.class)) {
      assertAddresses("127.0.0.1", "127.0.0.1");

      assertThat(log.messages()).singleElement().asString().contains(Global.EXTERNAL_ADDR, "NAT");
    }
  }

  @Test
  void aPropertyThatJgroupsCannotReadDoesNotStopTheVoter() {
    System.setProperty(Global.BIND_PORT, "none");

    assertAddresses("127.0.0.1", "127.0.0.1");
  }

  @Test
  void aVoterBehindNatAdvertisesItsMemberAddress() {
    voters.with("bind", "127.0.0.3");

    assertAddresses("127.0.0.3", "127.0.0.1");
  }

  @Test
  void aStackFileKeepsItsAddress() throws IOException {
    useStack("bind_addr='127.0.0.3' bind_port='" + port + "'");

    assertAddresses("127.0.0.3", "127.0.0.3");
  }

  @Test
  void aStackFileWithoutAnAddressGetsThatOfTheSettings() throws IOException {
    useStack("");
    voters.with("bind", "127.0.0.3");

    assertAddresses("127.0.0.3", "127.0.0.1");
  }

  @Test
  void aStackFileCanAskForAProperty() throws IOException {
    useStack("bind_addr='${jgroups.bind_addr}' external_addr='${jgroups.external_addr}'");

    assertAddresses("127.0.0.2", "127.0.0.4");
  }

  @Test
  void propertiesThatRepeatTheSettingsOverrideASharedStackFile() throws IOException {
    useStack("bind_addr='127.0.0.6' bind_port='9'");
    voters.with("bind", "127.0.0.3");
    System.setProperty(Global.BIND_ADDR, "127.0.0.3");
    System.setProperty(Global.BIND_PORT, Integer.toString(port));
    System.setProperty(Global.EXTERNAL_ADDR, "127.0.0.1");

    assertAddresses("127.0.0.3", "127.0.0.1");
  }

  @Test
  void aStackFileWithoutAnAddressCanListenAtTheWildcard() throws IOException {
    System.clearProperty(Global.BIND_ADDR);

    TP transport = (TP) create(STACK.formatted("", port), "0.0.0.0").get(0);

    assertThat(transport.getBindAddress()).isEqualTo(InetAddress.getByName("0.0.0.0"));
    assertThat(transport.getExternalAddr().getHostAddress()).isEqualTo("127.0.0.1");
  }

  @ParameterizedTest
  @CsvSource({"<TCP/>, <MPING/>", "<UDP/>, <PING/>"})
  void multicastGetsAnInterfaceInsteadOfTheWildcard(String transport, String discovery)
      throws IOException {
    String stack = stackWith(transport, discovery);
    System.clearProperty(Global.BIND_ADDR);

    TP chosen = (TP) create(stack, "0.0.0.0").get(0);
    System.setProperty(Global.BIND_ADDR, "127.0.0.1");
    TP named = (TP) create(stack, "0.0.0.0").get(0);

    assertThat(NetworkInterface.getByInetAddress(chosen.getBindAddress())).isNotNull();
    assertThat(chosen.getExternalAddr()).isNull();
    assertThat(named.getBindAddress().getHostAddress()).isEqualTo("127.0.0.1");
  }

  @Test
  void multicastDiscoveryFollowsTheTransportOrItsOwnAttribute() throws IOException {
    MPING without = (MPING) create(stackWith("<TCP/>", "<MPING/>"), "127.0.0.1").get(1);
    MPING with =
        (MPING) create(stackWith("<TCP/>", "<MPING bind_addr='127.0.0.3'/>"), "127.0.0.1").get(1);

    assertThat(without.getBindAddr()).as("none, so that it takes the transport's").isNull();
    assertThat(with.getBindAddr().getHostAddress()).isEqualTo("127.0.0.3");
  }

  private String stackWith(String transport, String discovery) {
    return STACK
        .formatted("", port)
        .replaceFirst("<TCP .*\n.*", (transport + discovery).replace('\'', '"'));
  }

  /* Starts nothing, so that nothing listens or multicasts beyond this machine. */
  private List<Protocol> create(String stack, String listening) throws IOException {
    Path file = Files.writeString(directory.resolve("stack.xml"), stack);
    OwnAddress own =
        new OwnAddress(InetAddress.getByName(listening), InetAddress.getLoopbackAddress());
    return StackFile.read(file.toString())
        .protocols(new RAFT(), new ELECTION2(), new TransportAddress(own, port));
  }

  private void useStack(String attributes) throws IOException {
    String stack = STACK.formatted(attributes.replace('\'', '"'), port);
    Path file = Files.writeString(directory.resolve("stack.xml"), stack);
    voters.with("config-file", file.toString());
  }

  private void assertAddresses(String listening, String advertised) {
    voters.start("n1");
    JChannel channel =
        await().until(() -> voters.channel("n1"), found -> found != null && found.isConnected());
    ParallelTcp transport = (ParallelTcp) channel.getProtocolStack().getTransport();

    assertThat(transport.getBindAddress().getHostAddress()).isEqualTo(listening);
    assertThat(transport.getBindPort()).isEqualTo(port);
    assertThat(transport.localPhysicalAddress()).hasToString(advertised + ":" + port);
    assertThat(transport.getClientBindAddr()).isNull();
    assertThat(transport.getDiagnosticsHandler().isEnabled()).isFalse();
  }
}

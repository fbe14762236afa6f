package io.primacy.election.zookeeper;

import static io.primacy.testing.Certificates.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.election.tck.internal.wire.TcpProxy;
import io.primacy.testing.Certificates;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node reconnects while each lookup hangs, because Java's hosts file has become a FIFO. */
@Tag("service")
@NeedsLinux("mkfifo")
final class SilentDnsTest {

  private static final int TLS_PORT = FreePorts.one();

  @TempDir static Path shared;
  private static Path keys;
  private static Path trusted;
  @AutoClose private static TestEnsemble server;

  @TempDir Path directory;

  @BeforeAll
  static void startServer() throws Exception {
    Certificates certificates = new Certificates(shared);
    keys = certificates.selfSigned("zk", "CN=x", "-ext", "SAN=DNS:zk.example.test");
    trusted = certificates.trustStore("trusted", "zk");
    server = TestEnsemble.withTls(TLS_PORT, keys.toString(), trusted.toString());
  }

  @Test
  void aNodeThatListsAddressesNeedsNoLookup() throws Exception {
    try (TcpProxy proxy = new TcpProxy(server.clientPorts().get(0));
        SeparateNode node = start("plain", "connect=" + proxy.connect())) {
      reconnectWithoutDns(node, proxy);

      node.awaitLog("Reconnected to");
      assertThat(node.log()).doesNotContain("DNS takes");
    }
  }

  @Test
  void aTlsClientStillAcceptsACertificateForTheNameOfTheAddress() throws Exception {
    try (TcpProxy proxy = new TcpProxy(TLS_PORT);
        SeparateNode node =
            start(
                "secure",
                "connect=" + proxy.connect(),
                "tls=true",
                "acl=open",
                "tls-keystore=" + keys,
                "tls-keystore-password=" + PASSWORD,
                "tls-truststore=" + trusted,
                "tls-truststore-password=" + PASSWORD,
                "client.zookeeper.fips-mode=true")) { // The default from 3.9 on.
      reconnectWithoutDns(node, proxy);

      node.awaitLog("Reconnected to");
    }
  }

  @Test
  void aNodeThatListsNamesBlamesDnsAndDoesNotReuseTheOldAddress() throws Exception {
    try (TcpProxy proxy = new TcpProxy(server.clientPorts().get(0));
        SeparateNode node =
            start("named", "connect=" + proxy.connect().replace("127.0.0.1", "zk.example.test"))) {
      reconnectWithoutDns(node, proxy);

      node.awaitLog("DNS takes more than 1 s to find the address of zk.example.test");
      assertThat(node.log()).contains("/etc/hosts").doesNotContain("Reconnected to");
    }
  }

  @Test
  void aNameWithoutAnAddressIsReported() throws Exception {
    try (SeparateNode node = start("mistyped", "connect=kz.example.test:2181")) {
      node.awaitLog("DNS has no address for kz.example.test");
    }
  }

  private SeparateNode start(String name, String... settings) throws IOException {
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 zk.example.test\n");
    List<String> options = List.of("-Djdk.net.hosts.file=" + hosts, "-Dsun.net.inetaddr.ttl=0");
    return SeparateNode.start(directory, name, options, settings);
  }

  private void reconnectWithoutDns(SeparateNode node, TcpProxy proxy) throws IOException {
    node.awaitLog(SeparateNode.JOINED);
    Path hosts = directory.resolve("hosts");
    Files.delete(hosts);
    Processes.run(List.of("mkfifo", hosts.toString()), directory.resolve("mkfifo.log"));
    proxy.reset();
  }
}

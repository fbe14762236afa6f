package io.primacy.election.zookeeper;

import static io.primacy.election.zookeeper.Nodes.committed;
import static io.primacy.election.zookeeper.Nodes.read;
import static io.primacy.election.zookeeper.Nodes.text;
import static io.primacy.election.zookeeper.Nodes.unknown;
import static io.primacy.election.zookeeper.Nodes.write;
import static io.primacy.testing.Await.await;
import static io.primacy.testing.Certificates.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.util.Version;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.election.tck.internal.wire.TcpProxy;
import io.primacy.testing.Certificates;
import io.primacy.testing.LogCapture;
import io.primacy.testing.ThreadShortage;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.logging.Level;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects to a server that requires TLS with client certificates. */
@Tag("service")
final class TlsTest {

  @TempDir static Path directory;
  private static Certificates certificates;
  private static String trusted;
  private static String stranger;
  private static String mail;
  private static String brief;
  private static int port;
  private static String secure;
  private static TestEnsemble ensemble;

  @BeforeAll
  static void startServer() throws Exception {
    certificates = new Certificates(directory);
    trusted = keys("trusted");
    stranger = keys("stranger");
    mail = keys("mail", "CN=n1,EMAILADDRESS=ops@example.com");
    brief = keys("short", "CN=x", "-validity", "20");
    certificates.trustStore("trusted-trust", "trusted", "mail", "short");
    port = FreePorts.one();
    secure = "127.0.0.1:" + port;
    ensemble = TestEnsemble.withTls(port, trusted, trustOf(trusted));
  }

  @AfterAll
  static void stopServer() {
    ensemble.close();
  }

  @Test
  void aClientWithTheRightKeyReadsAndWrites() throws Exception {
    try (var backend = open(trusted, Nodes.CALL_TIMEOUT)) {
      committed(write(backend, "ledger", 0, "sealed"));
      assertEquals("sealed", text(read(backend, "ledger").orElseThrow()));
      assertThat(Nodes.get(backend.voters()))
          .containsExactly(new VoterStatus(secure, State.UP_TO_DATE, ""));
    }
  }

  @Test
  void aClientWithAnUntrustedKeyGetsNoAnswer() throws Exception {
    try (var backend = open(stranger, Nodes.SHORT_TIMEOUT, "connection-timeout", "10ms")) {
      await("the reason")
          .until(() ->
              why(backend).contains("refuse the certificate of this process")
                  || why(backend).contains(secure + " refuses the certificate of this process"));
    }
  }

  @Test
  void aHandshakeThatOutlastsEachAttemptToConnectIsNamed() throws Exception {
    try (TcpProxy slow = new TcpProxy(port);
        var log = Nodes.captureWarnings()) {
      slow.delay(Duration.ofMillis(1100));
      String[] settings = {
        "connect", slow.connect(), "session-timeout", "1s", "connection-timeout", "10ms"
      };
      var backend = open(trusted, Nodes.CALL_TIMEOUT, settings);
      try (backend) {
        await()
            .until(() ->
                log.contains(
                    "A TLS handshake with " + slow.connect() + " takes more than the 1000 ms"));
      }
    }
  }

  @Test
  void anExpiredCertificateOfAServerIsNamed() throws Exception {
    String server = expiredKeys();
    String problem = problemWith(server);
    assertThat(problem).contains(" cannot be used: its certificate CN=old expired on ");
  }

  @Test
  void theCertificateOfAServerMustNameItsHost() throws Exception {
    String server = keys("elsewhere", "CN=127.0.0.1", "-ext", "SAN=DNS:zk1.example.com");
    String problem = problemWith(server);
    assertThat(problem).contains(" cannot be used with TLS: ");
    assertThat(problem).contains("127.0.0.1");
  }

  @Test
  void aHostNameCheckThatNettyInsistsOnIsExplained() throws Exception {
    String server = keys("unnamed", "CN=x", "-ext", "SAN=DNS:zk1.example.com");
    boolean isNetty41 =
        Version.identify().get("netty-handler").artifactVersion().startsWith("4.1.");

    String problem = problemWith(server, "client.zookeeper.ssl.hostnameVerification", "false");

    assertThat(problem.contains("defaultEndpointVerificationAlgorithm=NONE"))
        .as(problem)
        .isNotEqualTo(isNetty41);
  }

  @Test
  void anUntrustedCertificateIsNotBlamedOnTheHostNameCheck() throws Exception {
    String problem =
        problemWith(
            stranger,
            "tls-truststore",
            trustOf(trusted),
            "client.zookeeper.ssl.hostnameVerification",
            "false");

    assertThat(problem).contains(" cannot be used with TLS: ").doesNotContain("Netty");
  }

  @Test
  void theIdentityOfACertificateIsItsSubjectInJavasFormat() throws Exception {
    try (var backend = open(mail, Nodes.CALL_TIMEOUT)) {
      committed(write(backend, "identity", 0, "one"));
      ZooKeeper client = backend.connection().session().orElseThrow().zooKeeper();
      client.create("/identity", new byte[0], Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
      Id identity = client.getACL("/identity", new Stat()).get(0).getId();
      client.delete("/identity", 0);
      assertEquals("x509", identity.getScheme());
      // openssl prints the end as emailAddress=ops@example.com.
      assertEquals(
          "CN=n1,1.2.840.113549.1.9.1=#160f6f7073406578616d706c652e636f6d", identity.getId());
    }
  }

  /** What a client says about a server with this certificate. */
  private static String problemWith(String server, String... more) throws Exception {
    KeyStore keys = KeyStore.getInstance(new File(server), PASSWORD.toCharArray());
    KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
    managers.init(keys, PASSWORD.toCharArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
    try (ServerSocket listener =
        tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread accepting =
          new Thread(() -> {
            try (Socket client = listener.accept()) {
              ((SSLSocket) client).startHandshake();
            } catch (IOException e) {
              // The client refuses the certificate.
            }
          });
      accepting.start();
      String address = "127.0.0.1:" + listener.getLocalPort();
      List<String> settings =
          new ArrayList<>(
              List.of(
                  "tls",
                  "true",
                  "tls-truststore",
                  trustOf(server),
                  "tls-truststore-password",
                  PASSWORD));
      settings.addAll(List.of(more));
      BackendContext context =
          Nodes.context(address, "test", Nodes.CALL_TIMEOUT, settings.toArray(String[]::new));
      try {
        return new TlsProbe(ClientSetup.of(context), slow -> {}).run().orElse("no problem");
      } finally {
        accepting.join();
      }
    }
  }

  /** Creates a key store whose certificate has expired, and a trust store with its authority. */
  private static String expiredKeys() throws Exception {
    Path keys =
        certificates.issued(
            "old", "CN=old", "-startdate", "-9d", "-validity", "2", "-ext", "SAN=IP:127.0.0.1");
    certificates.trustStore("old-trust", Certificates.CA);
    return keys.toString();
  }

  private static String why(ZookeeperBackend backend) {
    try {
      return String.valueOf(unknown(write(backend, "other", 0, "one")).getMessage());
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aRenewedCertificateIsUsedWithoutARestart() throws Exception {
    Path keys = Files.copy(Path.of(stranger), directory.resolve("renewed.p12"));
    try (var backend = open(keys.toString(), Nodes.SHORT_TIMEOUT)) {
      unknown(write(backend, "renewed", 0, "one"));

      Files.copy(Path.of(trusted), keys, StandardCopyOption.REPLACE_EXISTING);

      Nodes.commit(backend, "renewed", 0, "one");
    }
  }

  @Test
  void aCertificateThatExpiresSoonIsReported() throws Exception {
    try (var backend = open(brief, Nodes.CALL_TIMEOUT)) {
      String warning = String.join("\n", Nodes.get(backend.warnings("n1")));

      assertThat(warning).contains("short.p12 expires on");
    }
  }

  @Test
  void theStatusHasTheExpiryOfTheCertificateThatIsInTheFileNow() throws Exception {
    Path keys = Files.copy(Path.of(brief), directory.resolve("replaced.p12"));
    try (var backend = open(keys.toString(), Nodes.SHORT_TIMEOUT)) {
      assertThat(backend.status().certificateExpiry()).contains(expiry(brief));

      Files.copy(Path.of(trusted), keys, StandardCopyOption.REPLACE_EXISTING);

      assertThat(backend.status().certificateExpiry()).contains(expiry(trusted));
    }
  }

  @Test
  void theStatusHasTheExpiryOfAPemFile() throws Exception {
    String pem =
        "-----BEGIN CERTIFICATE-----\n"
            + Base64.getMimeEncoder().encodeToString(certificate(brief).getEncoded())
            + "\n-----END CERTIFICATE-----\n";
    Path keys = Files.writeString(directory.resolve("short.pem"), pem);
    try (var backend = open(keys.toString(), Nodes.SHORT_TIMEOUT)) {
      assertThat(backend.status().certificateExpiry()).contains(expiry(brief));
    }
  }

  private static Instant expiry(String keys) throws Exception {
    return certificate(keys).getNotAfter().toInstant();
  }

  private static X509Certificate certificate(String keys) throws Exception {
    KeyStore store = KeyStore.getInstance(new File(keys), PASSWORD.toCharArray());
    return (X509Certificate) store.getCertificate(store.aliases().nextElement());
  }

  @Test
  void theSearchForATlsProblemIsSkippedIfNoThreadCanBeCreated() throws Exception {
    String untrusted = keys("without-threads");
    try (ThreadShortage shortage = new ThreadShortage();
        LogCapture log = LogCapture.of(Level.WARNING, "io.primacy");
        var backend = open(untrusted, Nodes.SHORT_TIMEOUT, "connection-timeout", "2s")) {
      shortage.begin();
      unknown(write(backend, "other", 0, "one"));

      await().until(() -> log.contains("Cannot create a thread to check the TLS settings"));
      shortage.end();
    }
  }

  @Test
  void aClientWithoutTlsGetsNoAnswer() throws Exception {
    try (var backend = Nodes.open(secure, "test", Nodes.SHORT_TIMEOUT)) {
      unknown(write(backend, "other", 0, "one"));
    }
  }

  private static ZookeeperBackend open(String keys, Duration callTimeout, String... more)
      throws Exception {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "acl",
                "open",
                "tls",
                "true",
                "tls-keystore",
                keys,
                "tls-keystore-password",
                PASSWORD,
                "tls-truststore",
                trustOf(trusted),
                "tls-truststore-password",
                PASSWORD));
    settings.addAll(List.of(more));
    return Nodes.open(secure, "test", callTimeout, settings.toArray(String[]::new));
  }

  /** Creates a key store with a new key, and a trust store with its certificate. */
  private static String keys(String name) throws Exception {
    return keys(name, "CN=x", "-ext", "SAN=IP:127.0.0.1,DNS:localhost");
  }

  private static String keys(String name, String subject, String... options) throws Exception {
    Path keys = certificates.selfSigned(name, subject, options);
    certificates.trustStore(name + "-trust", name);
    return keys.toString();
  }

  private static String trustOf(String keys) {
    return keys.replace(".p12", "-trust.p12");
  }
}

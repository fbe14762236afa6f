package io.primacy.election.raft;

import static io.primacy.testing.Await.await;
import static io.primacy.testing.Certificates.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.embedded.TlsFiles;
import io.primacy.election.tck.internal.wire.TcpProxy;
import io.primacy.testing.Certificates;
import io.primacy.testing.LogCapture;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With TLS, the certificate decides who takes part, and how. */
@Tag("service")
final class TlsTest {

  @TempDir Path directory;
  private Certificates certificates;

  @BeforeEach
  void useDirectory() {
    certificates = new Certificates(directory);
  }

  @Test
  void votersAndClientsWithKeysWorkAndOthersDoNot() throws Exception {
    certificates.selfSigned("voter", "CN=n1,OU=primacy-voter");
    certificates.trustStore("trusted", "voter");
    try (TestVoters voters = votersWith("voter")) {
      assertEquals(
          TestVoters.FIRST_VERSION, TestVoters.commit(voters.voter("n1"), "x", 0, "first"));

      try (ElectionBackend client = client(voters, "voter")) {
        assertEquals(
            TestVoters.FIRST_VERSION + 1,
            TestVoters.commit(client, "x", TestVoters.FIRST_VERSION, "second"));
      }
      try (ElectionBackend plain =
          TestVoters.open("plain", Map.of("members", voters.members()), Duration.ofMillis(700))) {
        assertThrows(CompletionException.class, () -> TestVoters.read(plain, "x"));
      }
    }
  }

  @Test
  void aClientConnectsAlthoughTheHandshakeTakesLongerThanTheIntervalOfItsPings() throws Exception {
    certificates.selfSigned("voter", "CN=n1,OU=primacy-voter");
    certificates.trustStore("trusted", "voter");
    try (TestVoters voters = TestVoters.of("n1").with("handshake-timeout", "10s")) {
      settings("voter").forEach(voters::with);
      voters.startAll();
      voters.awaitLeader();
      try (TcpProxy slow = new TcpProxy(voters.port("n1") + ClientEndpoint.PORT_OFFSET)) {
        slow.delay(Duration.ofMillis(400)); // For each part of the handshake. The interval is 1 s.
        Map<String, String> settings = settings("voter");
        settings.put("connect", slow.connect());
        try (ElectionBackend client =
            TestVoters.open("client", settings, Duration.ofSeconds(15), Duration.ofSeconds(16))) {
          assertEquals(TestVoters.FIRST_VERSION, TestVoters.commit(client, "x", 0, "first"));
        }
      }
    }
  }

  /* Otherwise a client could finish it later, and wait for a voter that is closed. */
  @Test
  void aVoterThatClosesEndsHandshakes() throws Exception {
    certificates.selfSigned("voter", "CN=n1,OU=primacy-voter");
    certificates.trustStore("trusted", "voter");
    try (TestVoters voters = TestVoters.of("n1").with("handshake-timeout", "60s")) {
      settings("voter").forEach(voters::with);
      voters.startAll();
      voters.awaitLeader();
      try (Socket silent = new ClientEndpoint("127.0.0.1", voters.port("n1") + 1).connect(2000)) {
        await("the voter waits for it").until(ParallelTcpTest::isGreeting);

        voters.stop("n1");

        silent.setSoTimeout(10_000);
        assertEquals(-1, silent.getInputStream().read());
      }
    }
  }

  @Test
  void theRoleInACertificateLimitsWhatItsOwnerCanDo() throws Exception {
    certificates.selfSigned("voter", "CN=n1,OU=loans+OU=primacy-voter,O=Bank");
    certificates.selfSigned("writer", "CN=backup,OU=primacy-writer,O=Bank");
    certificates.selfSigned("reader", "CN=dashboard,OU=primacy-reader,O=Bank");
    certificates.selfSigned("unknown", "CN=x,OU=primacy-king,O=Bank");
    certificates.trustStore("trusted", "voter", "writer", "reader", "unknown");
    try (TestVoters voters = votersWith("voter");
        LogCapture log = TestVoters.captureLog()) {
      try (ElectionBackend writer = client(voters, "writer")) {
        assertEquals(TestVoters.FIRST_VERSION, TestVoters.commit(writer, "x", 0, "first"));
        awaitLog(log, "CN=backup,OU=primacy-writer,O=Bank at 127.0.0.1 changed test/tests/x to");
      }
      try (ElectionBackend reader = client(voters, "reader")) {
        assertEquals(TestVoters.FIRST_VERSION, TestVoters.readAtLast(reader, "x").version());
        WriteOutcome.Unknown refused =
            assertInstanceOf(
                WriteOutcome.Unknown.class,
                TestVoters.write(reader, "x", TestVoters.FIRST_VERSION, "by the reader"));
        String reason = String.valueOf(refused.cause().getMessage());
        assertThat(reason).endsWith("Use one with OU=primacy-writer.");
        awaitLog(log, "Refused a write from 127.0.0.1");
      }
      try (Socket connection =
          new ClientEndpoint("127.0.0.1", voters.port("n1") + 1).connect(2000)) {
        assertEquals(-1, over(connection, context("unknown")).getInputStream().read());
        awaitLog(log, "primacy-king");
      }
      requireNoVoter(voters.port("n1"), "writer", log);
      assertEquals(
          TestVoters.FIRST_VERSION,
          TestVoters.read(voters.voter("n2"), "x").map(StoredRecord::version).get());
    }
  }

  @Test
  void votersKnowTheCertificateOfARequestsAuthor() throws Exception {
    certificates.selfSigned("voter", "CN=n1,OU=primacy-voter");
    certificates.selfSigned("alice", "CN=alice,OU=primacy-writer");
    certificates.selfSigned("mallory", "CN=mallory,OU=primacy-writer");
    certificates.trustStore("trusted", "voter", "alice", "mallory");
    Actor patch = new Actor("alice", "a patch");
    Actor disk = new Actor("alice", "a new disk");
    try (TestVoters voters = votersWith("voter")) {
      try (Elections alice = elections(voters, "alice")) {
        set(alice, Directive.prefer("n1", patch, 1));
        set(alice, Directive.drain("n2", disk, 1));
        assertEquals(
            Map.of(patch, "CN=alice,OU=primacy-writer", disk, "CN=alice,OU=primacy-writer"),
            certificates(alice));
      }
      try (Elections mallory = elections(voters, "mallory")) {
        set(mallory, Directive.drain("n3", patch, 1)); // In the name of alice.
        assertEquals(Map.of(disk, "CN=alice,OU=primacy-writer"), certificates(mallory));
      }
      voters.ids().forEach(voters::stop);
      voters.startAll();
      voters.awaitLeader();
      try (Elections alice = elections(voters, "alice")) {
        assertEquals(Map.of(disk, "CN=alice,OU=primacy-writer"), certificates(alice));
      }
    }
  }

  @Test
  @Tag("soak")
  void clientsWithoutARoleDoNotCrowdOutOthers() throws Exception {
    certificates.selfSigned("voter", "CN=n1,OU=primacy-voter");
    certificates.selfSigned("unknown", "CN=x");
    certificates.trustStore("trusted", "voter", "unknown");
    SSLContext unknown = context("unknown");
    try (TestVoters voters = votersWith("voter")) {
      for (int i = 0; i < 501; i++) { // An address may have 500 connections.
        for (String id : voters.ids()) {
          try (Socket connection =
              new ClientEndpoint("127.0.0.1", voters.port(id) + 1).connect(2000)) {
            assertEquals(-1, over(connection, unknown).getInputStream().read());
          } catch (SocketException | SSLException e) {
            // Refused as well.
          }
        }
      }
      try (ElectionBackend client = client(voters, "voter")) {
        assertEquals(TestVoters.FIRST_VERSION, TestVoters.commit(client, "x", 0, "first"));
      }
    }
  }

  @Test
  void aConnectionCanBeClosedThoughTheOtherSideReadsNothing() throws Exception {
    certificates.selfSigned("voter", "CN=n1,OU=primacy-voter");
    certificates.trustStore("trusted", "voter");
    RaftTls tls = tls("voter");
    ExecutorService other = Executors.newSingleThreadExecutor();
    try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket connection =
            new ClientEndpoint("127.0.0.1", listening.getLocalPort()).connect(2000)) {
      Future<Socket> accepted = other.submit(() -> tls.accept(listening.accept()));
      Wire wire = new Wire(tls.wrap(connection), connection, "test", Wire.Memory.UNLIMITED);
      wire.start();
      wire.send(new byte[1]);
      try (Socket silent = accepted.get(120, TimeUnit.SECONDS)) {
        for (int i = 0; i < 4000; i++) {
          wire.send(new byte[10_000]);
        }
        Thread.sleep(1000); // Until the buffers are full.
        assertTimeoutPreemptively(Duration.ofSeconds(10), wire::close);
        assertTrue(connection.isClosed());
        assertFalse(silent.isClosed());
      }
    } finally {
      other.shutdownNow();
    }
  }

  private Elections elections(TestVoters voters, String keys) {
    ElectionsConfig.Builder config =
        ElectionsConfig.builder().node(keys).provider("raft").lease(Duration.ofSeconds(3));
    settings(keys).forEach((name, value) -> config.set("election.raft." + name, value));
    return Elections.open(
        config
            .set("election.raft.members", voters.members())
            .set("election.raft.role", "client")
            .build());
  }

  private static void set(Elections elections, Directive directive) {
    elections.operations().set("ledger", directive).toCompletableFuture().join();
  }

  private static Map<Actor, String> certificates(Elections elections) {
    return elections.operations().certificates("ledger").toCompletableFuture().join();
  }

  @Test
  void certificatesAreRenewedWithoutARestart() throws Exception {
    certificates.selfSigned("voter", "CN=old,OU=primacy-voter");
    certificates.trustStore("trusted", "voter");
    try (TestVoters voters = votersWith("voter")) {
      certificates.selfSigned("voter", "CN=new,OU=primacy-voter");
      certificates.trustStore("trusted", "voter"); // Nobody trusts the old certificate any more.

      try (ElectionBackend client = client(voters, "voter")) {
        assertEquals(TestVoters.FIRST_VERSION, TestVoters.commit(client, "x", 0, "first"));
      }
      voters.stop("w");
      voters.start("w");
      voters.awaitLeader();
    }
  }

  @Test
  void aCertificateThatExpiresSoonIsReportedUntilItIsRenewed() throws Exception {
    certificates.selfSigned("client", "CN=client,OU=primacy-writer", "-validity", "20");
    certificates.trustStore("trusted", "client");
    Map<String, String> settings = settings("client");
    settings.put("connect", "127.0.0.1:9");
    try (ElectionBackend client = TestVoters.open("client", settings)) {
      Instant expiry = client.status().certificateExpiry().orElseThrow();
      assertTrue(expiry.isBefore(Instant.now().plus(Duration.ofDays(20))), expiry::toString);
      String warning = client.warnings("n1").toCompletableFuture().join().get(0);
      assertThat(warning).contains("client.p12 expires on");

      certificates.selfSigned("client", "CN=client,OU=primacy-writer", "-validity", "90");
      assertEquals(List.of(), client.warnings("n1").toCompletableFuture().join());
    }
  }

  @Test
  @Tag("soak")
  void theCommandsInTheDocumentationMakeCertificates() throws Exception {
    String page = Files.readString(Path.of("..", "docs", "operate", "security.md"));
    String commands =
        page.substring(page.indexOf("keytool"), page.indexOf("certificate dashboard"));
    Path log = directory.resolve("log");
    ProcessBuilder bash =
        new ProcessBuilder("bash", "-euo", "pipefail", "-c", commands)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    bash.environment().put("PRIMACY_KEYSTORE_PASSWORD", PASSWORD);
    bash.environment().put("CA_PASSWORD", "of the authority");
    int status = bash.start().waitFor();
    assertEquals(0, status, Files.readString(log));

    try (TestVoters voters = votersWith("n1");
        ElectionBackend client = client(voters, "n2")) {
      assertEquals(TestVoters.FIRST_VERSION, TestVoters.commit(client, "x", 0, "first"));
    }
  }

  @Test
  void aVoterDoesNotStartWithTheCertificateOfAWriter() throws Exception {
    certificates.selfSigned("writer", "CN=backup,OU=primacy-writer");
    certificates.trustStore("trusted", "writer");
    Map<String, String> settings = settings("writer");
    settings.put("members", "n1=127.0.0.1:9");
    settings.put("log-dir", directory.resolve("log").toString());

    requireRefusal(
        "The certificate in "
            + certificates.file("writer")
            + " (CN=backup,OU=primacy-writer) has the role writer, but a voter needs the role"
            + " voter. Use one with OU=primacy-voter; docs/operate/security.md shows how to create it.",
        "n1",
        settings);
    assertFalse(Files.exists(directory.resolve("log")));
  }

  @Test
  void aClientDoesNotStartWithACertificateWithoutARole() throws Exception {
    certificates.selfSigned("unknown", "CN=x,OU=primacy-king");
    certificates.trustStore("trusted", "unknown");
    Map<String, String> settings = settings("unknown");
    settings.put("connect", "127.0.0.1:9");

    requireRefusal(
        "The certificate in "
            + certificates.file("unknown")
            + " (CN=x,OU=primacy-king) has no role, so voters refuse it. Use one with"
            + " OU=primacy-reader or OU=primacy-writer or OU=primacy-voter; docs/operate/security.md shows"
            + " how to create it.",
        "client",
        settings);
  }

  @Test
  void aRenewedCertificateWithAnotherRoleIsNotUsed() throws Exception {
    certificates.selfSigned("voter", "CN=n1,OU=primacy-voter");
    certificates.trustStore("trusted", "voter");
    RaftTls tls = RaftTls.of(checked("voter"), RaftTls.Role.VOTER).orElseThrow();
    Instant expiry = tls.files().expiry();
    try (LogCapture log = TestVoters.captureLog()) {
      certificates.selfSigned("voter", "CN=n1,OU=primacy-writer", "-validity", "20");

      assertEquals(expiry, tls.files().expiry());
      awaitLog(log, "has the role writer, but a voter needs the role voter");
    }
  }

  @Test
  void commandsReportThatANodeCannotVoteWithItsCertificate() throws Exception {
    certificates.selfSigned("writer", "CN=alice,OU=primacy-writer");
    certificates.trustStore("trusted", "writer");
    Map<String, String> raw = settings("writer");
    raw.put("members", "n1=127.0.0.1:9");
    assertEquals(
        List.of(
            "The certificate in "
                + certificates.file("writer")
                + " (CN=alice,OU=primacy-writer) has the role writer, but a voter needs the role"
                + " voter. Use one with OU=primacy-voter; docs/operate/security.md shows how to create it."
                + " The node n1 cannot start with this configuration. If only commands use it, set"
                + " primacy.election.raft.role = client."),
        warningsForCommands(raw));

    raw.put("role", "client");
    assertEquals(List.of(), warningsForCommands(raw));
  }

  private static List<String> warningsForCommands(Map<String, String> raw) {
    Settings settings = Settings.check("election.raft.", RaftSettings.ALL, raw, new ArrayList<>());
    Duration second = Duration.ofSeconds(1);
    try (ElectionBackend command =
        new RaftProvider()
            .open(
                new BackendContext(
                    "test", "n1", settings, second, second, Environment.system(), true))) {
      return command.warnings("n1").toCompletableFuture().join();
    }
  }

  @Test
  void clientsAndVotersSayWhyTheyCannotConnect() throws Exception {
    certificates.selfSigned("voter", "CN=n1,OU=primacy-voter");
    certificates.selfSigned("stranger", "CN=stranger,OU=primacy-writer");
    certificates.trustStore("trusted", "voter");
    try (TestVoters voters = TestVoters.of("n1");
        LogCapture log = TestVoters.captureLog()) {
      settings("voter").forEach(voters::with);
      voters.startAll();
      voters.awaitLeader();
      Map<String, String> plain = new HashMap<>(Map.of("members", voters.members()));
      requireReason(
          "it uses TLS, and this process does not. Set primacy.election.raft.tls-keystore and"
              + " tls-truststore",
          plain);
      awaitLog(log, "it does not use TLS, and this process does.");

      plain.putAll(settings("stranger"));
      requireReason("it refuses the certificate of this process (", plain);
      awaitLog(log, "it showed no certificate that is signed by an authority in tls-truststore");

      certificates.trustStore("trusted", "stranger");
      requireReason("its certificate is not signed by an authority in tls-truststore", plain);
    }
  }

  /* Only certificates of an authority expire, not those that are trusted themselves. */
  @Test
  @Tag("soak")
  void bothSidesNameAnExpiredCertificate() throws Exception {
    certificates.issued("n1", "CN=n1,OU=primacy-voter", "-startdate", "-1d", "-validity", "5");
    certificates.issued("n2", "CN=n2,OU=primacy-voter", "-startdate", "-9d", "-validity", "5");
    certificates.issued(
        "alice", "CN=alice,OU=primacy-writer", "-startdate", "-9d", "-validity", "5");
    certificates.trustStore("trusted", Certificates.CA);
    try (TestVoters voters = TestVoters.of("n1");
        LogCapture refusals = TestVoters.captureLog()) {
      settings("n1").forEach(voters::with);
      voters.startAll();
      voters.awaitLeader();
      Map<String, String> alice = settings("alice");
      alice.put("members", voters.members());
      requireReason("The certificate in " + certificates.file("alice") + " expired on ", alice);
      // That client may have given up before its handshake reached the voter.
      try (ElectionBackend patient = TestVoters.open("patient", alice)) {
        var _ = patient.read(TestVoters.key("x"));
        awaitLog(refusals, "its certificate CN=alice,OU=primacy-writer expired on ");
      }
    }
    try (TestVoters voters = TestVoters.of("n1")) {
      settings("n2").forEach(voters::with);
      voters.startAll();
      Map<String, String> client = settings("n1");
      client.put("members", voters.members());
      requireReason("its certificate CN=n2,OU=primacy-voter expired on ", client);
    }
  }

  @Test
  void aClientWithTlsSaysThatTheVoterMayHaveNone() throws Exception {
    certificates.selfSigned("client", "CN=client,OU=primacy-writer");
    certificates.trustStore("trusted", "client");
    try (TestVoters voters = TestVoters.started("n1");
        LogCapture log = TestVoters.captureLog()) {
      Map<String, String> settings = settings("client");
      settings.put("members", voters.members());
      requireReason(
          "it closed the connection during the TLS handshake. If it does not use TLS, set"
              + " primacy.election.raft.tls-keystore and tls-truststore there, too; otherwise its log names"
              + " the reason",
          settings);
      awaitLog(log, "it uses TLS, and this process does not.");
    }
  }

  /* Reads until the reason appears, because the first connection can fail in another way. */
  private static void requireReason(String reason, Map<String, String> settings) {
    try (ElectionBackend client = TestVoters.open("client", settings, Duration.ofMillis(300))) {
      await(reason)
          .until(() ->
              assertThrows(CompletionException.class, () -> TestVoters.read(client, "x"))
                  .getMessage()
                  .contains(reason));
    }
  }

  private static void requireRefusal(String message, String node, Map<String, String> settings) {
    assertEquals(
        message,
        assertThrows(BackendException.class, () -> TestVoters.open(node, settings)).getMessage());
  }

  @Test
  void aFileWithoutAKeyOrWithoutAnAuthorityIsRefused() throws Exception {
    certificates.selfSigned("client", "CN=client,OU=primacy-writer");
    certificates.trustStore("trusted", "client");
    Map<String, String> settings = settings("client");
    settings.put("connect", "127.0.0.1:9");
    settings.put("tls-keystore", certificates.file("trusted").toString());
    BackendException noKey =
        assertThrows(BackendException.class, () -> TestVoters.open("client", settings));
    assertThat(noKey.getMessage())
        .as(noKey::toString)
        .contains("trusted.p12 contains no private key");

    certificates.trustStore("trusted");
    settings.put("tls-keystore", certificates.file("client").toString());
    BackendException none =
        assertThrows(BackendException.class, () -> TestVoters.open("client", settings));
    assertThat(none.getMessage())
        .as(none::toString)
        .contains("trusted.p12 contains no trusted certificate");
  }

  @Test
  void theKeyStoreAndTrustStoreMustBeSetTogether() {
    BackendException refused =
        assertThrows(
            BackendException.class,
            () ->
                TestVoters.open(
                    "client", Map.of("connect", "127.0.0.1:9", "tls-keystore", "keys.p12")));

    assertThat(refused.getMessage()).contains("set both");
  }

  private TestVoters votersWith(String keys) throws Exception {
    TestVoters voters = TestVoters.of("n1", "n2", "w");
    settings(keys).forEach(voters::with);
    voters.startAll();
    voters.awaitLeader();
    return voters;
  }

  private ElectionBackend client(TestVoters voters, String keys) {
    Map<String, String> settings = settings(keys);
    settings.put("members", voters.members());
    return TestVoters.open("client", settings);
  }

  private void requireNoVoter(int port, String keys, LogCapture log) throws Exception {
    RaftTls tls = tls(keys);
    try (Socket connection = new ClientEndpoint("127.0.0.1", port).connect(2000)) {
      Socket socket = tls.wrap(connection);
      socket.getOutputStream().write(1);
      awaitLog(log, "OU=primacy-writer,O=Bank is not a voter's certificate");
    }
  }

  private RaftTls tls(String keys) {
    return RaftTls.of(checked(keys), RaftTls.Role.READER).orElseThrow();
  }

  private Settings checked(String keys) {
    return Settings.check("election.raft.", RaftSettings.ALL, settings(keys), new ArrayList<>());
  }

  /* For a client that does not check its own certificate. */
  private SSLContext context(String keys) {
    return TlsFiles.open(
            checked(keys),
            "election.raft.",
            own -> {},
            (own, trusted) -> {
              SSLContext context = SSLContext.getInstance("TLS");
              context.init(own.getKeyManagers(), trusted.getTrustManagers(), null);
              return context;
            })
        .orElseThrow()
        .context();
  }

  private static Socket over(Socket plain, SSLContext context) throws Exception {
    return context.getSocketFactory().createSocket(plain, "127.0.0.1", plain.getPort(), true);
  }

  private static void awaitLog(LogCapture log, String part) {
    await("a log message with " + part)
        .until(() -> log.messages().stream().anyMatch(message -> message.contains(part)));
  }

  private Map<String, String> settings(String keys) {
    return new HashMap<>(
        Map.of(
            "tls-keystore",
            certificates.file(keys).toString(),
            "tls-keystore-password",
            PASSWORD,
            "tls-truststore",
            certificates.file("trusted").toString(),
            "tls-truststore-password",
            PASSWORD));
  }
}

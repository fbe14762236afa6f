package io.primacy.election.atomix;

import static io.primacy.testing.Await.await;
import static io.primacy.testing.Certificates.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.testing.Certificates;
import io.primacy.testing.LogCapture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With TLS, only voters and clients that have a key can take part. */
@Tag("service")
final class TlsTest {

  private Certificates certificates;

  @BeforeEach
  void useDirectory(@TempDir Path directory) {
    certificates = new Certificates(directory);
  }

  @Test
  void votersAndClientsWithKeysWorkAndOthersDoNot() throws Exception {
    String keys = keys("keys");
    try (TestVoters voters = TestVoters.of("n1", "n2", "w")) {
      withKeys(keys).forEach(voters::with);
      voters.startAll();
      voters.awaitLeader();
      long first = TestVoters.commit(voters.voter("n1"), "x", 0, "first");

      Map<String, String> settings = withKeys(keys);
      settings.put("members", voters.members());
      try (ElectionBackend client = TestVoters.open("client", settings)) {
        assertThat(TestVoters.commit(client, "x", first, "second")).isGreaterThan(first);
      }
      try (ElectionBackend plain =
          TestVoters.open("plain", Map.of("members", voters.members()), Duration.ofMillis(700))) {
        assertThrows(CompletionException.class, () -> TestVoters.read(plain, "x"));
      }
    }
  }

  @Test
  void certificatesAreRenewedWithoutARestart() throws Exception {
    String keys = keys("keys");
    try (TestVoters voters = TestVoters.of("n1", "n2", "w")) {
      withKeys(keys).forEach(voters::with);
      voters.startAll();
      voters.awaitLeader();
      long first = TestVoters.commit(voters.voter("n1"), "x", 0, "first");

      Files.move(Path.of(keys("renewed")), Path.of(keys), StandardCopyOption.REPLACE_EXISTING);

      Map<String, String> settings = withKeys(keys);
      settings.put("members", voters.members());
      try (ElectionBackend client = TestVoters.open("client", settings)) {
        assertThat(TestVoters.commit(client, "x", first, "second")).isGreaterThan(first);
      }
    }
  }

  /* Only certificates of an authority expire, not those that are trusted themselves. */
  @Test
  @Tag("soak")
  void anExpiredCertificateIsNamedAndMarkedAsARefusal() throws Exception {
    makeCertificates();
    try (TestVoters voters = TestVoters.of("n1");
        LogCapture log = TestVoters.captureLog()) {
      ofAuthority("n1").forEach(voters::with);
      voters.startAll();
      voters.awaitLeader();
      Map<String, String> alice = ofAuthority("alice");
      alice.put("members", voters.members());
      try (ElectionBackend client = TestVoters.open("alice", alice)) {
        requireRefusal(client, "The certificate in " + file("alice") + " expired on ");
        await("log").until(() -> log.contains("its certificate CN=alice expired on "));

        Files.copy(
            Path.of(file("n1")), Path.of(file("alice")), StandardCopyOption.REPLACE_EXISTING);
        assertThat(TestVoters.commit(client, "x", 0, "renewed")).isGreaterThan(0);
      }
    }
    try (TestVoters voters = TestVoters.of("n1");
        LogCapture log = TestVoters.captureLog()) {
      ofAuthority("n2").forEach(voters::with);
      voters.startAll();
      Map<String, String> client = ofAuthority("n1");
      client.put("members", voters.members());
      try (ElectionBackend other = TestVoters.open("client", client)) {
        requireRefusal(other, "its certificate CN=n2 expired on ");
        String where = "No connection to 127.0.0.1:" + voters.port("n1") + ": its certificate";
        assertThat(log.messages()).anyMatch(message -> message.contains(where), where);
      }
    }
  }

  /* With the reason. The first calls can end before there is one. */
  private static void requireRefusal(ElectionBackend client, String reason) {
    await(reason)
        .until(() ->
            assertThrows(CompletionException.class, () -> TestVoters.read(client, "x")).getCause()
                    instanceof BackendException e
                && e.isRefusal()
                && e.getMessage().contains(reason));
    assertTrue(
        TestVoters.write(client, "x", 0, "value") instanceof WriteOutcome.Unknown write
            && write.cause() instanceof BackendException e
            && e.isRefusal());
  }

  /* The second is what commands open beside the node. */
  @Test
  void anExposedVoterWithoutTlsAndALocalCommandBothWarn() throws Exception {
    try (TestVoters voters = TestVoters.of("n1").with("bind", "0.0.0.0").with("insecure", "true")) {
      List<String> warnings = warnings(voters.start("n1"));
      Map<String, String> settings = voters.settings("n1");
      settings.put("role", "client");

      assertEquals(1, warnings.size());
      assertThat(warnings.get(0)).contains("without TLS at 0.0.0.0:" + voters.port("n1"));
      try (ElectionBackend command = TestVoters.open("n1", settings)) {
        assertEquals(warnings, warnings(command));
      }
    }
  }

  @Test
  void votersWithKeysOrOnThisMachineOnlyAreNotExposed() {
    Map<String, String> settings = new HashMap<>(Map.of("members", "w=10.0.0.1:7800"));
    assertEquals(1, AtomixSettings.exposedVoters(TestVoters.checked(settings), "client").size());

    settings.put("bind", "127.0.0.1");
    assertEquals(List.of(), AtomixSettings.exposedVoters(TestVoters.checked(settings), "w"));

    settings.put("bind", "10.0.0.1");
    settings.putAll(withKeys("keys.p12"));
    assertEquals(List.of(), AtomixSettings.exposedVoters(TestVoters.checked(settings), "w"));
  }

  @Test
  void theKeyStoreAndTrustStoreMustBeSetTogether() {
    BackendException refused =
        assertThrows(
            BackendException.class,
            () ->
                TestVoters.open(
                    "client", Map.of("members", "w=127.0.0.1:9", "tls-keystore", "keys.p12")));

    assertThat(refused.getMessage()).contains("set both");
  }

  private static List<String> warnings(ElectionBackend backend) {
    return backend.warnings("n1").toCompletableFuture().join();
  }

  private static Map<String, String> withKeys(String keys) {
    return new HashMap<>(
        Map.of(
            "tls-keystore", keys,
            "tls-keystore-password", PASSWORD,
            "tls-truststore", keys,
            "tls-truststore-password", PASSWORD));
  }

  private String keys(String name) throws Exception {
    return certificates.selfSigned(name, "CN=voter").toString();
  }

  private String file(String name) {
    return certificates.file(name).toString();
  }

  private Map<String, String> ofAuthority(String name) {
    Map<String, String> settings = withKeys(file(name));
    settings.put("tls-truststore", file("trusted"));
    return settings;
  }

  /* Those of n2 and alice have expired. */
  private void makeCertificates() throws Exception {
    certificates.issued("n1", "CN=n1", "-startdate", "-1d", "-validity", "5");
    certificates.issued("n2", "CN=n2", "-startdate", "-9d", "-validity", "5");
    certificates.issued("alice", "CN=alice", "-startdate", "-9d", "-validity", "5");
    certificates.trustStore("trusted", Certificates.CA);
  }
}

package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ZookeeperSettingsTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  @Test
  void theProviderIsFoundByName() {
    ElectionProvider provider =
        ServiceLoader.load(ElectionProvider.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(found -> found.name().equals("zookeeper"))
            .findFirst()
            .orElseThrow();
    assertInstanceOf(ZookeeperProvider.class, provider);
  }

  @Test
  void allProblemsAreReportedTogether() {
    var failure =
        assertThrows(
            IllegalArgumentException.class,
            () -> context("", "conect", "a:1", "root", "primacy", "acl", "all"));
    assertEquals(
        """
        election.zookeeper.acl = 'all': write open or creator.
        election.zookeeper.conect is not a setting. Closest: election.zookeeper.connect.
        election.zookeeper.connect = '': write host:port,host:port, followed by /path \
        for a chroot.
        election.zookeeper.root = 'primacy': write an absolute path without a trailing slash, for \
        example /primacy.\
        """
            .strip(),
        failure.getMessage());
  }

  @Test
  void theServerListContainsEveryServerOfTheConnectString() {
    assertEquals(
        Set.of("zk1:2181", "zk2:2182"),
        new ZookeeperProvider().servers(context("zk1:2181,zk2:2182/some/root").settings()));
  }

  @Test
  void byDefaultTheClientWaitsLongerForAnAnswerThanAThirdOfTheLease() {
    ElectionsConfig config =
        ElectionsConfig.parse(
            Map.of(
                "election.node", "n1",
                "election.provider", "zookeeper",
                "election.zookeeper.connect", "a:1"));
    Duration session =
        ZookeeperSettings.sessionTimeout(config.backendContext(Environment.system()));
    assertEquals(Duration.ofMillis(3_750), session.multipliedBy(2).dividedBy(3));
  }

  /* Otherwise it never equals what the server grants, and the node warns of a difference. */
  @Test
  void theSessionTimeoutIsInWholeMilliseconds() {
    ElectionsConfig config =
        ElectionsConfig.parse(
            Map.of(
                "election.node", "n1",
                "election.timing.lease", "15s",
                "election.provider", "zookeeper",
                "election.zookeeper.connect", "a:1"));
    assertEquals(
        Duration.ofMillis(8_437),
        ZookeeperSettings.sessionTimeout(config.backendContext(Environment.system())));
  }

  @Test
  void theSessionTimeoutIsHalfTheLeaseUnlessSet() {
    assertEquals(Duration.ofSeconds(2), ZookeeperSettings.sessionTimeout(context("a:1")));
    assertEquals(
        Duration.ofSeconds(9),
        ZookeeperSettings.sessionTimeout(context("a:1", "session-timeout", "9s")));
  }

  @Test
  void theClientReceivesItsPropertiesAndTlsStores() {
    BackendContext context =
        context(
            "a:1",
            "tls",
            "true",
            "tls-keystore",
            "key.p12",
            "tls-keystore-password",
            "hidden",
            "client.zookeeper.sasl.client",
            "false");
    var config = ZookeeperSettings.clientConfig(context);
    assertEquals("true", config.getProperty("zookeeper.client.secure"));
    assertEquals("key.p12", config.getProperty("zookeeper.ssl.keyStore.location"));
    assertEquals("hidden", config.getProperty("zookeeper.ssl.keyStore.password"));
    assertEquals("false", config.getProperty("zookeeper.sasl.client"));
    assertThat(context.settings().toString()).doesNotContain("hidden");
  }

  @Test
  void aListedAddressStandsForItsHostNameUnlessTheUserSaysOtherwise() {
    String key = "zookeeper.sasl.client.allowReverseDnsLookup";
    var usual = Nodes.context("127.0.0.1:2181", "test", Nodes.CALL_TIMEOUT);
    var own = Nodes.context("127.0.0.1:2181", "test", Nodes.CALL_TIMEOUT, "client." + key, "false");

    assertEquals("true", ZookeeperSettings.clientConfig(usual).getProperty(key));
    assertEquals("false", ZookeeperSettings.clientConfig(own).getProperty(key));
  }

  @Test
  void keyStoresWithoutTlsAreRefused() {
    var failure =
        assertThrows(
            BackendException.class,
            () -> new ZookeeperProvider().open(context("a:1", "tls-truststore", "trust.p12")));
    assertEquals(
        "primacy.election.zookeeper.tls-keystore or tls-truststore is set, but primacy.election.zookeeper.tls is"
            + " false. Set primacy.election.zookeeper.tls = true, or remove the stores.",
        failure.getMessage());
  }

  /** It learns only the ports without TLS, so the next connection would fail. */
  @Test
  void theTrackerOfServersCannotBeUsedWithTls() {
    BackendException failure =
        assertThrows(
            BackendException.class,
            () ->
                new ZookeeperProvider()
                    .open(context("a:1", "tls", "true", "ensemble-tracker", "true")));
    assertThat(failure.getMessage()).startsWith("primacy.election.zookeeper.ensemble-tracker");
  }

  @Test
  void readersAndWritersAreZookeeperIdentities() {
    String hash = "digest:monitor:" + "x".repeat(27) + "=";
    BackendContext context =
        context(
            "a:1",
            "acl",
            "creator",
            "writers",
            "x509:CN=n1,O=Example, x509:CN=n2,O=Example",
            "readers",
            hash + ",world:anyone");
    assertEquals(
        List.of(
            new ACL(Perms.ALL, Ids.AUTH_IDS),
            new ACL(Perms.ALL, new Id("x509", "CN=n1,O=Example")),
            new ACL(Perms.ALL, new Id("x509", "CN=n2,O=Example")),
            new ACL(Perms.READ, new Id("digest", "monitor:" + "x".repeat(27) + "=")),
            new ACL(Perms.READ, Ids.ANYONE_ID_UNSAFE)),
        ZookeeperSettings.acl(context.settings()));
    assertThat(context.settings().toString()).doesNotContain("monitor");
  }

  @Test
  void aMalformedIdentityIsRefusedAndNotPrinted() {
    for (String wrong : List.of("monitor", "digest:monitor:secret", "auth:", "world:anyone, x")) {
      var failure =
          assertThrows(IllegalArgumentException.class, () -> context("a:1", "readers", wrong));
      assertEquals(
          "election.zookeeper.readers = ***: write identities as ZooKeeper stores them, separated by"
              + " commas, for example digest:monitor:HASH, x509:CN=monitor,O=Example or"
              + " world:anyone.",
          failure.getMessage());
    }
  }

  @Test
  void readersAndWritersRequireRestrictedAccess() {
    requireRefused(
        "primacy.election.zookeeper.writers or readers is set, but primacy.election.zookeeper.acl = open lets every"
            + " client write. Set primacy.election.zookeeper.acl = creator, or remove them.",
        "readers",
        "world:anyone");
    requireRefused(
        "primacy.election.zookeeper.writers contains world:anyone, which is every client. List the"
            + " identities of the nodes and operators.",
        "acl",
        "creator",
        "writers",
        "world:anyone");
  }

  @ParameterizedTest
  @CsvSource({
    "auth, app:hidden, primacy.election.zookeeper.auth",
    "tls-keystore, n1.p12, a client certificate",
    "client.zookeeper.ssl.keyStore.location, n1.p12, a client certificate"
  })
  void aNodeWithALoginMustChooseItsAcl(String setting, String value, String login) {
    ClientSetup undecided = ClientSetup.of(context("a:1", "tls", "true", setting, value));

    assertThat(assertThrows(BackendException.class, () -> NewZnodeAcl.requireChoice(undecided)))
        .hasMessageContainingAll(login, "acl = creator", "acl = open")
        .hasMessageNotContaining("hidden");
    for (String acl : List.of("open", "creator")) {
      NewZnodeAcl.requireChoice(
          ClientSetup.of(context("a:1", "tls", "true", setting, value, "acl", acl)));
    }
  }

  @Test
  void tlsWithoutACertificateIsNoLogin() {
    ClientSetup setup = ClientSetup.of(context("a:1", "tls", "true", "tls-truststore", "ca.p12"));

    assertDoesNotThrow(() -> NewZnodeAcl.requireChoice(setup));
  }

  @Test
  void aFileThatIsNotAKeyStoreIsNotRead(@TempDir Path directory) throws IOException {
    Path image = directory.resolve("disk.img");
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(100_000_000);
    }
    for (String setting : List.of("tls-keystore", "tls-truststore")) {
      requireRefused(
          image
              + " has 100000000 bytes; at most 4194304 are read. Check that this is the right file in"
              + " primacy.election.zookeeper.tls-keystore or tls-truststore.",
          "tls",
          "true",
          setting,
          image.toString());
    }
  }

  private static void requireRefused(String sentence, String... settings) {
    var failure =
        assertThrows(
            BackendException.class, () -> new ZookeeperProvider().open(context("a:1", settings)));
    assertEquals(sentence, failure.getMessage());
  }

  @Test
  void aChangedSessionTimeoutIsExplained() {
    assertEquals(
        "Requested a session timeout of 2000 ms, but the server grants 4000 ms: its tickTime is 2000"
            + " ms, unless its minSessionTimeout is set. Keep tickTime x syncLimit at or below half"
            + " the lease of 4000 ms, and set primacy.election.zookeeper.session-timeout = 4000ms.",
        ConnectionLog.timeoutWarning(
            Duration.ofSeconds(2), Duration.ofSeconds(4), Duration.ofSeconds(4)));
    assertEquals(
        "Requested a session timeout of 20000 ms, but the server grants 10000 ms: its tickTime is"
            + " 500 ms, unless its maxSessionTimeout is set. Keep tickTime x syncLimit at or below"
            + " half the lease of 40000 ms, and set primacy.election.zookeeper.session-timeout = 10000ms.",
        ConnectionLog.timeoutWarning(
            Duration.ofSeconds(20), Duration.ofSeconds(10), Duration.ofSeconds(40)));
  }

  private static BackendContext context(String connect, String... settings) {
    return Nodes.context(connect, "test", TIMEOUT, settings);
  }
}

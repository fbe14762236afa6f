package io.primacy.election.zookeeper;

import static io.primacy.election.zookeeper.Nodes.commit;
import static io.primacy.election.zookeeper.Nodes.get;
import static io.primacy.election.zookeeper.Nodes.read;
import static io.primacy.election.zookeeper.Nodes.text;
import static io.primacy.election.zookeeper.Nodes.unknown;
import static io.primacy.election.zookeeper.Nodes.write;
import static io.primacy.testing.Await.await;
import static io.primacy.testing.Certificates.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.Certificates;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import io.primacy.testing.ZooKeeperSetup;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeperMain;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts three servers with the manual's {@code zoo.cfg}, and runs its commands for tenants. */
@Tag("soak")
final class AdministratorPageTest {

  private static final Path PAGE = Path.of("../docs/stores/zookeeper-ensemble.md");
  private static final Pattern BLOCK = Pattern.compile("(?s)```\\w+\n(.*?)```");

  private final List<Integer> plainPorts = FreePorts.inRows(3, 1);
  private final List<Integer> tlsPorts = FreePorts.inRows(3, 1);
  private final List<Integer> peerPorts = FreePorts.inRows(6, 1);
  private final List<Process> servers = new ArrayList<>();

  @TempDir Path directory;

  @AfterEach
  void stopServers() {
    servers.forEach(Processes::kill);
  }

  @Test
  void twoTenantsCannotTouchEachOtherAndOneSurvivesAPurgeAndTheOthersRemoval() throws Exception {
    startEnsemble();
    zkCli(block("create /primacy \"\""));
    zkCli(forTenant("payments", "create /primacy/payments"));
    zkCli(forTenant("reports", "create /primacy/payments"));

    try (var payments = open("payments", "payments");
        var reports = open("reports", "reports")) {
      long version = commit(payments, "ledger", 0, "of payments");
      requireLockedOut("reports", "payments", version);
      requireLockedOut("payments", "reports", commit(reports, "ledger", 0, "of reports"));
      assertThat(get(payments.warnings("n1"))).isEmpty();
      assertThat(get(payments.listOwnRecords(10)).orElseThrow())
          .containsExactly("payments/elections/ledger");

      zkCli(forTenant("reports", "deleteall"));
      assertThat(zkCli("addauth digest admin:ADMIN_PASSWORD\nls /primacy\n"))
          .contains("[payments]");
      assertThat(unknown(write(reports, "ledger", 0, "again"))).hasMessageContaining("NoAuth");

      for (int i = 0; i < 7 * TestEnsemble.SNAP_COUNT; i++) {
        version = commit(payments, "ledger", version, "entry " + i);
      }
      String last = text(read(payments, "ledger").orElseThrow());
      requirePurge();
      assertThat(text(read(payments, "ledger").orElseThrow())).isEqualTo(last);
      commit(payments, "ledger", version, "after the purge");
    }
  }

  private void requireLockedOut(String tenant, String namespace, long version) throws Exception {
    try (var intruder = open(tenant, namespace)) {
      assertThatThrownBy(() -> read(intruder, "ledger")).hasMessageContaining("NoAuth");
      assertThatThrownBy(() -> get(intruder.listOwnRecords(10))).hasMessageContaining("NoAuth");
      assertThat(unknown(write(intruder, "ledger", version, "x"))).hasMessageContaining("NoAuth");
      assertThat(unknown(write(intruder, "new", 0, "x"))).hasMessageContaining("NoAuth");
    }
    String removal = "addauth digest %s:PASSWORD\ndelete /primacy/%s\n";
    assertThat(zkCli(removal.formatted(tenant, namespace))).contains("Insufficient permission");
  }

  /* A server purges when it starts, and then every hour. */
  private void requirePurge() throws Exception {
    Path oldest;
    try (Stream<Path> logs = Files.list(directory.resolve("0/log/version-2"))) {
      oldest = logs.sorted().findFirst().orElseThrow();
    }
    Processes.kill(servers.get(0));
    start(0);
    await("the purge").until(() -> Files.notExists(oldest));
    awaitServing();
  }

  private void startEnsemble() throws Exception {
    Certificates certificates = new Certificates(directory);
    certificates.issued("server", "CN=server", serverExtensions());
    for (String tenant : List.of("payments", "reports")) {
      certificates.issued(tenant, "CN=" + tenant, "-validity", "365");
    }
    certificates.trustStore("trusted", Certificates.CA);
    for (int server = 0; server < 3; server++) {
      start(server);
    }
    awaitServing();
  }

  /** The options of keytool that the page asks for, for a server on this machine. */
  private static String[] serverExtensions() throws IOException {
    return Pattern.compile("`(-ext .*?)`")
        .matcher(Files.readString(PAGE))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1)
        .replace("HOST", "localhost")
        .replace("ADDRESS", "127.0.0.1")
        .split(" ", -1);
  }

  private void start(int server) throws Exception {
    Path home = directory.resolve(Integer.toString(server));
    Path data = Files.createDirectories(home.resolve("data"));
    Files.writeString(data.resolve("myid"), Integer.toString(server + 1));
    String config =
        block("server.1=")
            .replace("Port=2181\n", "Port=" + plainPorts.get(server) + "\n")
            .replace("Port=2281\n", "Port=" + tlsPorts.get(server) + "\n")
            .replace("/var/lib/zookeeper", home.toString())
            .replace("/etc/zookeeper", directory.toString())
            .replace("STORE_PASSWORD", PASSWORD);
    for (int i = 0; i < 3; i++) {
      config =
          config.replace(
              "zk" + (i + 1) + ".example.com:2888:3888",
              "localhost:" + peerPorts.get(2 * i) + ":" + peerPorts.get(2 * i + 1));
    }
    assertThat(config).doesNotContain("example.com");
    Path file =
        Files.writeString(home.resolve("zoo.cfg"), config + "secureClientPortAddress=127.0.0.1\n");
    servers.add(Processes.start(TestEnsemble.command(file), home.resolve("output")));
  }

  private void awaitServing() {
    for (int port : plainPorts) {
      await("a quorum")
          .pollInterval(Duration.ofMillis(200))
          .until(() -> ZooKeeperSetup.ask(port, "srvr").matches("(?s).*Mode: (leader|follower).*"));
    }
  }

  private ZookeeperBackend open(String tenant, String namespace) throws Exception {
    String connect =
        tlsPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    ElectionsConfig.Builder config =
        ElectionsConfig.builder()
            .node("n1")
            .provider(new ZookeeperProvider())
            .lease(Duration.ofMinutes(4))
            .set("election.zookeeper.connect", connect)
            .set("election.zookeeper.tls", "true")
            .set("election.zookeeper.tls-keystore", directory.resolve(tenant + ".p12").toString())
            .set("election.zookeeper.tls-keystore-password", PASSWORD)
            .set("election.zookeeper.tls-truststore", directory.resolve("trusted.p12").toString())
            .set("election.zookeeper.tls-truststore-password", PASSWORD);
    forTenant(tenant, "primacy.election.namespace")
        .replace("namespace = " + tenant, "namespace = " + namespace)
        .lines()
        .map(line -> line.substring("primacy.".length()).split(" = ", 2))
        .forEach(setting -> config.set(setting[0], setting[1]));
    return ZookeeperBackend.open(config.build().backendContext(Environment.system()));
  }

  private String zkCli(String commands) throws IOException {
    Path log = Files.createTempFile(directory, "zkCli", ".log");
    JavaCommand command =
        JavaCommand.of(ZooKeeperMain.class)
            .options("-Djava.util.logging.config.file=src/test/logging.properties")
            .arguments("-server", "127.0.0.1:" + plainPorts.get(0));
    Process client = Processes.start(command.toList(), log);
    try (OutputStream input = client.getOutputStream()) {
      input.write((commands + "quit\n").getBytes(UTF_8));
    }
    await("zkCli").until(() -> !client.isAlive());
    return Files.readString(log);
  }

  private static String forTenant(String tenant, String part) throws Exception {
    return block(part)
        .replace("payments", tenant)
        .replace("TENANT_HASH", hash(tenant + ":PASSWORD"));
  }

  /** The page's code block that contains this text. */
  private static String block(String part) throws Exception {
    return BLOCK
        .matcher(Files.readString(PAGE))
        .results()
        .map(found -> found.group(1))
        .filter(block -> block.contains(part))
        .findFirst()
        .orElseThrow()
        .replace("ADMIN_HASH", hash("admin:ADMIN_PASSWORD"));
  }

  private static String hash(String credentials) throws Exception {
    byte[] hash = MessageDigest.getInstance("SHA-1").digest(credentials.getBytes(UTF_8));
    return Base64.getEncoder().encodeToString(hash);
  }
}

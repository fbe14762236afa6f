package io.primacy.lab.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.node.Main;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.kubernetes.KubernetesProcesses;
import io.primacy.kubernetes.KubernetesServer;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ZooKeeperStore;
import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.Certificates;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.Processes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Java prints no warning about what a store's libraries do, with or without TLS. Only a new process
 * can show that, because Java warns once, and the options of the tests hide some warnings.
 */
@Timeout(600)
@Tag("service")
@NeedsLinux("exec")
class JavaWarningsTest {

  private static final String JAVA_WARNING = "(?m)^WARNING: |VM warning|^\\[.*]\\[(warning|error)";

  @TempDir private static Path shared;
  private static Path keys;
  private static Path trusted;

  @TempDir private Path directory;

  @BeforeAll
  static void createCertificates() throws Exception {
    Certificates certificates = new Certificates(shared);
    keys =
        certificates.issued(
            "n1", "CN=n1,OU=primacy-voter", "-ext", "san=ip:127.0.0.1,dns:localhost");
    trusted = certificates.trustStore("trusted", Certificates.CA);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onRaft(boolean tls) throws Exception {
    assertQuiet(launcher(), "raft", voter("log-dir", tls));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onAtomix(boolean tls) throws Exception {
    assertQuiet(launcher(), "atomix", voter("data-dir", tls));
    assertQuiet(processOfTheDemo(), "atomix", voter("data-dir", tls));
  }

  @Test
  void onZooKeeper() throws Exception {
    ZooKeeperStore server =
        new ZooKeeperStore(
            1,
            2000,
            "-Dzookeeper.serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
            "-Dzookeeper.authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider",
            "-Dzookeeper.ssl.keyStore.location=" + keys,
            "-Dzookeeper.ssl.keyStore.password=" + Certificates.PASSWORD,
            "-Dzookeeper.ssl.trustStore.location=" + trusted,
            "-Dzookeeper.ssl.trustStore.password=" + Certificates.PASSWORD,
            "-Dzookeeper.client.portUnification=true");
    try (Cluster cluster = Cluster.in(Files.createDirectory(directory.resolve("server")))) {
      server.start(cluster, Duration.ofMinutes(2));
      String plain = "connect = \"%s\", acl = open\n".formatted(server.connect());
      String secure = plain + "tls = true\n" + keystores();

      assertQuiet(launcher(), "zookeeper", plain);
      assertQuiet(launcher(), "zookeeper", secure);
      assertQuiet(processOfTheDemo(), "zookeeper", secure);
    }
  }

  @Test
  void onPostgres() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      Path pem = keyAndCertificate();
      try (Connection connection = server.dataSource().getConnection();
          Statement statement = connection.createStatement()) {
        statement.execute("alter system set ssl_cert_file = '" + pem + "'");
        statement.execute("alter system set ssl_key_file = '" + pem + "'");
        statement.execute("alter system set ssl = on");
        statement.execute("select pg_reload_conf()");
      }
      for (String mode : List.of("disable", "require")) {
        assertQuiet(
            launcher(), "postgres", "url = \"%s&sslmode=%s\"".formatted(server.url(), mode));
      }
    }
  }

  @Test
  void onMysql() throws Exception {
    Path pem = keyAndCertificate();
    try (MysqlServer server = MysqlServer.start("--ssl", "--ssl-cert=" + pem, "--ssl-key=" + pem)) {
      for (String mode : List.of("disable", "trust")) {
        String url = "jdbc:mariadb://127.0.0.1:%d/app?sslMode=%s".formatted(server.port(), mode);
        assertQuiet(launcher(), "mysql", "url = \"%s\", user = primacy".formatted(url));
      }
    }
  }

  @Test
  @EnabledIf(
      value = "io.primacy.kubernetes.KubernetesServer#isInstalled",
      disabledReason = KubernetesServer.MISSING)
  void onKubernetes() throws Exception {
    try (KubernetesProcesses kubernetes = KubernetesProcesses.started(directory)) {
      KubernetesServer server = kubernetes.server();
      Path file =
          Files.writeString(directory.resolve("pod.yaml"), server.kubeconfig(server.address()));

      assertQuiet(launcher(), "kubernetes", "kubeconfig = \"%s\"".formatted(file));
    }
  }

  /** Runs a job, for which both a supervisor and its node start. */
  private void assertQuiet(List<String> launcher, String store, String settings) throws Exception {
    Path run = Files.createTempDirectory(directory, "run");
    Path config =
        Files.writeString(
            run.resolve("n1.conf"),
            """
            primacy.elections = [ { name = job } ]
            primacy.election { node = n1, provider = %1$s, %1$s { %2$s } }
            """
                .formatted(store, settings));
    List<String> command = new ArrayList<>(launcher);
    command.addAll(List.of("exec", "job", "--once", "--config", config.toString()));
    command.addAll(List.of("--timeout", "90s", "--", "echo", "the job ran"));

    Processes.run(command, run.resolve("log"));

    assertThat(run.resolve("log"))
        .content()
        .containsPattern("(?m)^the job ran")
        .doesNotContainPattern(JAVA_WARNING);
  }

  /** What the launchers of an installation and of the source tree share. */
  private static List<String> launcher() {
    return List.of(
        "env",
        "JAVA_HOME=" + System.getProperty("java.home"),
        "bash",
        "-euc",
        "source \"$0\"; read_user_options -Xmx64m \"${@:4}\"; exec_java \"$@\"",
        "../../packaging/launcher.sh",
        System.getProperty("primacy.backends"),
        System.getProperty("primacy.dist") + "/lib/*",
        Main.class.getName());
  }

  private static List<String> processOfTheDemo() {
    return Cluster.javaCommand(Main.class.getName());
  }

  private String voter(String directorySetting, boolean tls) throws Exception {
    return "members = \"n1=127.0.0.1:%d\", %s = \"%s\"\n%s"
        .formatted(
            FreePorts.inRows(1, 2).getFirst(),
            directorySetting,
            Files.createTempDirectory(directory, "voter"),
            tls ? keystores() : "");
  }

  private static String keystores() {
    return """
    tls-keystore = "%1$s", tls-keystore-password = "%3$s"
    tls-truststore = "%2$s", tls-truststore-password = "%3$s"
    """
        .formatted(keys, trusted, Certificates.PASSWORD);
  }

  /** The databases read PEM files. */
  private Path keyAndCertificate() throws Exception {
    char[] password = Certificates.PASSWORD.toCharArray();
    KeyStore store = KeyStore.getInstance(keys.toFile(), password);
    Path file =
        Files.writeString(
            directory.resolve("server.pem"),
            pem("PRIVATE KEY", store.getKey("n1", password).getEncoded())
                + pem("CERTIFICATE", store.getCertificate("n1").getEncoded()));
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  private static String pem(String label, byte[] content) {
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted(label, lines);
  }
}

package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.committed;
import static io.primacy.election.postgres.Nodes.read;
import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.election.postgres.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.Environment;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("service")
@Execution(ExecutionMode.SAME_THREAD) // The tests share the server.
final class StorageRulesTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  private static final String REMOTE =
      "jdbc:postgresql://db.test/postgres?socketFactory=" + Tunnel.class.getName();

  @BeforeEach
  void reset() throws Exception {
    sql(server, "DROP SCHEMA IF EXISTS primacy CASCADE; DROP FUNCTION IF EXISTS aurora_version");
    setFsync("on");
  }

  @Test
  void aRemoteServerIsRefusedForAsLongAsFsyncIsOff() throws Exception {
    try (ElectionBackend backend = Nodes.connected("n1", REMOTE)) {
      committed(write(backend, "ledger", 0, "1"));
      assertThat(Nodes.get(backend.warnings("n1")))
          .singleElement()
          .asString()
          .startsWith("The connection to PostgreSQL does not verify");

      setFsync("off");
      await("the refusal").until(() -> read(backend, "ledger").contains("set fsync = on"));

      setFsync("on");
      await("the record").until(() -> read(backend, "ledger").equals("1"));
    }
  }

  @Test
  void fsyncMayBeOffOnLoopbackInASpringTestAndWithManagedStorage() throws Exception {
    setFsync("off");
    assertRefused("fsync = off", REMOTE, "durability", "replication");

    assertUsed(Nodes.url(server));
    ElectionsConfig inTest =
        ElectionsConfig.builder()
            .node("n1")
            .provider(new PostgresProvider())
            .set("election.postgres.url", REMOTE)
            .set("election.postgres.user", "primacy")
            .inTest()
            .build();
    assertUsed(inTest.provider().open(inTest.backendContext(Environment.system())));
    assertUsed(REMOTE, "durability", "managed");
  }

  @Test
  void auroraNeedsAChoice() throws Exception {
    sql(server, "CREATE FUNCTION pg_catalog.aurora_version() RETURNS text RETURN '17.5.0'");
    assertRefused("Set primacy.election.postgres.durability", Nodes.url(server));

    assertUsed(Nodes.url(server), "durability", "managed");
    assertUsed(Nodes.url(server), "durability", "replication");
  }

  @Test
  void aRoleNeedsNoAccessToTheCatalogsThatHardenedServersHide() throws Exception {
    sql(
        server,
        "CREATE ROLE tenant LOGIN; CREATE SCHEMA primacy AUTHORIZATION tenant;"
            + " REVOKE SELECT ON pg_proc, pg_stat_replication, pg_replication_slots FROM PUBLIC");

    assertUsed(Nodes.url(server), "user", "tenant");
  }

  private static void assertRefused(String reason, String url, String... settings)
      throws Exception {
    try (ElectionBackend backend = Nodes.open("n1", url, settings)) {
      await("the refusal").until(() -> read(backend, "ledger").contains(reason));
    }
    assertThat(sql(server, "SELECT to_regnamespace('primacy') IS NULL")).isEqualTo("t");
  }

  private static void assertUsed(String url, String... settings) throws Exception {
    assertUsed(Nodes.open("n1", url, settings));
  }

  private static void assertUsed(ElectionBackend backend) throws Exception {
    try (backend) {
      await("an answer").until(() -> read(backend, "ledger").equals("nothing"));
    }
  }

  private static void setFsync(String value) throws Exception {
    sql(server, "ALTER SYSTEM SET fsync = " + value);
    sql(server, "SELECT pg_reload_conf()");
    await("the setting").until(() -> sql(server, "SHOW fsync").equals(value));
  }

  /** Leads to the test's server, whatever host the URL names. */
  public static final class Tunnel extends SocketFactory {

    @Override
    public Socket createSocket() throws IOException {
      return new Socket(InetAddress.ofLiteral("127.0.0.1"), server.port());
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
      return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
      return createSocket();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress from, int fromPort)
        throws IOException {
      return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort)
        throws IOException {
      return createSocket();
    }
  }
}

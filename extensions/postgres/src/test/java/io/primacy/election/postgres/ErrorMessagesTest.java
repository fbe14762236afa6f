package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.committed;
import static io.primacy.election.postgres.Nodes.read;
import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.election.postgres.Nodes.unknown;
import static io.primacy.election.postgres.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each mistake of an administrator produces one message that says what to do. */
@Tag("service")
final class ErrorMessagesTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @BeforeAll
  static void start() throws Exception {
    try (ElectionBackend owner = Nodes.connected("owner", Nodes.url(server))) {
      committed(write(owner, "first", 0, "1"));
    }
  }

  @Test
  void aWrongPasswordIsReportedWithItsRemedy() throws Exception {
    sql(server, "CREATE ROLE guarded LOGIN PASSWORD 'right'");
    Path access = Path.of(sql(server, "SHOW hba_file"));
    Files.writeString(access, "host all guarded all scram-sha-256\n" + Files.readString(access));
    sql(server, "SELECT pg_reload_conf()");
    assertMessage(
        "password authentication failed for user \"guarded\". Check the user and the password.",
        Nodes.url(server),
        "user",
        "guarded",
        "password",
        "wrong");
  }

  @Test
  void aRoleNeedsNoMoreThanASchemaOfItsOwn() throws Exception {
    sql(server, "CREATE ROLE tenant LOGIN; CREATE SCHEMA tenant AUTHORIZATION tenant");
    try (ElectionBackend backend =
        Nodes.connected("n1", Nodes.url(server), "user", "tenant", "schema", "tenant")) {
      committed(write(backend, "ledger", committed(write(backend, "ledger", 0, "1")), "2"));
      assertEquals("2", read(backend, "ledger"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"order", "user", "left"})
  void aSchemaNameCanBeAnSqlKeyword(String schema) throws Exception {
    String[] settings = {"schema", schema};
    try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server), settings);
        ElectionBackend other = Nodes.connected("n2", Nodes.url(server), settings)) {
      BlockingQueue<Long> hints = new LinkedBlockingQueue<>();
      other.watch(new RecordKey("elections", "ledger"), hints::add);
      long version = committed(write(backend, "ledger", 0, "1"));
      assertEquals("1", read(other, "ledger"));
      long last = committed(write(backend, "ledger", version, "2"));
      await("a hint").until(() -> hints.contains(last));
    }
  }

  @Test
  void aUrlWithOnlyAStandbyGetsAdviceToNameThePrimary() throws Exception {
    try (PostgresServer standby = server.standby()) {
      assertMessage(
          "Check that the primary is running and that the database URL names it.",
          Nodes.url(standby));
    }
  }

  /* The driver names only the server that it asked last. */
  @Test
  void aPrimaryWithoutAFreeConnectionIsNamedAlsoBesideAStandby() throws Exception {
    sql(server, "CREATE ROLE crowded LOGIN CONNECTION LIMIT 0");
    try (PostgresServer standby = server.standby()) {
      for (int i = 0; i < 8; i++) {
        assertMessage(
            "too many connections for role \"crowded\". The database has reached its"
                + " connection limit.",
            Nodes.url(server, standby),
            "user",
            "crowded");
      }
    }
  }

  @Test
  void aReadOnlyPrimaryIsReported() throws Exception {
    sql(server, "CREATE ROLE careful LOGIN");
    sql(server, "ALTER ROLE careful SET default_transaction_read_only = on");
    assertMessage(
        "PostgreSQL: default_transaction_read_only is on. The primary is read-only.",
        Nodes.url(server),
        "user",
        "careful");
  }

  @Test
  void aRejectedClientAddressIsReportedWithItsRemedy() throws Exception {
    sql(server, "CREATE ROLE remote LOGIN");
    Path access = Path.of(sql(server, "SHOW hba_file"));
    Files.writeString(
        access,
        "host all remote 192.0.2.1/32 trust\nhost all remote all reject\n"
            + Files.readString(access));
    sql(server, "SELECT pg_reload_conf()");
    assertMessage(
        "Allow this machine's address in pg_hba.conf.", Nodes.url(server), "user", "remote");
  }

  @Test
  void aFullDiskIsReportedAndReadsStillWork() throws Exception {
    sql(
        server,
        """
        CREATE FUNCTION full_disk() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE disk_full; END $$;
        CREATE TRIGGER full_disk BEFORE INSERT ON primacy.record FOR EACH ROW
          WHEN (new.path LIKE '%/big') EXECUTE FUNCTION full_disk()
        """);
    try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server))) {
      String message = unknown(write(backend, "big", 0, "1"));
      assertThat(message).endsWith("The database's disk is full. Free some space.");
      assertEquals("1", read(backend, "first"));
    }
  }

  /* As in each transaction of a database that must be vacuumed. */
  @Test
  void aWarningThatDoesNotConcernStandbysDoesNotStopWrites() throws Exception {
    sql(
        server,
        """
        CREATE FUNCTION warn() RETURNS trigger LANGUAGE plpgsql AS
          $$ BEGIN RAISE WARNING 'for this test'; RETURN new; END $$;
        CREATE TRIGGER warn BEFORE INSERT ON primacy.record FOR EACH ROW
          WHEN (new.path LIKE '%/warned') EXECUTE FUNCTION warn()
        """);
    try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server))) {
      committed(write(backend, "warned", 0, "1"));
    }
  }

  @Test
  void tablesOfALaterVersionAreRefused() throws Exception {
    try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server), "schema", "later")) {
      committed(write(backend, "ledger", 0, "1"));
    }
    sql(server, "UPDATE later.server SET format = 2");
    assertMessage(
        "Primacy's tables in PostgreSQL have format 2, and this version of Primacy"
            + " supports only format 1.",
        Nodes.url(server),
        "schema",
        "later");
  }

  /* Logical replication and pg_upgrade copy the records, but not always the sequence. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT setval('%1$s.version', 1)          | the server has only reached 1.",
        "UPDATE %1$s.server SET system = 7         | its tables were copied from another server.",
        "UPDATE %1$s.server SET timeline = 7       | it was promoted or restored, and synchronous"
      })
  void aServerThatMayLackCommitsIsUsedAfterAnAdministratorHasAcceptedIt(
      String change, String expected) throws Exception {
    String[] settings = {"schema", "copy" + Math.floorMod(change.hashCode(), 1000)};
    long version;
    try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server), settings)) {
      version = committed(write(backend, "a", committed(write(backend, "a", 0, "1")), "2"));
    }
    sql(server, change.formatted(settings[1]));
    String message = message(Nodes.url(server), settings);
    assertThat(message).contains(expected);
    Nodes.accept(Nodes.url(server), settings);
    try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server), settings)) {
      assertEquals("2", read(backend, "a"));
      assertThat(committed(write(backend, "b", 0, "3"))).isGreaterThan(version + 1_000_000_000);
    }
  }

  @Test
  void managedStorageKeepsAllCommitsWhateverServerUsesIt() throws Exception {
    String[] settings = {"schema", "managed", "durability", "managed"};
    try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server), settings)) {
      committed(write(backend, "a", 0, "1"));
    }
    sql(server, "UPDATE managed.server SET system = 7, timeline = 7");
    try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server), settings)) {
      assertEquals("1", read(backend, "a"));
    }
  }

  @Test
  void aFullQueueOfNotificationsDoesNotStopWrites() throws Exception {
    sql(server, "ALTER SYSTEM SET max_notify_queue_pages = 64");
    server.crash();
    server.restart();
    try (ElectionBackend backend = Nodes.connected("n1", Nodes.url(server));
        Connection sleeping = server.dataSource().getConnection();
        Statement listener = sleeping.createStatement()) {
      listener.execute("LISTEN other");
      sleeping.setAutoCommit(false);
      listener.execute("SELECT 1"); // Keeps the queue until this transaction ends.
      assertThrows(
          SQLException.class,
          () ->
              sql(
                  server,
                  "SELECT pg_notify('other', i || repeat('x', 7000)) FROM generate_series(1,"
                      + " 100) i"));
      BlockingQueue<Long> hints = new LinkedBlockingQueue<>();
      backend.watch(new RecordKey("elections", "queue"), hints::add);
      String connection =
          "SELECT pid FROM pg_stat_activity WHERE application_name LIKE 'primacy n1.% requests %'";
      String before = sql(server, connection);
      long version = committed(write(backend, "queue", 0, "1"));
      long last = committed(write(backend, "queue", version, "2"));
      assertEquals(before, sql(server, connection));
      await("a hint").until(() -> hints.contains(last));
    }
  }

  @Test
  void anErrorThatEndsAThreadEndsTheElectionsOfTheNode() throws Exception {
    BlockingQueue<Throwable> seen = new LinkedBlockingQueue<>();
    EventLoop loop = Environment.system().newLoop("test");
    Environment environment =
        (Environment)
            Proxy.newProxyInstance(
                Environment.class.getClassLoader(),
                new Class<?>[] {Environment.class},
                (proxy, method, arguments) ->
                    method.getName().equals("newLoop")
                        ? new ReportingLoop(loop, seen)
                        : method.invoke(Environment.system(), arguments));
    try (ElectionBackend backend = Nodes.open("n1", environment, Nodes.url(server))) {
      backend.watch(
          new RecordKey("elections", "any"),
          version -> {
            throw new OutOfMemoryError("for this test");
          });
      Throwable failure = seen.poll(120, TimeUnit.SECONDS);
      assertTrue(failure instanceof Error, () -> "found " + failure);
      assertEquals("for this test", failure.getCause().getMessage());
    }
  }

  /** Sees errors as the loop of a node does, which ends all leaderships then. */
  private record ReportingLoop(EventLoop loop, BlockingQueue<Throwable> seen) implements EventLoop {

    @Override
    public void execute(Runnable task) {
      loop.execute(() -> {
        try {
          task.run();
        } catch (Error e) {
          seen.add(e);
        }
      });
    }

    @Override
    public Registration schedule(Duration delay, Runnable task) {
      return loop.schedule(delay, task);
    }

    @Override
    public void close() {
      loop.close();
    }
  }

  @Test
  void aConnectionPoolerIsRefused() throws Exception {
    try (ServerSocket pooler = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread accepting = new Thread(() -> accept(pooler), "pooler");
      accepting.start();
      assertMessage(
          "The URL points to a connection pooler such as PgBouncer.",
          "jdbc:postgresql://127.0.0.1:" + pooler.getLocalPort() + "/postgres");
    }
  }

  /* A pooler gives clients a process id of its own. */
  private static void accept(ServerSocket pooler) {
    try {
      while (true) {
        Socket client = pooler.accept();
        Socket toServer = new Socket(InetAddress.getLoopbackAddress(), server.port());
        new Thread(() -> forward(client, toServer, false)).start();
        new Thread(() -> forward(toServer, client, true)).start();
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  private static void forward(Socket from, Socket to, boolean changesProcessId) {
    try (from;
        to) {
      InputStream input = from.getInputStream();
      OutputStream output = to.getOutputStream();
      byte[] bytes = new byte[8192];
      for (int length = input.read(bytes); length > 0; length = input.read(bytes)) {
        for (int i = 0; changesProcessId && i + 8 < length; i++) {
          if (bytes[i] == 'K' && bytes[i + 3] == 0 && bytes[i + 4] == 12) {
            bytes[i + 8] ^= 1;
            changesProcessId = false;
          }
        }
        output.write(bytes, 0, length);
      }
    } catch (IOException closed) {
      // One side has closed the connection.
    }
  }

  private static void assertMessage(String expected, String url, String... settings)
      throws Exception {
    String message = message(url, settings);
    assertThat(message).contains(expected);
  }

  private static String message(String url, String... settings) throws Exception {
    try (ElectionBackend backend = Nodes.open("n1", url, settings)) {
      String[] message = {""};
      await("PostgreSQL answers")
          .until(() -> {
            message[0] = unknown(write(backend, "ledger", 0, "1"));
            return !message[0].contains("has not answered yet");
          });
      return message[0];
    }
  }
}

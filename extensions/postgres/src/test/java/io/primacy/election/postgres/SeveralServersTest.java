package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.committed;
import static io.primacy.election.postgres.Nodes.read;
import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.election.postgres.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.postgres.PostgresServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** URLs with several servers that accept writes, as a logical subscriber does. */
@Tag("service")
@Execution(ExecutionMode.SAME_THREAD) // The tests share the servers.
final class SeveralServersTest {

  private static final String SEVERAL = "several servers that accept writes";
  private static final String WARNING = "Unsafe: More than one server in the URL accepts writes";

  /* Says nothing about the choice of a server: a busy machine can cause it. */
  private static final Pattern TOO_SLOW =
      Pattern.compile(
          "has not answered yet|is responding slowly|attempt failed|I/O error|timed out");

  private static PostgresServer primary;
  private static PostgresServer other;
  private static int schemas;

  private String schema;

  @BeforeAll
  static void start() {
    primary = PostgresServer.start();
    other = PostgresServer.start();
  }

  @AfterAll
  static void stop() {
    other.close();
    primary.close();
  }

  @BeforeEach
  void chooseSchema() {
    schema = "primacy" + ++schemas;
  }

  @Test
  void theTablesDecideOrNobodyLeads() throws Exception {
    assertRefused(Nodes.url(primary, other));
    assertRefused(
        "jdbc:postgresql:///postgres?host=127.0.0.1,127.0.0.1&port=%d,%d"
            .formatted(primary.port(), other.port()));
    assertEquals("null", sql(primary, "SELECT to_regnamespace('" + schema + "')"));

    create(Nodes.url(primary), "1");
    assertEachNodeReads("1", Nodes.url(other, primary));
    assertEquals("null", sql(other, "SELECT to_regnamespace('" + schema + "')"));
  }

  @Test
  void twoServersThatBothOwnTablesAreRefusedButACopyIsIgnored() throws Exception {
    create(Nodes.url(primary), "1");
    create(Nodes.url(other), "2");
    assertRefused(Nodes.url(primary, other));

    // What logical replication would write.
    String system = sql(primary, "SELECT system FROM " + schema + ".server");
    sql(other, "UPDATE " + schema + ".server SET system = " + system);
    assertEachNodeReads("1", Nodes.url(other, primary));
  }

  @Test
  void aPromotedStandbyIsNotUsedWhileItsPrimaryCanCommit() throws Exception {
    create(Nodes.url(primary), "1");
    try (PostgresServer standby = primary.standby()) {
      sql(standby, "SELECT pg_promote()");
      assertEachNodeReads("1", Nodes.url(standby, primary));

      sql(standby, "UPDATE " + schema + ".server SET system = 0"); // Accepted too early.
      assertRefused(Nodes.url(standby, primary));
    }
  }

  @Test
  void aRunningNodeWarnsOfAStandbyOnlyWhileThatIsPromoted() throws Exception {
    create(Nodes.url(primary), "1");
    try (PostgresServer standby = primary.standby();
        ElectionBackend backend = open(Nodes.url(standby, primary))) {
      assertThat(warnings(backend)).doesNotContain(WARNING);

      sql(standby, "SELECT pg_promote()");
      await()
          .untilAsserted(() ->
              assertThat(warnings(backend))
                  .contains(
                      WARNING, "uses 127.0.0.1:" + primary.port(), "127.0.0.1:" + standby.port()));

      sql(standby, "ALTER SYSTEM SET default_transaction_read_only = on");
      sql(standby, "SELECT pg_reload_conf()");
      await().untilAsserted(() -> assertThat(warnings(backend)).doesNotContain(WARNING));
    }
  }

  @Test
  void twoAddressesOfOneServerAreOneServer() throws Exception {
    create(Nodes.url(primary, primary), "1");
    assertNoWarning(Nodes.url(primary, primary).replaceFirst("127\\.0\\.0\\.1", "localhost"));
  }

  @Test
  void silentHostsDoNotBlockThePrimary() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String host = "127.0.0.1:" + silent.getLocalPort() + ",";
      String url = Nodes.url(primary).replace("//", "//" + host.repeat(3));
      create(url, "1");
      assertEachNodeReads("1", url);
      assertNoWarning(url);
    }
  }

  private ElectionBackend open(String url) {
    return Nodes.open("n1", url, "schema", schema);
  }

  private void create(String url, String value) throws Exception {
    try (ElectionBackend backend = open(url)) {
      assertEquals("nothing", answer(backend));
      committed(write(backend, "ledger", 0, value));
    }
  }

  private void assertNoWarning(String url) {
    try (ElectionBackend backend = open(url)) {
      assertThat(warnings(backend)).doesNotContain(WARNING);
    }
  }

  private static String warnings(ElectionBackend backend) {
    return await("the store answers")
        .ignoreExceptions()
        .until(() -> Nodes.get(backend.warnings("n1")), Objects::nonNull)
        .toString();
  }

  private void assertRefused(String url) throws Exception {
    try (ElectionBackend backend = open(url)) {
      String message = answer(backend);
      assertThat(message).contains(SEVERAL);
      assertThat(message).contains("127.0.0.1:" + primary.port());
    }
  }

  /* Several nodes, because a wrong choice would be random. */
  private void assertEachNodeReads(String value, String url) throws Exception {
    for (int i = 0; i < 4; i++) {
      try (ElectionBackend backend = open(url)) {
        assertEquals(value, answer(backend));
      }
    }
  }

  private static String answer(ElectionBackend backend) throws Exception {
    for (int attempt = 1; ; attempt++) {
      String answer = read(backend, "ledger");
      if (!TOO_SLOW.matcher(answer).find() || attempt == 60) {
        return answer;
      }
    }
  }
}

package io.primacy.election.mysql;

import static io.primacy.election.mysql.Nodes.committed;
import static io.primacy.election.mysql.Nodes.read;
import static io.primacy.election.mysql.Nodes.sql;
import static io.primacy.election.mysql.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.SQLException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** URLs with several servers that accept writes, as a replica does by default. */
@Tag("service")
@Execution(ExecutionMode.SAME_THREAD) // The tests share the servers.
@NeedsMysql
final class SeveralServersTest {

  private static final String SEVERAL = "several servers that accept writes";

  /* Says nothing about the choice of a server: a busy machine can cause it. */
  private static final Pattern TOO_SLOW =
      Pattern.compile("no connection yet|no answer yet|(?i:timed out)|link failure");

  private static MysqlServer primary;
  private static MysqlServer replica;
  private static int databases;

  private String database;

  @BeforeAll
  static void start() throws SQLException {
    primary = MysqlServer.start();
    replica = primary.replica();
    sql(replica.administratorUrl(), "SET GLOBAL read_only = 0");
  }

  @AfterAll
  static void stop() {
    replica.close();
    primary.close();
  }

  @BeforeEach
  void createDatabase() throws Exception {
    database = "app" + ++databases;
    sql(primary.administratorUrl(), "CREATE DATABASE " + database);
    sql(primary.administratorUrl(), "GRANT ALL ON " + database + ".* TO primacy");
    awaitReplica();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:mysql:replication://$P,$R",
        "jdbc:mariadb:replication://$P,$R",
        "jdbc:mysql:replication://$R,(host=127.0.0.1,port=$p,type=source)",
        "jdbc:mariadb:sequential://address=(host=127.0.0.1)(port=$r)(type=replica),$P",
        "jdbc:mariadb://address=(host=127.0.0.1)(port=$r)(type=slave),"
            + "address=(host=127.0.0.1)(port=$p)(type=master)"
      })
  void onlyThePrimaryOfAUrlWithRolesIsUsed(String servers) throws Exception {
    create(servers);
    awaitReplica();
    assertEquals("1", records(primary));
    assertEachNodeReads("1", servers);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:mysql://$P,$R",
        "jdbc:mysql:loadbalance://$P,$R",
        "jdbc:mariadb:sequential://$R,$P",
        "jdbc:mariadb:aurora://$R,$P"
      })
  void withoutRolesTheTablesDecideOrNobodyLeads(String servers) throws Exception {
    try (ElectionBackend backend = Nodes.open("n1", url(servers))) {
      String message = answer(backend);
      assertThat(message).contains(SEVERAL);
      assertThat(message).contains("127.0.0.1:" + replica.port());
      assertThat(message).contains("read_only = ON");
    }
    assertEquals("", sql(primary.administratorUrl(), "SHOW TABLES FROM " + database));
    assertEquals("", sql(replica.administratorUrl(), "SHOW TABLES FROM " + database));

    create("jdbc:mariadb://$P");
    awaitReplica();
    assertEachNodeReads("1", servers);
  }

  @Test
  void aReplicaThatLacksTheTablesGetsNone() throws Exception {
    sql(replica.administratorUrl(), "STOP REPLICA");
    try {
      create("jdbc:mariadb://$P");
      assertEachNodeReads("1", "jdbc:mariadb://$R,$P");
      assertEquals("", sql(replica.administratorUrl(), "SHOW TABLES FROM " + database));
    } finally {
      sql(replica.administratorUrl(), "START REPLICA");
    }
  }

  @Test
  void twoServersThatBothOwnTablesAreRefused() throws Exception {
    create("jdbc:mariadb://$P");
    awaitReplica();
    sql(replica.administratorUrl(), "UPDATE " + database + ".primacy_server SET history = ''");
    try (ElectionBackend alone = Nodes.open("n1", url("jdbc:mariadb://$R"))) {
      assertEquals("1", answer(alone));
    }
    try (ElectionBackend backend = Nodes.open("n2", url("jdbc:mariadb://$P,$R"))) {
      String message = answer(backend);
      assertThat(message).contains(SEVERAL);
    }
  }

  /* The tables name no server then. */
  @Test
  void aWritableReplicaOfManagedStorageIsRefused() throws Exception {
    create("jdbc:mariadb://$P", "durability", "managed");
    awaitReplica();
    try (ElectionBackend backend =
        Nodes.open("n2", url("jdbc:mariadb://$P,$R"), "durability", "managed")) {
      String message = answer(backend);
      assertThat(message).contains(SEVERAL);
    }
  }

  @Test
  void aSecondWritableServerIsUnsafe() throws Exception {
    create("jdbc:mariadb://$P");
    awaitReplica();
    try (ElectionBackend backend = Nodes.open("n1", url("jdbc:mariadb://$P,$R"))) {
      await("the warning")
          .ignoreExceptions()
          .until(() ->
              Nodes.get(backend.warnings("n1")).getFirst().startsWith("Unsafe: More than one"));
    }
  }

  @Test
  void twoAddressesOfOneServerAreOneServer() throws Exception {
    String servers = "jdbc:mariadb://$P,address=(host=127.0.0.1)(port=$p)";
    create(servers);
    try (ElectionBackend backend = Nodes.open("n1", url(servers))) {
      assertThat(
              await()
                  .ignoreExceptions()
                  .until(() -> Nodes.get(backend.warnings("n1")), any -> true))
          .noneMatch(warning -> warning.startsWith("Unsafe"));
    }
  }

  /* The replica stands for a primary that imports data from elsewhere. */
  @Test
  void aPrimaryWithAnInboundChannelIsUsedWhileOtherHostsAreSilent() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String host = "127.0.0.1:" + silent.getLocalPort();
      String servers = "jdbc:mariadb://" + String.join(",", host, host, host, "$R");
      create(servers);
      assertEquals("1", records(replica));
      assertEachNodeReads("1", servers);
    }
  }

  private String url(String servers) {
    return servers
            .replace("$P", "127.0.0.1:$p")
            .replace("$R", "127.0.0.1:$r")
            .replace("$p", Integer.toString(primary.port()))
            .replace("$r", Integer.toString(replica.port()))
        + "/"
        + database
        + (servers.startsWith("jdbc:mysql:") ? "?sslMode=DISABLED" : "?sslMode=disable");
  }

  private void create(String servers, String... settings) throws Exception {
    try (ElectionBackend backend = Nodes.open("first", url(servers), settings)) {
      assertEquals("nothing", answer(backend));
      committed(write(backend, "ledger", 0, "1"));
    }
  }

  /* Several nodes, because a wrong choice would be random. */
  private void assertEachNodeReads(String value, String servers) throws Exception {
    for (int i = 0; i < 4; i++) {
      try (ElectionBackend backend = Nodes.open("n" + i, url(servers))) {
        assertEquals(value, answer(backend));
      }
    }
  }

  private static String answer(ElectionBackend backend) throws Exception {
    for (int attempt = 1; ; attempt++) {
      String answer = read(backend, "ledger");
      if (!TOO_SLOW.matcher(answer).find() || attempt == 30) {
        return answer;
      }
    }
  }

  private String records(MysqlServer server) throws SQLException {
    return sql(
        server.administratorUrl(),
        "SELECT COUNT(*) FROM " + database + ".primacy_record WHERE path LIKE 'test/%'");
  }

  /* Also shows that the replication still runs. */
  private static void awaitReplica() throws Exception {
    String marker = "marker" + System.nanoTime();
    sql(primary.administratorUrl(), "CREATE TABLE " + marker + " (id INT PRIMARY KEY)");
    await("the replica has caught up")
        .until(
            () -> !sql(replica.administratorUrl(), "SHOW TABLES LIKE '" + marker + "'").isEmpty());
  }
}

package io.primacy.election.mysql;

import static io.primacy.election.mysql.Nodes.committed;
import static io.primacy.election.mysql.Nodes.read;
import static io.primacy.election.mysql.Nodes.sql;
import static io.primacy.election.mysql.Nodes.unknown;
import static io.primacy.election.mysql.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.LeaderElection;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.mysql.MysqlServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers that replicate each commit before they confirm it. */
final class GroupTest {

  private static final String GROUP = "6d9f1c52-0f4c-4a52-9d0e-2f6a7f1f0c11";
  private static final String SEVERAL = "group_replication_single_primary_mode = OFF";
  private static final String CONTENT =
      "SELECT CONCAT_WS(' ', COUNT(*), SUM(origin), SUM(writes), MAX(history)) FROM primacy_record, primacy_server";
  private static final String OWNER = "SELECT history FROM primacy_server";
  private static final String STATUS =
      "SELECT variable_value FROM information_schema.global_status WHERE variable_name = ";

  @Test
  void aGroupWithSeveralPrimariesIsRefusedByItsSettings() {
    String name = "group_replication_single_primary_mode";
    MysqlServerChecks.requireOnePrimary(Map.of());
    MysqlServerChecks.requireOnePrimary(Map.of(name, "ON"));
    String message =
        assertThrows(
                BackendException.class,
                () -> MysqlServerChecks.requireOnePrimary(Map.of(name, "OFF")))
            .getMessage();
    assertThat(message).contains(SEVERAL);
  }

  @Test
  @Tag("service")
  void aGroupWithSeveralPrimariesIsRefused() throws Exception {
    assumeTrue(MysqlServer.isMysql(), "MariaDB has no Group Replication");
    try (MysqlServer server =
            MysqlServer.start(
                "--plugin-load-add=group_replication.so",
                "--loose-group-replication-start-on-boot=OFF",
                "--loose-group-replication-single-primary-mode=OFF");
        ElectionBackend backend = Nodes.open("n1", Nodes.url(server), "durability", "managed")) {
      String message = unknown(write(backend, "ledger", 0, "1"));
      assertThat(message).contains(SEVERAL);
      sql(server.administratorUrl(), "SET GLOBAL group_replication_single_primary_mode = ON");
      await("it is accepted").until(() -> read(backend, "ledger").equals("nothing"));
    }
  }

  /* With its default settings, a group excludes a member that was killed after 10 s. */
  @Test
  @Tag("service")
  void electionsContinueOnAnotherMemberOfAGroupButNotOnItsFormerPrimaryAlone() throws Exception {
    assumeTrue(MysqlServer.isMysql(), "MariaDB has no Group Replication");
    List<String> addresses = addresses();
    try (MysqlServer first = member(addresses, 0);
        MysqlServer second = member(addresses, 1);
        MysqlServer third = member(addresses, 2);
        ElectionBackend backend = Nodes.open("n1", Nodes.url(first, second, third))) {
      await("the primary").until(() -> read(backend, "ledger").equals("nothing"));
      long version = committed(write(backend, "ledger", 0, "1"));
      first.crash();
      await("another primary").until(() -> read(backend, "ledger").equals("1"));
      assertThat(committed(write(backend, "ledger", version, "2"))).isGreaterThan(version);

      first.restart(); // As if it had never belonged to a group: it accepts writes.
      sql(first.administratorUrl(), "SET GLOBAL read_only = 0");
      try (ElectionBackend later = Nodes.open("n2", Nodes.url(first))) {
        await("a refusal")
            .until(() -> read(later, "ledger").contains("its tables belong to group " + GROUP));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"history", "''", "'" + MysqlRecoverySql.RECOVERY_MARK + "'"})
  @Tag("service")
  void aMemberOutsideItsGroupGetsNoWriteUntilItIsAccepted(String owner) throws Exception {
    assumeTrue(MysqlServer.isMysql(), "MariaDB has no Group Replication");
    try (MysqlServer server = member(addresses(), 0)) {
      assertUntouchedUntilAccepted(
          server,
          "STOP GROUP_REPLICATION",
          "SET GLOBAL super_read_only = OFF",
          "UPDATE primacy_server SET history = " + owner,
          "SET GLOBAL read_only = OFF");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"history", "''", "'" + MysqlRecoverySql.RECOVERY_MARK + "'"})
  @Tag("service")
  void aMemberOutsideItsGaleraClusterGetsNoWriteUntilItIsAccepted(String owner) throws Exception {
    assumeTrue(MysqlServer.hasGalera(), ".ci/database-servers unpacks Galera");
    try (MysqlServer server = MysqlServer.startGalera()) {
      assertUntouchedUntilAccepted(
          server,
          "SET GLOBAL read_only = ON",
          "SET GLOBAL wsrep_on = OFF",
          "UPDATE primacy_server SET history = " + owner,
          "SET GLOBAL read_only = OFF");
    }
  }

  @Test
  @Tag("service")
  void aMemberOutsideItsGroupIsRecognizedWithoutTheGrantOnTheMembers() throws Exception {
    assumeTrue(MysqlServer.isMysql(), "MariaDB has no Group Replication");
    try (MysqlServer server = member(addresses(), 0)) {
      await("the primary").until(() -> sql(server.url(), "SELECT @@read_only").equals("0"));
      sql(
          server.administratorUrl(),
          "REVOKE SELECT ON performance_schema.replication_group_members FROM primacy");
      assertUntouchedUntilAccepted(server, "STOP GROUP_REPLICATION", "SET GLOBAL read_only = OFF");
    }
  }

  @Test
  @Tag("service")
  void aMemberOutsideItsGroupGetsNoTables() throws Exception {
    assumeTrue(MysqlServer.isMysql(), "MariaDB has no Group Replication");
    try (MysqlServer server = member(addresses(), 0)) {
      await("the primary").until(() -> sql(server.url(), "SELECT @@read_only").equals("0"));
      sql(server.url(), "CREATE TABLE invoice (id INT PRIMARY KEY)");
      sql(server.administratorUrl(), "STOP GROUP_REPLICATION");
      sql(server.administratorUrl(), "SET GLOBAL read_only = OFF");
      try (ElectionBackend backend = Nodes.open("n1", Nodes.url(server))) {
        assertThat(unknown(write(backend, "ledger", 0, "1")))
            .contains("runs outside its cluster", "CREATE TABLE");
      }
      assertThat(sql(server.url(), "SHOW TABLES LIKE 'primacy%'")).isEmpty();
    }
  }

  @Test
  @Tag("service")
  void aPlainServerWithALeftoverClusterAddressRecoversByItself() throws Exception {
    assumeFalse(MysqlServer.isMysql(), "MySQL has no Galera");
    try (MysqlServer server =
        MysqlServer.start("--wsrep-on=OFF", "--wsrep-cluster-address=gcomm://127.0.0.1:1")) {
      assertRecoversAfterASwitchover(server);
    }
  }

  @Test
  @Tag("service")
  void aServerOfADissolvedGroupRecoversByItself() throws Exception {
    assumeTrue(MysqlServer.isMysql(), "MariaDB has no Group Replication");
    try (MysqlServer server = member(addresses(), 0)) {
      assertUntouchedUntilAccepted(server, "STOP GROUP_REPLICATION", "SET GLOBAL read_only = OFF");
      assertRecoversAfterASwitchover(server);
    }
  }

  private static void assertRecoversAfterASwitchover(MysqlServer server) throws Exception {
    try (Elections node =
        Elections.open(Nodes.config("n1", Nodes.url(server), "recovery", "always"))) {
      LeaderElection election = node.election("ledger");
      election.campaign(Candidacy.plain());
      long token = awaitTokenAbove(0, election);
      sql(server.url(), "UPDATE primacy_server SET history = 'server 99'");
      awaitTokenAbove(token, election);
    }
  }

  /* Older nodes without the grant would refuse tables that belong to the group. */
  @Test
  @Tag("service")
  void aCommandWithTheGrantOnTheMembersLeavesTheTablesToNodesWithoutIt() throws Exception {
    assumeTrue(MysqlServer.isMysql(), "MariaDB has no Group Replication");
    try (MysqlServer server = memberWithAccounts();
        Elections node = Elections.open(Nodes.config("n1", Nodes.url(server), "user", "plain"))) {
      LeaderElection election = node.election("ledger");
      election.campaign(Candidacy.plain());
      awaitTokenAbove(0, election);
      String owner = sql(server.url(), OWNER);

      try (ElectionBackend command = Nodes.openBesideNode("operator", Nodes.url(server))) {
        committed(write(command, "other", 0, "1"));
      }

      assertThat(sql(server.url(), OWNER)).isEqualTo(owner).startsWith("server ");
    }
  }

  @Test
  @Tag("service")
  void anAccountWithoutTheGrantOnTheMembersUsesTheTablesOfItsGroup() throws Exception {
    assumeTrue(MysqlServer.isMysql(), "MariaDB has no Group Replication");
    try (MysqlServer server = memberWithAccounts();
        ElectionBackend granted = Nodes.open("n1", Nodes.url(server))) {
      long version = committed(write(granted, "ledger", 0, "1"));
      try (ElectionBackend plain = Nodes.open("n2", Nodes.url(server), "user", "plain")) {
        committed(write(plain, "ledger", version, "2"));
      }
      assertThat(sql(server.url(), OWNER)).isEqualTo("group " + GROUP);
    }
  }

  @ParameterizedTest
  @CsvSource({"plain, primacy, server", "primacy, plain, group"})
  @Tag("service")
  void acceptEndsAlthoughOnlyOneSideHasTheGrantOnTheMembers(
      String nodeUser, String operatorUser, String ownerKind) throws Exception {
    assumeTrue(MysqlServer.isMysql(), "MariaDB has no Group Replication");
    try (MysqlServer server = memberWithAccounts();
        Elections node =
            Elections.open(
                Nodes.config("n1", Nodes.url(server), "user", nodeUser, "recovery", "manual"))) {
      LeaderElection election = node.election("ledger");
      election.campaign(Candidacy.plain());
      long token = awaitTokenAbove(0, election);
      sql(server.url(), "UPDATE primacy_server SET history = 'server 99'");
      await("the recovery")
          .until(() -> sql(server.url(), OWNER).equals(MysqlRecoverySql.RECOVERY_MARK));

      Nodes.accept(Nodes.url(server), "user", operatorUser);

      assertThat(sql(server.url(), OWNER)).startsWith(ownerKind);
      awaitTokenAbove(token, election);
    }
  }

  /* The account "primacy" may list the members of the group, and "plain" may not. */
  private static MysqlServer memberWithAccounts() throws Exception {
    MysqlServer server = member(addresses(), 0);
    try {
      await("the primary").until(() -> sql(server.url(), "SELECT @@read_only").equals("0"));
      sql(server.administratorUrl(), "CREATE USER plain");
      sql(server.administratorUrl(), "GRANT ALL ON app.* TO plain");
      return server;
    } catch (Exception | AssertionError e) {
      server.close();
      throw e;
    }
  }

  private static void assertUntouchedUntilAccepted(MysqlServer server, String... leave)
      throws Exception {
    String url = Nodes.url(server);
    try (Elections node = Elections.open(Nodes.config("n1", url, "recovery", "always"))) {
      LeaderElection election = node.election("ledger");
      election.campaign(Candidacy.plain());
      long token = awaitTokenAbove(0, election);
      for (String statement : leave) {
        sql(server.administratorUrl(), statement);
      }
      String before = sql(server.url(), CONTENT);

      await("the lease ends").until(() -> election.leadership().isEmpty());
      await("the refusal")
          .ignoreExceptions()
          .atMost(Nodes.LEASE.multipliedBy(10))
          .untilAsserted(() ->
              assertThat(Nodes.get(node.operations().pendingRecovery()).orElse(""))
                  .contains("runs outside its cluster", "Bring the primary back"));
      assertThat(sql(server.url(), CONTENT)).isEqualTo(before);

      Nodes.accept(url);
      awaitTokenAbove(token, election);
    }
  }

  private static long awaitTokenAbove(long earlier, LeaderElection election) {
    return await("a token above " + earlier)
        .until(
            () -> election.leadership().map(held -> held.token().value()).orElse(0L),
            token -> token > earlier);
  }

  @Test
  @Tag("soak")
  void aGaleraClusterOfThreeKeepsItsElectionsWhenItLosesAMember() throws Exception {
    assumeTrue(MysqlServer.hasGalera(), ".ci/database-servers unpacks Galera");
    try (MysqlServer first = MysqlServer.startGalera();
        MysqlServer second = first.galeraMember();
        MysqlServer third = first.galeraMember();
        Elections node =
            Elections.open(
                Nodes.config("n1", Nodes.url(first, second, third), "recovery", "manual"))) {
      LeaderElection election = node.election("ledger");
      election.campaign(Candidacy.plain());
      long token = awaitTokenAbove(0, election);
      List<MysqlServer> members = new ArrayList<>(List.of(first, second, third));
      for (MysqlServer member : members) {
        await("a member that has caught up")
            .ignoreExceptions()
            .until(() ->
                sql(member.administratorUrl(), STATUS + "'wsrep_local_state_comment'")
                    .equals("Synced"));
      }
      MysqlServer used =
          await("one connection").until(() -> inUse(members), found -> found.size() == 1).get(0);

      used.crash();
      members.remove(used);

      String survivor = members.get(0).administratorUrl();
      await("a cluster of two")
          .ignoreExceptions()
          .until(() -> sql(survivor, STATUS + "'wsrep_cluster_size'").equals("2"));
      LeaderElection another = node.election("payments");
      another.campaign(Candidacy.plain());
      awaitTokenAbove(0, another);
      awaitTokenAbove(token - 1, election);
      assertThat(sql(survivor, "SELECT history FROM primacy_server")).startsWith("cluster ");
    }
  }

  private static List<MysqlServer> inUse(List<MysqlServer> members) throws Exception {
    List<MysqlServer> used = new ArrayList<>();
    for (MysqlServer member : members) {
      String query = "SELECT id FROM information_schema.processlist WHERE user = 'primacy'";
      if (!sql(member.administratorUrl(), query).isEmpty()) {
        used.add(member);
      }
    }
    return used;
  }

  private static List<String> addresses() throws IOException {
    List<String> addresses = new ArrayList<>();
    try (ServerSocket a = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerSocket b = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerSocket c = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      for (ServerSocket each : List.of(a, b, c)) { // All at once: each has another port.
        addresses.add("127.0.0.1:" + each.getLocalPort());
      }
    }
    return addresses;
  }

  /* The first member creates the group. The others join it, and copy what it has. */
  private static MysqlServer member(List<String> addresses, int number) throws Exception {
    MysqlServer server =
        MysqlServer.start(
            "--plugin-load-add=group_replication.so",
            "--gtid-mode=ON",
            "--enforce-gtid-consistency=ON",
            "--report-host=127.0.0.1",
            "--tls-version=TLSv1.3", // The plugin refuses an empty list.
            "--loose-group-replication-start-on-boot=OFF",
            "--loose-group-replication-group-name=" + GROUP,
            "--loose-group-replication-group-seeds=" + String.join(",", addresses),
            "--loose-group-replication-local-address=" + addresses.get(number));
    try {
      for (String statement :
          List.of(
              "GRANT SELECT ON performance_schema.replication_group_members TO primacy",
              "RESET BINARY LOGS AND GTIDS", // Each server has granted this by itself.
              "SET GLOBAL group_replication_bootstrap_group = " + (number == 0),
              "START GROUP_REPLICATION USER = 'root'",
              "SET GLOBAL group_replication_bootstrap_group = OFF")) {
        sql(server.administratorUrl(), statement);
      }
      await("the member is online")
          .until(() ->
              sql(
                      server.administratorUrl(),
                      "SELECT COUNT(*) FROM performance_schema.replication_group_members"
                          + " WHERE MEMBER_STATE = 'ONLINE'")
                  .equals(Integer.toString(number + 1)));
      return server;
    } catch (Exception | AssertionError e) {
      server.close();
      throw e;
    }
  }

  /* Another member would have the same name, and so be accepted after a failover. */
  @Test
  @Tag("service")
  void theRecordsBelongToTheGaleraCluster() throws Exception {
    assumeTrue(MysqlServer.hasGalera(), ".ci/database-servers unpacks Galera");
    try (MysqlServer server = MysqlServer.startGalera();
        ElectionBackend backend = Nodes.open("n1", Nodes.url(server, server))) {
      await("the cluster").until(() -> read(backend, "ledger").equals("nothing"));
      long first = committed(write(backend, "ledger", 0, "1"));
      assertThat(committed(write(backend, "ledger", first, "2"))).isGreaterThan(first);
      assertInstanceOf(WriteOutcome.Conflict.class, write(backend, "ledger", first, "3"));
      assertEquals("2", read(backend, "ledger"));
      assertEquals(
          "cluster "
              + sql(
                  server.administratorUrl(),
                  "SELECT variable_value FROM information_schema.global_status"
                      + " WHERE variable_name = 'wsrep_cluster_state_uuid'"),
          sql(server.url(), "SELECT history FROM primacy_server"));
    }
  }
}

package io.primacy.election.mysql;

import static io.primacy.election.mysql.Nodes.servers;
import static io.primacy.election.mysql.Origins.VERSIONS_PER_ORIGIN;
import static io.primacy.testing.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.primacy.election.jdbc.internal.HistorySql;
import io.primacy.election.jdbc.internal.RaiseSql;
import io.primacy.election.jdbc.internal.RecordSql;
import io.primacy.election.jdbc.internal.RecoverySql;
import io.primacy.election.jdbc.internal.ServerIdentity;
import io.primacy.election.jdbc.internal.ServerIdentity.Mode;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BlockingBackend.Write;
import io.primacy.election.spi.StoreRecovery.Rewrite;
import io.primacy.election.spi.jdbc.ConnectionName;
import io.primacy.election.spi.jdbc.JdbcLogin;
import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.testing.OwnThread;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Single statements, between which other processes act. The tests edit statements on their way to
 * the server, to stand in for a proxy that has switched servers, or for a cluster.
 */
@Tag("service")
@NeedsMysql
final class StatementsTest {

  private static final String A = "test/elections/a";
  private static final String B = "test/elections/b";
  private static final long FLOOR = 1_000 * VERSIONS_PER_ORIGIN;
  private static final ConnectionName NAME = new ConnectionName("n1", "1");
  private static final byte[] VALUE = {1};
  private static final String CONTENT =
      "SELECT GROUP_CONCAT(path, origin, writes, HEX(value), history) FROM primacy_record, primacy_server";

  @AutoClose
  private static final MysqlServer server = MysqlServer.start("--auto-increment-increment=3");

  private interface Edit {
    String apply(String statement) throws SQLException;
  }

  private Edit edit = statement -> statement;

  /* What the server pretends after joinCluster. */
  private final Map<String, String> pretended = new HashMap<>(Map.of("server_id", "1"));
  private boolean isOnline = true;
  private boolean mayListMembers = true;

  @AutoClose private MysqlConnection database;
  private MysqlHistorySql history;
  private RecoverySql recovery;
  private RecordSql records;
  private long versionOfA;

  @BeforeEach
  void createTables() throws Exception {
    sql("DROP TABLE IF EXISTS primacy_record, primacy_server");
    Connection real = DriverManager.getConnection(server.url());
    Object edited =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) ->
                method.getName().equals("prepareStatement")
                    ? real.prepareStatement(edit.apply((String) arguments[0]))
                    : method.invoke(real, arguments));
    JdbcLogin login = new JdbcLogin(Nodes.url(server), new Properties());
    database = new MysqlConnection((Connection) edited, login, NAME);
    database.prepareSession();
    history = new MysqlHistorySql(database, MysqlDurability.AUTO, /* isCommand= */ false);
    history.create();
    recovery = history.recovery();
    records = newRecords();
    versionOfA = create(A);
  }

  @Test
  void aBatchReportsExactlyTheVersionsThatItStored() throws Exception {
    List<Write> two = List.of(write(B, 0), write(B + 2, 0));
    Map<String, Long> created = records.create(two);
    assertThat(created).hasSize(2).isEqualTo(records.versions(created.keySet()));
    long versionOfB = records.replace(List.of(write(B, created.get(B)))).get(B);

    assertThat(records.replace(List.of(write(A, versionOfA), write(B, versionOfB - 1))))
        .containsOnly(entry(A, versionOfA + 1));
  }

  @Test
  void theWriteOfAnotherConnectionIsNotTakenForOnesOwn() throws Exception {
    long versionOfB = create(B);
    newRecords().replace(List.of(write(B, versionOfB)));

    assertThat(newRecords().replace(List.of(write(A, versionOfA), write(B, versionOfB))))
        .containsOnlyKeys(A);
  }

  /* Reporting no write would tell the node that another one has won. */
  @Test
  void aPartOfABatchThatIsOverwrittenAtOnceHasAnUnknownOutcome() {
    before("WHERE writer = ?", "UPDATE primacy_record SET writer = 0, writes = writes + 1");

    assertThatThrownBy(() -> records.replace(List.of(write(A, versionOfA), write(B, 1))))
        .hasMessageContaining("already replaced");
  }

  @Test
  void aNewConnectionIsNotUsedWhileAStatementOfAnEarlierOneRuns() throws Exception {
    database.number("SELECT GET_LOCK('replica', 0)");
    try (MysqlConnection earlier =
        new MysqlConnection(DriverManager.getConnection(server.url()), database.login(), NAME)) {
      var waiting = new FutureTask<>(() -> earlier.number("SELECT GET_LOCK('replica', 600)"));
      OwnThread.start(waiting);

      await()
          .untilAsserted(
              () -> assertThatThrownBy(this::newRecords).hasMessageContaining("an earlier write"));

      database.number("SELECT RELEASE_LOCK('replica')");
      waiting.get();
    }
  }

  /* A deadlock, a conflict within a group, a lost connection, and a lock that timed out. */
  @ParameterizedTest
  @CsvSource({"1213, 3", "3101, 3", "2013, 1", "1205, 1"})
  void aWriteIsRepeatedOnlyIfItCertainlyHadNoEffect(int error, int attempts) {
    AtomicInteger sent = new AtomicInteger();
    edit =
        statement -> {
          throw new SQLException("attempt " + sent.incrementAndGet(), "HY000", error);
        };

    assertThatThrownBy(() -> records.replace(List.of(write(A, versionOfA))))
        .hasMessage("attempt " + attempts);
  }

  /* The batches have two existing records, because the condition must apply to each. */
  @Test
  void noStatementTakesEffectOnAnotherServer() throws Exception {
    String other = B + 2;
    long versionOfOther = create(other);
    recovery.save(0, VALUE);
    sql("UPDATE primacy_server SET history = ''");
    String before = sql(CONTENT);
    edit = StatementsTest::onAnotherServer;

    assertThatThrownBy(() -> records.read(List.of(A))).hasMessageContaining("server changed");
    assertThatThrownBy(() -> records.versions(List.of(B))).hasMessageContaining("server changed");
    assertThat(records.replace(List.of(write(A, versionOfA), write(other, versionOfOther))))
        .isEmpty();
    history.claim();
    recovery.save(1, VALUE);
    recovery.put("server", VALUE);
    recovery.rewrite(
        List.of(rewrite(A, versionOfA), rewrite(other, versionOfOther), rewrite(B, 0)), FLOOR);

    assertThat(sql(CONTENT)).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noRecordIsCreatedOnAnotherServer(boolean isReserved) throws Exception {
    if (isReserved) {
      recover(0, FLOOR);
    }
    edit = statement -> statement.contains("INSERT") ? onAnotherServer(statement) : statement;

    assertThatThrownBy(() -> records.create(List.of(write(B, 0), write(B + 2, 0))))
        .hasMessageContaining("cannot be null");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPausedProcessCreatesNoRecordFromAReserveThatHasEnded(boolean hasExpired) throws Exception {
    recover(0, FLOOR);
    if (hasExpired) {
      before("INSERT", "SET timestamp = UNIX_TIMESTAMP() + 4 * 86400");
    } else {
      before("INSERT", "UPDATE primacy_record SET writes = writes + 2 WHERE path = 'recovery'");
    }

    assertThatThrownBy(() -> create(B)).hasMessageContaining("cannot be null");
  }

  @Test
  void theCounterContinuesWellAboveTheLastReservedVersion() throws Exception {
    recover(0, FLOOR - 2); // The reserve then ends just below a value of the counter.
    database.execute("SET timestamp = UNIX_TIMESTAMP() + 299000");
    long reserved = create(B);
    sql("DELETE FROM primacy_record WHERE path = '" + B + "'");

    database.execute("SET timestamp = UNIX_TIMESTAMP() + 2000");

    assertThat(reserved).isLessThan(FLOOR + 3 * VERSIONS_PER_ORIGIN);
    assertThat(create(B)).isGreaterThan(reserved + VERSIONS_PER_ORIGIN);
  }

  @Test
  void theStepsOfAPausedProcessChangeNothing() throws Exception {
    recover(0, FLOOR);
    recovery.save(2, VALUE);
    String before = sql(CONTENT);

    history.claim();
    recovery.save(1, new byte[] {2});
    recovery.rewrite(List.of(rewrite(A, versionOfA - 1), rewrite(A, 0)), FLOOR);
    recovery.finish(1, FLOOR + 1);

    assertThat(sql(CONTENT)).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE primacy_server SET history = '" + MysqlRecoverySql.RECOVERY_MARK + "'",
        "UPDATE primacy_record SET writes = 1 WHERE path = 'raised'"
      })
  void aRaiseChangesNoRecordAfterAnotherProcessHasActed(String other) throws Exception {
    before("LEFT JOIN", other);

    assertThat(raise(0, FLOOR)).isFalse();
    assertThat(recovery.versions(9)).containsOnly(entry(A, versionOfA));
  }

  /* The raise fails at the counter, and the recovery finds that its update had no effect. */
  @Test
  void nothingCountsAsRaisedOrRecoveredBeforeTheCounterHasRisen() throws Exception {
    before("GREATEST", "die");
    assertThatThrownBy(() -> raise(0, FLOOR)).hasMessageContaining("'die'");
    assertThat(recovery.row(RaiseSql.NOTE).value()).isEmpty();

    edit = statement -> statement.replace("GREATEST(", "LEAST(");
    assertThatThrownBy(() -> recover(0, FLOOR)).hasMessageContaining("did not increase");
    assertThat(history.find().orElseThrow().isMarked()).isTrue();
  }

  @Test
  void aRecoveryOfManagedStorageRemovesItsMark() throws Exception {
    HistorySql managed =
        new MysqlHistorySql(database, MysqlDurability.MANAGED, /* isCommand= */ false);
    recovery.save(0, VALUE);
    assertThat(managed.find().orElseThrow().isMarked()).isTrue();

    managed.recovery().finish(1, FLOOR);

    assertThat(managed.find().orElseThrow().owner()).isEmpty();
  }

  /* Otherwise, floors and reserved versions would fall when daylight saving time ends. */
  @Test
  void versionsFollowTheClockWhateverTheTimeZoneIs() throws Exception {
    database.execute("SET time_zone = '+05:00', timestamp = 1800000000");

    assertThat(recovery.clock().now()).isEqualTo(Instant.ofEpochSecond(1_800_000_000));
    assertThat(database.number("SELECT " + ReservedVersions.TICKS)).isEqualTo(18_000_000_000_000L);
  }

  @Test
  void aRaiseAfterARecoveryPutsNewRecordsJustAboveItsFloor() throws Exception {
    recover(0, FLOOR / 2);
    recovery.rewrite(List.of(rewrite(B + 2, 0)), FLOOR / 2 + 1);
    assertThat(recovery.versions(9)).containsEntry(B + 2, FLOOR / 2 + 1);
    history.find();

    assertThat(raise(0, FLOOR)).isTrue();

    assertThat(create(B)).isStrictlyBetween(FLOOR + 1, FLOOR + VERSIONS_PER_ORIGIN);
    assertThat(recovery.row(RecoverySql.PROGRESS).version()).isEqualTo(2);
  }

  @Test
  void aRaiseToALowerFloorLowersNothing() throws Exception {
    assertThat(raise(0, FLOOR)).isTrue();
    assertThat(raise(1, FLOOR - VERSIONS_PER_ORIGIN)).isTrue();

    assertThat(recovery.versions(9)).containsOnly(entry(A, FLOOR + 1));
    assertThat(create(B)).isGreaterThan(FLOOR + 1);
  }

  @ParameterizedTest
  @CsvSource({
    "group, true,",
    "group, true, ''",
    "group, true, " + MysqlRecoverySql.RECOVERY_MARK,
    "group, false,",
    "galera, true,",
    "galera, true, ''"
  })
  void aMemberOutsideItsClusterIsRecognizedUntilItIsRecovered(
      String kind, boolean hasGrant, String newOwner) throws Exception {
    mayListMembers = hasGrant;
    joinCluster(kind);
    assertThat(isOutsideCluster()).isFalse();
    history.claim();
    noteServer();
    assertThat(servers(false).inspect(database, database.login()).ownsTables()).isTrue();

    isOnline = false;
    pretended.replace("wsrep_cluster_status", "non-Primary");
    if (newOwner != null) {
      sql("UPDATE primacy_server SET history = '" + newOwner + "'");
    }

    assertThat(isOutsideCluster()).isTrue();
    assertThat(servers(false).inspect(database, database.login()).ownsTables()).isFalse();
    recover(0, FLOOR);
    assertThat(isOutsideCluster()).isFalse();
  }

  @Test
  void aServerWhoseTablesCannotBeReadIsAssumedToOwnThem() throws Exception {
    sql("UPDATE primacy_server SET history = 'another', format = 2");

    assertThatThrownBy(history::find).hasMessageContaining("have format 2");
    assertThat(servers(false).inspect(database, database.login()).ownsTables()).isTrue();
  }

  @Test
  void aMemberOutsideItsGroupGetsNoTables() throws Exception {
    sql("DROP TABLE primacy_record, primacy_server");
    joinCluster("group");
    isOnline = false;

    assertThatThrownBy(history::create).hasMessageContaining("runs outside its cluster");
  }

  /* The nodes would take the name of the group for that of another server. */
  @Test
  void aCommandCallsTheServerWhatNodesWithoutTheGrantCallIt() throws Exception {
    joinCluster("group");
    mayListMembers = false;
    history.find();
    history.claim();
    noteServer();
    mayListMembers = true;
    HistorySql command = new MysqlHistorySql(database, MysqlDurability.AUTO, /* isCommand= */ true);

    for (int version = 0; version < 2; version++) {
      command.find();
      assertThat(command.claimedOwner()).isEqualTo("server 1");
      recovery.save(version, VALUE);
    }
    assertThat(servers(true).identify(database).name()).isEqualTo("server 1");
  }

  /* The place of an installation survives a new server_id, and its id does not. */
  @ParameterizedTest
  @ValueSource(strings = {"hostname", "port", "datadir", "server_uid", "server_uuid", "server_id"})
  void serversThatDifferInOneVariableAreToldApart(String variable) throws Exception {
    edit = this::inCluster;
    ServerIdentity first = servers(false).identify(database);
    pretended.put(variable, "2");

    ServerIdentity second = servers(false).identify(database);

    assertThat(second.id()).isNotEqualTo(first.id());
    assertThat(second.place().equals(first.place())).isEqualTo(variable.equals("server_id"));
  }

  @Test
  void aReadOnlyMemberDoesNotProveThatItsClusterIsReadOnly() throws Exception {
    joinCluster("group");
    pretended.put("innodb_read_only", "ON");

    assertThat(servers(false).identify(database).mode()).isEqualTo(Mode.UNCERTAIN);
  }

  @ParameterizedTest
  @CsvSource({
    "group_replication_single_primary_mode, OFF",
    "innodb_flush_log_at_trx_commit, 2",
    "sync_binlog, 100"
  })
  void aSettingThatAllowsTwoLeadersIsRefused(String name, String value) {
    joinCluster("group");
    pretended.putAll(Map.of("log_bin", "ON", name, value));

    assertThatThrownBy(history::find).hasMessageContaining(name + " = " + value);
  }

  @Test
  void aSessionInAClusterReadsNothingStaleAndEndsWhenGaleraIsTurnedOff() throws Exception {
    joinCluster("galera");
    pretended.putAll(Map.of("wsrep_sync_wait", "0", "group_replication_consistency", "EVENTUAL"));
    pretended.put("server_id", database.text("SELECT @@server_id"));
    List<String> sent = new ArrayList<>();
    edit =
        statement -> {
          sent.add(statement);
          return statement.contains("SET SESSION")
              ? "DO 0"
              : inCluster(statement).replace("@@GLOBAL.wsrep_on", "'OFF'");
        };

    database.prepareSession();

    assertThat(String.join("\n", sent))
        .contains("wsrep_sync_wait = 1", "consistency = 'BEFORE_ON_PRIMARY_FAILOVER'");
    assertThatThrownBy(() -> records.read(List.of(A))).hasMessageContaining("server changed");
  }

  private void joinCluster(String kind) {
    pretended.putAll(
        kind.equals("group")
            ? Map.of("group_replication_group_name", "g")
            : Map.of(
                "wsrep_on", "ON", "wsrep_cluster_address", "c", "wsrep_cluster_status", "Primary"));
    edit = this::inCluster;
  }

  private String inCluster(String statement) throws SQLException {
    if (statement.contains("replication_group_members") && !mayListMembers) {
      throw new SQLException("denied", "42000", 1142);
    }
    if (statement.contains("get_communication_protocol") && !isOnline) {
      throw new SQLException("not online", "HY000", 1123);
    }
    String pairs =
        pretended.entrySet().stream()
            .map(each -> "SELECT '%s' n, '%s' v".formatted(each.getKey(), each.getValue()))
            .collect(Collectors.joining(" UNION "));
    String members =
        "(SELECT 'me' MEMBER_ID, '%s' MEMBER_STATE UNION SELECT 'other', 'ONLINE') m"
            .formatted(isOnline ? "ONLINE" : "ERROR");
    return statement
        .replaceAll(
            "SHOW GLOBAL \\w+ WHERE Variable_name", "SELECT * FROM (" + pairs + ") p WHERE n")
        .replace("performance_schema.replication_group_members", members)
        .replace("MEMBER_ID = @@server_uuid", "MEMBER_ID = 'me'")
        .replace("group_replication_get_communication_protocol()", "1")
        .replace("@@GLOBAL.gtid_executed", "'g:1-9'");
  }

  private static String onAnotherServer(String statement) {
    return statement.replace("@@server_id", "0").replace("@@server_uuid", "''");
  }

  /** Executes other SQL just before the next statement that contains the text. */
  private void before(String text, String other) {
    edit =
        statement -> {
          if (statement.contains(text)) {
            edit = unchanged -> unchanged;
            database.execute(other);
          }
          return statement;
        };
  }

  private boolean isOutsideCluster() throws SQLException {
    history.find();
    return history.isOutsideCluster();
  }

  private void noteServer() throws SQLException {
    String owner = history.claimedOwner();
    recovery.put("server", String.join("\n", owner, owner, "place").getBytes(UTF_8));
  }

  private void recover(long progressVersion, long floor) throws SQLException {
    recovery.save(progressVersion, VALUE);
    recovery.finish(progressVersion + 1, floor);
  }

  private boolean raise(long noteVersion, long floor) throws SQLException {
    return history.raising().orElseThrow().raise(noteVersion, VALUE, floor);
  }

  private long create(String path) throws SQLException {
    return records.create(List.of(write(path, 0))).get(path);
  }

  private RecordSql newRecords() throws SQLException {
    BackendContext context = Nodes.context("n1", false, Nodes.url(server));
    return new MysqlDialect(context, MysqlDurability.AUTO, () -> null).records(database);
  }

  private static Write write(String path, long expectedVersion) {
    return new Write(path, expectedVersion, VALUE);
  }

  private static Rewrite rewrite(String path, long expectedVersion) {
    return new Rewrite(path, expectedVersion, Optional.of(new byte[] {2}));
  }

  private static String sql(String statement) throws SQLException {
    return Nodes.sql(server.url(), statement);
  }
}

package io.primacy.lab.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.LastRecovery;
import io.primacy.election.LockSetView;
import io.primacy.election.StoreMove;
import io.primacy.election.core.record.RaiseRecord;
import io.primacy.election.internal.admin.Administration;
import io.primacy.election.internal.admin.ElectionDetails;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.WorkFailure;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.fence.jdbc.LockFence;
import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * This build continues the locks, moves, recoveries and notes of a released version that was
 * killed. The script {@code stored/write} wrote the dumps, with {@code
 * stored/programs/Features.java}.
 */
@Tag("service")
class StoredFeaturesTest {

  static final List<String> RELEASES = List.of("preview-3", "preview-4", "preview-14");

  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Actor OPERATOR = new Actor("operator", "upgraded");

  @AutoClose private static final PostgresServer postgres = PostgresServer.start();

  @TempDir Path directory;

  @ParameterizedTest
  @FieldSource("RELEASES")
  void aLockStaysHeldUntilItsLeaseHasExpiredAndThenItsHolderIsFenced(String release)
      throws Exception {
    long token = restore(release, "locked");
    long fenced = fenceOfN1();
    try (Elections n3 = open(store("demo"))) {
      assertThat(get(n3.operations().locks("coins")).keys())
          .extracting(
              LockSetView.Key::key, key -> key.holder().owner(), key -> key.waiters().size())
          .containsExactlyInAnyOrder(
              tuple("coin-17", "flow 4711", 1), tuple("Münze = 42", "flow 4711", 0));
      Set<String> keys = Set.of("coin-17");
      assertThat(n3.locks("coins").tryLock(keys, "at once", Duration.ZERO)).isEmpty();

      try (HeldLock lock = n3.locks("coins").tryLock(keys, "later", LIMIT).orElseThrow()) {
        assertThat(lock.token("coin-17").value()).isGreaterThan(token);
        assertThat(
                LockFence.of(postgres.dataSource())
                    .enter(lock)
                    .<Boolean>transact(connection -> true))
            .isTrue();
        assertThat(fenceOfN1()).isGreaterThan(fenced);
      }
    }
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void anInterruptedMoveIsCompleted(String release) throws Exception {
    long token = restore(release, "moving");
    try (Elections both = open(store("demo") + ", move-from { " + store("old") + " }")) {
      assertEquals(
          StoreMove.Phase.MOVING, get(both.operations().pendingMove()).orElseThrow().phase());
      get(both.operations().move(OPERATOR, false, records -> {}));
    }

    assertHasMoved(token);
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void aCompletedMoveStillClosesTheOldStore(String release) throws Exception {
    assertHasMoved(restore(release, "moved"));
  }

  private void assertHasMoved(long token) throws Exception {
    try (Elections old = open(store("old"));
        Elections moved = open(store("demo"))) {
      assertThatThrownBy(() -> get(old.operations().election("ledger")))
          .hasMessageContaining("moved");
      assertThat(lead(moved)).isGreaterThan(token);
      assertEquals("old", moved.originalNamespace());
    }
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void anInterruptedRecoveryOfPostgresIsCompleted(String release) throws Exception {
    assertRecovers(store("demo"), restore(release, "recovering"));
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void anInterruptedRecoveryOfMysqlIsCompleted(String release) throws Exception {
    Path dump = dump(release, "recovering-mysql.sql");
    try (MysqlServer mysql = MysqlServer.start()) {
      StoredDataTest.restoreMysql(mysql.port(), dump);

      assertRecovers(
          "namespace = demo, provider = mysql, mysql.url = \"" + mysql.url() + "\"",
          lastToken(dump));
    }
  }

  private void assertRecovers(String store, long token) throws Exception {
    try (Elections n3 = open(store)) {
      assertThat(get(n3.operations().pendingRecovery())).isPresent();

      get(n3.operations().accept(OPERATOR, false));

      long next = lead(n3);
      assertThat(get(n3.operations().lastRecovery()).orElseThrow().floor())
          .isStrictlyBetween(token, next);
    }
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void aCompletedRecoveryIsRememberedAndNotRepeated(String release) throws Exception {
    long token = restore(release, "recovered");
    try (Elections n3 = open(store("demo"))) {
      long next = lead(n3);

      LastRecovery last = get(n3.operations().lastRecovery()).orElseThrow();
      assertEquals("operator accepted the server: test = 100 %, ok?", last.evidence());
      assertThat(last.floor()).isStrictlyBetween(token, next);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"preview-4", "preview-14"})
  void tokensStayAboveARaiseOfPostgres(String release) throws Exception {
    long token = restore(release, "raised");

    assertContinuesARaise(postgres.dataSource(), "primacy.record", store("demo"), token);
  }

  @ParameterizedTest
  @ValueSource(strings = {"preview-4", "preview-14"})
  void tokensStayAboveARaiseOfMysql(String release) throws Exception {
    Path dump = dump(release, "raised-mysql.sql");
    try (MysqlServer mysql = MysqlServer.start()) {
      StoredDataTest.restoreMysql(mysql.port(), dump);

      assertContinuesARaise(
          mysql.dataSource(),
          "primacy_record",
          "namespace = demo, provider = mysql, mysql.url = \"" + mysql.url() + "\"",
          lastToken(dump));
    }
  }

  /* Nodes ignore a raise that they cannot read, so only decoding it shows that they still can. */
  private void assertContinuesARaise(DataSource database, String table, String store, long token)
      throws Exception {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery("select value from " + table + " where path = 'raised'")) {
      assertThat(row.next()).isTrue();
      RaiseRecord raise = RaiseRecord.decode(row.getBytes(1));
      assertThat(raise.floor())
          .isStrictlyBetween(raise.versions().get("demo/elections/ledger"), token);
    }
    try (Elections n3 = open(store)) {
      assertThat(lead(n3)).isGreaterThan(token);
      assertThat(get(n3.operations().lastRecovery())).isEmpty();
    }
  }

  /* No command shows the work or the cool-down of a node that has been killed. */
  @ParameterizedTest
  @ValueSource(strings = {"preview-4", "preview-14"})
  void workCoolDownsSingleRunsAndRetirementsAreRead(String release) throws Exception {
    StoredDataTest.restore(postgres.url(), dump(release, "notes-postgres.sql"));
    try (Elections n3 = open(store("demo"))) {
      Administration records = Internals.administration(n3);
      ElectionDetails ledger = get(records.details("ledger"));
      assertThat(ledger.work()).contains(WorkState.ACTIVE);
      assertThat(ledger.coolDowns()).containsOnlyKeys("n1");
      assertThat(get(records.details("billing")).onDemand()).isTrue();
      assertThat(get(records.details("legacy")).retiredBy())
          .contains(new Actor("Jörg", "test = 100 %, ok?"));

      get(n3.election("legacy").campaign(Candidacy.plain(), Contender.withoutWork()));

      assertThat(get(records.details("legacy")).retiredBy()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"preview-5", "preview-14"})
  void failedWorkTheFailbackPolicyAndAFinishedRunAreRead(String release) throws Exception {
    StoredDataTest.restore(postgres.url(), dump(release, "failures-postgres.sql"));
    try (Elections n3 = open(store("demo"))) {
      Administration records = Internals.administration(n3);
      assertThat(get(records.details("billing")).finished()).isPresent();
      ElectionDetails ledger = get(records.details("ledger"));
      assertThat(ledger.failures()).containsOnlyKeys("n2");
      WorkFailure failure = ledger.failures().get("n2");
      assertThat(failure.error()).isEqualTo("the program ended with exit code 3");
      assertThat(failure.isLikelyToFailAgain()).isTrue();
      assertThat(ledger.failedTokens()).hasSize(1);
      assertThat(ledger.failback().orElseThrow().policy())
          .isEqualTo(new Candidacy.Failback(Duration.ofSeconds(5), 3));

      assertThat(lead(n3)).isGreaterThan(ledger.view().token().orElseThrow().value());

      assertThat(get(records.details("ledger")).failedTokens()).isEqualTo(ledger.failedTokens());
    }
  }

  private static Path dump(String release, String name) {
    return Path.of("src/test/resources/stored", release, "features", name);
  }

  /** Returns the last token that the released version granted. */
  private static long restore(String release, String state) throws IOException, SQLException {
    Path dump = dump(release, state + "-postgres.sql");
    StoredDataTest.restore(postgres.url(), dump);
    return lastToken(dump);
  }

  private static long lastToken(Path dump) throws IOException {
    return Long.parseLong(Files.readAllLines(dump).get(0).replace("-- token ", ""));
  }

  private static long fenceOfN1() throws SQLException {
    try (Connection connection = postgres.dataSource().getConnection();
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "select token from primacy_fence where election = 'locks:demo/n1'")) {
      assertThat(row.next()).isTrue();
      return row.getLong(1);
    }
  }

  private static String store(String namespace) {
    return "namespace = %s, provider = postgres, postgres.url = \"%s\""
        .formatted(namespace, postgres.url());
  }

  private Elections open(String store) throws Exception {
    String config =
        "primacy { election { node = n3, timing.lease = 5s, %s }, elections = [ { name = ledger } ] }"
            .formatted(store);
    return Elections.open(
        NodeConfig.read(Files.writeString(directory.resolve("n3.conf"), config)).elections());
  }

  private static long lead(Elections node) throws Exception {
    node.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
    return node.election("ledger").awaitLeadership(LIMIT).token().value();
  }

  private static <T> T get(CompletionStage<T> call) throws Exception {
    return call.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }
}

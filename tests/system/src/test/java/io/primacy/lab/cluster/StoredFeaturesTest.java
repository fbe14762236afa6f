package io.primacy.lab.cluster;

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
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * This build continues the locks, moves and recoveries of a released version that was killed. The
 * script {@code stored/write} wrote the dumps, with {@code stored/programs/Features.java}.
 */
@Tag("service")
class StoredFeaturesTest {

  private static final Path DUMPS = Path.of("src/test/resources/stored/98c6c141/features");
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Actor OPERATOR = new Actor("operator", "upgraded");

  @AutoClose private static final PostgresServer postgres = PostgresServer.start();

  @TempDir Path directory;

  @Test
  void aLockStaysHeldUntilItsLeaseHasExpiredAndThenItsHolderIsFenced() throws Exception {
    long token = restore("locked");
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

  @Test
  void anInterruptedMoveIsCompleted() throws Exception {
    long token = restore("moving");
    try (Elections both = open(store("demo") + ", move-from { " + store("old") + " }")) {
      assertEquals(
          StoreMove.Phase.MOVING, get(both.operations().pendingMove()).orElseThrow().phase());
      get(both.operations().move(OPERATOR, false, records -> {}));
    }

    assertHasMoved(token);
  }

  @Test
  void aCompletedMoveStillClosesTheOldStore() throws Exception {
    assertHasMoved(restore("moved"));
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

  @Test
  void anInterruptedRecoveryOfPostgresIsCompleted() throws Exception {
    assertRecovers(store("demo"), restore("recovering"));
  }

  @Test
  void anInterruptedRecoveryOfMysqlIsCompleted() throws Exception {
    Path dump = DUMPS.resolve("recovering-mysql.sql");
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

  @Test
  void aCompletedRecoveryIsRememberedAndNotRepeated() throws Exception {
    long token = restore("recovered");
    try (Elections n3 = open(store("demo"))) {
      long next = lead(n3);

      LastRecovery last = get(n3.operations().lastRecovery()).orElseThrow();
      assertEquals("operator accepted the server: test = 100 %, ok?", last.evidence());
      assertThat(last.floor()).isStrictlyBetween(token, next);
    }
  }

  /** Returns the last token that the released version granted. */
  private static long restore(String state) throws IOException, SQLException {
    Path dump = DUMPS.resolve(state + "-postgres.sql");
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

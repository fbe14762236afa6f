package io.primacy.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.LogCapture;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failover or a restore takes the leader's entry out of the database. */
@ParameterizedClass
@ValueSource(strings = {"postgresql", "mariadb", "mysql"})
@Timeout(300)
@NeedsMysql
@Tag("service")
class LostEntryTest {

  private static final String LOWER = "update primacy_fence set token = token - 1, node = 'former'";
  private static final String DELETE = "delete from primacy_fence";

  @AutoClose private static final PostgresServer postgres = PostgresServer.start();
  @AutoClose private static final MysqlServer mysql = MysqlServer.start();

  @Parameter String driver;
  @AutoClose private final LogCapture log = LogCapture.of(Level.WARNING, FenceEntry.class);
  private final VirtualTime time = VirtualTime.seeded(1);
  private final Elections node = SimulatedStore.in(time).elections("n1");
  private final LeaderElection election = node.election("ledger");
  private Ledger ledger;

  private interface Write {
    void under(FenceEntry entry, Connection connection) throws Exception;
  }

  @BeforeEach
  void lead() throws SQLException {
    ledger = isPostgres() ? Ledger.on(postgres) : Ledger.on(urlOf(mysql));
    election.raiseAbove(Ledger.token(40));
    election.campaign(Candidacy.plain());
  }

  @ParameterizedTest
  @ValueSource(strings = {LOWER, DELETE})
  void theLeadershipEndsWithOneWarningAndTheNextOneWrites(String loss) throws Exception {
    List<Write> ways =
        List.of(
            (entry, _) -> entry.transact(connection -> ""),
            isPostgres() ? FenceEntry::guard : FenceEntry::guardUntilReleased,
            FenceEntry::guardUntilReleased,
            (entry, connection) -> {
              if (isPostgres()) {
                Ledger.execute(connection, "set idle_in_transaction_session_timeout = '5min'");
              } else {
                entry.guardUntilReleased(connection);
              }
              entry.commit(connection);
            });
    for (Write way : ways) {
      Leadership first = leadership();
      FenceEntry entry = ledger.fence().enter(first, node);
      ledger.run(loss);
      log.clear();

      for (int i = 0; i < 2; i++) {
        try (Connection connection = ledger.open()) {
          assertThatThrownBy(() -> way.under(entry, connection)).hasMessageNotContaining("former");
        }
      }

      assertThat(leadership().token().value()).isGreaterThan(first.token().value());
      assertThat(log.messages()).singleElement().asString().contains("has lost commits", "ledger");
    }
    assertThat(ledger.fence().enter(leadership(), node).<String>transact(connection -> "booked"))
        .isEqualTo("booked");
    assertThat(election.refusedWrites()).isZero();
  }

  @Test
  void withoutTheTableTheNextStartFailsAndSaysWhatToDo() throws Exception {
    Leadership first = leadership();
    FenceEntry entry = ledger.fence().enter(first, node);
    ledger.run("drop table primacy_fence cascade");

    assertThatThrownBy(() -> entry.transact(connection -> "")).isInstanceOf(SQLException.class);

    Leadership next = leadership();
    assertThat(next.token()).isNotEqualTo(first.token());
    assertThatThrownBy(() -> ledger.fence().enter(next, node))
        .hasMessageContaining("Call JdbcFence.migrate");
  }

  @Test
  void aMissingApplicationTableDoesNotCountAsALostEntry() throws Exception {
    Leadership first = leadership();
    FenceEntry entry = ledger.fence().enter(first, node);

    assertThatThrownBy(
            () -> entry.transact(connection -> Ledger.execute(connection, "delete from nothing")))
        .isInstanceOf(SQLException.class);

    assertUndisturbed(first);
  }

  @Test
  void aSnapshotFromBeforeTheFirstEntryDoesNotCountAsALostEntry() throws Exception {
    Leadership first = leadership();
    try (Connection early = ledger.open()) {
      early.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      Ledger.number(early, "select count(*) from line");
      FenceEntry entry = ledger.fence().enter(first, node);

      // Whether the guard sees the row depends on the server.
      assertThat(
              Ledger.later(() -> entry.guardUntilReleased(early)).get()
                  instanceof StaleTokenException)
          .isFalse();
    }

    assertUndisturbed(first);
  }

  @ParameterizedTest
  @ValueSource(strings = {LOWER, DELETE})
  void aLaggingReplicaDoesNotCountAsALostEntry(String lag) throws Exception {
    Leadership first = leadership();
    AtomicReference<DataSource> target =
        new AtomicReference<>(
            isPostgres() ? postgres.dataSource() : MysqlServer.dataSource(urlOf(mysql)));
    DataSource pool =
        (DataSource)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (self, method, arguments) -> method.invoke(target.get(), arguments));
    FenceEntry entry = new Ledger(pool).fence().enter(first, node);
    ledger.run(lag);

    if (isPostgres()) {
      try (PostgresServer standby = postgres.standby()) {
        target.set(standby.dataSource());
        assertRefusedAsReadOnly(entry);
      }
    } else {
      Ledger administrator = new Ledger(MysqlServer.dataSource(mysql.administratorUrl()));
      administrator.run("set global read_only = on");
      try {
        assertRefusedAsReadOnly(entry);
      } finally {
        administrator.run("set global read_only = off");
      }
    }

    assertUndisturbed(first);
  }

  private static void assertRefusedAsReadOnly(FenceEntry entry) {
    assertThatThrownBy(() -> entry.transact(connection -> ""))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("25006"));
  }

  private void assertUndisturbed(Leadership first) {
    assertThat(leadership().token()).isEqualTo(first.token());
    assertThat(election.refusedWrites()).isZero();
    assertThat(log.messages()).isEmpty();
  }

  private Leadership leadership() {
    time.advance(Duration.ofSeconds(30));
    return election.leadership().orElseThrow();
  }

  private boolean isPostgres() {
    return driver.equals("postgresql");
  }

  private String urlOf(MysqlServer server) {
    return driver.equals("mysql") ? server.mysqlUrl() : server.url();
  }
}

package io.primacy.lab;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.service.LockMigration;
import io.primacy.mysql.MysqlServer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

/**
 * Replaces the JDBC lock of Spring Integration in MariaDB as docs/develop/migration.md shows it,
 * and goes back.
 */
@Timeout(300)
@Tag("service")
class MysqlMigrationTest {

  /** As in the script of Spring Integration. */
  private static final String TABLE =
      """
      CREATE TABLE INT_LOCK (
        LOCK_KEY CHAR(36) NOT NULL,
        REGION VARCHAR(100) NOT NULL,
        CLIENT_ID CHAR(36),
        CREATED_DATE DATETIME(6) NOT NULL,
        EXPIRED_AFTER DATETIME(6) NOT NULL,
        constraint INT_LOCK_PK primary key (LOCK_KEY, REGION)
      ) ENGINE=InnoDB
      """;

  private final List<String> work = new CopyOnWriteArrayList<>(); // Each begin and end.

  @Test
  void eachReleaseTakesTheWorkOverFromTheOneBefore() throws Exception {
    try (MysqlServer server = MysqlServer.start()) {
      new JdbcTemplate(server.dataSource()).execute(TABLE);
      Release before = new Release(1, server);
      awaitBegin(1);
      for (int number : new int[] {2, 3, 2, 1}) {
        Release next = new Release(number, server);
        before.close();
        awaitBegin(number);
        before = next;
      }
      before.close();
      assertEquals(
          List.of("+1", "-1", "+2", "-2", "+3", "-3", "+2", "-2", "+1", "-1"), List.copyOf(work));
    }
  }

  private void awaitBegin(int release) throws InterruptedException {
    await().until(() -> !work.isEmpty() && work.getLast().equals("+" + release));
  }

  /** An instance of a release of the application, which works while it has what it needs. */
  private final class Release implements Contender, AutoCloseable {

    private final int number;
    private final Deque<AutoCloseable> parts = new ArrayDeque<>(); // The last one closes first.

    Release(int number, MysqlServer server) {
      this.number = number;
      LockRegistryLeaderInitiator oldLock = number < 3 ? oldLock(server.dataSource()) : null;
      if (number == 1) {
        parts.push(() -> work.add("-1")); // The initiator reports the end after it.
        return;
      }
      Elections elections =
          Elections.open(
              ElectionsConfig.builder()
                  .node("release-" + number)
                  .provider(InstalledBackends.providers().get("mysql"))
                  .set("election.mysql.url", server.url())
                  .lease(Duration.ofSeconds(10))
                  .build());
      parts.push(elections);
      if (oldLock == null) {
        elections.election("payments").campaign(Candidacy.plain(), this);
      } else {
        parts.push(
            LockMigration.start(
                elections,
                "payments",
                Candidacy.plain(),
                this,
                () -> oldLock.getContext().isLeader()));
      }
    }

    private LockRegistryLeaderInitiator oldLock(DataSource source) {
      DefaultLockRepository repository = new DefaultLockRepository(source);
      repository.setTransactionManager(new DataSourceTransactionManager(source));
      repository.afterPropertiesSet();
      repository.afterSingletonsInstantiated();
      repository.start();
      LockRegistryLeaderInitiator initiator =
          new LockRegistryLeaderInitiator(
              new JdbcLockRegistry(repository),
              new DefaultCandidate("release-" + number, "payments") {
                @Override
                public void onGranted(Context context) {
                  if (number == 1) {
                    work.add("+1");
                  }
                }
              });
      initiator.start();
      parts.push(initiator::stop);
      return initiator;
    }

    @Override
    public void granted(Leadership leadership) {
      work.add("+" + number);
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      work.add("-" + number);
    }

    @Override
    public void close() {
      while (!parts.isEmpty()) {
        assertDoesNotThrow(parts.pop()::close);
      }
    }
  }
}

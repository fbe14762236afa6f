package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.committed;
import static io.primacy.election.postgres.Nodes.connected;
import static io.primacy.election.postgres.Nodes.get;
import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.WritePurpose;
import io.primacy.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** Tests which changes notify all nodes, and how nodes detect the remaining changes. */
@Tag("service")
final class NotificationsTest {

  private static final RecordKey SESSION = new RecordKey("sessions", "n1");

  /** PostgreSQL wakes every listener for each notification, so 100 nodes cannot notify renewals. */
  @ParameterizedTest
  @ValueSource(strings = {"n1", "application"}) // A node can take a free name of its application.
  void renewalsWakeNoOtherNodeAndAreSeen(String node) throws Exception {
    try (PostgresServer server = PostgresServer.start();
        ElectionBackend n1 = connected(node, Nodes.url(server));
        ElectionBackend n2 = connected("n2", Nodes.url(server));
        Connection listener = server.dataSource().getConnection();
        Statement statement = listener.createStatement()) {
      createChannel(n1, statement);
      statement.execute("LISTEN " + channel(statement));
      AtomicLong seen = new AtomicLong();
      Registration watch = n2.watch(SESSION, seen::set);

      long opened = write(n1, 0);
      long renewed = write(n1, write(n1, opened));
      await("the renewal is seen").until(() -> seen.get() == renewed);
      long closedByAnother = write(n2, renewed, WritePurpose.CLOSE_SESSION);
      long openedAgain = write(n1, closedByAnother, WritePurpose.OPEN_SESSION);

      assertEquals(
          List.of(opened, closedByAnother, openedAgain), notifiedUpTo(openedAgain, listener));
      watch.close();
    }
  }

  /** Any role can listen on a channel whose name it knows. */
  @Test
  void changesAreAnnouncedOnlyOnTheSecretChannel() throws Exception {
    try (PostgresServer server = PostgresServer.start();
        ElectionBackend n1 = connected("n1", Nodes.url(server));
        Connection listener = server.dataSource().getConnection();
        Statement statement = listener.createStatement()) {
      statement.execute("LISTEN primacy");
      createChannel(n1, statement);
      statement.execute("LISTEN " + channel(statement));

      long opened = write(n1, 0);

      assertEquals(List.of(opened), notifiedUpTo(opened, listener));
    }
  }

  /** The limit of a failover allows one call for seeing the last renewal, whatever the lease is. */
  @Test
  void aLongLeaseDoesNotHideRenewals() throws Exception {
    try (PostgresServer server = PostgresServer.start();
        ElectionBackend leader = connected("n1", Nodes.url(server));
        ElectionBackend standby = Nodes.open("n2", Duration.ofHours(1), Nodes.url(server))) {
      AtomicLong seen = new AtomicLong();
      Registration watch = standby.watch(SESSION, seen::set);
      long opened = write(leader, 0);
      await("the session is seen").until(() -> seen.get() == opened);

      long renewed = write(leader, write(leader, opened));

      await("the renewal is seen").until(() -> seen.get() == renewed);
      watch.close();
    }
  }

  /** Sixteen comparisons of the sessions and two of all records, whenever the leader renews. */
  @Test
  void aStandbyComparesVersionsAtMostEighteenTimesInALease() throws Exception {
    Duration lease = Duration.ofSeconds(2);
    try (PostgresServer server = PostgresServer.start();
        ElectionBackend leader = connected("n1", Nodes.url(server));
        ElectionBackend standby = Nodes.open("n2", lease, Nodes.url(server));
        Connection observer = server.dataSource().getConnection()) {
      AtomicLong seen = new AtomicLong();
      Registration watch = standby.watch(SESSION, seen::set);
      long version = write(leader, 0);
      await("the session is seen").until(() -> seen.get() > 0);

      Set<String> comparisons = new HashSet<>();
      long begun = System.nanoTime();
      for (int renewal = 0; renewal < 6; renewal++) {
        version = write(leader, version);
        comparisons.addAll(comparisonsDuring(lease.dividedBy(2), observer));
      }
      double leases = (System.nanoTime() - begun) / (double) lease.toNanos();

      // One comparison can be from before the beginning, and each of the two intervals can be cut.
      assertTrue(
          !comparisons.isEmpty() && comparisons.size() <= 18 * leases + 3,
          comparisons.size() + " comparisons in " + leases + " leases");
      long last = version;
      await("the last renewal is seen").until(() -> seen.get() == last);
      watch.close();
    }
  }

  /** When each comparison began. A busy machine can only make this overlook some. */
  private static Set<String> comparisonsDuring(Duration time, Connection observer)
      throws Exception {
    Set<String> starts = new HashSet<>();
    long end = System.nanoTime() + time.toNanos();
    try (Statement statement = observer.createStatement()) {
      while (System.nanoTime() - end < 0) {
        try (ResultSet rows =
            statement.executeQuery(
                "SELECT query_start FROM pg_stat_activity"
                    + " WHERE state = 'idle' AND query LIKE 'SELECT path, version FROM%'")) {
          while (rows.next()) {
            starts.add(rows.getString(1));
          }
        }
        Thread.sleep(2);
      }
    }
    return starts;
  }

  private static long write(ElectionBackend backend, long expected) throws Exception {
    return write(
        backend, expected, expected == 0 ? WritePurpose.OPEN_SESSION : WritePurpose.RENEW_SESSION);
  }

  private static long write(ElectionBackend backend, long expected, WritePurpose purpose)
      throws Exception {
    return committed(get(backend.write(SESSION, expected, new byte[] {1}, purpose)));
  }

  /* The first change creates the secret from which the channel's name is derived. */
  private static void createChannel(ElectionBackend backend, Statement statement) throws Exception {
    committed(get(backend.write(new RecordKey("elections", "first"), 0, new byte[] {1})));
    await("the channel").until(() -> !channel(statement).isEmpty());
  }

  private static String channel(Statement statement) throws SQLException {
    try (ResultSet row = statement.executeQuery(PostgresConnection.CHANNEL.formatted("primacy"))) {
      return row.next() ? row.getString(1) : "";
    }
  }

  /* Notifications arrive in order, but not necessarily together. */
  private static List<Long> notifiedUpTo(long last, Connection listener) {
    List<Long> versions = new CopyOnWriteArrayList<>();
    await("the notification of version " + last)
        .until(() -> {
          versions.addAll(notified(listener));
          return versions.contains(last);
        });
    return versions;
  }

  private static List<Long> notified(Connection listener) throws SQLException {
    List<Long> versions = new ArrayList<>();
    PGNotification[] all = listener.unwrap(PGConnection.class).getNotifications(1000);
    for (PGNotification notification : all == null ? new PGNotification[0] : all) {
      versions.add(Long.parseLong(notification.getParameter().replaceFirst(".* ", "")));
    }
    return versions;
  }
}

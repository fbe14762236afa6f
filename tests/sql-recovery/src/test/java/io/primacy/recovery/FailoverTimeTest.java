package io.primacy.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Running nodes have a leader within two leases of a promotion, every time. */
@Tag("soak")
final class FailoverTimeTest {

  private static final Duration LEASE = Duration.ofSeconds(10); // The default.
  private static final int ROUNDS = 20;

  @TempDir Path directory;

  @Test
  void postgres() throws Exception {
    measure(new Postgres(PostgresServer.start()));
  }

  @Test
  void mysql() throws Exception {
    measure(new Mysql(MysqlServer.start()));
  }

  private void measure(Server primary) throws Exception {
    List<Long> millis = new ArrayList<>();
    try (primary;
        Server replica = primary.replica()) {
      // Restoring the empty pair is much faster than creating a new one.
      Path primaryData = primary.data();
      replica.backUp(directory.resolve("replica"));
      primary.backUp(directory.resolve("primary"));
      replica.restore(directory.resolve("replica")); // MySQL may have given up on its primary.
      for (int round = 0; round < ROUNDS; round++) {
        millis.add(failOver(primary, replica, round).toMillis());
        System.out.println(primary.store() + ", from the promotion to a leader in ms: " + millis);
        Path replicaData = replica.data();
        replica.crash();
        primary.restore(directory.resolve("primary"), primaryData);
        replica.restore(directory.resolve("replica"), replicaData);
      }
    }
    assertThat(millis).allMatch(each -> each <= 2 * LEASE.toMillis());
  }

  /* The longer nodes have been without a server, the longer they pause between their attempts. */
  private Duration failOver(Server primary, Server replica, int round) throws Exception {
    try (CheckedNodes cluster =
        new CheckedNodes(primary.store(), LEASE, directory.resolve("h" + round))) {
      for (String name : List.of("n1", "n2", "n3")) {
        cluster.start(name, primary.url(primary.address(), replica.address()));
      }
      cluster.awaitAll();
      replica.catchUp(primary);
      replica.stopReplication();
      cluster.changeLeader(); // The replica never learns of this token.
      primary.crash();
      CheckedNodes.pass(LEASE.multipliedBy(round % 4).dividedBy(2));

      long before = cluster.lastToken();
      replica.promote();
      long promoted = System.nanoTime();
      cluster.awaitLeaderAbove(before);
      return Duration.ofNanos(System.nanoTime() - promoted);
    }
  }
}

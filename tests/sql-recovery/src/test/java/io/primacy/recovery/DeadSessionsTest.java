package io.primacy.recovery;

import static io.primacy.recovery.CheckedNodes.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.SharedSessions;
import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The SQL with which nodes find and close the sessions of other applications. */
@Tag("service")
class DeadSessionsTest {

  private static final byte[] OPEN = new SessionRecord(3, 3, "dead", 1, 1_000, true).encode();
  private static final byte[] CLOSED = new SessionRecord(3, 3, "dead", 1, 1_000, false).encode();

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "mysql"})
  void sessionsFormARingAndAreClosedUnlessARecoveryHasBegun(String store) throws Exception {
    try (Server server =
            store.equals("postgres")
                ? new Postgres(PostgresServer.start())
                : new Mysql(MysqlServer.start());
        ElectionBackend payments = open(server, "payments");
        ElectionBackend reports = open(server, "reports")) {
      for (ElectionBackend each : List.of(payments, reports)) {
        get(each.write(new RecordKey("sessions", "n1"), 0, OPEN));
        get(each.write(new RecordKey("sessions", "n2"), 0, OPEN));
        get(each.write(new RecordKey("sessions", "n3"), 0, CLOSED));
        get(each.write(new RecordKey("jobs", "sessions"), 0, OPEN));
      }
      SharedSessions sessions = payments.sharedSessions().orElseThrow();
      String first = "reports/sessions/n1";
      String second = "reports/sessions/n2";

      Map<String, StoredRecord> ring = get(sessions.after("n2", 10));
      assertThat(ring.keySet()).containsExactly(first, second, "payments/sessions/n1");
      assertThat(
              get(
                  sessions.close(
                      first, new StoredRecord(ring.get(first).version(), CLOSED), CLOSED)))
          .as("the same version of another write")
          .isFalse();
      assertThat(get(sessions.close(first, ring.get(first), CLOSED))).isTrue();
      assertThat(get(sessions.after("n2", 1))).containsOnlyKeys(second);

      get(get(reports.recovery().orElseThrow().inspect()).save(new byte[] {1}));

      assertThatThrownBy(() -> get(sessions.close(second, ring.get(second), CLOSED)))
          .hasMessageContaining("a recovery has begun");
    }
  }

  /* With so long a lease, no periodic check finds the mark first. */
  private static ElectionBackend open(Server server, String namespace) {
    String prefix = "election." + server.store() + ".";
    ElectionsConfig config =
        ElectionsConfig.builder()
            .namespace(namespace)
            .node("n2")
            .provider(server.store())
            .lease(Duration.ofMinutes(4))
            .set(prefix + "url", server.url(server.address()))
            .set(prefix + "user", "primacy")
            .build();
    return config.provider().open(config.backendContext(Environment.system()));
  }
}

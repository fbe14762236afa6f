package io.primacy.election.mysql;

import static io.primacy.election.mysql.Nodes.committed;
import static io.primacy.election.mysql.Nodes.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that are created soon after the versions were raised. */
@Tag("service")
@NeedsMysql
final class ReservedVersionsTest {

  /* Replicated servers often leave gaps between their auto-increment values. */
  @AutoClose
  private static final MysqlServer server = MysqlServer.start("--auto-increment-increment=3");

  @AutoClose private ElectionBackend backend;
  private long raised;

  @BeforeEach
  void raise() throws Exception {
    sql("DROP TABLE IF EXISTS primacy_record, primacy_server");
    try (ElectionBackend before = Nodes.open("n1", Nodes.url(server))) {
      committed(write(before, "old", 0, "1"));
    }
    sql(
        "UPDATE primacy_record SET value = REPLACE(value, 'hostname=', 'hostname=old') WHERE path = 'server'");
    backend = Nodes.open("n1", Nodes.url(server));
    create("first");
    raised = stored("old");
    assertThat(raised).isGreaterThan(1000 * Origins.VERSIONS_PER_ORIGIN);
  }

  @Test
  void manyNewRecordsStayJustAboveTheFloor() throws Exception {
    List<CompletionStage<WriteOutcome>> writes =
        IntStream.range(0, 65)
            .mapToObj(i -> backend.write(new RecordKey("elections", "r" + i), 0, new byte[] {'x'}))
            .toList();

    for (int i = 0; i < writes.size(); i++) {
      assertThat(committed(Nodes.get(writes.get(i))))
          .isEqualTo(stored("r" + i))
          .isStrictlyBetween(raised, raised + Origins.VERSIONS_PER_ORIGIN / 100);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"old", "first"})
  void aDeletedRecordContinuesWithAHigherVersion(String name) throws Exception {
    long version = stored(name);
    for (int i = 0; i < 200; i++) {
      version = committed(write(backend, name, version, "2"));
    }

    assertThat(createAgain(name)).isGreaterThan(version);
  }

  @Test
  void aDeletedRecordFromOutsideTheReserveContinuesWithAHigherVersion() throws Exception {
    sql("INSERT INTO primacy_record (path, value) VALUES ('test/elections/theirs', '')");
    long version = stored("theirs");

    assertThat(createAgain("theirs")).isGreaterThan(version);
  }

  /* A recovery that left no reserve, the end of the reserve, a clock that went back, and damage. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO primacy_record (path, origin, writes, value) VALUES ('recovery', 1, 4, '')",
        "UPDATE primacy_record SET value = 'since=1 recoveries=0' WHERE path = 'reserved'",
        "UPDATE primacy_record SET value = REPLACE(value, 'since=', 'since=9') WHERE path = 'reserved'",
        "UPDATE primacy_record SET value = '?' WHERE path = 'reserved'"
      })
  void aRecordDrawsAnOriginAboveTheReserveIfThatIsUnusable(String change) throws Exception {
    sql(change);

    assertThat(create("next")).isGreaterThan(raised + 4 * Origins.VERSIONS_PER_ORIGIN);
  }

  private long create(String name) throws Exception {
    return committed(write(backend, name, 0, "1"));
  }

  private long createAgain(String name) throws Exception {
    sql("DELETE FROM primacy_record WHERE path = 'test/elections/" + name + "'");
    return create(name);
  }

  private static long stored(String name) throws SQLException {
    return Long.parseLong(
        sql(
            "SELECT %s FROM primacy_record WHERE path = 'test/elections/%s'"
                .formatted(MysqlRecordSql.VERSION, name)));
  }

  private static String sql(String statement) throws SQLException {
    return Nodes.sql(server.url(), statement);
  }
}

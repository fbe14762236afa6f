package io.primacy.election.mysql;

import static io.primacy.election.mysql.Nodes.committed;
import static io.primacy.election.mysql.Nodes.read;
import static io.primacy.election.mysql.Nodes.sql;
import static io.primacy.election.mysql.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.mysql.MysqlServer;
import io.primacy.mysql.NeedsMysql;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records on a server whose defaults and drivers differ. */
@Tag("service")
@NeedsMysql
final class RecordsTest {

  private static MysqlServer server;

  /* Defaults of some administrators, each of which once broke a library for locks. */
  @BeforeAll
  static void start() {
    server =
        MysqlServer.start(
            "--autocommit=0",
            "--wait-timeout=1",
            "--character-set-server=utf8mb4",
            "--collation-server=utf8mb4_general_ci",
            "--transaction-isolation=SERIALIZABLE",
            "--sql-mode=ANSI_QUOTES");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"jdbc:mariadb:", "jdbc:mysql:"})
  void bothDriversWriteAndReadTheSame(String scheme) throws Exception {
    String url =
        Nodes.url(server).replace("jdbc:mariadb:", scheme).replace("=disable", "=DISABLED");
    String name = scheme.replace(":", ".") + "x";
    for (String option : List.of("", "&useAffectedRows=true")) {
      try (ElectionBackend backend = Nodes.open("n1", url + option)) {
        String key = name + option.length();
        long first = committed(write(backend, key, 0, "1 'ü\\"));
        assertEquals("1 'ü\\", read(backend, key));
        assertInstanceOf(WriteOutcome.Conflict.class, write(backend, key, 0, "2"));
        assertInstanceOf(WriteOutcome.Conflict.class, write(backend, key, first + 1, "2"));
        Thread.sleep(1500); // Longer than the server waits for other clients.
        long second = committed(write(backend, key, first, "2"));
        assertThat(second).isGreaterThan(first);
        assertInstanceOf(WriteOutcome.Conflict.class, write(backend, key, first, "3"));
        assertEquals("2", read(backend, key));
      }
    }
  }

  @Test
  void namesThatDifferOnlyInCaseAreDifferentRecords() throws Exception {
    try (ElectionBackend backend = Nodes.open("n1", Nodes.url(server))) {
      committed(write(backend, "ledger", 0, "small"));
      committed(write(backend, "LEDGER", 0, "large"));
      assertEquals("small", read(backend, "ledger"));
    }
  }

  /* Two nodes create the same records, among others, in a different order. */
  @Test
  @SuppressWarnings("ReferenceEquality") // The backends are told apart by identity.
  void versionsOfRecordsThatAreCreatedTogetherAreThoseInTheTable() throws Exception {
    try (ElectionBackend first = Nodes.open("n1", Nodes.url(server));
        ElectionBackend second = Nodes.open("n2", Nodes.url(server))) {
      for (ElectionBackend backend : List.of(first, second)) {
        await("a connection").until(() -> read(backend, "r0").equals("nothing"));
      }
      List<CompletionStage<WriteOutcome>> writes = new ArrayList<>();
      List<String> names = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        for (ElectionBackend backend : List.of(first, second)) {
          String name = "r" + (backend == first ? i : 300 - i);
          names.add(name);
          writes.add(backend.write(new RecordKey("elections", name), 0, new byte[] {'x'}));
        }
      }
      int created = 0;
      for (int i = 0; i < writes.size(); i++) {
        if (Nodes.get(writes.get(i)) instanceof WriteOutcome.Committed committed) {
          created++;
          assertEquals(
              sql(
                  server.url(),
                  "SELECT origin * 1000000000 + writes FROM primacy_record WHERE path ="
                      + " 'test/elections/"
                      + names.get(i)
                      + "'"),
              Long.toString(committed.version()));
        }
      }
      assertEquals(
          301,
          created,
          () ->
              "Unknown outcomes: "
                  + writes.stream()
                      .map(write -> write.toCompletableFuture().join())
                      .filter(WriteOutcome.Unknown.class::isInstance)
                      .map(Nodes::unknown)
                      .toList());
    }
  }

  /* Each new process tries to create the records of its locks. */
  @Test
  void anAttemptToCreateAnExistingRecordUsesUpNoVersions() throws Exception {
    try (ElectionBackend backend = Nodes.open("n1", Nodes.url(server))) {
      long first = committed(write(backend, "existing", 0, "1"));

      assertInstanceOf(WriteOutcome.Conflict.class, write(backend, "existing", 0, "2"));

      assertEquals(
          first + Origins.VERSIONS_PER_ORIGIN, committed(write(backend, "following", 0, "1")));
    }
  }

  @Test
  void aDeletedRecordContinuesWithAHigherVersion() throws Exception {
    try (ElectionBackend backend = Nodes.open("n1", Nodes.url(server))) {
      long before = committed(write(backend, "deleted", 0, "1"));
      before = committed(write(backend, "deleted", before, "2"));
      // The other driver does not notice that MySQL begins without autocommit.
      sql(server.mysqlUrl(), "DELETE FROM primacy_record WHERE path LIKE '%/deleted'");
      assertEquals("nothing", read(backend, "deleted"));
      assertThat(committed(write(backend, "deleted", 0, "3"))).isGreaterThan(before);
    }
  }

  @Test
  void theMessageContainsTheSqlThatGrantsAMissingRight() throws Exception {
    String administrator = server.administratorUrl() + "&allowMultiQueries=true";
    try (ElectionBackend owner = Nodes.open("n1", Nodes.url(server));
        ElectionBackend reader =
            Nodes.openBesideNode("n2", Nodes.url(server), "user", "application");
        ElectionBackend node = Nodes.open("n2", Nodes.url(server), "user", "application")) {
      long version = committed(write(owner, "rights", 0, "1"));
      sql(administrator, "CREATE USER application; GRANT SELECT ON primacy_server TO application");
      await("the SQL").until(() -> read(node, "rights").contains("Ask an administrator to run"));

      sql(administrator, "GRANT SELECT ON primacy_record TO application");
      await("a command that only reads").until(() -> read(reader, "rights").equals("1"));
      String message = Nodes.unknown(write(node, "rights", version, "2"));
      assertThat(message).contains("command denied");
      assertThat(Nodes.unknown(write(node, "rights", 0, "as doctor does")))
          .contains("command denied");

      sql(administrator, message.substring(message.indexOf('\n') + 1));
      committed(write(node, "rights", version, "2"));
    }
  }
}

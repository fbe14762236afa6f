package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.committed;
import static io.primacy.election.postgres.Nodes.read;
import static io.primacy.election.postgres.Nodes.sql;
import static io.primacy.election.postgres.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.postgres.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Somebody writes a record with SQL that is larger than any that a node writes. */
@Tag("service")
final class LargeRecordTest {

  @Test
  void anOversizedRecordIsReadOnlyInPartAndCanBeReplaced() throws Exception {
    try (PostgresServer server = PostgresServer.start();
        ElectionBackend node = Nodes.connected("n1", Nodes.url(server))) {
      long before = committed(write(node, "ledger", 0, "before"));
      sql(
          server,
          "UPDATE primacy.record SET value = convert_to(repeat('x', 10000000), 'UTF8'),"
              + " version = nextval('primacy.version') WHERE path = 'test/elections/ledger'");

      String beginning = "x".repeat(StoredRecord.MAX_BYTES + 1);
      await("the beginning is read").until(() -> read(node, "ledger").equals(beginning));
      await("a conflict shows the beginning")
          .until(() ->
              write(node, "ledger", before, "lost") instanceof WriteOutcome.Conflict conflict
                  && conflict.current().orElseThrow().value().length == beginning.length());

      long version = Long.parseLong(sql(server, "SELECT max(version) FROM primacy.record"));
      committed(write(node, "ledger", version, "after"));
      assertEquals("after", read(node, "ledger"));
    }
  }
}

package io.primacy.example.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two instances share a file. {@link SqliteTckTest} tests everything else. */
class SharedFileTest {

  private final BlockingQueue<String> leaders = new LinkedBlockingQueue<>();
  @TempDir Path directory;

  @Test
  void theOtherInstanceLeadsWhenTheLeaderStops() throws Exception {
    Elections first = instance("n1");
    Elections second;
    try (first) {
      assertEquals("n1", leaders.poll(1, TimeUnit.MINUTES));
      second = instance("n2");
    }
    try (second) {
      assertEquals("n2", leaders.poll(1, TimeUnit.MINUTES));
    }
  }

  private Elections instance(String node) {
    Elections elections =
        Elections.open(
            ElectionsConfig.builder()
                .node(node)
                .provider(new SqliteProvider())
                .set("election.sqlite.file", directory.resolve("records").toString())
                .build());
    elections
        .election("ledger")
        .campaign(
            Candidacy.plain(),
            new Contender() {
              @Override
              public void granted(Leadership leadership) {
                leaders.add(node);
              }

              @Override
              public void revoked(Leadership leadership, EndReason reason) {}
            });
    return elections;
  }
}

package io.primacy.election.core.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Directives.Directive;
import io.primacy.election.core.record.ElectionNames;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Compares every record that a node writes in one long scenario with the golden file {@code
 * stored-records.txt}. Nodes of different versions share these records: a difference is acceptable
 * only if the last release can read the new text.
 */
class StoredRecordsTest extends ManualNodeFixture {

  private static final Actor ALICE = new Actor("alice@db1", "patch day");
  private static final RecordKey LEDGER = new RecordKey("elections", "ledger");
  private static final RecordKey N2 = new RecordKey("sessions", "n2");

  @Test
  void recordsAreWrittenAsInTheGoldenFile() throws IOException {
    // The list of elections would take a version, and so shift all later versions and tokens.
    store.ignoresWritesTo.add(ElectionNames.FIRST);
    candidacyAndDirectives();
    handoverToCandidateThatNeverConfirms();
    failback();
    stepDownAndWithdraw();
    repairs();
    node.closeAsync();
    pass(100);
    String actual = String.join("\n", store.written);
    try (InputStream golden = getClass().getResourceAsStream("/stored-records.txt")) {
      assertEquals(new String(golden.readAllBytes(), UTF_8), actual);
    }
  }

  private void candidacyAndDirectives() {
    Candidacy candidacy =
        Candidacy.plain()
            .withPriority(3)
            .withAttributes(Map.of("zone", "eu west/1", "url", "http://a:1"))
            .withFailback(Failback.after(Duration.ofMillis(200)));
    node.election("ledger").campaign(candidacy, nobody);
    pass(100);
    assertThat(node.election("ledger").leadership()).isPresent();
    long now = loop.wallMillis();
    set(Directive.pause(Optional.empty(), Duration.ofMinutes(1), ALICE, now));
    set(Directive.prefer("n1", ALICE, now));
    set(Directive.priority("n2", -7, ALICE, now));
    set(Directive.drain("n3", ALICE, now));
    clear(Directive.Kind.PAUSE, Optional.empty());
    clear(Directive.Kind.PREFER, Optional.of("n1"));
    // A later version adds values and lines.
    store.put(
        LEDGER,
        text(LEDGER)
                .replace("reborn=0ms", "reborn=0ms quorum=2")
                .replace("kind=pause node=-", "kind=pause node=- ticket=7")
                .replace("priority=3", "weight=9 priority=3")
            + "candidate node=n2 incarnation=3 lease=4000ms priority=0 eligible=true arrival=9"
            + " colour=red\nquota most=2\n");
    renew("n2");
    renew("n2");
  }

  private void handoverToCandidateThatNeverConfirms() {
    node.operations().handOver("ledger", "n2", ALICE);
    pass(20);
    renew("n2");
    pass(1_500);
    assertThat(text(LEDGER)).contains("confirmed=false");
    pass(6_000); // The session of n2 is not renewed: it is closed, and n1 leads again.
    assertThat(node.election("ledger").leadership()).isPresent();
  }

  private void failback() {
    renew("n2");
    store.put(LEDGER, text(LEDGER) + candidate("n2", 4));
    set(Directive.prefer("n2", ALICE, loop.wallMillis()));
    for (int i = 0; i < 40; i++) {
      renew("n2");
    }
    assertThat(text(LEDGER)).contains("cause=failback");
    store.put(LEDGER, text(LEDGER).replace(" confirmed=false", ""));
    store.put(N2, text(N2).replace("state=open", "state=closed"));
    pass(200);
    assertThat(node.election("ledger").leadership()).isPresent();
  }

  private void stepDownAndWithdraw() {
    node.operations().stepDown("ledger", true, Duration.ofSeconds(5), ALICE);
    pass(5_000); // No other candidate is alive.
    node.election("ledger").withdraw();
    pass(100);
  }

  private void repairs() {
    store.put(LEDGER, "primacy/2\nelection epoch=70\n");
    node.operations().repair(LEDGER, store.lastVersion(), Duration.ofMillis(300), ALICE);
    store.put(N2, "something else");
    node.operations().repair(N2, store.lastVersion(), Duration.ofMillis(300), ALICE);
    pass(600);
    store.put(
        N2,
        "primacy/1\nsession incarnation=900 floor=800 run=a sequence=1 lease=4000ms state=open"
            + " site=east\nseal colour=red\n");
    node.operations().reap("n2", "a");
    pass(20);
    node.operations().fence("ghost", 700, ALICE);
    pass(20);
  }

  private void set(Directive directive) {
    node.operations().set("ledger", directive);
    pass(20);
  }

  private void clear(Directive.Kind kind, Optional<String> about) {
    node.operations().clear("ledger", kind, about, ALICE);
    pass(20);
  }
}

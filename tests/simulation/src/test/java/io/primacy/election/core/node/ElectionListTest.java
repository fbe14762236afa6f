package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.ShardGroup;
import io.primacy.election.core.election.ElectionList;
import io.primacy.election.core.record.ElectionNames;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Operators see the elections of all nodes, also those that their configuration does not name. */
class ElectionListTest extends ManualNodeFixture {

  private List<String> listed() {
    var answer = node.operations().elections().toCompletableFuture();
    pass(100);
    return answer.resultNow();
  }

  private void aMinute() {
    loop.pass(Duration.ofMinutes(1));
    pass(100);
  }

  @Test
  void theElectionsOfAllNodesAreListedAtOnceWithOneWriteEach() {
    assertEquals(List.of(), listed());
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    node.election("audit").campaign(Candidacy.plain(), nobody);
    node.election("only-observed").observe(view -> {});
    pass(1_000);
    assertThat(node.election("ledger").leadership()).isPresent();
    assertEquals(List.of("audit", "ledger"), listed());

    Node other = open("n2");
    other.election("ledger").campaign(Candidacy.plain(), nobody);
    other.election("queue").campaign(Candidacy.plain(), nobody);
    pass(100);
    assertEquals(List.of("audit", "ledger", "queue"), listed());
    assertEquals(2, store.writes.get(ElectionNames.FIRST));
  }

  @Test
  void aDeletedOrDamagedListIsWrittenAgain() {
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    aMinute();
    assertEquals(List.of("ledger"), listed());
    store.delete(ElectionNames.FIRST);
    loop.pass(Duration.ofHours(1));
    assertEquals(List.of("ledger"), listed());
    store.put(ElectionNames.FIRST, "election");
    assertEquals(List.of(), listed());
    loop.pass(Duration.ofHours(1));
    assertEquals(List.of("ledger"), listed());
  }

  @Test
  void theShardsOfAGroupAreNotListed() {
    node.shards(ShardGroup.numbered("flows", 3), shard -> idle);
    node.election("flows-archive").campaign(Candidacy.plain(), nobody);
    node.election("flows.cleanup").campaign(Candidacy.plain(), nobody);
    node.election("flows.3").campaign(Candidacy.plain(), nobody);
    pass(30_000);
    aMinute();
    assertThat(node.election("flows.0").leadership()).isPresent();
    assertEquals(List.of("flows", "flows-archive", "flows.3", "flows.cleanup"), listed());
  }

  @Test
  @Tag("slow")
  void aThousandElectionsAreAllListedWithoutAWarning() {
    List<String> names = IntStream.range(1_000, 2_000).mapToObj(i -> "e" + i).toList();
    LogCapture lines = LogCapture.of(Level.ALL, ElectionList.class);
    try (lines) {
      names.forEach(name -> node.election(name).campaign(Candidacy.plain(), nobody));
      pass(1_000);
    }
    assertEquals(names, listed());
    assertThat(lines.messages()).isEmpty();

    open("n2").election(names.getLast()).campaign(Candidacy.plain(), nobody);
    pass(1_000);
    assertEquals(names, listed());
    assertThat(store.writes.keySet().stream().filter(key -> key.kind().equals("lists")))
        .map(key -> key.name())
        .containsExactlyInAnyOrder("elections", "elections.2", "elections.3");
  }

  @Test
  void aFailedUpdateIsLoggedAndRepeated() {
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    pass(1_000);
    store.ignoresWritesTo.add(ElectionNames.FIRST);
    LogCapture lines = LogCapture.of(Level.ALL, ElectionList.class);
    try (lines) {
      node.election("audit").campaign(Candidacy.plain(), nobody);
      pass(20_000);
    }
    assertThat(lines.messagesAllAt(Level.WARNING))
        .singleElement()
        .asString()
        .contains("may not show all");
    store.ignoresWritesTo.clear();
    aMinute();
    assertEquals(List.of("audit", "ledger"), listed());
  }

  @Test
  void aFullRecordKeepsItsNamesAndIsContinued() {
    TreeSet<String> names = new TreeSet<>();
    IntStream.range(0, ElectionNames.PER_RECORD)
        .forEach(i -> names.add("x".repeat(117) + (100 + i)));
    StringBuilder text = new StringBuilder("primacy/1\n");
    names.forEach(name -> text.append("election name=").append(name).append('\n'));
    store.put(ElectionNames.FIRST, text.toString());
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    aMinute();
    assertEquals(text.toString(), text(ElectionNames.FIRST));
    names.add("ledger");
    assertEquals(List.copyOf(names), listed());
    assertThat(node.election("ledger").leadership()).isPresent();
  }
}

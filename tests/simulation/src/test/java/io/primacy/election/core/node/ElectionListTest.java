package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.primacy.election.Candidacy;
import io.primacy.election.ShardGroup;
import io.primacy.election.core.election.ElectionList;
import io.primacy.testing.LogCapture;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Operators see the elections of all nodes, also those that their configuration does not name. */
class ElectionListTest extends ManualNodeFixture {

  private List<String> listed() {
    var answer = node.operations().elections().toCompletableFuture();
    pass(20);
    return answer.join();
  }

  private void aMinute() {
    loop.pass(Duration.ofMinutes(1));
    pass(100);
  }

  @Test
  void theElectionsOfAllNodesAreListedWithoutDelayingTheFirstLeadership() {
    assertEquals(List.of(), listed());
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    node.election("audit").campaign(Candidacy.plain(), nobody);
    node.election("only-observed").observe(view -> {});
    pass(1_000);
    assertThat(node.election("ledger").leadership()).isPresent();
    assertNull(store.writes.get(ElectionList.KEY));

    Node other = open("n2");
    other.election("ledger").campaign(Candidacy.plain(), nobody);
    other.election("queue").campaign(Candidacy.plain(), nobody);
    aMinute();
    assertEquals(List.of("audit", "ledger", "queue"), listed());
    assertEquals(2, store.writes.get(ElectionList.KEY));
  }

  @Test
  void aDeletedOrDamagedListIsWrittenAgain() {
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    aMinute();
    assertEquals(List.of("ledger"), listed());
    store.delete(ElectionList.KEY);
    loop.pass(Duration.ofHours(1));
    assertEquals(List.of("ledger"), listed());
    store.put(ElectionList.KEY, "election");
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
  void aNodeWithMoreElectionsThanFitListsTheFirstOnesAndSaysSo() {
    List<String> names = IntStream.range(1_000, 1_500).mapToObj(i -> "e" + i).toList();
    names.forEach(name -> node.election(name).campaign(Candidacy.plain(), nobody));

    LogCapture lines = LogCapture.of(Level.ALL, ElectionList.class);
    try (lines) {
      aMinute();
    }
    assertEquals(names.subList(0, ElectionList.MAX_NAMES), listed());
    assertThat(lines.messagesAllAt(Level.WARNING).get(0)).contains("is full with 450 names");
  }

  @Test
  void aFullListKeepsItsNames() {
    TreeSet<String> names = new TreeSet<>();
    IntStream.range(0, ElectionList.MAX_NAMES).forEach(i -> names.add("x".repeat(117) + (100 + i)));
    StringBuilder text = new StringBuilder("primacy/1\n");
    names.forEach(name -> text.append("election name=").append(name).append('\n'));
    store.put(ElectionList.KEY, text.toString());
    node.election("ledger").campaign(Candidacy.plain(), nobody);
    aMinute();
    assertEquals(List.copyOf(names), listed());
    assertThat(node.election("ledger").leadership()).isPresent();
  }
}

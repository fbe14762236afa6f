package io.primacy.election;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If all contenders want the same free keys, one of them wins, however short their waits are. */
class LockRaceTest {

  private final VirtualTime time = VirtualTime.seeded(Seeds.shifted(1));
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Random random = new Random(Seeds.shifted(1));
  private final List<Locks> nodes = IntStream.range(0, 4).mapToObj(this::node).toList();

  private Locks node(int number) {
    Locks locks = store.elections("n" + number).locks("accounts");
    store.delay("n" + number, ofMillis(2));
    return locks;
  }

  @ParameterizedTest
  @CsvSource({"2, 0, 0", "5, 0, 0", "2, 1, 1", "3, 8, 0", "3, 0, 3000"})
  void eachRaceHasOneWinner(int keyCount, int waitMillis, int otherWaitMillis) {
    for (int race = 0; race < 60; race++) {
      Set<String> keys =
          random.ints(keyCount).mapToObj(Integer::toString).collect(Collectors.toSet());
      List<CompletableFuture<Optional<HeldLock>>> requests = new ArrayList<>();
      for (Locks node : nodes) {
        Duration wait = ofMillis(random.nextBoolean() ? waitMillis : otherWaitMillis);
        requests.add(node.tryLockAsync(keys, "transfer", wait).toCompletableFuture());
      }
      time.runUntil(() -> requests.stream().allMatch(CompletableFuture::isDone), ofSeconds(30));

      List<HeldLock> winners = requests.stream().flatMap(one -> one.join().stream()).toList();
      assertThat(winners).as("the winners of race %d", race).hasSize(1);
      winners.get(0).close();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 6})
  void nobodyIsRefusedBecauseOfARequestThatGivesUp(int waitMillis) {
    // Their withdrawals are then still under way when the former holder asks again.
    List.of("n1", "n2", "n3").forEach(node -> store.delay(node, ofMillis(20)));
    for (int offset = 0; offset < 200; offset += 5) {
      Set<String> key = Set.of("account-" + offset);
      var first = nodes.get(0).tryLockAsync(key, "first", ofSeconds(5)).toCompletableFuture();
      time.runUntil(first::isDone, ofSeconds(10));
      List<CompletableFuture<Optional<HeldLock>>> requests = new ArrayList<>();
      for (Locks node : nodes.subList(1, nodes.size())) {
        requests.add(node.tryLockAsync(key, "early", ofMillis(waitMillis)).toCompletableFuture());
      }
      time.advance(ofMillis(offset));
      requests.add(
          first
              .join()
              .orElseThrow()
              .release()
              .thenCompose(free -> nodes.get(0).tryLockAsync(key, "late", Duration.ZERO))
              .toCompletableFuture());
      time.runUntil(() -> requests.stream().allMatch(CompletableFuture::isDone), ofSeconds(30));

      assertThat(requests.stream().flatMap(one -> one.join().stream()))
          .as("the winners after a release at %d ms", offset)
          .hasSize(1);
    }
  }
}

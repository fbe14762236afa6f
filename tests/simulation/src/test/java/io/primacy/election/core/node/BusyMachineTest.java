package io.primacy.election.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.core.store.HandStore;
import io.primacy.election.core.store.TestProvider;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The elections of a node start on a machine that needs longer for that than the lease. */
class BusyMachineTest {

  private static final int ELECTIONS = 1_000;

  private final BusyLoop loop = new BusyLoop();
  private final HandStore store = new HandStore();
  private final SlowCalls calls = new SlowCalls(store, loop);
  private final Node node = open("n1", calls);
  private final List<Leadership> granted = new ArrayList<>();
  private final List<EndReason> revoked = new ArrayList<>();

  private Node open(String name, ElectionBackend backend) {
    return Node.open(
        ElectionsConfig.builder()
            .node(name)
            .timing(Timing.ofLease(Duration.ofSeconds(4)))
            .provider(new TestProvider(backend))
            .build(),
        loop);
  }

  private void campaign(String election) {
    node.election(election)
        .campaign(
            Candidacy.plain(),
            new Contender() {
              @Override
              public void granted(Leadership leadership) {
                granted.add(leadership);
              }

              @Override
              public void revoked(Leadership leadership, EndReason reason) {
                revoked.add(reason);
              }
            });
  }

  private void campaignInAll() {
    for (int i = 0; i < ELECTIONS; i++) {
      campaign("e" + i);
    }
    loop.pass(Duration.ofMinutes(1));
  }

  @Test
  void aLeaderLosesNothingWhileMoreElectionsStart() {
    campaign("first");
    loop.pass(Duration.ofSeconds(1));
    assertEquals(1, granted.size());

    campaignInAll();

    assertEquals(List.of(), revoked);
    assertEquals(1 + ELECTIONS, granted.stream().filter(Leadership::isHeld).count());
  }

  @Test
  void aNodeLosesNothingWhileItStarts() {
    campaignInAll();

    assertEquals(List.of(), revoked);
    assertEquals(ELECTIONS, granted.stream().filter(Leadership::isHeld).count());
  }

  @Test
  void aLeaderLosesNothingWhileItTakesOverTheElectionsOfAnother() {
    SlowCalls ofOther = new SlowCalls(store, loop);
    Node other = open("n2", ofOther);
    for (int i = 0; i < ELECTIONS; i++) {
      other.election("e" + i).campaign(Candidacy.plain());
    }
    loop.pass(Duration.ofMinutes(1));
    campaign("first");
    campaignInAll();
    assertEquals(1, granted.size());

    calls.each = Duration.ofMillis(10);
    ofOther.cutOff = true;
    loop.pass(Duration.ofMinutes(1));

    assertEquals(List.of(), revoked);
    assertEquals(1 + ELECTIONS, granted.stream().filter(Leadership::isHeld).count());
  }

  /** Each call occupies the loop for a while. */
  private static final class SlowCalls implements ElectionBackend {

    private final HandStore store;
    private final BusyLoop loop;
    private Duration each = Duration.ofMillis(5);
    private boolean cutOff;

    SlowCalls(HandStore store, BusyLoop loop) {
      this.store = store;
      this.loop = loop;
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      return call(() -> store.read(key));
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      return call(() -> store.write(key, expected, value));
    }

    private <T> CompletionStage<T> call(Supplier<CompletionStage<T>> request) {
      if (cutOff) {
        return new CompletableFuture<>();
      }
      loop.work(each);
      return request.get();
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      return store.watch(key, hint);
    }

    @Override
    public void close() {}
  }
}

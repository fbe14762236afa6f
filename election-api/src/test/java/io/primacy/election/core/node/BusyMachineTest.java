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
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The elections of a node start on a machine that needs longer for that than the lease. */
class BusyMachineTest {

  private static final int ELECTIONS = 1_000;

  private final VirtualTime loop = new VirtualTime();
  private final Node node =
      Node.open(
          ElectionsConfig.builder()
              .node("n1")
              .timing(Timing.ofLease(Duration.ofSeconds(4)))
              .provider(new TestProvider(new SlowCalls(new HandStore(), loop)))
              .build(),
          loop);
  private final List<Leadership> granted = new ArrayList<>();
  private final List<EndReason> revoked = new ArrayList<>();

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

  /** Each call occupies the loop for a while. */
  private record SlowCalls(HandStore store, VirtualTime loop) implements ElectionBackend {

    private static final Duration EACH = Duration.ofMillis(5);

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      loop.work(EACH);
      return store.read(key);
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      loop.work(EACH);
      return store.write(key, expected, value);
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      return store.watch(key, hint);
    }

    @Override
    public void close() {}
  }
}

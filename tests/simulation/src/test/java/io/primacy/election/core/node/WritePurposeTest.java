package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.WritePurpose;
import io.primacy.election.tck.sim.ManualStore;
import io.primacy.election.tck.sim.TestProvider;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The store learns why a node writes, whatever the node's name is and wherever its records are. */
class WritePurposeTest extends ManualNodeFixture {

  private final Set<String> writes = new LinkedHashSet<>();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachWriteOfAnAutomaticallyNamedNodeHasItsPurpose(boolean isMoving) {
    store.put(new RecordKey("sessions", "pay"), "shows that the store is in use");
    ElectionsConfig.Builder config =
        ElectionsConfig.builder().application("pay").lease(Duration.ofSeconds(4));
    if (isMoving) {
      config.moveFrom(recording(store)).provider(recording(new ManualStore()));
    } else {
      config.provider(recording(store));
    }
    Node pod = Node.open(config.build(), loop.environment(threadsThatStay));

    pod.election("ledger").campaign(Candidacy.plain());
    pass(3_000);
    pod.closeAsync();
    pass(1_000);

    assertThat(writes)
        .filteredOn(write -> !write.startsWith("OTHER moves/"))
        .containsExactly(
            "OPEN_SESSION sessions/pay-1",
            "OTHER elections/ledger",
            "OTHER lists/elections",
            "RENEW_SESSION sessions/pay-1",
            "CLOSE_SESSION sessions/pay-1");
  }

  private TestProvider recording(ElectionBackend backend) {
    return new TestProvider(
        new ElectionBackend() {
          @Override
          public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
            return backend.read(key);
          }

          @Override
          public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
            writes.add("no purpose " + key);
            return backend.write(key, expected, value);
          }

          @Override
          public CompletionStage<WriteOutcome> write(
              RecordKey key, long expected, byte[] value, WritePurpose purpose) {
            writes.add(purpose + " " + key);
            return backend.write(key, expected, value);
          }

          @Override
          public Registration watch(RecordKey key, Hint hint) {
            return backend.watch(key, hint);
          }

          @Override
          public void close() {}
        });
  }
}

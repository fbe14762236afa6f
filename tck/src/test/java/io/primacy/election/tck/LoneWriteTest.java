package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.sim.VirtualTime;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server may confirm writes while its peers are suspended, but the store must not lose them. */
@Tag("slow")
class LoneWriteTest {

  private static final int PRIMARY = 1;
  private static final int BUFFER_BYTES = 10 << 20;
  private static final String PASSED = " 1 passed, 0 failed";
  private static final String LOST = "The store lost a write that one server had confirmed";

  private final VirtualTime time = VirtualTime.seeded(1);
  private final Set<Integer> frozen = new HashSet<>();
  private final Set<Integer> confirmedAlone = new HashSet<>();
  private final Map<RecordKey, StoredRecord> buffered = new HashMap<>();
  private final Map<RecordKey, StoredRecord> afterFailover = new HashMap<>();
  private int servers = 3;
  private int named = PRIMARY;
  private boolean isAsynchronous;
  private BooleanSupplier isAvailable = () -> true;
  private int unsentBytes;

  @TempDir Path reports;

  @ParameterizedTest
  @CsvSource({"3, 1", "3, -1", "3, 0", "5, 1"})
  void asynchronousReplicationIsRefusedWhicheverLeaderIsNamed(int count, int leader) {
    servers = count;
    named = leader;
    isAsynchronous = true;

    assertResult("CALL-8", LOST);
  }

  @Test
  void aPrimaryThatOnceResignsBeforeTheBuffersAreFullIsRefused() {
    isAsynchronous = true;
    isAvailable = () -> !isAlone(PRIMARY) || unsentBytes == 0 || !afterFailover.isEmpty();

    assertResult("CALL-8", LOST);
  }

  @Test
  void aLossThatShowsOnlyWhenThePrimaryReturnsIsRefused() {
    isAsynchronous = true;
    isAvailable = () -> !frozen.contains(PRIMARY);

    assertResult("CALL-8", LOST);
  }

  @Test
  void statelessFrontEndsPass() {
    assertResult("CALL-8", PASSED);

    assertThat(confirmedAlone).containsExactly(0, 1, 2);
  }

  @Test
  void serversThatWaitForTheOnlyOneWithTheWritePass() {
    isAvailable = () -> !frozen.contains(PRIMARY);

    assertResult("CALL-8", PASSED);

    assertThat(confirmedAlone).containsExactly(PRIMARY);
  }

  @Test
  void serversThatNeedAMajorityPass() {
    isAvailable = () -> frozen.size() < 2;

    assertResult("CALL-8", PASSED);
  }

  @Test
  void aPairWhosePrimaryGoesOnAlonePasses() {
    servers = 2;
    isAvailable = () -> !frozen.contains(PRIMARY);

    assertResult("READ-6,CALL-8", " 2 passed, 0 failed");

    assertThat(confirmedAlone).containsExactly(PRIMARY);
  }

  private void assertResult(String rules, String expected) {
    KitRuns.run(
        new StoreMutantHarness(time, (right, context, harness) -> new Replicated(right, context)) {
          @Override
          public List<ServerFaults> faultsOfEachServer() {
            return IntStream.range(0, servers).<ServerFaults>mapToObj(Server::new).toList();
          }
        },
        rules,
        reports);
    assertThat(reports.resolve("simulated.md")).content().contains(expected);
  }

  private boolean isAlone(int server) {
    return frozen.size() == servers - 1 && !frozen.contains(server);
  }

  /** If it is asynchronous, a failover keeps only the writes that fitted into the buffers. */
  private final class Replicated extends MutantBackend {

    Replicated(ElectionBackend right, BackendContext context) {
      super(right, context);
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      if (frozen.size() == servers || !isAvailable.getAsBoolean()) {
        return right
            .read(key) // Takes time, like a real refusal.
            .handle((found, error) -> new WriteOutcome.Unknown(new BackendException("No quorum.")));
      }
      if (afterFailover.containsKey(key)) {
        return CompletableFuture.completedStage(
            new WriteOutcome.Conflict(Optional.of(afterFailover.get(key))));
      }
      return writeAndTell(key, expected, value, outcome -> replicate(key, value, outcome));
    }

    private WriteOutcome replicate(RecordKey key, byte[] value, WriteOutcome outcome) {
      if (outcome instanceof WriteOutcome.Committed committed) {
        IntStream.range(0, servers).filter(i -> isAlone(i)).forEach(confirmedAlone::add);
        if (isAsynchronous && isAlone(PRIMARY)) {
          unsentBytes += value.length;
          if (unsentBytes <= BUFFER_BYTES) {
            buffered.put(key, new StoredRecord(committed.version(), value));
          }
        }
      }
      return outcome;
    }
  }

  private final class Server implements ServerFaults {

    private final int index;

    Server(int index) {
      this.index = index;
    }

    @Override
    public Outage freeze() {
      if (isAlone(index)) {
        afterFailover.putAll(buffered);
      }
      frozen.add(index);
      return () -> {
        frozen.remove(index);
        buffered.clear();
        unsentBytes = 0;
      };
    }

    @Override
    public Outage refuse(String node) {
      return () -> {};
    }

    @Override
    public long connectionAttempts(String node) {
      return time.time().wallMillis();
    }

    @Override
    public boolean isLeader() {
      return index == named;
    }
  }
}

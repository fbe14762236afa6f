package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.internal.timing.LoadMeter;
import io.primacy.election.tck.internal.timing.MachineLoad;
import io.primacy.election.tck.sim.VirtualTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * On a machine that is too slow, the kit never blames a correct store, but still detects a faulty
 * one.
 */
@Tag("service")
class SlowMachineTest {

  @TempDir Path reports;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void noRuleAccusesACorrectStore(long seed) {
    SlowKit.seed = seed;
    Random random = new Random(seed);
    SlowKit.wrong = (right, context, harness) -> new Late(right, context, random);

    List<String> accusations =
        failures("*").stream()
            .filter(message -> !message.contains("failed: The machine is too slow"))
            .toList();

    assertEquals(List.of(), accusations);
  }

  private List<String> failures(String rules) {
    return KitRuns.failures(SlowKit.class, rules, reports);
  }

  @ParameterizedTest
  @ValueSource(strings = {"HINT-1", "HINT-2", "HINT-3", "HINT-4", "HINT-5", "HINT-12"})
  void aLostHintIsNotExcused(String rule) {
    SlowKit.wrong =
        (right, context, harness) ->
            new MutantBackend(right, context) {
              @Override
              public Registration watch(RecordKey key, Hint hint) {
                return () -> {};
              }
            };

    List<String> messages = failures(rule);

    assertEquals(1, messages.size());
    String message = messages.get(0);
    assertThat(message).contains(rule + " failed: Expected within ");
    assertThat(message).contains("The event was not late: it is lost.");
    assertThat(message).contains("Check: ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"LOCK-1", "LOCK-2", "LOCK-6"})
  void twoHoldersOfALockAreNotExcused(String rule) {
    SlowKit.wrong = // Each node has the store to itself.
        (right, context, harness) ->
            new MutantBackend(right, context) {
              private RecordKey own(RecordKey key) {
                return new RecordKey(key.kind() + "-" + context.node(), key.name());
              }

              @Override
              public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
                return right.read(own(key));
              }

              @Override
              public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] v) {
                return right.write(own(key), expected, v);
              }
            };

    assertThat(failures(rule))
        .singleElement()
        .asString()
        .contains("beside another holder")
        .doesNotContain("too slow");
  }

  @Test
  void aContradictionInRandomCallsIsNotExcused() {
    SlowKit.wrong = WriteMutants::readingBack;

    assertThat(failures("WRITE-11"))
        .singleElement()
        .asString()
        .contains("WRITE-11 failed: One version has two values.")
        .doesNotContain("too slow");
  }

  @Test
  void aDeadStoreIsNotSaidToHaveAnswered() {
    SlowKit.wrong = KeyAndCallMutants::withOneCopy;

    assertThat(failures("HEAL-6"))
        .singleElement()
        .asString()
        .containsPattern("The store answered \\d+ of")
        .doesNotContainPattern("The store answered (\\d+) of \\1 calls")
        .doesNotContain("answered a read at once");
  }

  /** The kit on a slow machine. Not a test of its own. */
  static final class SlowKit extends ElectionTck {
    static StoreMutantHarness.Wrong wrong = (right, context, harness) -> right;
    static long seed;

    @Override
    protected BackendHarness harness() {
      return new StoreMutantHarness(VirtualTime.seeded(seed), wrong);
    }

    /* Becomes slow only when a rule has begun, so that the rule does not adapt. */
    @Override
    LoadMeter startMeter(Environment environment) {
      return (last, part) -> last.equals(part) ? MachineLoad.NONE : new MachineLoad(10, 0, 1);
    }
  }

  /** Some requests or responses are so late that the call times out. */
  private static final class Late extends MutantBackend {

    private static final int ONE_OF = 30;

    private final Random random;
    private final EventLoop loop;
    private final List<CompletableFuture<Void>> open = new ArrayList<>();
    private boolean isClosed;

    Late(ElectionBackend right, BackendContext context, Random random) {
      super(right, context);
      this.random = random;
      this.loop = context.environment().newLoop("late");
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      return isLate()
          ? timeout().thenCompose(late -> CompletableFuture.failedStage(late()))
          : right.read(key);
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      if (!isLate()) {
        return right.write(key, expected, value);
      }
      if (random.nextBoolean()) { // Only the response is late.
        right.write(key, expected, value);
      }
      return timeout().thenApply(late -> new WriteOutcome.Unknown(late()));
    }

    private boolean isLate() {
      return !isClosed && random.nextInt(ONE_OF) == 0;
    }

    private static BackendException late() {
      return new BackendException("timed out");
    }

    private CompletionStage<Void> timeout() {
      CompletableFuture<Void> timeout = new CompletableFuture<>();
      open.add(timeout);
      loop.schedule(context.callTimeout(), () -> timeout.complete(null));
      return timeout;
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      AtomicBoolean isOpen = new AtomicBoolean(true);
      Registration registration =
          right.watch(
              key,
              version -> {
                if (isLate()) {
                  loop.schedule(context.callTimeout(), () -> tell(isOpen, hint, version));
                } else {
                  tell(isOpen, hint, version);
                }
              });
      return () -> {
        isOpen.set(false);
        registration.close();
      };
    }

    private static void tell(AtomicBoolean isOpen, Hint hint, long version) {
      if (isOpen.get()) {
        hint.mayHaveChanged(version);
      }
    }

    @Override
    public void close() {
      isClosed = true;
      loop.close();
      open.forEach(timeout -> timeout.complete(null));
      super.close();
    }
  }
}

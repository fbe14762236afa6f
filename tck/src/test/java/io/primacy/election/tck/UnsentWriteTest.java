package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A fault can hit a client that is still connecting, or that is waiting for the response to a
 * request of its own. A correct client then never sends the write that the rule waits for.
 */
class UnsentWriteTest {

  @TempDir Path reports;

  @ParameterizedTest
  @CsvSource({"FAULT-2, LOSE_ANSWERS", "VERSION-1, HOLD_REQUESTS"})
  void aRuleIsRepeatedIfItsFaultHitsAClientThatIsStillConnecting(String rule, Fault fault)
      throws IOException {
    assertEquals(List.of(), failures(rule, fault, 1));

    String json = Files.readString(reports.resolve("simulated.json"));
    assertThat(json)
        .contains("\"repetitions\": [ \"the fault hit the client before it had sent its write\" ]");
  }

  @ParameterizedTest
  @CsvSource({"FAULT-2, LOSE_ANSWERS", "VERSION-1, HOLD_REQUESTS"})
  void aClientThatNeverSendsItsWriteFailsTheRule(String rule, Fault fault) {
    String failures = String.join("\n", failures(rule, fault, Integer.MAX_VALUE));

    assertThat(failures).contains(rule + " failed: The write never reached the store");
    assertThat(failures).doesNotContain("too slow");
  }

  private List<String> failures(String rule, Fault fault, int times) {
    Kit.fault = fault;
    Kit.times = times;
    return KitRuns.failures(Kit.class, rule, reports);
  }

  /** Not a test of its own. VERSION-1 injects its fault only for a hybrid clock. */
  static final class Kit extends ElectionTck {
    static Fault fault = Fault.LOSE_ANSWERS;
    static int times;

    @Override
    protected BackendHarness harness() {
      StoreMutantHarness.Wrong connecting =
          (right, context, harness) ->
              new Connecting(
                  right, context, () -> harness.suffers(context.node(), fault) && times-- > 0);
      return new StoreMutantHarness(VirtualTime.seeded(1), connecting) {
        @Override
        public boolean hasHybridClock() {
          return true;
        }
      };
    }
  }

  /** Keeps writes while it is connecting, and drops them when they time out, as it must. */
  private static final class Connecting extends MutantBackend {

    private final BooleanSupplier isConnecting;
    private final EventLoop loop;

    Connecting(ElectionBackend right, BackendContext context, BooleanSupplier isConnecting) {
      super(right, context);
      this.isConnecting = isConnecting;
      this.loop = context.environment().newLoop("connecting");
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expected, byte[] value) {
      if (!isConnecting.getAsBoolean()) {
        return right.write(key, expected, value);
      }
      CompletableFuture<WriteOutcome> outcome = new CompletableFuture<>();
      WriteOutcome unknown = new WriteOutcome.Unknown(new BackendException("no connection yet"));
      loop.schedule(context.callTimeout(), () -> outcome.complete(unknown));
      return outcome;
    }

    @Override
    public void close() {
      loop.close();
      super.close();
    }
  }
}

package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.internal.timing.LoadMeter;
import io.primacy.election.tck.internal.timing.MachineLoad;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.testkit.engine.Events;

/** On a machine so busy that all limits are five times as long, no slow store is certified. */
class StretchedLimitTest {

  @TempDir Path reports;

  @Test
  void aRuleThatDoesNotNeedTheStretchedLimitPasses() throws IOException {
    run("CALL-9", SimulatedHarness::new);

    assertReport("json", "\"passed\": 1,", "\"leaseFactor\": 5.0,\n    \"limitFactor\": 5.0");
  }

  /* These rules wait for two or three leases, which are now longer than the usual limit. */
  @ParameterizedTest
  @ValueSource(strings = {"LEAD-6", "ORDER-6"})
  void theTimeThatTheKitAddsToTheLeaseIsNotHeldAgainstTheStore(String rule) throws IOException {
    run(
        rule,
        time ->
            new SimulatedHarness(time) {
              @Override
              public Duration eventually() {
                return lease().multipliedBy(6);
              }
            });

    assertReport("json", "\"passed\": 1,", "\"inconclusive\": 0,");
  }

  /* The failover limit of the harness is about 1.2 s. */
  @Test
  @Tag("slow")
  void aRuleThatNeedsTheStretchedLimitWithholdsTheCertificateWithoutFailing() throws IOException {
    Events rules = run("*", time -> withLateReconnection(time, Duration.ofSeconds(4)));

    assertEquals(List.of(0L, 1L), List.of(rules.failed().count(), rules.aborted().count()));
    assertReport(
        "json",
        "\"status\": \"INCONCLUSIVE\"",
        "\"passed\": " + (TckRun.rules().size() - 3) + ",", // Two rules need HOLD_REQUESTS.
        "\"inconclusive\": 1,",
        "\"CUT_OFF_FOR_LONG\": \"claimed\"",
        "CALL-9 is inconclusive, so this run certifies nothing: Expected within ");
    assertReport("md", "INCONCLUSIVE (certifies nothing): ", " 0 failed, 1 inconclusive, ");
    assertReport("html", "<td class=\"verdict inconclusive\">INCONCLUSIVE</td>");
  }

  @Test
  void aRuleThatMissesEvenTheStretchedLimitFails() {
    Events rules = run("CALL-9", time -> withLateReconnection(time, Duration.ofSeconds(30)));

    assertEquals(1, rules.failed().count());
  }

  @ParameterizedTest
  @CsvSource({"1, PASSED", "4, FAILED"})
  void longPausesBetweenAttemptsToConnectFailHoweverTheOutageEnds(int seconds, String verdict)
      throws IOException {
    run(
        "CALL-9",
        time ->
            new SimulatedHarness(time) {
              private final long start = time.time().nanoTime();

              @Override
              boolean triesToConnect() {
                long now = Duration.ofNanos(time.time().nanoTime() - start).toSeconds();
                return now < 40 || now >= 40 + seconds;
              }
            });

    assertReport("md", "after a long outage | " + verdict + " |");
  }

  @ParameterizedTest
  @ValueSource(strings = {"HINT-3", "HINT-5", "HINT-10"})
  void hintsAfterTheUsualLimitAreInconclusive(String rule) throws IOException {
    Events rules =
        run(rule, time -> new StoreMutantHarness(time, (b, c, h) -> new LateHints(b, c)));

    assertEquals(1, rules.aborted().count());
    assertReport("md", "Repeated because the attempt was inconclusive.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"CALL-1", "CALL-2"})
  void aFixedTimeoutIsNotHiddenByAStretchedCallTimeout(String rule) {
    Events rules = run(rule, time -> new StoreMutantHarness(time, FixedTimeout::new));

    assertEquals(1, rules.failed().count());
  }

  @Test
  void aClientThatNeverReachesTheLaggingServerProvesNothing() throws IOException {
    run(
        "READ-6",
        time ->
            new SimulatedHarness(time) {
              @Override
              boolean triesToConnect() {
                return false;
              }
            });

    assertReport("md", "| INCONCLUSIVE |", "did not connect to the server that lags");
  }

  /* Like a harness for an earlier kit that declares every fault. */
  @Test
  void aHarnessWithoutTheFaultsOfEachServerStillRuns() throws IOException {
    Events rules =
        run(
            "READ-6,CALL-9",
            time ->
                new SimulatedHarness(time) {
                  @Override
                  public List<ServerFaults> faultsOfEachServer() {
                    return List.of();
                  }
                });

    assertEquals(List.of(1L, 0L), List.of(rules.succeeded().count(), rules.failed().count()));
    assertReport("md", "| NOT_CLAIMED | 0 | the harness cannot inject FAULTS_OF_EACH_SERVER |");
  }

  private static BackendHarness withLateReconnection(VirtualTime time, Duration delay) {
    return new SimulatedHarness(time) {
      /* The simulated store holds requests for less than a stretched call timeout. */
      @Override
      public Set<Fault> faults() {
        return EnumSet.complementOf(EnumSet.of(Fault.HOLD_REQUESTS));
      }

      @Override
      public Outage cutOff(String node) {
        return late(node, super.cutOff(node));
      }

      @Override
      public Outage disturb(String node, Fault fault) {
        return late(node, super.disturb(node, fault));
      }

      private Outage late(String node, Outage outage) {
        if (!node.equals("d")) {
          return outage;
        }
        EventLoop loop = time.newLoop("late");
        return () ->
            loop.schedule(
                delay,
                () -> {
                  try {
                    outage.end();
                  } catch (Exception e) {
                    throw new AssertionError(e);
                  }
                  loop.close();
                });
      }
    };
  }

  /** Sends hints after twice the usual limit. */
  private static final class LateHints extends MutantBackend {

    private final EventLoop loop;

    LateHints(ElectionBackend right, BackendContext context) {
      super(right, context);
      this.loop = context.environment().newLoop("late");
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      return right.watch(
          key,
          version -> loop.schedule(Duration.ofSeconds(20), () -> hint.mayHaveChanged(version)));
    }

    @Override
    public void close() {
      super.close();
      loop.close();
    }
  }

  /** Gives up reads after four leases of the harness, whatever the call timeout is. */
  private static final class FixedTimeout extends MutantBackend {

    private final EventLoop loop;
    private final StoreMutantHarness harness;

    FixedTimeout(ElectionBackend right, BackendContext context, StoreMutantHarness harness) {
      super(right, context);
      this.loop = context.environment().newLoop("timeout");
      this.harness = harness;
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      if (!harness.isAway(context.node())) {
        return right.read(key);
      }
      CompletableFuture<Optional<StoredRecord>> read = new CompletableFuture<>();
      loop.schedule(
          harness.lease().multipliedBy(4),
          () -> read.completeExceptionally(new BackendException("timed out")));
      return read;
    }

    @Override
    public void close() {
      super.close();
      loop.close();
    }
  }

  private void assertReport(String format, String... expected) throws IOException {
    String report = Files.readString(reports.resolve("simulated." + format));
    for (String part : expected) {
      assertThat(report).contains(part);
    }
  }

  private Events run(String rules, Function<VirtualTime, BackendHarness> harness) {
    BusyKit.harness = harness;
    return KitRuns.run(BusyKit.class, rules, reports).testEvents();
  }

  /** The kit on a busy machine. Not a test of its own. */
  static final class BusyKit extends ElectionTck {
    static Function<VirtualTime, BackendHarness> harness = SimulatedHarness::new;

    @Override
    protected BackendHarness harness() {
      return harness.apply(VirtualTime.seeded(1));
    }

    @Override
    LoadMeter startMeter(Environment environment) {
      return (last, part) -> new MachineLoad(2, 10, 1);
    }
  }
}

package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.LaggingServer;
import io.primacy.election.tck.internal.cluster.StoreServers;
import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.timing.MachineLoad;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.testkit.engine.EngineExecutionResults;

/** A report claims no more than the run has shown. */
@Tag("slow")
class CertificateTest {

  private final VirtualTime time = VirtualTime.seeded(1);

  @TempDir Path reports;

  @ParameterizedTest
  @CsvSource({
    "VERSION-3, INCONCLUSIVE",
    "CALL-1, INCONCLUSIVE",
    "CALL-9, INCONCLUSIVE",
    "FAULT-2, INCONCLUSIVE",
    "FAULT-3, INCONCLUSIVE",
    "MEND-4, INCONCLUSIVE",
    "FAULT-12, NOT_CLAIMED",
    "CALL-3, FAILED"
  })
  void aRuleWhoseFaultHasNoEffectDoesNotPass(String rule, String verdict) {
    KitRuns.run(
        new SimulatedHarness(time) {
          @Override
          public Outage stopService() {
            return () -> {};
          }

          @Override
          public Outage cutOff(String node) {
            return () -> {};
          }

          @Override
          public Outage disturb(String node, Fault fault) {
            return () -> {};
          }
        },
        rule,
        reports);

    assertReport("md", " 0 passed", "| " + verdict + " |");
  }

  @Test
  void serversThatAnswerWhileAllAreFrozenHaveNotLagged() {
    KitRuns.run(new ElusiveLeader(3, /* leader= */ -1, /* named= */ -1), "READ-6", reports);

    assertReport("md", " 0 passed", "Replication is untested.", "| INCONCLUSIVE |");
  }

  @Test
  void aPairDoesNotEscapeTheRuleBecauseOneFreezeHasFailed() {
    ElusiveLeader pair = new ElusiveLeader(2, 0, 0);
    pair.failingFreezes = 1;

    KitRuns.run(pair, "READ-6", reports);

    assertReport("md", " 1 passed, 0 failed, 0 not claimed");
  }

  /* Whenever its leader is frozen, this store moves the role to a server that has had its turn. */
  @ParameterizedTest
  @CsvSource({"3, 2, -1", "5, 3, -1", "3, 2, 1"})
  void theActualLeaderIsMadeToLagFirstAndThenEachOtherServer(int servers, int leader, int named) {
    ElusiveLeader harness = new ElusiveLeader(servers, leader, named);

    KitRuns.run(harness, "READ-6", reports);

    assertReport("md", " 1 passed");
    assertThat(harness.lagged).startsWith(leader).hasSize(servers).doesNotHaveDuplicates();
  }

  @Test
  void aLeaderThatTheHarnessNamesIsTheOnlyServerThatLags() {
    ElusiveLeader harness = new ElusiveLeader(3, 1, 1);

    KitRuns.run(harness, "READ-6", reports);

    assertThat(harness.lagged).containsExactly(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"md", "html"})
  void theReportStatesTheVerdictTheSetupAndWhatIsUntested(String format) {
    KitRuns.run(KitTest.WithoutPromises.class, "WRITE-1", reports);

    assertReport(
        format,
        "Replication is untested.",
        "NOT CERTIFIED",
        "Primacy",
        "servers: ",
        "lease: ",
        "0.5 s",
        "Not claimed",
        "survive a restart of the store",
        "own warnings",
        "unsynced data",
        "partitions between the servers",
        "Eviction",
        "Late expiry",
        "drip");
    assertThat(reports.resolve("simulated." + format))
        .content()
        .containsPattern("compatibility kit: (<b>)?\\d+\\.\\d+");
  }

  @Test
  void theStoresWarningsAreInEveryReport() {
    runWithWarnings(CompletableFuture.completedStage(List.of("Set <sync> to always.")));

    assertReport("json", "\"warnings\": [ \"Set <sync> to always.\" ]");
    assertReport("md", "* Set &lt;sync> to always.");
    assertReport("html", "<li>Set &lt;sync&gt; to always.</li>");
  }

  @Test
  void warningsThatCannotBeReadDoNotCountAsNone() {
    runWithWarnings(CompletableFuture.failedStage(new BackendException("CONFIG is disabled")));

    assertReport("md", "warnings are unknown", "CONFIG is disabled");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnusableStoreEndsTheRunWithItsError(boolean canRead) {
    BackendException error = new BackendException("Wrong password.");
    StoreMutantHarness.Wrong refusing =
        (backend, context, harness) ->
            new MutantBackend(backend, context) {
              @Override
              public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
                return canRead ? right.read(key) : CompletableFuture.failedStage(error);
              }

              @Override
              public CompletionStage<WriteOutcome> write(
                  RecordKey key, long version, byte[] value) {
                return CompletableFuture.completedStage(new WriteOutcome.Unknown(error));
              }
            };
    long start = time.time().nanoTime();

    EngineExecutionResults results =
        KitRuns.run(new StoreMutantHarness(time, refusing), "*", reports);

    assertThat(Duration.ofNanos(time.time().nanoTime() - start)).isLessThan(Duration.ofMinutes(1));
    assertThat(results.testEvents().started().list()).isEmpty();
    assertThat(results.containerEvents().failed().list())
        .singleElement()
        .asString()
        .contains("Wrong password.");
  }

  @ParameterizedTest
  @CsvSource({"WRITE-1, untested", "READ-6, partly untested", "'READ-6,CALL-8', tested"})
  void replicationIsTestedOnlyByRulesThatRan(String rules, String expected) {
    KitRuns.run(new ElusiveLeader(3, 1, 1), rules, reports);

    assertReport("json", "\"replication\": \"" + expected + "\"");
  }

  @Test
  void aPartialReportDoesNotClaimAFaultThatTheHarnessLacks() {
    KitRuns.run(
        new SimulatedHarness(time) {
          @Override
          public Set<Fault> faults() {
            return EnumSet.complementOf(EnumSet.of(Fault.COMPACT_LOG));
          }
        },
        "WRITE-1",
        reports);

    assertReport(
        "md", "Not claimed", "log compaction", "| compact log | untested |", "| drip | claimed |");
  }

  @Test
  void faultsThatTheKitCannotProveAreDisclosed() {
    KitRuns.run(
        new SimulatedHarness(time) {
          @Override
          public Set<Fault> faults() {
            return Set.of(Fault.values());
          }
        },
        "WRITE-1",
        reports);

    assertReport(
        "md",
        "Taken on trust",
        "stopService() kills",
        "stopOneServer()",
        "freezeOneServer()",
        "powerOffOneServer()",
        "compactLog()",
        "resets",
        "silences",
        "small pieces",
        "## Details");
  }

  @Test
  void aStoreThatNeedNotRespondIsNotAwaitedBeyondTheLimit() throws Exception {
    StoreServers servers = new StoreServers(new ElusiveLeader(2, 0, 0), Optional.empty(), false);
    TckCluster cluster = new TckCluster(servers, (last, part) -> MachineLoad.NONE, "pair", 0, null);
    Client a = cluster.client("a");
    LaggingServer server = new LaggingServer(cluster, List.of("a"), 0, 0);
    assertThat(server.commitsWithin(cluster.lease(), a)).isTrue();
    cluster.cutOff("a");
    long start = cluster.nanoTime();

    assertThat(server.commitsWithin(a.callTimeout().dividedBy(2), a)).isFalse();

    assertThat(Duration.ofNanos(cluster.nanoTime() - start)).isLessThan(a.callTimeout());
    assertThat(cluster.finish(null).problems()).isEmpty();
  }

  private void runWithWarnings(CompletionStage<List<String>> warnings) {
    StoreMutantHarness.Wrong warning =
        (backend, context, harness) ->
            new MutantBackend(backend, context) {
              @Override
              public CompletionStage<List<String>> warnings(String node) {
                return warnings;
              }
            };
    KitRuns.run(new StoreMutantHarness(time, warning), "WRITE-1", reports);
  }

  private void assertReport(String format, String... parts) {
    assertThat(reports.resolve("simulated." + format)).content().containsSubsequence(parts);
  }

  private final class ElusiveLeader extends SimulatedHarness {

    final List<Integer> lagged = new ArrayList<>();
    private final List<Integer> frozen = new ArrayList<>();
    private final int servers;
    private final int named;
    private int leader;
    private int refusals;
    private int failingFreezes;

    ElusiveLeader(int servers, int leader, int named) {
      super(time);
      this.servers = servers;
      this.leader = leader;
      this.named = named;
    }

    @Override
    public Set<Fault> faults() {
      return servers > 2
          ? super.faults()
          : EnumSet.complementOf(EnumSet.of(Fault.FREEZE_ONE_SERVER));
    }

    @Override
    public List<ServerFaults> faultsOfEachServer() {
      return IntStream.range(0, servers).mapToObj(this::server).toList();
    }

    private ServerFaults server(Integer index) {
      return new ServerFaults() {
        @Override
        public Outage freeze() throws IOException {
          if (failingFreezes-- > 0) {
            throw new IOException("No such process");
          }
          frozen.add(index);
          if (frozen.size() == servers && refusals > 0) {
            lagged.add(frozen.get(0));
          }
          if (index == leader) {
            leader = frozen.get(0);
            SimulatedStore store = (SimulatedStore) provider();
            store.stop();
            time.newLoop("election").schedule(lease(), store::start);
          }
          return () -> frozen.remove(/* element */ index);
        }

        @Override
        public Outage refuse(String node) {
          refusals++;
          return () -> refusals--;
        }

        @Override
        public long connectionAttempts(String node) {
          return time.time().wallMillis();
        }

        @Override
        public boolean isLeader() {
          return index == named;
        }
      };
    }
  }
}

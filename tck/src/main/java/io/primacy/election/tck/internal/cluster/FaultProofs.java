package io.primacy.election.tck.internal.cluster;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.ServerFaults;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Checks that a harness's faults have an effect, because most of the kit's tests (its rules) also
 * pass if nothing happens. A trial injects the fault and checks that a write fails or is delayed.
 * Trials run in their own cluster, because the additional write would change a rule's scenario.
 */
public final class FaultProofs {

  private static final Logger LOG = System.getLogger(FaultProofs.class.getName());

  private static final RecordKey KEY = new RecordKey("tck", "proof");
  private static final RecordKey RECOVERY_KEY = new RecordKey("tck", "proof-afterwards");

  private final Set<Fault> proven = ConcurrentHashMap.newKeySet();

  /**
   * Marks a rule's attempt as inconclusive unless its fault is known to work.
   *
   * @param clusters creates the cluster for the trial, with the same node names as the rule
   */
  public void verify(Fault fault, TckCluster attempt, Supplier<TckCluster> clusters) {
    Optional<Fault> trialFault = evidenceFor(fault, attempt.servers());
    if (trialFault.isPresent() && !proven.contains(trialFault.get())) {
      runTrial(trialFault.get(), clusters.get())
          .ifPresentOrElse(
              problem -> attempt.markNotInjected(trialFault.get(), problem),
              () -> proven.add(trialFault.get()));
    }
  }

  /*
   * Returns the fault to try as evidence for the given one, or empty if there is no trial. A fault
   * that need not stop a write is represented by one that the harness injects in the same way.
   */
  private static Optional<Fault> evidenceFor(Fault fault, StoreServers servers) {
    Set<Fault> supported = servers.harness().faults();
    return switch (fault) {
      case DELETE_RECORD,
          RESTART_SERVICE,
          REFUSE_WRITES,
          CUT_OFF_CLIENT,
          LOSE_REQUESTS,
          LOSE_ANSWERS,
          HOLD_REQUESTS,
          DELAY ->
          Optional.of(fault);
      case CUT_OFF_FOR_LONG -> Optional.of(Fault.CUT_OFF_CLIENT);
      case RESET_CONNECTIONS, SILENCE_CONNECTIONS, DRIP ->
          Optional.of(Fault.LOSE_REQUESTS).filter(supported::contains);
      case FREEZE_ONE_SERVER ->
          Optional.of(fault).filter(_ -> !servers.perServerFaults().isEmpty());
      // The rules that use these faults verify the effect themselves.
      case STOP_ONE_SERVER, POWER_OFF_ONE_SERVER, FILL_DISKS, COUNT_REQUESTS -> Optional.empty();
      case COMPACT_LOG -> Optional.empty(); // Compaction is invisible to clients.
    };
  }

  /**
   * Tries a fault, and closes the cluster. Returns why the fault is not proven to work, or empty if
   * it stopped or delayed a write.
   */
  public static Optional<String> runTrial(Fault fault, TckCluster cluster) {
    try {
      return commitsDespite(fault, cluster)
          ? Optional.of("a write was committed as usual")
          : Optional.empty();
    } catch (Exception | AssertionError e) {
      return Optional.of("trying it failed. " + TckCluster.describe(e));
    }
  }

  /**
   * Returns whether a trial shows that the fault has no effect or is unsupported. Any other failure
   * of the trial returns false, so that it does not exempt the store from a rule. Closes the
   * cluster.
   */
  public static boolean isImpossible(Fault fault, TckCluster cluster) {
    try {
      return commitsDespite(fault, cluster);
    } catch (Exception | AssertionError e) {
      LOG.log(Level.INFO, "Trying " + fault + " failed", e);
      return e instanceof UnsupportedOperationException;
    }
  }

  private static boolean commitsDespite(Fault fault, TckCluster cluster) throws Exception {
    try {
      Client client = cluster.client("a");
      long version = client.commitWhenPossible(KEY, 0, "before the fault");
      Outage outage = inject(fault, cluster);
      boolean isCommitted = commitsAtOnce(fault, cluster, client, version);
      outage.end();
      // These faults affect all clients, so the store must recover before the next rule starts.
      if (fault == Fault.RESTART_SERVICE || fault == Fault.FREEZE_ONE_SERVER) {
        cluster.client("b").commitWhenPossible(RECOVERY_KEY, 0, "ready for the next rule");
      }
      return isCommitted;
    } finally {
      cluster.finish(null);
    }
  }

  private static boolean commitsAtOnce(
      Fault fault, TckCluster cluster, Client client, long version) {
    Duration lease = cluster.harness().lease();
    // The timeout is not extended on a busy machine, or a delayed write would count as prompt.
    Duration timeout = fault == Fault.DELAY ? fault.delay(lease) : lease.dividedBy(4);
    long start = cluster.nanoTime();
    CompletableFuture<Boolean> isPrompt =
        client
            .sendWrite(KEY, version, "during the fault")
            .thenApply(outcome ->
                outcome instanceof WriteOutcome.Committed
                    && cluster.nanoTime() - start < timeout.toNanos())
            .toCompletableFuture();
    return cluster.pollUntil(timeout, isPrompt::isDone) && isPrompt.join();
  }

  private static Outage inject(Fault fault, TckCluster cluster) throws Exception {
    return switch (fault) {
      case DELETE_RECORD -> {
        cluster.deleteRecord(KEY);
        yield () -> {};
      }
      case RESTART_SERVICE -> cluster.stopStore();
      case REFUSE_WRITES -> cluster.refuseWrites();
      case CUT_OFF_CLIENT -> cluster.cutOff("a");
      case FREEZE_ONE_SERVER -> freezeAll(cluster);
      default -> cluster.disturb("a", fault);
    };
  }

  private static Outage freezeAll(TckCluster cluster) throws Exception {
    List<Outage> outages = new ArrayList<>();
    for (ServerFaults server : cluster.servers().perServerFaults()) {
      outages.add(cluster.registerOutage("freeze a server", server.freeze()));
    }
    return () -> {
      for (Outage outage : outages) {
        outage.end();
      }
    };
  }
}

package io.primacy.election.node.operate;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.ElectionException;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.StoreMove.Phase;
import io.primacy.election.Timing;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.internal.stores.StoreWarning;
import io.primacy.election.internal.text.Plural;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.run.LeaseStatistics;
import io.primacy.election.node.run.StoreProbe;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Runs the checks of the command {@code primacy doctor} on the configuration, store and elections.
 */
record Diagnosis(NamespaceConnection operator) {

  List<Finding> findings() {
    ClusterSnapshot snapshot;
    long startNanos = System.nanoTime();
    try {
      snapshot = operator.snapshot();
    } catch (CommandException e) {
      List<Finding> findings = checkConfigFile(operator.commandConfig().mayBeWitness());
      findings.add(Finding.bad("store", String.valueOf(e.getMessage())));
      findings.addAll(
          new VoterDiagnosis(operator, /* hasWritten= */ false)
              .findings(operator.config().moveFrom().map(old -> Phase.MOVING)));
      return findings;
    }
    long elapsedMillis = (System.nanoTime() - startNanos) / 1_000_000;
    List<Finding> findings = checkConfigFile(operator.isWitness());
    Optional<MoveReport> move =
        MoveReport.read(operator, () -> VoterReport.readIfPossible(operator));
    String store = MoveReport.storeInUse(operator.config(), move);
    findings.add(Finding.good("store", store + " answered in " + elapsedMillis + " ms"));
    move.map(MoveReport::finding).ifPresent(findings::add);
    if (!operator.isWitness() && operator.catalog().electionNames().isEmpty()) {
      findings.add(
          new Finding(
              operator.catalog().usesOnlyLocks() ? Verdict.NOTE : Verdict.BAD,
              "elections",
              operator.catalog().noElectionsMessage()));
    }
    if (operator.commandConfig().assumesDefaultTiming()) {
      snapshot.leases().values().stream()
          .max(Duration::compareTo)
          .ifPresent(lease -> findings.add(describeLongestLease(lease)));
    }
    for (DamagedRecordException damaged : snapshot.damaged()) {
      findings.add(Finding.bad("record " + damaged.key(), String.valueOf(damaged.getMessage())));
    }
    Optional<Finding> permission =
        operator.isWitness() ? Optional.empty() : Optional.of(checkWritePermission());
    permission.ifPresent(findings::add);
    findings.addAll(
        checkStoreSettings(
            "store settings",
            move.isEmpty() ? store : "the store in use",
            operator.operations().storeWarnings()));
    // The old store is in use until the move, and "Run 'primacy move'" must not lead into danger.
    if (move.filter(MoveReport::isPreparing).isPresent()) {
      findings.addAll(checkStoreSettings("new store's settings", "it", warningsOfNewStore()));
    }
    findings.addAll(checkRenewals(snapshot));
    snapshot.elections().forEach(election -> findings.addAll(ElectionDiagnosis.findings(election)));
    findings.addAll(ShardDiagnosis.findings(snapshot));
    findings.addAll(new UnlistedGroups(operator).findings(snapshot));
    findings.addAll(RecordSizes.check(operator, snapshot.views()));
    PiledUpNames.check(operator.catalog().nodeCounts()).ifPresent(findings::add);
    boolean hasWritten = permission.filter(found -> found.verdict() == Verdict.GOOD).isPresent();
    // If the phase of a move between stores is unknown, assume that both stores are in use.
    findings.addAll(
        new VoterDiagnosis(operator, hasWritten)
            .findings(move.map(found -> found.phase().orElse(Phase.MOVING))));
    return findings;
  }

  private List<Finding> checkConfigFile(boolean isWitness) {
    List<Finding> findings = new ArrayList<>();
    findings.add(describeConfiguration(isWitness));
    if (!operator.commandConfig().assumesDefaultTiming()) {
      findings.add(describeTimings(operator.config().timing()));
    }
    if (!isWitness && !operator.commandConfig().isAnonymous()) {
      findings.add(checkShortestLease());
    }
    return findings;
  }

  /**
   * Runs the checks that are based on session renewals. They are skipped for nodes that use only
   * locks, because the snapshot contains only the sessions of candidates.
   */
  private List<Finding> checkRenewals(ClusterSnapshot snapshot) {
    if (operator.isWitness()) {
      return List.of(checkClocks(snapshot.sessions()));
    }
    return operator.catalog().usesOnlyLocks()
        ? List.of()
        : List.of(checkClocks(snapshot.sessions()), checkInterruptions(snapshot));
  }

  private Finding describeConfiguration(boolean isWitness) {
    List<String> listed = operator.commandConfig().elections();
    return Finding.good(
        "configuration",
        operator.commandConfig().node().map(node -> "node " + node + ", ").orElse("")
            + "namespace "
            + operator.config().namespace()
            + (isWitness
                ? ", no elections, as for a witness"
                : listed.isEmpty()
                    ? ", all its elections"
                    : ", elections " + String.join(", ", listed)));
  }

  private static Finding describeLongestLease(Duration lease) {
    return Finding.good("timings", "the longest lease of a leader is " + lease.toMillis() + " ms");
  }

  private Finding describeTimings(Timing timing) {
    return Finding.good(
        "timings",
        operator
                .config()
                .shortestLease()
                .map(shortest -> "lease " + shortest.toMillis() + " to ")
                .orElse("lease ")
            + timing.lease().toMillis()
            + " ms; after a leader is lost, the next one leads within "
            + timing.worstCaseFailover(0).toMillis()
            + " ms");
  }

  /**
   * Reports the shortest lease that the node's statistics support. The finding is never bad,
   * because a longer lease does no harm.
   */
  private Finding checkShortestLease() {
    String subject = "shortest stable lease";
    Optional<Path> file = operator.commandConfig().statistics();
    if (file.isEmpty()) {
      return Finding.note(subject, "not enough data, because primacy.statistics.file is not set");
    }
    LeaseStatistics.Summary summary;
    try {
      summary = LeaseStatistics.summary(file.get());
    } catch (IOException e) {
      return Finding.note(subject, "the statistics cannot be read: " + e);
    }
    String observed =
        Texts.duration(summary.observed())
            + " observed, longest time between renewals "
            + summary.gap().toMillis()
            + " ms, slowest renewal "
            + summary.renewal().toMillis()
            + " ms, longest pause "
            + summary.pause().toMillis()
            + " ms";
    return summary
        .recommendedLease()
        .map(lease ->
            Finding.good(subject, lease.toMillis() + " ms on this node (" + observed + ")"))
        .orElse(
            Finding.note(
                subject,
                "not enough data: "
                    + observed
                    + "; "
                    + LeaseStatistics.MIN_OBSERVATION.toDays()
                    + " days are necessary"));
  }

  /** Reports the longest observed delay of a renewal, and the lease that would tolerate it. */
  private Finding checkInterruptions(ClusterSnapshot snapshot) {
    String subject = "interruptions";
    Interruptions found = snapshot.interruptions();
    if (found.equals(Interruptions.NONE)) {
      return Finding.note(subject, "not measured yet: no node has renewed its session");
    }
    String text = Texts.interruptions(found, snapshot.leases(), operator.config());
    return Texts.isLearning(found, operator.config())
        ? Finding.note(subject, text)
        : Finding.good(subject, text);
  }

  private Finding checkWritePermission() {
    String subject = "right to write";
    List<RecordKey> records = new ArrayList<>();
    operator
        .catalog()
        .electionNames()
        .forEach(election -> records.add(new RecordKey(RecordKinds.ELECTIONS, election)));
    operator
        .commandConfig()
        .node()
        .ifPresent(node -> records.add(new RecordKey(RecordKinds.SESSIONS, node)));
    Optional<WriteOutcome> outcome;
    try {
      outcome = StoreProbe.tryToWrite(operator.backends(), operator.config(), records);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Finding.note(subject, "not checked, because the command was stopped");
    }
    if (outcome.isEmpty()) {
      return Finding.note(
          subject, "not checked, because the store contains no record of these elections yet");
    }
    return outcome.get() instanceof WriteOutcome.Unknown refused
        ? Finding.bad(
            subject,
            refused.cause().getMessage()
                + " Give the node's user the right to write in this namespace.")
        : Finding.good(subject, "election records can be written");
  }

  private CompletionStage<List<String>> warningsOfNewStore() {
    return operator
        .backends()
        .store()
        .warnings(operator.config().node())
        .exceptionally(failure -> {
          throw new ElectionException(String.valueOf(failure.getMessage()), failure);
        });
  }

  private List<Finding> checkStoreSettings(
      String subject, String store, CompletionStage<List<String>> answer) {
    try {
      List<String> warnings = operator.await("report problems with its configuration", answer);
      return warnings.isEmpty()
          ? List.of(Finding.good(subject, store + " reports no problem with its configuration"))
          : warnings.stream()
              .map(StoreWarning::parse)
              .map(warning -> Finding.storeWarning(subject, warning))
              .toList();
    } catch (CommandException e) {
      return List.of(Finding.bad(subject, String.valueOf(e.getMessage())));
    }
  }

  private Finding checkClocks(Map<String, NodeView> sessions) {
    Map<String, Duration> behind = operator.snapshots().clocksBehind(sessions.keySet());
    if (behind.isEmpty()) {
      return Finding.note("clocks", "not compared, because no node renews its session");
    }
    List<String> skewedClocks = new ArrayList<>();
    behind.forEach((node, time) -> {
      if (!time.isZero()) {
        skewedClocks.add(
            node
                + " is "
                + time.abs().toMillis()
                + (time.isNegative() ? " ms ahead" : " ms behind"));
      }
    });
    return skewedClocks.isEmpty()
        ? Finding.good(
            "clocks",
            Plural.of(behind.size(), "node")
                + " compared, none differs from this machine by a second")
        : Finding.note(
            "clocks",
            String.join(", ", skewedClocks)
                + ". The end of a pause and the times in the history depend on these clocks;"
                + " elections do not");
  }
}

package io.primacy.election.node.operate;

import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.internal.admin.WorkFailure;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.node.console.Json;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.JobSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The checks of {@code doctor} for one election, with its work and jobs. */
final class ElectionDiagnosis {

  /** The default start limit of a component. A longer start is an outage, even if it is allowed. */
  private static final Duration LONG_START = Duration.ofMinutes(1);

  private ElectionDiagnosis() {}

  static List<Finding> findings(ElectionSnapshot election) {
    SuccessionPreview preview = new SuccessionPreview(election);
    String subject = "election " + election.name();
    if (!election.needsLeader()) {
      return List.of(Finding.note(subject, preview.idleReason().orElseThrow()));
    }
    List<Finding> findings = new ArrayList<>(List.of(checkRedundancy(preview)));
    findings.addAll(checkWork(subject, election));
    preview.failedWork().remedy().ifPresent(text -> findings.add(Finding.note(subject, text)));
    PendingFailback.explain(election)
        .ifPresent(reason -> findings.add(Finding.note(subject, reason)));
    checkIdleLeader(preview).ifPresent(findings::add);
    MixedApplications.detect(election.view(), election.sessions())
        .ifPresent(message -> findings.add(Finding.bad(subject, message)));
    for (JobSnapshot job : election.jobs()) {
      job.problem()
          .ifPresent(problem ->
              findings.add(Finding.note(subject, "the job " + job.name() + " " + problem)));
    }
    return List.copyOf(findings);
  }

  static List<Finding> checkWork(String subject, ElectionSnapshot election) {
    List<Finding> findings = new ArrayList<>();
    election
        .work()
        .filter(work -> work != WorkState.ACTIVE)
        .ifPresent(work -> findings.add(checkInactiveWork(subject, election, work)));
    FailedWork failed = new FailedWork(election);
    failed.crashLoop().ifPresent(loop -> findings.add(Finding.bad(subject, loop)));
    for (Candidate each : election.view().candidates()) {
      boolean recent = election.failure(each).filter(WorkFailure::delaysFailback).isPresent();
      failed
          .describe(each)
          .ifPresent(text ->
              findings.add(
                  recent ? Finding.failedWork(subject, text) : Finding.note(subject, text)));
    }
    new LostLeaders(election)
        .describeAll()
        .forEach(text -> findings.add(Finding.failedWork(subject, text)));
    return findings;
  }

  private static Finding checkInactiveWork(
      String subject, ElectionSnapshot election, WorkState work) {
    Optional<String> heldUp = election.describeHeldUpHandover();
    if (heldUp.isPresent()) {
      return Finding.bad(subject, heldUp.get().replaceFirst("\\.$", ""));
    }
    String leader = election.view().leader().orElseThrow().node();
    Duration age = election.startingFor();
    return age.compareTo(LONG_START) > 0
        ? Finding.bad(
            subject,
            leader + " has been starting its work for " + Texts.duration(age) + ". See its log")
        : Finding.note(subject, leader + " leads, but its work is " + Json.enumName(work));
  }

  private static String adviceWithoutLeader(ElectionSnapshot election) {
    if (!election.livingCandidates().isEmpty()) {
      return ". See 'primacy explain " + election.name() + "'";
    }
    // Do not suggest retiring an election that the command line or the configuration asks for.
    return election.named()
        ? ". Start a node"
        : ". Start a node. If the election is no longer used, run 'primacy retire "
            + election.name()
            + " --reason unused'";
  }

  /** Checks whether a node that does no work keeps an application from leading. */
  static Optional<Finding> checkIdleLeader(SuccessionPreview preview) {
    String subject = "election " + preview.view().election();
    return IdleLeader.detect(preview)
        .map(message -> Finding.bad(subject, "nobody works: " + message))
        .or(() ->
            IdleLeader.detectPossible(preview).map(message -> Finding.note(subject, message)));
  }

  /** Checks that an election has a leader, and a standby that can take over. */
  static Finding checkRedundancy(SuccessionPreview preview) {
    ElectionView view = preview.view();
    List<Candidate> ableToLead =
        view.candidates().stream().filter(view::mayLead).filter(preview::isAlive).toList();
    String subject = "election " + view.election();
    if (ableToLead.isEmpty()
        && view.candidates().stream().anyMatch(preview.failedWork()::isBackingOff)) {
      return Finding.bad(
          subject, "nobody works: the work has failed, and is tried again after a cool-down");
    }
    if (ableToLead.isEmpty()) {
      return Finding.bad(
          subject, preview.whyNobodyMayLead() + adviceWithoutLeader(preview.election()));
    }
    if (!preview.succession().leader().leads()) {
      return Finding.bad(
          subject,
          "has no leader"
              + preview.describeLeaderLoss().map(loss -> ": " + loss).orElse("")
              + ". See 'primacy explain "
              + view.election()
              + "'");
    }
    Optional<Directive> pause = view.leader().map(Holder::node).flatMap(preview::pauseAffecting);
    if (pause.isPresent()) {
      return Finding.note(
          subject,
          Texts.directive(pause.get(), preview.clock())
              + ": if the leader is lost, no other node takes over");
    }
    if (ableToLead.stream().noneMatch(preview::continuesTheWork)) {
      return Finding.note(
          subject, "only 'exec --once' can lead: after its run, there is no leader");
    }
    List<String> ableToWork =
        ableToLead.stream()
            .filter(preview::continuesTheWork)
            .filter(each -> !preview.election().failedToStart(each))
            .map(Candidate::node)
            .toList();
    if (ableToWork.isEmpty()) {
      return Finding.bad(subject, "the last start has failed on every node that may lead");
    }
    LostLeaders lost = new LostLeaders(preview.election());
    return checkStandbys(
        subject,
        preview,
        ableToWork.stream().filter(node -> lost.describe(node).isEmpty()).toList());
  }

  private static Finding checkStandbys(
      String subject, SuccessionPreview preview, List<String> reliable) {
    String names = String.join(", ", reliable);
    if (reliable.size() > 1) {
      return Finding.good(
          subject, names + " can lead: tolerates the loss of " + (reliable.size() - 1));
    }
    if (reliable.isEmpty()) {
      return Finding.note(subject, "every node that may lead has recently failed or been lost");
    }
    List<String> doubtful =
        preview.view().candidates().stream()
            .filter(each -> preview.view().mayLead(each) || preview.failedWork().isBackingOff(each))
            .filter(preview::isAlive)
            .filter(preview::continuesTheWork)
            .map(Candidate::node)
            .filter(node -> !reliable.contains(node))
            .toList();
    return Finding.note(
        subject,
        doubtful.isEmpty()
            ? "only " + names + " can lead: if it is lost, there is no leader"
            : "without "
                + names
                + ", the work depends on "
                + String.join(", ", doubtful)
                + ", where it may fail again");
  }
}

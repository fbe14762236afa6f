package io.primacy.election.atomix;

import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.roles.FollowerRole;
import io.primacy.election.atomix.LeaderWatch.EarlyElection;
import io.primacy.election.atomix.LeaderWatch.ElectionStagger;
import io.primacy.election.atomix.VoterSurvey.Report;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The Raft election at startup, which begins as soon as the last voter has started. Atomix would
 * first wait for one or two failure timeouts.
 *
 * <p>A needless attempt does harm. It can depose a healthy leader, because Atomix's voters grant a
 * pre-vote even while they follow one. If it fails, it restarts the election timer, which delays
 * the regular election. Therefore this class begins an election only if every voter answers that it
 * has no leader. In all other cases it changes nothing, and the timers decide.
 */
final class StartElection {

  private final RaftContext raft;
  private final VoterSurvey survey;
  private final ElectionStagger stagger;

  StartElection(RaftContext raft, VoterSurvey survey, ElectionStagger stagger) {
    this.raft = raft;
    this.survey = survey;
    this.stagger = stagger;
  }

  /** Checks whether to start an election, after any voter has joined. Any thread may call this. */
  void voterStarted() {
    raft.getThreadContext().execute(this::surveyVoters);
  }

  private void surveyVoters() {
    if (raft.getLeader() == null && raft.getRaftRole() instanceof FollowerRole) {
      long term = raft.getTerm();
      survey.reports().thenAcceptAsync(all -> campaignIfChosen(all, term), raft.getThreadContext());
    }
  }

  private void campaignIfChosen(List<Report> reports, long termWhenAsked) {
    if (candidate(reports).equals(Optional.of(raft.getCluster().getMember().memberId().id()))
        && raft.getTerm() == termWhenAsked
        && raft.getLeader() == null
        && raft.getRaftRole() instanceof FollowerRole follower
        && stagger.tryAcquire(System.nanoTime(), raft.getElectionTimeout())) {
      // Adopt the highest term, because voters in a later term would reject the pre-vote.
      reports.forEach(report -> raft.setTerm(logPosition(report).term()));
      EarlyElection.begin(raft, follower);
    }
  }

  /**
   * Returns the voter with the longest log, and among equals the first by name. All voters choose
   * the same one, so the votes are not split. Whether its log is recent enough is still up to Raft.
   */
  static Optional<String> candidate(List<Report> reports) {
    if (!reports.stream().allMatch(report -> canBeCandidate(report) || isRefilling(report))) {
      return Optional.empty();
    }
    return reports.stream()
        .filter(StartElection::canBeCandidate)
        .min(
            Comparator.<Report>comparingLong(report -> -logPosition(report).index())
                .thenComparing(report -> report.status().name()))
        .map(report -> report.status().name());
  }

  private static boolean canBeCandidate(Report report) {
    return report.status().detail().equals(Report.NO_LEADER);
  }

  /*
   * A voter that is refilling an empty log cannot be a candidate, but needs a leader in order to
   * catch up.
   */
  private static boolean isRefilling(Report report) {
    return report.status().detail().equals(Report.REFILLING);
  }

  private static LogPosition logPosition(Report report) {
    return report.logEnd().orElseThrow();
  }
}

package io.primacy.election.atomix;

import io.atomix.cluster.MemberId;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks each voter whether it is up to date. Works in voters and clients, and without a leader. */
final class VoterSurvey {

  static final String SUBJECT = "primacy-state";

  private final Network network;
  private final List<MemberId> voters;
  private final Duration callTimeout;

  /**
   * A voter's answer.
   *
   * @param logEnd the end of its log; empty if it did not answer
   */
  record Report(VoterStatus status, Optional<LogPosition> logEnd) {

    // Do not reword these two texts: other voters, also those of preview 14, compare them in
    // StartElection.
    static final String NO_LEADER =
        "this voter knows no leader of the voters. A majority of them has to run and be reachable";
    static final String REFILLING =
        "this voter's directory was empty; it votes when it has caught up";

    /**
     * Encodes an answer. Later releases can add lines.
     *
     * @param notReadyReason why the voter is not up to date; empty if it is
     */
    static byte[] encode(String voter, String node, LogPosition logEnd, String notReadyReason) {
      return String.join("\n", voter, node, logEnd.toString(), notReadyReason.replace('\n', ' '))
          .getBytes(StandardCharsets.UTF_8);
    }

    private static Report decode(MemberId asked, byte[] answer) {
      String[] lines = new String(answer, StandardCharsets.UTF_8).split("\n", -1);
      if (!lines[0].equals(asked.id())) {
        return unreachable(asked, "its address leads to the voter " + lines[0]);
      }
      State state = lines[3].isEmpty() ? State.UP_TO_DATE : State.NOT_READY;
      return new Report(
          new VoterStatus(asked.id(), Optional.of(lines[1]), state, lines[3]),
          Optional.of(LogPosition.parse(lines[2])));
    }

    private static Report unreachable(MemberId voter, String reason) {
      return new Report(new VoterStatus(voter.id(), State.UNREACHABLE, reason), Optional.empty());
    }
  }

  VoterSurvey(Network network, List<MemberId> voters, Duration callTimeout) {
    this.network = network;
    this.voters = voters;
    this.callTimeout = callTimeout;
  }

  /** Returns each voter's status. Never fails, and takes less than the call timeout in total. */
  CompletableFuture<List<VoterStatus>> run() {
    return reports().thenApply(reports -> reports.stream().map(Report::status).toList());
  }

  /** Collects each voter's report about itself. Never fails. */
  CompletableFuture<List<Report>> reports() {
    return all(voters.stream().map(this::requestReport).toList());
  }

  private CompletableFuture<Report> requestReport(MemberId voter) {
    return network
        .ask(voter, SUBJECT, callTimeout.dividedBy(2))
        .thenApply(answer -> Report.decode(voter, answer))
        .exceptionally(_ -> Report.unreachable(voter, network.problem(voter).orElse("")));
  }

  private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> parts.stream().map(CompletableFuture::join).toList());
  }
}

package io.primacy.election.atomix;

import io.atomix.cluster.MemberId;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.spi.EventLoop;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks each voter whether it is up to date. Works in voters and clients, and without a leader. */
final class VoterSurvey {

  static final String SUBJECT = "primacy-state";

  private final Network network;
  private final List<MemberId> voters;
  private final Duration callTimeout;
  private final EventLoop loop;

  /**
   * A voter's answer.
   *
   * @param logEnd the end of its log; empty if it did not answer
   */
  record Report(VoterStatus status, Optional<LogPosition> logEnd) {

    // Do not reword these two texts: other voters, even older ones, compare them in StartElection.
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

    private static Report forEarlierRelease(MemberId voter, LogPosition logEnd) {
      return new Report(new VoterStatus(voter.id(), State.UNKNOWN, ""), Optional.of(logEnd));
    }

    private static Report unreachable(MemberId voter, String reason) {
      return new Report(new VoterStatus(voter.id(), State.UNREACHABLE, reason), Optional.empty());
    }
  }

  VoterSurvey(Network network, List<MemberId> voters, Duration callTimeout, EventLoop loop) {
    this.network = network;
    this.voters = voters;
    this.callTimeout = callTimeout;
    this.loop = loop;
  }

  /** Returns each voter's status. Never fails, and takes less than the call timeout in total. */
  CompletableFuture<List<VoterStatus>> run() {
    return reports()
        .thenCompose(
            reports -> all(reports.stream().map(each -> resolveStatus(each, reports)).toList()));
  }

  /** Collects each voter's report about itself. Never fails. */
  CompletableFuture<List<Report>> reports() {
    return all(voters.stream().map(this::requestReport).toList());
  }

  private CompletableFuture<Report> requestReport(MemberId voter) {
    return network
        .ask(voter, SUBJECT, callTimeout.dividedBy(2))
        .thenApply(answer -> Report.decode(voter, answer))
        .exceptionallyCompose(failure ->
            failure.getCause() instanceof NettyTransport.NoHandlerException
                ? queryPosition(voter).thenApply(end -> Report.forEarlierRelease(voter, end))
                : CompletableFuture.failedFuture(failure))
        .exceptionally(failure -> Report.unreachable(voter, network.problem(voter).orElse("")));
  }

  /* An earlier release reports only its log position, so derive its status from the other logs. */
  private CompletableFuture<VoterStatus> resolveStatus(Report report, List<Report> all) {
    if (report.status().state() != State.UNKNOWN) {
      return CompletableFuture.completedFuture(report.status());
    }
    String name = report.status().name();
    List<LogPosition> ends = all.stream().flatMap(each -> each.logEnd().stream()).toList();
    LogPosition newest =
        Collections.max(
            ends,
            Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index));
    if (ends.size() <= voters.size() / 2 || newest.index() == 0) {
      return CompletableFuture.completedFuture(
          new VoterStatus(name, State.NOT_READY, "the voters have no leader"));
    }
    CompletableFuture<LogPosition> end =
        report.logEnd().equals(Optional.of(newest))
            ? CompletableFuture.completedFuture(newest)
            : queryPositionAfterDelay(MemberId.from(name));
    return end.handle((position, failure) ->
        failure == null && position.term() >= newest.term() && position.index() >= newest.index()
            ? new VoterStatus(name, State.UP_TO_DATE, "")
            : new VoterStatus(name, State.NOT_READY, "its log is behind"));
  }

  /* Queries again after a short delay, because the newest entries may still be in transit. */
  private CompletableFuture<LogPosition> queryPositionAfterDelay(MemberId voter) {
    CompletableFuture<MemberId> later = new CompletableFuture<>();
    loop.schedule(callTimeout.dividedBy(16), () -> later.complete(voter));
    return later.thenCompose(this::queryPosition);
  }

  private CompletableFuture<LogPosition> queryPosition(MemberId voter) {
    return network
        .ask(voter, LogPosition.SUBJECT, callTimeout.dividedBy(6))
        .thenApply(answer -> LogPosition.parse(new String(answer, StandardCharsets.UTF_8)));
  }

  private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> parts.stream().map(CompletableFuture::join).toList());
  }
}

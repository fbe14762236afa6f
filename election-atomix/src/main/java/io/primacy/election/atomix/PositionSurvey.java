package io.primacy.election.atomix;

import io.atomix.cluster.MemberId;
import io.primacy.election.internal.stores.ReconnectPause;
import io.primacy.election.spi.EventLoop;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Asks every other voter for its term and its last entry, on behalf of a {@link Readmission}. A
 * majority of answers is not enough, because the silent voter may be a candidate that got this
 * voter's vote, in a term that nobody else has heard of. So the survey asks in rounds, with growing
 * pauses, until it is stopped. Confined to the loop, except {@link #missing} and {@link #stop}.
 */
final class PositionSurvey {

  private final Network network;
  private final EventLoop loop;
  private final ReconnectPause backoff = new ReconnectPause(Duration.ofMillis(100));
  private final Map<MemberId, LogPosition> answers = new ConcurrentHashMap<>();
  private final Map<MemberId, CompletableFuture<?>> lastQueries = new HashMap<>();

  private Runnable onMajorityAnswered = () -> {};
  private Consumer<LogPosition> onAllAnswered = highest -> {};

  /** How many more times the survey may ask before the next round is due. */
  private int earlyQueriesLeft;

  private volatile boolean stopped;

  PositionSurvey(Network network, EventLoop loop) {
    this.network = network;
    this.loop = loop;
  }

  /**
   * Begins the first round. Both callbacks can be called repeatedly until the survey is stopped.
   *
   * @param onMajorityAnswered called when a round begins, if the voters that have answered are a
   *     majority even without this one
   * @param onAllAnswered receives the highest term and the highest index of all answers
   */
  void start(Runnable onMajorityAnswered, Consumer<LogPosition> onAllAnswered) {
    this.onMajorityAnswered = onMajorityAnswered;
    this.onAllAnswered = onAllAnswered;
    runRound();
  }

  void stop() {
    stopped = true;
  }

  /** Returns the voters that have not answered yet. */
  List<MemberId> missing() {
    Set<MemberId> answered = Map.copyOf(answers).keySet();
    return network.membership().otherVoters().stream()
        .filter(id -> !answered.contains(id))
        .toList();
  }

  /**
   * Asks again without waiting for the next round. When a new cluster is started one machine after
   * another, the first voter's pauses have grown to seconds by the time the last one can answer.
   */
  void onOtherVoterStarted() {
    if (!stopped && earlyQueriesLeft > 0) {
      earlyQueriesLeft--;
      // A pending query must end first. Each query makes a new voter ask back, so two new voters
      // would otherwise use up their early queries on each other.
      lastQueries.replaceAll((other, last) -> last.thenCompose(ended -> query(other)));
    }
  }

  private void runRound() {
    if (stopped) {
      return;
    }
    Duration delay =
        backoff.begin(System.nanoTime(), /* mayHaveLease= */ false); // A new voter has no lease.
    loop.schedule(delay, this::runRound);
    int others = network.membership().otherVoters().size();
    earlyQueriesLeft = others;
    if (answers.size() > (others + 1) / 2) {
      onMajorityAnswered.run();
    }
    missing().forEach(other -> lastQueries.put(other, query(other)));
    reportIfAllAnswered(); // A single voter has nobody to ask.
  }

  /* Asks one voter. The result completes normally and on the loop, with or without an answer. */
  private CompletableFuture<?> query(MemberId other) {
    if (stopped || answers.containsKey(other)) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> ended = new CompletableFuture<>();
    network
        .ask(other, LogPosition.SUBJECT, new byte[0])
        .thenApply(bytes -> LogPosition.parse(new String(bytes, StandardCharsets.UTF_8)))
        .whenComplete((position, error) ->
            loop.execute(() -> {
              if (error == null) {
                answers.put(other, position);
                reportIfAllAnswered();
              }
              ended.complete(null);
            }));
    return ended;
  }

  private void reportIfAllAnswered() {
    if (!stopped && missing().isEmpty()) {
      onAllAnswered.accept(
          answers.values().stream().reduce(new LogPosition(0, 0), LogPosition::max));
    }
  }
}

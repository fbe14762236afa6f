package io.primacy.election.core.election;

import io.primacy.election.EndReason;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.Names;
import io.primacy.election.Timing;
import io.primacy.election.core.election.HandoverRules.Handover;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Answer;
import io.primacy.election.core.record.HandoverRequest;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Executes requests to change the leader, one at a time: those of the application in this process
 * and those that operators write into the record with a {@code HandoverCall}. {@link HandoverRules}
 * makes the decisions. Confined to the event loop.
 */
final class Handovers {

  /** The state after a call of {@link #advance}, and the request that it started, if any. */
  record Progress(ElectionState state, Optional<HandoverRequest> started) {}

  private final Timing timing;
  private Optional<Handover> current = Optional.empty();
  // Receives the outcome of the current handover.
  private Consumer<HandoverOutcome> outcomeHandler = outcome -> {};
  private int currentNumber; // Counts handovers, to recognize callbacks of earlier ones.
  private long nextCheck;

  /*
   * The answer to an operator's request, which the leader still has to write if the request did not
   * change the leader. If it did, the transfer already contains the answer.
   */
  private Optional<Answer> answer = Optional.empty();

  Handovers(Timing timing) {
    this.timing = timing;
  }

  /**
   * Accepts a request of the application, unless another one is open.
   *
   * @return what to run after the record has been read again, because the known content may be
   *     outdated; empty if the request was not accepted
   */
  Optional<Runnable> request(
      HandoverRequest request, ElectionState state, long now, Consumer<HandoverOutcome> onOutcome) {
    if (current.isPresent() || openRequest(state).isPresent()) {
      onOutcome.accept(HandoverOutcome.ANOTHER_HANDOVER);
      return Optional.empty();
    }
    int number = begin(HandoverRules.accept(request, timing, now), onOutcome);
    return Optional.of(() -> {
      if (number == currentNumber) {
        current = current.map(Handover::withFreshRecord);
      }
    });
  }

  private int begin(Handover handover, Consumer<HandoverOutcome> onOutcome) {
    current = Optional.of(handover);
    outcomeHandler = onOutcome;
    return ++currentNumber;
  }

  /** Records that the leader's work did not stop within the drain limit. */
  void markWorkLate() {
    current = current.map(Handover::withLateWork);
  }

  void cancel() {
    if (current.isPresent()) {
      end(HandoverOutcome.OVERTAKEN);
    }
  }

  private void end(HandoverOutcome outcome) {
    current = Optional.empty();
    outcomeHandler.accept(outcome);
  }

  /**
   * Returns the requested next leader, whose session must be watched. Empty if the name is not a
   * valid node name: then there is no session record, and the request is refused.
   */
  Optional<String> target() {
    return current.flatMap(handover -> handover.request().target()).filter(Names::isValid);
  }

  /** Returns when to call {@link #advance} again if nothing changes. */
  Optional<Long> nextCheck() {
    return current.map(handover -> nextCheck);
  }

  /**
   * Takes a new request from the record, and continues the present one. As soon as the next leader
   * is alive, the returned state plans the end of this leadership.
   */
  Progress advance(ElectionState state, ElectionRules rules) {
    Optional<HandoverRequest> open = openRequest(state).filter(request -> !isAnswered(request));
    if (open.isPresent() && ((state.isLeader() && !state.isStopping()) || state.isHeldUp())) {
      accept(open.get(), rules.now());
    }
    ElectionState next = state;
    Optional<HandoverRequest> started = Optional.empty();
    if (current.isPresent()) {
      Handover before = current.get();
      Handover after = new HandoverRules(rules).next(before, state);
      current = Optional.of(after);
      nextCheck = rules.now() + timing.renewEvery().toNanos() / 4;
      switch (after) {
        case Handover.Stopping stopping when before instanceof Handover.Waiting -> {
          started = Optional.of(stopping.request());
          next = state.endingWith(EndReason.HANDED_OVER, Optional.of(stopping.transfer()));
        }
        case Handover.Ended ended -> end(ended.outcome());
        case Handover.Waiting _, Handover.Stopping _, Handover.Named _ -> {}
      }
    }
    if (answer.isPresent() && !answer.equals(next.answer())) {
      next = next.with(draft -> draft.answer = answer);
    }
    return new Progress(next, started);
  }

  private void accept(HandoverRequest request, long now) {
    if (current.filter(handover -> handover.request().id().equals(request.id())).isPresent()) {
      return;
    }
    if (current.isPresent()) {
      answer(request, HandoverOutcome.ANOTHER_HANDOVER);
      return;
    }
    // The request was read from the record, so the record is at least as new as the request.
    begin(
        HandoverRules.accept(request, timing, now).withFreshRecord(),
        outcome -> answer(request, outcome));
  }

  private void answer(HandoverRequest request, HandoverOutcome outcome) {
    answer = Optional.of(new Answer(request.id(), outcome));
  }

  private boolean isAnswered(HandoverRequest request) {
    return answer.filter(given -> given.id().equals(request.id())).isPresent();
  }

  private static Optional<HandoverRequest> openRequest(ElectionState state) {
    return state.record().flatMap(ElectionRecord::request);
  }
}

package io.primacy.election.service.metrics;

import io.micrometer.core.instrument.Counter;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a leadership to count the calls of {@link #whileHeld} that throw {@link
 * NotLeadingException}.
 *
 * @param refusedBeforeRun counts actions that did not run
 * @param endedDuringRun counts actions that were still running when the leadership ended
 */
record CountedLeadership(Leadership leadership, Counter refusedBeforeRun, Counter endedDuringRun)
    implements Leadership {

  @Override
  public String election() {
    return leadership.election();
  }

  @Override
  public FencingToken token() {
    return leadership.token();
  }

  @Override
  public boolean isHeld() {
    return leadership.isHeld();
  }

  @Override
  public Duration remaining() {
    return leadership.remaining();
  }

  @Override
  public <T extends @Nullable Object> T whileHeld(Callable<T> action) throws Exception {
    try {
      return leadership.whileHeld(action);
    } catch (NotLeadingException e) {
      (e.actionRan() ? endedDuringRun : refusedBeforeRun).increment();
      throw e;
    }
  }

  @Override
  public CompletionStage<EndReason> ending() {
    return leadership.ending();
  }

  @Override
  public CompletionStage<EndReason> ended() {
    return leadership.ended();
  }
}

package io.primacy.spring.internal.lifecycle;

import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An injectable {@link Leadership} that delegates to the leadership that this instance has at the
 * time of each call. Without one, {@link #isHeld} is false, and the methods that require a
 * leadership throw {@link NotLeadingException}.
 */
public final class CurrentLeadership implements Leadership {

  private final LeaderElection election;

  public CurrentLeadership(LeaderElection election) {
    this.election = election;
  }

  private Leadership requireLeadership() {
    return election.leadership().orElseThrow(() -> NotLeadingException.without(election.name()));
  }

  @Override
  public String election() {
    return election.name();
  }

  @Override
  public boolean isHeld() {
    return election.leadership().isPresent();
  }

  @Override
  public Duration remaining() {
    return election.leadership().map(Leadership::remaining).orElse(Duration.ZERO);
  }

  @Override
  public FencingToken token() {
    return requireLeadership().token();
  }

  @Override
  public <T extends @Nullable Object> T whileHeld(Callable<T> action) throws Exception {
    return requireLeadership().whileHeld(action);
  }

  @Override
  public CompletionStage<EndReason> ending() {
    return requireLeadership().ending();
  }

  @Override
  public CompletionStage<EndReason> ended() {
    return requireLeadership().ended();
  }
}

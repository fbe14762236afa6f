package io.primacy.spring.internal.methods;

import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A leadership whose lease expires before anybody is told, as it does in a frozen process. */
public final class ManualLeadership implements Leadership {

  private final String election;
  private final FencingToken token;
  private volatile boolean isHeld = true;

  public ManualLeadership(String election, long token) {
    this.election = election;
    this.token = new FencingToken(token);
  }

  public void expire() {
    isHeld = false;
  }

  @Override
  public String election() {
    return election;
  }

  @Override
  public FencingToken token() {
    return token;
  }

  @Override
  public boolean isHeld() {
    return isHeld;
  }

  @Override
  public Duration remaining() {
    return isHeld ? Duration.ofMinutes(1) : Duration.ZERO;
  }

  @Override
  public CompletionStage<EndReason> ended() {
    return new CompletableFuture<>();
  }
}

package io.primacy.spring.internal.tx;

import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * A leadership as the fence sees it. The fence refuses a write once {@link #isHeld} is false. That
 * is the wrong moment for a job that holds up a handover: it may have paid an invoice, and if it
 * cannot mark that invoice as paid, the next leader pays it again. So the {@link FenceScope} of the
 * writing thread decides.
 */
record FenceLease(Leadership leadership) implements Leadership {

  @Override
  public boolean isHeld() {
    return leadership.isHeld() || FenceScope.mayWriteLate(leadership);
  }

  @Override
  public String election() {
    return leadership.election();
  }

  @Override
  public FencingToken token() {
    return leadership.token();
  }

  @Override
  public Duration remaining() {
    return leadership.remaining();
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

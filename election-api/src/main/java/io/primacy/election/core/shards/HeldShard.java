package io.primacy.election.core.shards;

import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardLocks;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The leadership of a shard's election. */
record HeldShard(String shard, Leadership leadership, ShardLocks locks) implements OwnedShard {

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
    return leadership.whileHeld(action);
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

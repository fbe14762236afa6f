package io.primacy.election.atomix;

import java.lang.invoke.VarHandle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/** Holds back all syncs of a voter's log until it is closed. */
final class SlowDisk implements AutoCloseable {

  private final CompletableFuture<Void> released = new CompletableFuture<>();

  void delay(AtomixBackend voter) {
    VarHandle disk = LogReaders.field(SafeRaftContext.class, "disk", ExecutorService.class);
    ((ExecutorService) disk.get((SafeRaftContext) voter.voter().raft())).execute(released::join);
  }

  @Override
  public void close() {
    released.complete(null);
  }
}

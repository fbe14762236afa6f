package io.primacy.election.raft;

import io.primacy.election.raft.Command.WriteResult;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.Registration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** What a voter does for the clients that connect to it. */
interface ClientService {

  /** Reads a record after the replica has reached a version. */
  CompletableFuture<ReplicatedRecords.Reading> read(String path, long floor);

  /** Writes a record. Under load, client writes are refused sooner than this process's own. */
  CompletableFuture<WriteResult> writeForClient(Command write);

  /** What to tell a client, given whether reads are answered. */
  VoterState stateForClients(boolean open);

  /** The highest version in the replica. */
  long counter();

  /**
   * Tells a listener whether reads are being served, immediately and after each change. The
   * listener must not block.
   */
  Registration whenOpen(Consumer<Boolean> listener);

  /** Whether reads are answered. */
  boolean isOpen();

  /** Registers a hint, which must not block. */
  Registration watch(String path, Hint hint);
}

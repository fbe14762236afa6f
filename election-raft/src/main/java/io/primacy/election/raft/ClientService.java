package io.primacy.election.raft;

import io.primacy.election.raft.Command.WriteResult;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.Registration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The operations that a voter offers to remote clients, which reach it through {@link
 * ClientListener}. A voter is <em>open</em> while it serves reads.
 */
interface ClientService {

  /**
   * Reads a record once the {@linkplain #counter highest version} in this voter's replica has
   * reached {@code minVersion}.
   */
  CompletableFuture<ReplicatedRecords.Reading> read(String path, long minVersion);

  /** Writes a record. Under load, client writes are refused sooner than this process's own. */
  CompletableFuture<WriteResult> writeForClient(Command write);

  /** Returns the state to report to a client, given whether this voter is open. */
  VoterState stateForClients(boolean open);

  /** Returns the highest version of any record in this voter's replica. */
  long counter();

  /**
   * Tells a listener whether reads are being served, immediately and after each change. The
   * listener must not block.
   */
  Registration addOpenListener(Consumer<Boolean> listener);

  /** Returns whether this voter serves reads. */
  boolean isOpen();

  /** Calls {@code hint} whenever the record may have changed. The hint must not block. */
  Registration watch(String path, Hint hint);
}

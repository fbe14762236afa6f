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

  /** Writes a record. Such writes are refused earlier than those of this process. */
  CompletableFuture<WriteResult> writeForClient(Command write);

  /** The reason why it does not work, or the voters that it sees, as a part of a sentence. */
  String state();

  /** The highest version in the replica. */
  long counter();

  /**
   * Tells a listener whether reads are answered, at once and after each change. The listener must
   * not wait.
   */
  Registration whenOpen(Consumer<Boolean> listener);

  /** Whether reads are answered. */
  boolean isOpen();

  /** Registers a hint, which must not wait. */
  Registration watch(String path, Hint hint);
}

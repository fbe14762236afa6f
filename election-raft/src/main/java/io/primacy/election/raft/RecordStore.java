package io.primacy.election.raft;

import io.primacy.election.VoterStatus;
import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.raft.Command.WriteResult;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.Registration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The records, used by a voter or by a client. The returned futures have no time limit; the caller
 * cancels them.
 */
interface RecordStore {

  /** Reads a record as soon as that is possible. */
  CompletableFuture<ReplicatedRecords.Reading> read(String path);

  /** Writes a record. Fails if the outcome will never be known. */
  CompletableFuture<WriteResult> write(RequestId id, String path, long expected, byte[] value);

  /** A write that is known not to be a renewal, so that a remote voter always logs it. */
  default CompletableFuture<WriteResult> writeAudited(
      RequestId id, String path, long expected, byte[] value) {
    return write(id, path, expected, value);
  }

  /** Registers a hint, which must not block. */
  Registration watch(String path, Hint hint);

  /** The state of each voter. Completes normally within the call timeout. */
  CompletableFuture<List<VoterStatus>> voters();

  /** Describes the state of the voters in a sentence. */
  String describeVoters();

  /** Closes everything. Can block. */
  void close();
}

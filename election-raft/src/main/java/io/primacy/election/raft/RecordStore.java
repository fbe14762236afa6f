package io.primacy.election.raft;

import io.primacy.election.VoterStatus;
import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.raft.Command.WriteResult;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.Registration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Access to the replicated records, either through a {@link Voter} in this process or through a
 * {@link RemoteStore}. The returned futures have no timeout, so the caller must cancel them when it
 * stops waiting.
 */
interface RecordStore {

  /** Reads a record as soon as a voter serves reads. */
  CompletableFuture<ReplicatedRecords.Reading> read(String path);

  /** Writes a record if it has the expected version. Fails if the outcome will never be known. */
  CompletableFuture<WriteResult> write(RequestId id, String path, long expected, byte[] value);

  /**
   * Like {@link #write}, for a write that is known not to be a session renewal. A remote voter then
   * does not mistake it for a renewal, which its audit log would omit.
   */
  default CompletableFuture<WriteResult> writeAudited(
      RequestId id, String path, long expected, byte[] value) {
    return write(id, path, expected, value);
  }

  /** Calls {@code hint} whenever the record may have changed. The hint must not block. */
  Registration watch(String path, Hint hint);

  /** Returns the state of each voter. Completes normally within the call timeout. */
  CompletableFuture<List<VoterStatus>> voters();

  /** Describes the state of the voters in a sentence. */
  String describeVoters();

  /** Cancels the pending calls and releases all resources. Can block. */
  void close();
}

package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.raft.Command.RequestId;
import org.junit.jupiter.api.Test;

/** Commands and entries can arrive twice. */
final class AppliedOnceTest {

  private static final String PATH = "test/tests/x";

  private final ReplicatedRecords records = new ReplicatedRecords(Formats.NEWEST);

  /* Its caller has been told of a conflict, and so relies on it having changed nothing. */
  @Test
  void aRefusedWriteStaysRefusedWhenTheRecordReachesItsVersion() {
    Command early = Command.write(new RequestId(1, 1), PATH, 1, new byte[1]);
    assertThat(records.apply(1, early).changed()).isFalse();
    records.apply(2, Command.write(new RequestId(2, 1), PATH, 0, new byte[1]));

    assertThat(records.apply(3, early).changed()).isFalse();
  }

  @Test
  void anEntryThatASnapshotCoversIsNotApplied() {
    records.skip(5);
    LogApplier applier = new LogApplier(records, new SingleVoterTest.Silent());
    byte[] write = Command.write(new RequestId(1, 1), PATH, 0, new byte[1]).encode(Formats.NEWEST);

    applier.setNextIndex(5);
    applier.apply(write, 0, write.length, false);

    assertThat(records.read(PATH).record()).isEmpty();
  }
}

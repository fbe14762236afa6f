package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.raft.ReplicatedRecords.Authors;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users choose the namespace and the name of a record. Only a kind selects a virtual record. */
final class InternalNamesTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "shop/elections/authors.0",
        "authors.shop/elections/authors.elections",
        "primacy/elections/listing.of.records",
        "listing.of.records/elections/0",
        "storage.usage/elections/percent",
        "shop/elections/storage.usage"
      })
  void aRecordAndItsAuthorsCanBeReadUnderAnyName(String path) {
    ReplicatedRecords records = new ReplicatedRecords(Formats.NEWEST);
    byte[] value = TestVoters.bytes("pause by=alice");

    records.apply(1, Command.write(new RequestId(1, 1), path, 0, value).withAuthor("CN=alice"));

    assertThat(StorageUsage.isPath(path)).isFalse();
    assertThat(records.read(path).record()).contains(new StoredRecord(1, value));
    assertThat(Authors.decode(records.read(Authors.virtualPath(path)).record()))
        .isEqualTo(Map.of("pause by=alice", Set.of("CN=alice")));
  }
}

package io.primacy.election.core.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Timing;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a recovery learns from the records. */
class SuspectRecordsTest {

  private final Map<String, StoredRecord> records = new HashMap<>();

  /* An adaptive lease may have grown in the lost writes, up to the one that its election names. */
  @Test
  void theLongestLeaseComesFromThisProcessTheSessionsOrTheElections() {
    assertThat(longestLease()).isEqualTo(1_000);

    put("shop/sessions/n1", new SessionRecord(2, 1, "x", 1, 4_000, true).encode());
    assertThat(longestLease()).isEqualTo(4_000);

    String election =
        new String(ElectionRecord.EMPTY.encode(), UTF_8)
            + "candidate node=n1 incarnation=2 lease=60000ms priority=0 eligible=true arrival=1\n";
    put("shop/elections/ledger", election.getBytes(UTF_8));
    assertThat(longestLease()).isEqualTo(60_000);
  }

  /* After a failover, the same version can have another content. */
  @Test
  void aRecordIsDecodedAgainIfOnlyItsContentHasChanged() {
    put("shop/sessions/n1", new SessionRecord(2, 1, "x", 1, 4_000, true).encode());
    SuspectRecords earlier = SuspectRecords.of(records);
    put("shop/sessions/n1", new SessionRecord(2, 1, "x", 2, 4_000, true).encode());
    assertThat(earlier.updated(records).renewals()).isNotEqualTo(earlier.renewals());
  }

  private void put(String path, byte[] value) {
    records.put(path, new StoredRecord(10, value));
  }

  private long longestLease() {
    return SuspectRecords.of(records).longestLeaseMillis(Timing.ofLease(Duration.ofSeconds(1)));
  }
}

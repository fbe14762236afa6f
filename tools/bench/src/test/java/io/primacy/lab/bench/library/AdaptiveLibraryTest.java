package io.primacy.lab.bench.library;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.core.record.SessionRecord;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AdaptiveLibraryTest {

  private static final Duration LONGEST = Duration.ofSeconds(10);

  /** Published figures say that a leader has learned for a week. */
  @Test
  void aPreparedNodeKnowsItsLeaseAtOnce() throws Exception {
    assertEquals(Duration.ofSeconds(1), lease(AdaptiveLibrary.afterQuietWeek(Backend.ZOOKEEPER)));
    assertEquals(Duration.ofSeconds(6), lease(AdaptiveLibrary.afterStalls(Backend.ZOOKEEPER)));
  }

  @Test
  void theTablesShowThatLease() throws Exception {
    AdaptiveLibrary library = AdaptiveLibrary.afterStalls(Backend.ZOOKEEPER);
    assertEquals(lease(library), library.firstLease(LONGEST));
  }

  /** As another process reads it from the store. */
  private static Duration lease(AdaptiveLibrary library) throws Exception {
    byte[] stored = SessionRecord.FORMAT.encoder().apply(library.record(LONGEST));
    return SessionRecord.FORMAT
        .decoder()
        .decode(stored)
        .interruptions()
        .interruptions()
        .lease(Duration.ofSeconds(1), LONGEST);
  }
}

package io.primacy.election.tck.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

final class LeakCheckTest {

  private final Thread relay = new Thread("proxy-requests");
  private final Thread laterRelay = new Thread("proxy-requests");

  @Test
  void aReplacementConnectionIsNotALeak() {
    assertThat(LeakCheck.additionalThreads(Set.of(relay), Set.of(laterRelay))).isEmpty();
  }

  @Test
  void eachFurtherConnectionCounts() {
    assertThat(LeakCheck.additionalThreads(Set.of(relay), Set.of(relay, laterRelay))).hasSize(1);
    assertThat(
            LeakCheck.additionalThreads(
                Set.of(relay), Set.of(laterRelay, new Thread("proxy-requests"))))
        .hasSize(1);
  }

  @Test
  void everyNewThreadOfAStoreCounts() {
    Thread leaked = new Thread("store");
    assertThat(LeakCheck.additionalThreads(Set.of(relay, new Thread("store")), Set.of(leaked)))
        .containsExactly(leaked);
  }
}

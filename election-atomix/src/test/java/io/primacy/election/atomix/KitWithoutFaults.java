package io.primacy.election.atomix;

import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.ElectionTck;
import java.time.Duration;
import java.util.Map;

/** The kit on voters in this process, which start much faster than three more JVMs. */
final class KitWithoutFaults extends ElectionTck {

  @Override
  protected BackendHarness harness() throws Exception {
    TestVoters voters = TestVoters.started("n1", "n2", "w");
    voters.awaitLeader();
    return new BackendHarness() {
      @Override
      public ElectionProvider provider() {
        return new AtomixProvider();
      }

      @Override
      public Map<String, String> settings(String node) {
        return Map.of("members", voters.members(), "role", "client");
      }

      @Override
      public Duration eventually() {
        return Duration.ofSeconds(20);
      }

      @Override
      public Duration lease() {
        return TestVoters.LEASE;
      }

      @Override
      public int rulesAtOnce() {
        return 8;
      }

      @Override
      public void close() {
        voters.close();
      }
    };
  }
}

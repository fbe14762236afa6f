package io.primacy.election.raft;

import io.primacy.election.spi.ElectionProvider;
import io.primacy.voters.ClosingVoters;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("service")
final class ClosingVotersTest extends ClosingVoters<TestVoters> {

  @Override
  protected TestVoters voters(String... ids) throws IOException {
    return TestVoters.of(ids);
  }

  @Override
  protected ElectionProvider provider() {
    return new RaftProvider();
  }

  @Override
  protected Map<String, String> settings(TestVoters voters, String id) {
    return voters.settings(id);
  }

  @Override
  protected int checkedPort(TestVoters voters, String id) {
    return voters.port(id) + 1;
  }
}

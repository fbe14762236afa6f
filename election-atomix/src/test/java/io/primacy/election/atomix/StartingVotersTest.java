package io.primacy.election.atomix;

import io.primacy.voters.StartingVoters;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("service")
final class StartingVotersTest extends StartingVoters<TestVoters> {

  @Override
  protected TestVoters voters(String... ids) throws IOException {
    return TestVoters.of(ids);
  }

  @Override
  protected long term(TestVoters voters, String id) {
    return voters.raft(id).getTerm();
  }
}

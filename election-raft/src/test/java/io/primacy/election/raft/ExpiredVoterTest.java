package io.primacy.election.raft;

import io.primacy.voters.ExpiredVoters;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("service")
final class ExpiredVoterTest extends ExpiredVoters {

  ExpiredVoterTest(@TempDir Path directory) throws IOException {
    super(TestVoters.of("n1", "n2", "w"), directory);
  }
}

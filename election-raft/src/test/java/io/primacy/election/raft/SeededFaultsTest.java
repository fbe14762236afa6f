package io.primacy.election.raft;

import io.primacy.voters.seeded.ObservedVoter;
import io.primacy.voters.seeded.Probe;
import io.primacy.voters.seeded.SeededFaults;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("service")
final class SeededFaultsTest extends SeededFaults {

  @Override
  protected ObservedVoter open(Probe probe, String members, Path directory) {
    return new TappedVoter(
        probe,
        Map.of("members", members, "log-dir", directory.toString(), "snapshot-after", "65536"));
  }
}

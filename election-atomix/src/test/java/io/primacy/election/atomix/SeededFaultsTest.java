package io.primacy.election.atomix;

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
        Map.of("members", members, "data-dir", directory.toString(), "segment-size", "262144"));
  }
}

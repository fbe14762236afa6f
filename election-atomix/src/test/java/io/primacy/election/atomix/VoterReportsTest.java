package io.primacy.election.atomix;

import io.primacy.election.VoterStatus.State;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.voters.VoterReports;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("service")
final class VoterReportsTest extends VoterReports<TestVoters> {

  @Override
  protected TestVoters voters(String... ids) throws IOException {
    return TestVoters.of(ids);
  }

  @Override
  protected ElectionBackend open(String node, Map<String, String> settings) {
    return TestVoters.open(node, settings);
  }

  @Test
  void aVoterWhoseDiskHangsIsNotReady() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      voters.awaitLeader();
      voters.stop("w"); // So that it does not lead.
      voters.awaitLeader();
      List<ElectionBackend> askers = List.of(voters.voter("n1"), voters.start("w"));
      awaitStates(askers, State.UP_TO_DATE, State.UP_TO_DATE, State.UP_TO_DATE);

      try (SlowDisk disk = new SlowDisk()) {
        disk.delay(voters.voter("w"));
        TestVoters.commit(voters.voter("n1"), "a", 0, "one");
        awaitStates(askers, State.UP_TO_DATE, State.UP_TO_DATE, State.NOT_READY);
      }

      awaitStates(askers, State.UP_TO_DATE, State.UP_TO_DATE, State.UP_TO_DATE);
    }
  }

  @Test
  void aVoterThatDoesNotReportYetIsUnreachable() throws Exception {
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      voters.awaitLeader();
      network(voters.voter("w")).messenger().unsubscribe(VoterSurvey.SUBJECT);

      awaitStates(
          List.of(voters.voter("n1")), State.UP_TO_DATE, State.UP_TO_DATE, State.UNREACHABLE);
    }
  }

  private static Network network(AtomixBackend backend) {
    return (Network) LogReaders.field(AtomixBackend.class, "network", Network.class).get(backend);
  }
}

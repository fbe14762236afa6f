package io.primacy.election.raft;

import static io.primacy.election.raft.RaftSettings.MEMBERS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RaftSettingsTest {

  private static final Settings VOTER =
      settings(Map.of("members", "n1=h1:7800,n2=h2:7800,w=h3:7800", "log-dir", "data"));

  @Test
  void theServerListContainsAllMembers() {
    assertEquals(Set.of("h1:7800", "h2:7800", "h3:7800"), new RaftProvider().servers(VOTER));
  }

  @Test
  void serversAreTheConnectAddressesIfNoMembersAreSet() {
    Settings settings = settings(Map.of("connect", "h1:7801,h2:7801"));
    assertEquals(Set.of("h1:7801", "h2:7801"), new RaftProvider().servers(settings));
  }

  @Test
  void votersOnOneHostMustNotShareAPort() {
    String raw = "n1=127.0.0.1:7800,n2=127.0.0.1:7802,w=127.0.0.1:7801";
    List<String> problems = new ArrayList<>();

    Settings.check(
        "election.raft.", new RaftProvider().settings(), Map.of("members", raw), problems);

    assertEquals(
        List.of(
            "election.raft.members = '"
                + raw
                + "': write ports that differ by at least 2, because each voter also uses the next"
                + " port for clients; n1 and w both use 127.0.0.1:7801."),
        problems);
    assertEquals(3, settings(Map.of("members", "n1=h1:1,n2=h1:3,w=h2:2")).get(MEMBERS).size());
  }

  @Test
  void onlyTheNodeItselfBecomesTheVoterThatItsSettingsName() {
    assertEquals(
        Optional.of("n1"), RaftSettings.localVoter(context(VOTER, false)).map(voter -> voter.id()));
    assertEquals(Optional.empty(), RaftSettings.localVoter(context(VOTER, true)));
  }

  private static BackendContext context(Settings settings, boolean clientOnly) {
    Duration second = Duration.ofSeconds(1);
    return new BackendContext(
        "test", "n1", settings, second, second, Environment.system(), clientOnly);
  }

  private static Settings settings(Map<String, String> raw) {
    List<String> problems = new ArrayList<>();
    Settings settings =
        Settings.check("election.raft.", new RaftProvider().settings(), raw, problems);
    assertEquals(List.of(), problems);
    return settings;
  }
}

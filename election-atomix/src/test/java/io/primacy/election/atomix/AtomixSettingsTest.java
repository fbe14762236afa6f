package io.primacy.election.atomix;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.embedded.VoterAddress;
import io.primacy.election.spi.embedded.VoterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AtomixSettingsTest {

  private static final Settings VOTER =
      settings(Map.of("members", "n1=h1:7800,n2=h2:7800,w=h3:7800", "data-dir", "data"));

  @Test
  void theServerListContainsAllMembers() {
    assertEquals(Set.of("h1:7800", "h2:7800", "h3:7800"), new AtomixProvider().servers(VOTER));
  }

  @Test
  void onlyTheNodeItselfBecomesTheVoterThatItsSettingsName() {
    assertEquals(Optional.of("n1"), self(false));
    assertEquals(Optional.empty(), self(true));
  }

  private static Optional<String> self(boolean clientOnly) {
    return VoterSettings.self(context(VOTER, clientOnly), "atomix", AtomixSettings.DATA_DIR)
        .map(VoterAddress::id);
  }

  private static BackendContext context(Settings settings, boolean clientOnly) {
    Duration second = Duration.ofSeconds(1);
    return new BackendContext(
        "test", "n1", settings, second, second, Environment.system(), clientOnly);
  }

  private static Settings settings(Map<String, String> raw) {
    List<String> problems = new ArrayList<>();
    Settings settings =
        Settings.check("election.atomix.", new AtomixProvider().settings(), raw, problems);
    assertEquals(List.of(), problems);
    return settings;
  }
}

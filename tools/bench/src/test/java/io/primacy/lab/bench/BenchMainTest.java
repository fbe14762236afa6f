package io.primacy.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class BenchMainTest {

  /* Shell completion is generated from this command line. */
  @Test
  void helpListsAllCommands() {
    String help = BenchMain.commandLine().getUsageMessage();
    for (String command :
        List.of("run", "demo", "flows", "torture", "upgrade-test", "bench", "tck-report")) {
      assertThat(help).contains("\n  " + command + " ");
    }
    assertThat(help).doesNotContain("ledger-node");
  }
}

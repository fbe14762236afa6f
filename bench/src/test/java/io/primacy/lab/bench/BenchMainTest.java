package io.primacy.lab.bench;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class BenchMainTest {

  /* Shell completion is generated from this command line. */
  @Test
  void helpListsAllCommands() {
    String help = BenchMain.commandLine().getUsageMessage();
    for (String command :
        List.of("run", "demo", "flows", "torture", "upgrade-test", "bench", "tck-report")) {
      assertTrue(help.contains("\n  " + command + " "), help);
    }
    assertFalse(help.contains("ledger-node"), help);
  }
}

package io.primacy.voters;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.wire.PowerLoss;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;

/**
 * Prints how long nothing can be written after the process of the leading voter was killed, or its
 * machine lost power, when all three voters were there for some seconds before.
 */
public final class FailoverTimes {

  private static final Duration SETTLE = Duration.ofSeconds(3);

  private FailoverTimes() {}

  /**
   * Measures and prints.
   *
   * @param power whether the machine loses power, instead of a killed process
   */
  public static void print(VoterProcesses voters, int times, boolean power) throws Exception {
    double[] took = new double[times];
    for (int i = 0; i < took.length; i++) {
      String killed = voters.awaitLeader();
      String other =
          voters.ids().stream().filter(id -> !id.equals(killed)).findFirst().orElseThrow();
      try (ElectionBackend client = voters.client(other)) {
        String record = "round-" + i;
        long version = LocalVoters.commit(client, record, 0, "before");
        Thread.sleep(SETTLE);
        long start = System.nanoTime();
        PowerLoss loss = power ? voters.cutPower(killed) : null;
        if (!power) {
          voters.kill(killed);
        }
        WriteOutcome after = LocalVoters.write(client, record, version, "after");
        while (after instanceof WriteOutcome.Unknown) {
          after = LocalVoters.write(client, record, version, "after");
        }
        took[i] = (System.nanoTime() - start) / 1e6;
        if (loss != null) {
          voters.kill(killed);
          loss.end();
        }
      }
      String how = power ? "without power" : "killed";
      System.out.printf(Locale.ROOT, "%s %s: %.0f ms%n", killed, how, took[i]);
      voters.start(killed);
    }
    Arrays.sort(took);
    System.out.printf(
        Locale.ROOT,
        "%d times: median %.0f ms, from %.0f to %.0f ms%n",
        took.length,
        took[took.length / 2],
        took[0],
        took[took.length - 1]);
  }
}

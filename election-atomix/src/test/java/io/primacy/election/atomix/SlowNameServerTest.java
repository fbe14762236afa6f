package io.primacy.election.atomix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.embedded.VoterAddress;
import io.primacy.testing.JavaCommand;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Voters go on while no name server answers. A process of its own looks names up in a file that is
 * a pipe without a writer, so every lookup waits for ever.
 */
@Tag("service")
final class SlowNameServerTest {

  private static final String MEMBER_WITHOUT_ADDRESS = "witness.example";

  @TempDir Path directory;

  @Test
  void aClientThatStatesAnUnknownAddressDelaysNobody() throws Exception {
    assertEquals("committed", write("127.0.0.1", "strangers"));
  }

  @Test
  void aMemberWhoseNameIsNotFoundDelaysNobody() throws Exception {
    assertEquals("committed", write(MEMBER_WITHOUT_ADDRESS, "no strangers"));
  }

  /** Two voters of three write, in a process that can look nothing up; the third is not there. */
  private String write(String hostOfThird, String strangers) throws Exception {
    Path pipe = directory.resolve("hosts");
    assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
    try (TestVoters voters = TestVoters.started("n1", "n2", "w")) {
      voters.awaitLeader();
      voters.ids().forEach(voters::stop);
      Process process =
          JavaCommand.of(WithoutNames.class)
              .options(
                  "-Xmx96m",
                  "-XX:TieredStopAtLevel=1",
                  "--add-opens",
                  "java.base/java.util=ALL-UNNAMED",
                  "--add-opens",
                  "java.base/java.util.concurrent.atomic=ALL-UNNAMED",
                  "-Djdk.net.hosts.file=" + pipe)
              .arguments(
                  voters.members().replace("w=127.0.0.1", "w=" + hostOfThird),
                  voters.directory("n1").toString(),
                  voters.directory("n2").toString(),
                  strangers)
              .toProcessBuilder()
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      try {
        String said =
            new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertTrue(process.waitFor(60, TimeUnit.SECONDS));
        return said;
      } finally {
        process.destroyForcibly();
      }
    }
  }

  /** Another process. */
  static final class WithoutNames {

    private WithoutNames() {}

    public static void main(String[] args) {
      CompletableFuture.delayedExecutor(60, TimeUnit.SECONDS).execute(() -> end("nothing written"));
      try {
        var first = TestVoters.open("n1", Map.of("members", args[0], "data-dir", args[1]));
        TestVoters.open("n2", Map.of("members", args[0], "data-dir", args[2]));
        if (args[3].equals("strangers")) {
          // More than there are threads for connections.
          for (int i = 0; i < 4 * Runtime.getRuntime().availableProcessors(); i++) {
            new BareClient("primacy", VoterAddress.parse(args[0].split(",", -1)[0]).port())
                .stateAddress(192, 0, 2, 1); // Never looked up, never reached.
          }
        }
        TestVoters.commit(first, "written", 0, "value");
        end("committed");
      } catch (Exception | AssertionError e) {
        end(e.toString());
      }
    }

    private static void end(String result) {
      System.out.println(result);
      System.out.flush();
      Runtime.getRuntime().halt(0);
    }
  }
}

package io.primacy.election.raft;

import static io.primacy.testing.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voters that start before the name server, as after a power failure of a whole site. */
@Tag("service")
final class LateNamesTest {

  private static final List<String> VOTERS = List.of("n1", "n2", "w");

  @TempDir Path directory;

  @Test
  void votersFindEachOtherWhenTheirNamesAreKnown() throws Exception {
    for (String voter : VOTERS) {
      write(voter, List.of(voter)); // Each one knows only its own name.
    }
    List<String> options = List.of("-Djdk.net.hosts.file=" + directory.resolve("hosts-ID"));
    try (ProcessVoters voters = new ProcessVoters(TestVoters.LEASE, "ID.test", options)) {
      for (String voter : VOTERS) {
        await(voter + " runs").until(() -> voters.state(voter).equals("waits"));
      }

      for (String voter : VOTERS) {
        write(voter, VOTERS);
      }

      voters.awaitLeader();
    }
  }

  /* Not 127.0.0.1, which the library uses for names that it cannot resolve. */
  private void write(String voter, List<String> names) throws IOException {
    Files.write(
        directory.resolve("hosts-" + voter),
        names.stream()
            .map(name -> "127.0.0." + (2 + VOTERS.indexOf(name)) + " " + name + ".test")
            .toList());
  }
}

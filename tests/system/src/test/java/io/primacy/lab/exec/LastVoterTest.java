package io.primacy.lab.exec;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Raft voters run a program under {@code exec}. Their lease outlasts the test. */
@NeedsLinux("/proc and control groups")
@Tag("soak")
class LastVoterTest {

  private static final String PROGRAM =
      """
      trap 'touch "$1/stopping"' TERM
      echo started
      until [ -e "$1/may-stop" ] || [ ! -d "$1" ]; do sleep 0.1; done
      """;

  @TempDir Path directory;
  private final List<Integer> ports = FreePorts.inRows(3, 2);

  @Test
  void theRestartedLastVoterLeadsButOnlyAfterItsOldProgramHasEnded() throws Exception {
    Files.writeString(directory.resolve("program.sh"), PROGRAM);
    Path note = directory.resolve("n1/ended-run");
    try (SupervisedNode last = start("n1")) {
      try (SupervisedNode other = start("n2");
          SupervisedNode third = start("w")) {
        last.awaitStart(0, "program-ready");
        third.awaitStart(0, "candidate");
        other.awaitStart(0, "candidate");
      }
      last.signal("TERM");
      await().until(() -> Files.exists(directory.resolve("stopping")));
      await().during(Duration.ofSeconds(2)).until(() -> !Files.exists(note));

      Files.createFile(directory.resolve("may-stop"));
      last.awaitExit();
      assertThat(note).exists();
    }
    Files.delete(directory.resolve("may-stop"));

    try (SupervisedNode next = start("n1");
        SupervisedNode other = start("n2")) {
      other.awaitStart(0, "supervised");
      next.awaitStart(0, "program-ready");
    }
  }

  private SupervisedNode start(String name) throws IOException {
    String config =
        """
        primacy {
          election {
            node = %1$s
            provider = raft
            timing { lease = 10m, renew-every = 1s, call-timeout = 2s, stagger = 100ms }
            raft.members = "n1=127.0.0.1:%3$d,n2=127.0.0.1:%4$d,w=127.0.0.1:%5$d"
            raft { log-dir = "%2$s/%1$s", failure-timeout = 2s }
          }
          elections = [ { name = ledger, eligible = %6$b } ]
          exec { command = [/bin/sh, "%2$s/program.sh", "%2$s"], ready.output = started }
        }
        """
            .formatted(
                name, directory, ports.get(0), ports.get(1), ports.get(2), name.equals("n1"));
    return SupervisedNode.exec(directory, name, "ledger", config);
  }
}

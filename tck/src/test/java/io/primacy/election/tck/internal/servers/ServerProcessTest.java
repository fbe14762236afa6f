package io.primacy.election.tck.internal.servers;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.NeedsLinux;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A killed server must be completely gone, because the kit restarts it at once. */
@Tag("service")
@NeedsLinux("ServerProcess reads /proc")
class ServerProcessTest {

  @Test
  void noChildOfAForkingServerSurvives() throws Exception {
    String seconds = "600.000" + ProcessHandle.current().pid(); // Identifies the processes.
    String forking = "for i in {1..2000}; do sleep $0 & sleep 0.001; done; wait";
    ServerProcess server =
        new ServerProcess("forking", 1, () -> List.of("bash", "-c", forking, seconds));
    try {
      for (int i = 0; i < 5; i++) {
        server.start();
        await("a child").until(() -> processesWith(seconds).size() > 1);
        server.kill();

        assertThat(processesWith(seconds)).isEmpty();
      }
    } finally {
      processesWith(seconds).forEach(ProcessHandle::destroyForcibly);
      server.remove();
    }
  }

  private static List<ProcessHandle> processesWith(String argument) {
    return ProcessHandle.allProcesses()
        .filter(process -> process.info().commandLine().orElse("").contains(argument))
        .toList();
  }
}

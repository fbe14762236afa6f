package io.primacy.election.tck.internal.servers;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.tck.Outage;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults must strike every process of a server. */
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

  @Test
  void aServerBehindAWrapperNeitherAcceptsNorRefusesWithoutPower() throws Exception {
    List<String> command = new ArrayList<>(List.of("sh", "-c", "\"$@\"; echo ended", "wrapper"));
    ServerProcess server = new ServerProcess("wrapped", 1, () -> command);
    command.addAll(
        JavaCommand.of(Listener.class)
            .arguments(Integer.toString(server.address().getPort()))
            .toList());
    try (Socket client = new Socket()) {
      server.start();
      await("the server").until(server::acceptsConnections);

      Outage outage = server.powerOff();

      assertThrows(SocketTimeoutException.class, () -> client.connect(server.address(), 3_000));
      outage.end();
      server.start();
      await("the restarted server").until(server::acceptsConnections);
    } finally {
      server.remove();
    }
  }

  static final class Listener {
    public static void main(String[] args) throws IOException {
      try (ServerSocket socket =
          new ServerSocket(Integer.parseInt(args[0]), 50, InetAddress.getLoopbackAddress())) {
        while (true) {
          socket.accept().close();
        }
      }
    }
  }

  private static List<ProcessHandle> processesWith(String argument) {
    return ProcessHandle.allProcesses()
        .filter(process -> process.info().commandLine().orElse("").contains(argument))
        .toList();
  }
}

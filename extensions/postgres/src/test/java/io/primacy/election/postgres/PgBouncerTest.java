package io.primacy.election.postgres;

import static io.primacy.election.postgres.Nodes.unknown;
import static io.primacy.election.postgres.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the program pgbouncer, which .ci/all installs. */
@Tag("soak")
final class PgBouncerTest {

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"session", "transaction"})
  void aConnectionThroughPgBouncerIsRefused(String mode) throws Exception {
    int port = FreePorts.one();
    try (PostgresServer server = PostgresServer.start()) {
      Path configuration =
          Files.writeString(
              directory.resolve("pgbouncer.ini"),
              """
              [databases]
              postgres = host=127.0.0.1 port=%d user=primacy
              [pgbouncer]
              listen_addr = 127.0.0.1
              listen_port = %d
              unix_socket_dir =
              auth_type = any
              pool_mode = %s
              """
                  .formatted(server.port(), port, mode));
      List<String> command = new ArrayList<>(List.of("pgbouncer", configuration.toString()));
      if (System.getProperty("user.name").equals("root")) {
        command.addAll(List.of("-u", "nobody"));
      }
      Process pgBouncer = new ProcessBuilder(command).inheritIO().start();
      try {
        await("PgBouncer listens").until(() -> accepts(port));
        String url = "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
        try (ElectionBackend backend = Nodes.open("n1", url)) {
          String message = unknown(write(backend, "ledger", 0, "1"));
          assertThat(message).contains("connection pooler such as PgBouncer");
        }
      } finally {
        pgBouncer.destroy();
        pgBouncer.onExit().join();
      }
    }
  }

  private static boolean accepts(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }
}

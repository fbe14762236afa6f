package io.primacy.election.node.exec;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.testing.OwnThread;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AliveChecksTest {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"200, true", "302, false", "503, false"})
  void httpAsksForNoUpgradeAndKeepsNoConnection(int status, boolean passes) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("localhost"))) {
      server.setSoTimeout((int) LIMIT.toMillis());
      HealthCheck check =
          check("type = http, url = \"http://localhost:" + server.getLocalPort() + "/\"");
      FutureTask<HealthCheck.Result> result = new FutureTask<>(() -> check.check(LIMIT));
      OwnThread.start(result);
      try (Socket client = server.accept()) {
        client.setSoTimeout((int) LIMIT.toMillis());
        BufferedReader request =
            new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
        assertThat(request.lines().takeWhile(line -> !line.isEmpty()).toList())
            .contains("Connection: close")
            .noneMatch(line -> line.startsWith("Upgrade"));
        String answer = "HTTP/1.1 " + status + " X\r\nLocation: /\r\nContent-Length: 2\r\n\r\nok";
        client.getOutputStream().write(answer.getBytes(US_ASCII));

        assertThat(result.get().healthy()).isEqualTo(passes);
        client.setSoTimeout(2_000); // The JDK closes an idle connection by itself after 5 s.
        assertThat(request.read()).isEqualTo(-1);
      }
    }
  }

  @Test
  void aMissingScriptCountsAsACheckThatDidNotRun() throws IOException {
    HealthCheck check = check("type = script, command = [\"" + directory.resolve("gone") + "\"]");

    assertThatThrownBy(() -> check.check(LIMIT)).isInstanceOf(AliveChecks.NotRunException.class);
  }

  private HealthCheck check(String settings) throws IOException {
    String text =
        """
        primacy.election { node = n1, provider = zookeeper, zookeeper.connect = "127.0.0.1:1" }
        primacy.elections = [ { name = ledger } ]
        primacy.exec.alive { %s }
        """
            .formatted(settings);
    Path file = Files.writeString(directory.resolve("n1.conf"), text);
    return AliveChecks.open(NodeConfig.read(file).exec().alive().orElseThrow()).check();
  }
}

package io.primacy.lab.startup;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.console.Json;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.cluster.Cluster;
import io.primacy.testing.Processes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start of a witness or a voting node whose port is used by another program. */
@Timeout(300)
@Tag("service")
class TakenPortTest {

  /* A voter of JGroups-raft has a port for other voters and one for clients. */
  private static final int PORTS_EACH = 2;

  @TempDir Path directory;

  private final List<Integer> ports = FreePorts.inRows(3, PORTS_EACH);
  private final int own = ports.get(2);
  private final List<ServerSocket> taken = new ArrayList<>();

  @AfterEach
  void releasePorts() throws IOException {
    for (ServerSocket socket : taken) {
      socket.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"witness", "run"})
  void aTakenClientPortOfRaftEndsTheProcessWithOneError(String command) throws IOException {
    take(own + 1);
    assertEquals(
        new Answer(
            78,
            "",
            "The voter cannot accept clients at 127.0.0.1:"
                + (own + 1)
                + ", the port after its own: "
                + whyBindingFails(own + 1)
                + ". If this voter is"
                + " already running, stop it; otherwise correct primacy.election.raft.members or bind.\n"),
        start(command, "raft", ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"witness", "run"})
  void aTakenPortOfAtomixEndsTheProcessWithOneError(String command) throws IOException {
    take(own);

    Answer answer = start(command, "atomix", "");

    assertEquals(78, answer.code(), answer.err());
    assertEquals("", answer.out());
    assertEquals(1, answer.err().lines().count(), answer.err());
    assertThat(answer.err()).startsWith("This process cannot listen at 127.0.0.1:" + own);
    assertThat(answer.err()).contains(whyBindingFails(own));
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "atomix"})
  void aTakenHttpPortEndsTheWitnessWithOneError(String provider) throws IOException {
    int http = ports.get(0);
    take(http);
    Answer refused =
        new Answer(
            78,
            "",
            "primacy.http.port = "
                + http
                + ": another program listens on 127.0.0.1:"
                + http
                + ". Stop it, or write another port.\n");

    assertEquals(refused, start("witness", provider, "primacy.http.port = " + http));
    await("the voter has closed, which continues in the background after a call timeout")
        .until(() ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().contains(provider + "-close")));
    // A second start gives the same error: the first one has released its ports and its log.
    assertEquals(refused, start("witness", provider, "primacy.http.port = " + http));
  }

  @Test
  void aTakenVoterPortOfRaftIsReportedAndTriedAgain() throws Exception {
    take(own);
    List<String> command =
        Cluster.javaCommand(
            "io.primacy.election.node.Main",
            "witness",
            "--json",
            "--config",
            config("raft", "").toString());
    Process witness =
        new ProcessBuilder(command).redirectError(directory.resolve("log").toFile()).start();
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(witness.getInputStream(), StandardCharsets.UTF_8))) {
      String reason = "";
      while (!reason.contains("taken")) {
        String line = lines.readLine();
        assertTrue(line != null, () -> "The witness ended. See its log.");
        reason = Json.parse(line).orElseThrow().path("reason").asString();
      }
      assertThat(reason)
          .contains("its port " + own + " is taken")
          .contains("Stop what uses it, or correct primacy.election.raft.members");

      Processes.signal("HUP", witness.pid());
      assertFalse(witness.waitFor(2, TimeUnit.SECONDS), "a witness continues after SIGHUP");
    } finally {
      witness.destroyForcibly();
    }
  }

  private Answer start(String command, String provider, String more) throws IOException {
    String elections = command.equals("run") ? "primacy.elections = [ { name = ledger } ]\n" : "";
    return Commands.run(command, "--config", config(provider, elections + more).toString());
  }

  private Path config(String provider, String more) throws IOException {
    return Files.writeString(
        directory.resolve("w.conf"),
        """
        primacy.election {
          node = w
          provider = %s
          %s { members = "n1=127.0.0.1:%d,n2=127.0.0.1:%d,w=127.0.0.1:%d", %s = "%s" }
        }
        %s
        """
            .formatted(
                provider,
                provider,
                ports.get(0) + 1,
                ports.get(1),
                own,
                provider.equals("raft") ? "log-dir" : "data-dir",
                directory.resolve("logs-" + provider),
                more));
  }

  private void take(int port) throws IOException {
    taken.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
  }

  /* The text depends on the JDK and on the system's language. */
  private String whyBindingFails(int port) {
    return assertThrows(BindException.class, () -> take(port)).getMessage();
  }
}

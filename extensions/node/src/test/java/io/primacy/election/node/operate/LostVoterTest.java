package io.primacy.election.node.operate;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.config.NodeConfig.WitnessConfig;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.internal.wire.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What two nodes and the commands say when a voter is lost. */
@Tag("service")
class LostVoterTest {

  @TempDir Path directory;

  private final List<Integer> ports = FreePorts.inRows(3, 2);
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void theLossOfAVoterIsReportedUntilItIsBack() throws Exception {
    ElectionBackend witness = openWitness();
    Elections n1 = campaign("n1");
    Elections n2 = campaign("n2");
    expect(0, "voters: 3 of 3 up to date", "n1", "status");
    expect(0, "Yes: w may be stopped.", "w", "stop-check");
    expect(2, "never been seen", "w", "stop-check", "n1"); // Its file has another namespace.

    witness.close();
    expect(1, "w does not answer", "n1", "stop-check", "n2");
    expect(0, "voters: not checked", "n1", "stop-check", "n2", "--ignore-voters");
    expect(1, "No: do not stop n2 now.", "n1", "stop-check", "second");
    expect(1, "bad voters: 2 of 3 up to date; w does not answer", "n1", "doctor");
    expect(0, "\"state\":\"unreachable\"", "n1", "status", "--json");
    await("n1 knows").until(() -> n1.voters().stream().anyMatch(all -> all.unavailable() == 1));

    witness = openWitness();
    expect(0, "Yes: n2 may be stopped.", "n1", "stop-check", "n2");
    n2.close();
    expect(1, "No: do not stop w now.", "n1", "stop-check", "w");

    witness.close();
    String url =
        "raft://n1=127.0.0.1:%d,second=127.0.0.1:%d,w=127.0.0.1:%d"
            .formatted(ports.get(0), ports.get(1), ports.get(2));
    await("the outage is explained")
        .untilAsserted(() ->
            assertThat(Commands.run("doctor", "--wait", "1", "--url", url).err())
                .contains("That is no majority"));
  }

  @Test
  void theMajorityIsGuardedForWorkersThatUseOnlyLocks() throws Exception {
    ElectionBackend witness = openWitness();
    for (Elections node : List.of(open("n1"), open("n2"))) {
      node.locks("coins")
          .tryLock(Set.of("coin"), "flow", Duration.ofMinutes(2))
          .orElseThrow()
          .close();
    }
    file("n1", "election.namespace = bank");
    expect(0, "Yes: n2 may be stopped.", "n1", "stop-check", "n2");
    expect(0, "w is only a voter", "n1", "stop-check", "w");
    expect(0, "n1 lists no elections", "n1", "status");

    witness.close();
    expect(1, "No: do not stop n2 now.", "n1", "stop-check", "n2");
  }

  /** Repeats a command with the file of a node until it gives this answer. */
  private void expect(int code, String text, String node, String... command) {
    List<String> line = new ArrayList<>(List.of(command));
    line.addAll(List.of("--config", directory.resolve(node + ".conf").toString()));
    await("the answer to " + line)
        .untilAsserted(() -> {
          Answer answer = Commands.run(line.toArray(String[]::new));
          String output = (answer.out() + answer.err()).replaceAll("\\s+", " ");
          assertThat(output).contains(text);
          assertEquals(code, answer.code(), output);
        });
  }

  private ElectionBackend openWitness() throws IOException {
    ElectionsConfig config = WitnessConfig.read(file("w", "")).elections();
    ElectionBackend voter = config.provider().open(config.backendContext(Environment.system()));
    opened.add(voter);
    return voter;
  }

  private Elections open(String name) throws IOException {
    Path file = file(name, "election.namespace = bank, elections = [ { name = ledger } ]");
    Elections node = Elections.open(NodeConfig.read(file).elections());
    opened.push(node);
    return node;
  }

  private Elections campaign(String name) throws IOException {
    Elections node = open(name);
    var _ = node.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
    return node;
  }

  /* The voter in n2 has another name than its node. */
  private Path file(String node, String more) throws IOException {
    return Files.writeString(
        directory.resolve(node + ".conf"),
        """
        primacy {
          election {
            node = %s, provider = raft, timing.lease = 4s
            raft.members = "n1=127.0.0.1:%d,second=127.0.0.1:%d,w=127.0.0.1:%d"
            raft { id = %s, log-dir = "%s" }
          }
          %s
        }
        """
            .formatted(
                node,
                ports.get(0),
                ports.get(1),
                ports.get(2),
                node.replace("n2", "second"),
                directory.resolve(node),
                more));
  }
}

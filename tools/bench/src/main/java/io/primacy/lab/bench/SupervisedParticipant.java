package io.primacy.lab.bench;

import io.primacy.election.node.console.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A Primacy node with its supervisor, started by {@code primacy run --supervised}. It counts as
 * leader from the moment at which its output was read.
 */
final class SupervisedParticipant extends Participant {

  private int missingCandidacies; // Used by the constructor, then only by the reading thread.

  /**
   * Starts the process. The supervisor does not restart a killed node during the measurement.
   *
   * @param folder receives the configuration and the log
   */
  SupervisedParticipant(
      String service, String node, Duration session, List<String> elections, Path folder)
      throws IOException {
    super(
        "supervised-" + node,
        folder,
        Supervisor.class,
        List.of(
            "run",
            "--supervised",
            "--json",
            "--config",
            configuration(service, node, session, elections, folder)));
    missingCandidacies = elections.size();
    startReading();
  }

  private static String configuration(
      String service, String node, Duration session, List<String> elections, Path folder)
      throws IOException {
    String text =
        """
        primacy {
          election {
            node = %s
            namespace = bench-supervised
            provider = zookeeper
            timing.lease = %dms
            zookeeper.connect = "%s"
          }
          elections = [ %s ]
          watchdog.restart { first-pause = 1m, longest-pause = 1m }
        }
        """
            .formatted(
                node,
                session.toMillis(),
                service,
                elections.stream()
                    .map(election -> "{ name = " + election + " }")
                    .collect(Collectors.joining(", ")));
    return Files.writeString(folder.resolve("supervised-" + node + ".conf"), text).toString();
  }

  /** The node, not its supervisor. */
  @Override
  ProcessHandle victim() {
    return process()
        .children()
        .findFirst()
        .orElseThrow(
            () -> new IllegalStateException("Supervisor " + process().pid() + " has no node"));
  }

  @Override
  void receive(String line, long at) {
    String event = Json.parse(line).map(json -> json.path("event").asString()).orElse("");
    if (event.equals("candidate") && --missingCandidacies == 0) {
      setCandidate(true);
    } else if (event.equals("leads")) {
      addLeaderTime(at);
    }
  }

  /** The main class of the child process. It exits when its standard input is closed. */
  static final class Supervisor {

    private Supervisor() {}

    public static void main(String[] arguments) {
      readCommands(command -> {}, () -> System.exit(0)); // The shutdown hook stops the node.
      io.primacy.election.node.Main.main(arguments);
    }
  }
}

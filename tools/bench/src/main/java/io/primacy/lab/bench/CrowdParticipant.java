package io.primacy.lab.bench;

import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A process that is a candidate in many elections over one connection. */
final class CrowdParticipant extends Participant {

  /**
   * Starts the process.
   *
   * @param count the number of elections
   * @param folder receives the log
   */
  CrowdParticipant(
      ElectionLibrary library,
      String service,
      String node,
      Duration session,
      int count,
      Path folder)
      throws IOException {
    super(
        library.name() + "-crowd-" + node,
        folder,
        Main.class,
        List.of(
            library.backend().name(),
            library.name(),
            service,
            node,
            Long.toString(session.toMillis()),
            Integer.toString(count)));
    startReading();
  }

  @Override
  void receive(String line, long at) {
    String[] words = line.split(" ", -1);
    if (words[0].equals(CANDIDATE)) {
      setCandidate(true);
    } else if (words[0].equals(LEADS)) {
      addLeaderTime(Long.parseLong(words[1]));
    }
  }

  /** The main class of the child process. It exits when its standard input is closed. */
  static final class Main {

    private Main() {}

    /** Arguments: backend, library, service, node, session in milliseconds, number of elections. */
    public static void main(String[] arguments) {
      readCommands(command -> {}, () -> Runtime.getRuntime().halt(0));
      runAndExit(() -> {
        ElectionLibrary.Client client =
            ElectionLibraries.named(Backend.valueOf(arguments[0]), arguments[1])
                .connect(
                    arguments[2], arguments[3], Duration.ofMillis(Long.parseLong(arguments[4])));
        LeaderTask task = LeaderTask.onStart(() -> print(LEADS, System.nanoTime()));
        List<ElectionLibrary.Candidate> candidates = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(arguments[5]); i++) {
          candidates.add(client.campaign("crowd" + i, task));
        }
        for (ElectionLibrary.Candidate candidate : candidates) {
          candidate.awaitRecorded();
        }
        print(CANDIDATE);
        Thread.currentThread().join();
      });
    }
  }
}

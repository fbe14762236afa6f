package io.primacy.lab.bench;

import static java.util.Objects.requireNonNull;

import io.primacy.lab.bench.library.ElectionLibrary.Candidate;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import io.primacy.lab.bench.library.QuorumLibrary;
import io.primacy.lab.bench.library.QuorumMembers;
import io.primacy.lab.cluster.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A process of a {@link QuorumLibrary}. It is a witness until it is told to campaign. */
final class QuorumParticipant extends Participant {

  private static final Duration LIMIT = Duration.ofMinutes(3); // The machine can be busy.
  private static final String STOPPED = "stopped";
  private static final String DONE = "done";

  private enum Command {
    CAMPAIGN,
    LEAVE,
    LEADS_VOTERS
  }

  private final BlockingQueue<Boolean> answers = new LinkedBlockingQueue<>();

  /** Starts the process; see {@link QuorumMembers#join}. Commands wait until it has joined. */
  QuorumParticipant(
      QuorumLibrary library, List<String> voters, int self, Duration session, Path folder)
      throws IOException {
    super(
        library + "-" + self,
        folder,
        QuorumMembers.javaOptions(library),
        Main.class,
        List.of(
            library.name(),
            String.join(",", voters),
            Integer.toString(self),
            session.toString(),
            folder.resolve(library + "-" + self).toString()));
    startReading();
  }

  void campaign() throws Exception {
    call(Command.CAMPAIGN);
  }

  void leave() throws Exception {
    call(Command.LEAVE);
  }

  boolean leadsVoters() throws Exception {
    return call(Command.LEADS_VOTERS);
  }

  /** Sends SIGTERM; returns the time just before. */
  long terminate() {
    ProcessHandle victim = victim();
    long at = System.nanoTime();
    victim.destroy();
    return at;
  }

  void awaitExit() throws InterruptedException, TimeoutException {
    if (!process().waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
      throw new TimeoutException("A process did not exit within " + LIMIT + "; see " + log());
    }
  }

  private boolean call(Command command) throws Exception {
    send(command.name());
    for (long waited = 0; waited < LIMIT.toSeconds() && process().isAlive(); waited++) {
      Boolean answer = answers.poll(1, TimeUnit.SECONDS);
      if (answer != null) {
        return answer;
      }
    }
    throw new TimeoutException("A process did not answer " + command + "; see " + log());
  }

  @Override
  void receive(String line, long at) {
    String[] words = line.split(" ", -1);
    switch (words[0]) {
      case LEADS -> addLeaderTime(Long.parseLong(words[1]));
      case STOPPED -> setStopped(Long.parseLong(words[1]));
      case DONE -> answers.add(words[1].equals("1"));
      default -> {} // Output of a library.
    }
  }

  /** The main class of the child process. It exits when its standard input is closed. */
  static final class Main implements LeaderTask {

    /** Arguments: library, voters, own index, session, directory. */
    public static void main(String[] arguments) {
      runAndExit(() -> new Main().run(arguments));
    }

    private void run(String[] arguments) throws Exception {
      BlockingQueue<String> commands = new LinkedBlockingQueue<>();
      readCommands(commands::add, () -> Runtime.getRuntime().halt(0));
      QuorumLibrary.Member member =
          QuorumMembers.join(
              QuorumLibrary.valueOf(arguments[0]),
              List.of(arguments[1].split(",", -1)),
              Integer.parseInt(arguments[2]),
              Duration.parse(arguments[3]),
              Path.of(arguments[4]));
      Program close = member::close;
      Runtime.getRuntime().addShutdownHook(Threads.create("closes", () -> runAndExit(close)));
      Candidate candidate = null;
      while (true) {
        boolean answer = true;
        switch (Command.valueOf(commands.take())) {
          case CAMPAIGN -> candidate = member.campaignAndWait("quorum", this);
          case LEAVE -> requireNonNull(candidate).leave();
          case LEADS_VOTERS -> answer = member.leadsVoters();
        }
        print(DONE, answer ? 1 : 0);
      }
    }

    @Override
    public void start() {
      print(LEADS, System.nanoTime());
    }

    @Override
    public void stop() {
      print(STOPPED, System.nanoTime());
    }
  }
}

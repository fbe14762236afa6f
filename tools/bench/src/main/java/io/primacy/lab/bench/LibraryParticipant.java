package io.primacy.lab.bench;

import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A process that is a candidate of one election with a library. */
final class LibraryParticipant extends Participant {

  /** The time between the statement of a transaction and its commit, and until the next one. */
  static final Duration TRANSACTION = Duration.ofMillis(10);

  private static final String STOPPED = "stopped";
  private static final String LED = "led";
  private static final String LEAVE = "leave";
  private static final String CAMPAIGN = "campaign";

  private final String node;
  private final List<Interval> led = new CopyOnWriteArrayList<>();

  /** What the process does besides being a candidate. */
  enum Behavior {
    /** Nothing; its leader task returns at once. */
    PLAIN,
    /** Asks its library every millisecond whether it leads. */
    POLLS,
    /** Polls too, and its leader task does not return and ignores interrupts. */
    BLOCKS,
    /** Writes to a database, as long as its library says that it leads. */
    WRITES
  }

  /** Starts the process; the database is the service that keeps the elections. */
  LibraryParticipant(
      ElectionLibrary library,
      String service,
      String node,
      Duration session,
      String election,
      Behavior behavior,
      Path folder)
      throws IOException {
    this(library, service, node, session, election, behavior, service, folder);
  }

  /**
   * Starts the process.
   *
   * @param database the URL for {@link Behavior#WRITES}
   * @param folder receives the log
   */
  LibraryParticipant(
      ElectionLibrary library,
      String service,
      String node,
      Duration session,
      String election,
      Behavior behavior,
      String database,
      Path folder)
      throws IOException {
    super(
        library.name().replace(' ', '-') + "-" + node,
        folder,
        Main.class,
        List.of(
            library.backend().name(),
            library.name(),
            service,
            node,
            Long.toString(session.toMillis()),
            election,
            behavior.name(),
            database));
    this.node = node;
    startReading();
  }

  String node() {
    return node;
  }

  /**
   * The intervals in which the library reported leadership. Complete once the process has exited.
   */
  List<Interval> led() {
    return List.copyOf(led);
  }

  /** Leaves the election; see {@link #awaitStop}. */
  void leave() throws IOException {
    setCandidate(false);
    send(LEAVE);
  }

  /** Becomes a candidate again; see {@link #awaitCandidate()}. */
  void campaign() throws IOException {
    send(CAMPAIGN);
  }

  @Override
  void receive(String line, long at) {
    String[] words = line.split(" ", -1);
    switch (words[0]) {
      case CANDIDATE -> setCandidate(true);
      case LEADS -> addLeaderTime(Long.parseLong(words[1]));
      case STOPPED -> setStopped(Long.parseLong(words[1]));
      case LED -> led.add(new Interval(Long.parseLong(words[1]), Long.parseLong(words[2])));
      default -> {} // Output of a library.
    }
  }

  /** An interval on the monotonic clock, in nanoseconds. */
  record Interval(long from, long to) {

    /** The time that both lists cover; the intervals of one list must not overlap. */
    static long shared(List<Interval> some, List<Interval> others) {
      long shared = 0;
      for (Interval one : some) {
        for (Interval other : others) {
          long from = Math.max(one.from, other.from);
          shared += Math.max(0, Math.min(one.to, other.to) - from);
        }
      }
      return shared;
    }
  }

  /**
   * Converts the answers to "am I the leader?" into intervals that never overstate the leadership:
   * from the return of the first yes to the call of the last one. A process pause between two
   * answers ends the interval, because a paused process does not act as leader.
   */
  static final class LeaderIntervals {

    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Consumer<Interval> intervals;
    private boolean leader;
    private long from;
    private long to;

    LeaderIntervals(Consumer<Interval> intervals) {
      this.intervals = intervals;
    }

    /** Adds an answer with the times of its call and its return. */
    void add(long called, long returned, boolean leads) {
      if (!leads || called - to > PAUSE_NANOS) {
        end();
      }
      if (leads) {
        from = leader ? from : returned;
        to = called;
        leader = true;
      }
    }

    void end() {
      if (leader && to > from) {
        intervals.accept(new Interval(from, to));
      }
      leader = false;
    }
  }

  /** The main class of the child process. It exits when its standard input is closed. */
  static final class Main {

    private static final long POLLING_MILLIS = 1;

    private final Behavior behavior;
    private final BlockingQueue<String> commands = new LinkedBlockingQueue<>();
    private final CountDownLatch over = new CountDownLatch(1);
    private volatile boolean entered;

    private Main(Behavior behavior) {
      this.behavior = behavior;
    }

    /**
     * Arguments: backend, library, service, node, session in milliseconds, election, behavior,
     * database.
     */
    public static void main(String[] arguments) {
      runAndExit(() -> new Main(Behavior.valueOf(arguments[6])).run(arguments));
    }

    private void run(String[] arguments) throws Exception {
      readCommands(commands::add, this::end);
      ElectionLibrary.Client client =
          ElectionLibraries.named(Backend.valueOf(arguments[0]), arguments[1])
              .withDatabase(arguments[7])
              .connect(arguments[2], arguments[3], Duration.ofMillis(Long.parseLong(arguments[4])));
      ElectionLibrary.Candidate candidate = campaign(client, arguments[5]);
      entered = true;
      if (behavior == Behavior.PLAIN) {
        runCommands(client, arguments[5], candidate);
      } else if (behavior == Behavior.WRITES) {
        write(candidate, arguments[7], arguments[3]);
      } else {
        poll(candidate);
      }
    }

    private ElectionLibrary.Candidate campaign(ElectionLibrary.Client client, String election)
        throws Exception {
      ElectionLibrary.Candidate candidate = client.campaignAndWait(election, task());
      print(CANDIDATE, System.nanoTime());
      return candidate;
    }

    private void runCommands(
        ElectionLibrary.Client client, String election, ElectionLibrary.Candidate first)
        throws Exception {
      ElectionLibrary.Candidate candidate = first;
      while (true) {
        String command = commands.take();
        switch (command) {
          case LEAVE -> candidate.leave();
          case CAMPAIGN -> candidate = campaign(client, election);
          default -> throw new IllegalArgumentException("Unknown command " + command);
        }
      }
    }

    private void end() {
      if (!entered || behavior == Behavior.PLAIN) {
        Runtime.getRuntime().halt(0); // Closing could hang on a service that is already gone.
      }
      over.countDown();
    }

    private LeaderTask task() {
      return new LeaderTask() {
        @Override
        public void start() {
          print(LEADS, System.nanoTime());
          block();
        }

        @Override
        public void stop() {
          print(STOPPED, System.nanoTime());
          block();
        }
      };
    }

    private void block() {
      boolean isInterrupted = false;
      while (behavior == Behavior.BLOCKS && over.getCount() > 0) {
        try {
          over.await();
        } catch (InterruptedException _) {
          isInterrupted = true; // Simulates a task that ignores interrupts.
        }
      }
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }

    private void write(ElectionLibrary.Candidate candidate, String url, String node) {
      while (over.getCount() > 0) {
        try (Connection connection = DriverManager.getConnection(url);
            PreparedStatement insert =
                connection.prepareStatement("insert into written (node) values (?)")) {
          connection.setAutoCommit(false);
          insert.setString(1, node);
          while (over.getCount() > 0) {
            if (candidate.isLeader()) {
              candidate.begin(connection);
              insert.execute();
              Thread.sleep(TRANSACTION);
              candidate.commit(connection);
            }
            Thread.sleep(TRANSACTION);
          }
        } catch (Exception e) {
          System.err.println(e); // For example, the fence has rejected the commit.
        }
      }
    }

    private void poll(ElectionLibrary.Candidate candidate) throws InterruptedException {
      LeaderIntervals led = new LeaderIntervals(one -> print(LED, one.from(), one.to()));
      while (over.getCount() > 0) {
        long called = System.nanoTime();
        boolean leads = candidate.isLeader();
        led.add(called, System.nanoTime(), leads);
        Thread.sleep(POLLING_MILLIS);
      }
      led.end();
    }
  }
}

package io.primacy.lab.bench;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.Leadership;
import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.ElectionLibrary.Candidate;
import io.primacy.lab.bench.library.ElectionLibrary.Client;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import io.primacy.lab.bench.library.PrimacyLibrary;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** The cost of asking a library whether this process is the leader, measured with JMH. */
public final class CostOfCalls extends Measurement {

  private static final String TIME = "time of a call";
  private static final String ALLOCATED = "allocated by a call";
  private static final String NANO_TIME = "System.nanoTime()";
  private static final String IS_HELD = "Leadership.isHeld()";
  private static final String HAS_LEADERSHIP = "LeaderLatch.hasLeadership()";
  private static final String ALLOCATION = "gc.alloc.rate.norm";
  private static final String SERVICE = "bench.service";
  private static final Duration SESSION = Duration.ofSeconds(10);

  CostOfCalls() {
    super("calls", "Asking whether this process leads");
  }

  @Override
  String about() {
    return """
    Average times from JMH. Primacy's `isHeld()` reads two clocks to check the lease. \
    LeaderLatch's `hasLeadership()` returns a field, which is much faster but can be stale \
    after a pause of the process. JMH divides the allocation of the whole process by the \
    number of calls, so a fraction of a byte means that the call allocates nothing.\
    """;
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    Lease lease = Lease.of(SESSION);
    Row primacy = Row.ours(IS_HELD, lease).named("Primacy");
    return List.of(
        Comparison.of(
            "Time per call",
            TIME,
            primacy,
            Row.rival(HAS_LEADERSHIP, lease).named("LeaderLatch"),
            Row.uncompared(NANO_TIME, Lease.NONE)),
        Comparison.of("Allocated per call", ALLOCATED, primacy));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    List<Figure> times = new ArrayList<>();
    List<Figure> bytes = new ArrayList<>();
    progress.at(0, 1, "JMH");
    try (ZooKeeperServer server = new ZooKeeperServer()) {
      for (RunResult result : new Runner(options(server.connect(), quick)).run()) {
        String call = call(result);
        times.add(
            new Figure(
                call,
                TIME,
                "ns",
                result.getBenchmarkResults().stream()
                    .flatMap(fork -> fork.getIterationResults().stream())
                    .map(iteration -> iteration.getPrimaryResult().getScore())
                    .toList()));
        if (call.equals(IS_HELD)) {
          double allocated =
              requireNonNull(result.getSecondaryResults().get(ALLOCATION)).getScore();
          bytes.add(new Figure(call, ALLOCATED, "bytes", List.of(allocated)));
        }
      }
    }
    times.addAll(bytes);
    return times;
  }

  private static Options options(String service, boolean quick) {
    return new OptionsBuilder()
        .include(CostOfCalls.class.getName())
        .mode(Mode.AverageTime)
        .timeUnit(TimeUnit.NANOSECONDS)
        .forks(quick ? 1 : 2)
        .warmupIterations(quick ? 1 : 3)
        .warmupTime(TimeValue.milliseconds(quick ? 500 : 1_000))
        .measurementIterations(quick ? 2 : 5)
        .measurementTime(TimeValue.milliseconds(quick ? 500 : 1_000))
        .addProfiler(GCProfiler.class)
        .jvmArgsAppend("-D" + SERVICE + "=" + service)
        .shouldFailOnError(true)
        .verbosity(VerboseMode.SILENT)
        .build();
  }

  private static String call(RunResult result) {
    String benchmark = result.getParams().getBenchmark();
    String method = benchmark.substring(benchmark.lastIndexOf('.') + 1);
    return switch (method) {
      case "nanoTime" -> NANO_TIME;
      case "isHeld" -> IS_HELD;
      default -> HAS_LEADERSHIP;
    };
  }

  /** The baseline: no call that checks a lease can be faster than reading the clock. */
  public static class ClockCalls {

    @Benchmark
    public long nanoTime() {
      return System.nanoTime();
    }
  }

  /** Curator's leadership check. */
  @State(Scope.Benchmark)
  @SuppressWarnings("NullAway.Init") // JMH calls the method with @Setup first.
  public static class CuratorCalls {

    private Client client;
    private Candidate candidate;

    @Setup(Level.Trial)
    public void lead() throws Exception {
      client =
          ElectionLibraries.named(Backend.ZOOKEEPER, "LeaderLatch")
              .connect(System.getProperty(SERVICE), "a", SESSION);
      CountDownLatch leads = new CountDownLatch(1);
      candidate = client.campaignAndWait("calls", LeaderTask.onStart(leads::countDown));
      if (!leads.await(30, TimeUnit.SECONDS)) {
        throw new IllegalStateException("LeaderLatch does not lead");
      }
    }

    @TearDown(Level.Trial)
    public void close() throws Exception {
      client.close();
    }

    @Benchmark
    public boolean hasLeadership() {
      return candidate.isLeader();
    }
  }

  /** Primacy's leadership check, which an application calls before it acts. */
  @State(Scope.Benchmark)
  @SuppressWarnings("NullAway.Init") // JMH calls the method with @Setup first.
  public static class PrimacyCalls {

    private Elections elections;
    private Leadership leadership;

    @Setup(Level.Trial)
    public void lead() throws Exception {
      elections =
          Elections.open(
              PrimacyLibrary.config(Backend.ZOOKEEPER, System.getProperty(SERVICE), "a", SESSION));
      elections.election("calls").campaign(Candidacy.plain(), PrimacyLibrary.IDLE);
      leadership = elections.election("calls").awaitLeadership(Duration.ofSeconds(30));
    }

    @TearDown(Level.Trial)
    public void close() {
      elections.close();
    }

    @Benchmark
    public boolean isHeld() {
      return leadership.isHeld();
    }
  }
}

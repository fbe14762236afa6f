package io.primacy.lab.bench;

import io.primacy.lab.bench.library.AdaptiveLibrary;
import io.primacy.lab.bench.library.BareZooKeeper;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Pause;
import io.primacy.lab.cluster.Threads;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** How often a healthy leader is replaced although nobody stops it. */
final class Stability extends Measurement {

  private static final System.Logger LOG = System.getLogger(Stability.class.getName());

  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration QUICK_HOUR = Duration.ofSeconds(40);
  private static final int PARTS = 6;
  private static final int STALLS = 6; // Per store and part.
  private static final int QUICK_STALLS = 2;
  private static final Duration REPORT = Duration.ofMinutes(5);
  private static final String CHANGES = "unnecessary changes of leader on ";

  Stability() {
    super("stability", "Stability of leaders in two hours");
  }

  @Override
  String about() {
    return """
    Nobody stops the leaders, so every failover is unnecessary. There are two runs of an \
    hour on three ZooKeeper servers (`tickTime=2000`) and one PostgreSQL server; other \
    programs may run beside them. In each run, each store stalls %d times for up to %d s, \
    and another client writes to ZooKeeper about 100 times a second. In the first run, the \
    ZooKeeper servers also get %d rolling restarts, and all processors are busy for a sixth \
    of the time. LeaderLatch has Curator's default error policy, so it gives up the \
    leadership whenever its connection is suspended; `SessionConnectionStateErrorPolicy` \
    would keep it until the session is lost. That policy is not measured, so the row has no \
    result. *auto* starts with the \
    prepared history of a week with stalls of up to 2 s, which gives the lease in the table; \
    a longer interruption would lengthen it.\
    """
        .formatted(PARTS * STALLS, Disturbance.LONGEST_STALL.toSeconds(), PARTS);
  }

  @Override
  boolean runsByDefault() {
    return false;
  }

  /** Other programs only make it harder to keep a leader. */
  @Override
  boolean needsQuietMachine() {
    return false;
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    return List.of(comparison(Backend.ZOOKEEPER), comparison(Backend.POSTGRES));
  }

  private static Comparison comparison(Backend backend) {
    Duration first = AdaptiveLibrary.afterStalls(backend).firstLease(TimedLibrary.DEFAULT_TIMEOUT);
    return TimedLibrary.comparison(
            "Needless leader changes, " + backend.title(),
            CHANGES + backend.title(),
            backend,
            Lease.auto(first))
        .withoutVerdictFor(TimedLibrary.SHORT_LATCH)
        .counted();
  }

  /** Two processes of a library that nobody stops. */
  private record Observed(TimedLibrary library, Backend backend, Pair<Participant> pair) {

    /** Counts needless changes, so the first leadership is left out. */
    int changes() {
      return pair.leaderships() - 1;
    }

    @Override
    public String toString() {
      return library.name() + " on " + backend.title() + " " + changes();
    }
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    Duration hour = quick ? QUICK_HOUR : HOUR;
    List<Disturbance> first =
        Disturbance.plan(hour, quick ? 1 : PARTS, quick ? QUICK_STALLS : STALLS, Steps.SEED);
    List<List<Disturbance>> plans =
        List.of(first, first.stream().filter(disturbance -> disturbance.kind().isStall()).toList());
    Samples samples = new Samples();
    for (int i = 0; i < plans.size(); i++) {
      progress.at(i, plans.size(), "runs");
      runHour(plans.get(i), hour, samples);
    }
    return samples.figures().stream().map(Stability::sum).toList();
  }

  /** The count of both runs together. */
  private static Figure sum(Figure runs) {
    double all = runs.values().stream().mapToDouble(Double::doubleValue).sum();
    return new Figure(runs.peer(), runs.quantity(), runs.unit(), List.of(all));
  }

  private static void runHour(List<Disturbance> plan, Duration hour, Samples samples)
      throws Exception {
    List<Observed> all = new ArrayList<>();
    ScheduledExecutorService reports =
        Executors.newSingleThreadScheduledExecutor(Threads.named("stability-report"));
    try (StalledStores stores = new StalledStores()) {
      for (Backend backend : List.of(Backend.ZOOKEEPER, Backend.POSTGRES)) {
        String service =
            backend == Backend.ZOOKEEPER ? stores.zooKeeperAddresses() : stores.postgresUrl();
        for (TimedLibrary library :
            TimedLibrary.on(backend, AdaptiveLibrary.afterStalls(backend))) {
          all.add(new Observed(library, backend, new Pair<>(library.starter(service))));
        }
      }
      for (Observed observed : all) {
        observed.pair.start(); // One at a time, because starting a process takes a lot of CPU.
      }
      long begin = System.nanoTime();
      reports.scheduleAtFixedRate(
          () -> report(begin, all), REPORT.toSeconds(), REPORT.toSeconds(), TimeUnit.SECONDS);
      int failures = disturb(plan, stores, begin);
      Pause.take(Duration.ofNanos(begin + hour.toNanos() - System.nanoTime()));
      if (failures > 0) {
        samples.add("disturbances", "failed", "count", failures);
      }
      all.forEach(observed -> add(observed, samples));
    } finally {
      reports.shutdownNow();
      all.forEach(observed -> observed.pair.close());
    }
  }

  private static void add(Observed observed, Samples samples) {
    String quantity = CHANGES + observed.backend.title();
    samples.add(observed.library.name(), quantity, "changes", observed.changes());
    if (!observed.pair.hasLeader()) {
      samples.add(observed.library.name(), quantity + ", no leader at the end", "runs", 1);
    }
  }

  /** Prints the counts so far, so that they are not lost if the hour-long run is interrupted. */
  private static void report(long begin, List<Observed> all) {
    System.err.println(
        "primacy: unnecessary changes of leader after "
            + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin)
            + " s: "
            + all.stream().map(Observed::toString).collect(Collectors.joining(", ")));
  }

  /**
   * Executes a plan. A disturbance that fails is printed, and the plan continues.
   *
   * @return the number of failures
   */
  private static int disturb(List<Disturbance> plan, StalledStores stores, long begin)
      throws Exception {
    int failures = 0;
    try (BareZooKeeper.Traffic traffic = new BareZooKeeper.Traffic(stores.zooKeeperAddresses())) {
      for (Disturbance next : plan) {
        Pause.take(Duration.ofNanos(begin + next.at().toNanos() - System.nanoTime()));
        LOG.log(Level.INFO, "{0}", next);
        try {
          execute(next, stores);
        } catch (RuntimeException e) {
          failures++;
          System.err.println("primacy: " + next + " failed: " + e);
        }
      }
      if (traffic.writes() < TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin)) {
        failures++;
        System.err.println(
            "primacy: the background client made only " + traffic.writes() + " writes");
      }
    }
    return failures;
  }

  private static void execute(Disturbance next, StalledStores stores) throws InterruptedException {
    switch (next.kind()) {
      case ZOOKEEPER_STALLS -> stores.stallZooKeeper(next.length());
      case POSTGRES_STALLS -> stores.stallPostgres(next.length());
      case ZOOKEEPER_RESTARTS -> stores.restartZooKeeper();
      case PROCESSORS_BUSY -> BusyProcessors.start(next.length());
    }
  }
}

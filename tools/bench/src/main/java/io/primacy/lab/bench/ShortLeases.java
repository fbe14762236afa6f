package io.primacy.lab.bench;

import io.primacy.lab.bench.CrashFailover.Contest;
import io.primacy.lab.bench.library.AdaptiveLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.LockTableLibrary;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;

/** Measures how fast a dead leader is replaced, with an adaptive lease and with common timeouts. */
final class ShortLeases extends Measurement {

  private static final int ROUNDS = 15;
  private static final String KILLED = "kill -9 on ";
  private static final String LEASE = "lease of the killed leader on ";

  /** A leader's initial, long lease must expire before its shorter lease takes effect. */
  private static final Duration ADAPTED = TimedLibrary.DEFAULT_TIMEOUT.plusSeconds(1);

  ShortLeases() {
    super("leases", "Crash failover with different leases");
  }

  @Override
  String about() {
    return """
    LeaderLatch has the shortest session that a ZooKeeper server with the usual \
    `tickTime=2000` accepts, and JdbcLockRegistry has its default. Each is compared with \
    Primacy at the same lease. *auto* is the best case of `timing.lease = auto`: the nodes \
    start with the prepared history of a week in which no renewal was more than 0.1 s late, \
    and the leader is killed after it has led for at least %d s. On PostgreSQL, a standby \
    polls for renewals 16 times per maximum lease (%d s), which adds up to %d ms.\
    """
        .formatted(
            ADAPTED.toSeconds(),
            TimedLibrary.DEFAULT_TIMEOUT.toSeconds(),
            TimedLibrary.DEFAULT_TIMEOUT.dividedBy(16).toMillis());
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    return List.of(comparison(Backend.ZOOKEEPER), comparison(Backend.POSTGRES));
  }

  private static Comparison comparison(Backend backend) {
    Duration first =
        AdaptiveLibrary.afterQuietWeek(backend).firstLease(TimedLibrary.DEFAULT_TIMEOUT);
    return TimedLibrary.comparison(
        "Failover after a crash, " + backend.title(),
        KILLED + backend.title(),
        backend,
        Lease.auto(first).observedAs(LEASE + backend.title()));
  }

  /** Two processes whose leader is killed in each round. */
  private record Subject(TimedLibrary library, Backend backend, String service, Contest contest) {

    /** The lease that an adaptive leader had when it was killed. */
    Optional<Duration> adaptedLease() throws Exception {
      if (library.library() instanceof AdaptiveLibrary adaptive
          && contest.dead().orElse(null) instanceof LibraryParticipant dead) {
        return Optional.of(adaptive.lastLease(service, dead.node(), library.timeout()));
      }
      return Optional.empty();
    }

    OptionalLong kill(Duration random) throws Exception {
      Duration left = Duration.ZERO;
      if (library.name().equals(TimedLibrary.ADAPTIVE)) {
        left = ADAPTED.minusNanos(System.nanoTime() - contest.pair.leader().leaderSince());
      }
      return contest.kill(left.isNegative() ? random : left.plus(random), library.timeout());
    }
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    Samples samples = new Samples();
    List<Subject> subjects = new ArrayList<>();
    try (ZooKeeperServer zooKeeper = new ZooKeeperServer(ZooKeeperServer.DEFAULT_TICK);
        PostgresServer postgres = PostgresServer.start();
        Steps steps = new Steps()) {
      try (Connection connection = DriverManager.getConnection(postgres.url())) {
        LockTableLibrary.createTables(connection);
      }
      subjects.addAll(on(Backend.ZOOKEEPER, zooKeeper.connect()));
      subjects.addAll(on(Backend.POSTGRES, postgres.url()));
      int rounds = quick ? 1 : ROUNDS;
      for (int round = 0; round < rounds; round++) {
        progress.at(round, rounds, "kill " + (round + 1) + " of " + rounds);
        killLeaders(subjects, steps, samples);
      }
    } finally {
      subjects.forEach(subject -> subject.contest.pair.close());
    }
    return samples.figures();
  }

  private static List<Subject> on(Backend backend, String service) throws IOException {
    List<Subject> subjects = new ArrayList<>();
    for (TimedLibrary library : TimedLibrary.on(backend, AdaptiveLibrary.afterQuietWeek(backend))) {
      subjects.add(
          new Subject(
              library, backend, service, new Contest(library.name(), library.starter(service))));
    }
    return subjects;
  }

  private static void killLeaders(List<Subject> subjects, Steps steps, Samples samples)
      throws Exception {
    // Starts only two at a time, because starting all at once would delay the leaders' renewals.
    steps.forEach(
        List.of(Backend.ZOOKEEPER, Backend.POSTGRES),
        backend -> {
          for (Subject subject : subjects) {
            if (subject.backend == backend) {
              subject.contest.prepare();
            }
          }
        });
    List<Callable<OptionalLong>> kills = new ArrayList<>();
    for (Subject subject : subjects) {
      // Primacy renews four times per lease, so this covers every moment between two renewals.
      Duration random = steps.randomPart(subject.library.timeout().dividedBy(4));
      kills.add(() -> subject.kill(random));
    }
    List<OptionalLong> gaps = steps.together(kills);
    for (int i = 0; i < gaps.size(); i++) {
      Subject subject = subjects.get(i);
      samples.addGap(subject.library.name(), KILLED + subject.backend.title(), gaps.get(i));
      subject
          .adaptedLease()
          .ifPresent(lease ->
              samples.add(
                  subject.library.name(),
                  LEASE + subject.backend.title(),
                  "ms",
                  (double) lease.toMillis()));
    }
  }
}

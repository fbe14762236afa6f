package io.primacy.lab.bench;

import io.primacy.lab.bench.CrashFailover.Contest;
import io.primacy.lab.bench.library.AdaptiveLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.LockTableLibrary;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.bench.report.Result.Goal;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;

/** How fast a dead leader is replaced with an adaptive lease, and with the timeouts in use. */
final class ShortLeases extends Measurement {

  private static final int ROUNDS = 15;
  private static final double MOST_MILLIS = 1500;
  private static final String KILLED = "kill -9 on ";

  /** The first, long lease of a leader must run out before a shorter one counts. */
  private static final Duration ADAPTED = TimedLibrary.USUAL.plusSeconds(1);

  ShortLeases() {
    super("leases", "Failover with an adaptive lease");
  }

  @Override
  String about() {
    return """
        A ZooKeeper server with `tickTime=2000` and a PostgreSQL server. *%s*: `timing.lease = \
        auto`, with a prepared history of a week in which no renewal was late by more than 0.1 s, \
        because learning takes about a day; the leader is killed when it has led for at least %d s. \
        *%s* has the shortest session of the server, JdbcLockRegistry its default of %d s."""
        .formatted(
            TimedLibrary.ADAPTIVE,
            ADAPTED.toSeconds(),
            TimedLibrary.SHORT_LATCH,
            TimedLibrary.USUAL.toSeconds());
  }

  @Override
  String baseline() {
    return TimedLibrary.SHORT_LATCH;
  }

  @Override
  List<Goal> goals() {
    return List.of(failover(Backend.POSTGRES), failover(Backend.ZOOKEEPER));
  }

  private static Goal failover(Backend backend) {
    return Goal.limit(
        "Crash failover with an adaptive lease on " + backend.title() + ", ms",
        TimedLibrary.ADAPTIVE,
        KILLED + backend.title(),
        MOST_MILLIS);
  }

  /** Two processes whose leader is killed in each round. */
  private record Subject(TimedLibrary library, Backend backend, Contest contest) {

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
          new Subject(library, backend, new Contest(library.name(), library.starter(service))));
    }
    return subjects;
  }

  private static void killLeaders(List<Subject> subjects, Steps steps, Samples samples)
      throws Exception {
    // Two at once: starting all together would interrupt the renewals of the leaders.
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
      // Primacy renews a fixed lease four times, so all moments between two renewals occur.
      Duration random = steps.randomPart(subject.library.timeout().dividedBy(4));
      kills.add(() -> subject.kill(random));
    }
    List<OptionalLong> gaps = steps.together(kills);
    for (int i = 0; i < gaps.size(); i++) {
      Subject subject = subjects.get(i);
      samples.addGap(subject.library.name(), KILLED + subject.backend.title(), gaps.get(i));
    }
  }
}

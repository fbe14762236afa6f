package io.primacy.lab.bench;

import io.primacy.lab.bench.library.QuorumLibrary;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Handover, clean stop and crash with three voters: embedded ones, and ZooKeeper's servers. */
final class QuorumElections extends Measurement {

  private static final Duration SESSION = Duration.ofSeconds(2);
  private static final Duration STANDBY = SESSION.dividedBy(3); // Longer than a renewal interval.
  private static final Duration REST = Duration.ofMillis(150); // For the previous library.
  private static final String HANDOVER = "close";
  private static final String STOPPED = "SIGTERM";
  private static final String KILLED = "kill -9";
  private static final String OF_VOTERS_LEADER = ", leads the voters";
  private static final int CASES = 4; // Two signals, for a master that leads the voters or not.
  private static final int REPETITIONS = 10;

  /* No repetition begins later. Most of the time goes into replacing Hazelcast's members. */
  private static final Duration TIME = Duration.ofMinutes(9);

  private record Gap(QuorumLibrary library, String quantity, OptionalLong nanos) {

    void addTo(Samples samples) {
      samples.addGap(library.title(), quantity, nanos);
    }
  }

  QuorumElections() {
    super("voters", "Two nodes and a witness");
  }

  @Override
  String about() {
    return """
    Three processes each embed a voter, or use three ZooKeeper servers. Two are candidates. A \
    handover is timed from the old leader's last action, and the other rows from the signal, \
    until the new leader's first action. Each ended process is restarted, so the JVMs are \
    young. FencedLock is Hazelcast's, whose free edition **keeps no log on disk**, while the \
    others sync each write. It unlocks on SIGTERM, and its Raft election timeout and heartbeat \
    are lowered to 500 ms; it tolerates five missed heartbeats. Replacing its members is \
    slow, so there are few values.\
    """;
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    Lease lease = Lease.of(SESSION);
    Row[] rows =
        Stream.of(QuorumLibrary.values())
            .map(library ->
                library.isRival()
                    ? Row.rival(library.title(), lease)
                    : Row.ours(library.title(), lease))
            .toArray(Row[]::new);
    return List.of(
        Comparison.of("Planned handover", HANDOVER, rows),
        Comparison.of("The leader gets SIGTERM", STOPPED, rows),
        Comparison.of("SIGTERM, and it leads the voters", STOPPED + OF_VOTERS_LEADER, rows),
        Comparison.of("The leader gets kill -9", KILLED, rows),
        Comparison.of("kill -9, and it leads the voters", KILLED + OF_VOTERS_LEADER, rows));
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    int rounds = CASES * (quick ? 1 : REPETITIONS);
    long deadline = System.nanoTime() + TIME.toNanos();
    Samples samples = new Samples();
    Dropouts dropouts = new Dropouts();
    List<Trio> trios = new ArrayList<>();
    try (ZooKeeperServer servers = ZooKeeperServer.ensemble(Trio.SIZE);
        Steps steps = new Steps()) {
      try {
        for (QuorumLibrary library : QuorumLibrary.values()) {
          List<String> voters =
              library.isEmbedded() ? Trio.freeAddresses() : List.of(servers.connect().split(","));
          trios.add(new Trio(library, voters, SESSION, ScratchFolders.create()));
        }
        for (int round = 0; round < rounds; round++) {
          if (round > 0 && round % CASES == 0 && System.nanoTime() - deadline > 0) {
            break;
          }
          progress.at(round, rounds, "round " + (round + 1) + " of " + rounds);
          List<Trio> order = Steps.order(round / CASES, trios);
          measure(order, round % 2 == 0, round % CASES < 2, steps, samples, dropouts);
        }
      } finally {
        trios.forEach(Trio::close);
      }
    }
    dropouts.addTo(samples);
    return samples.figures();
  }

  /** One round: a handover and the end of the master's process, for each library. */
  static void measure(
      List<Trio> trios,
      boolean leadsVoters,
      boolean cleanly,
      Steps steps,
      Samples samples,
      Dropouts dropouts)
      throws Exception {
    // All processes are started before anything is timed.
    steps.forEach(trios, trio -> dropouts.run(trio, trio::start));
    steps.forEach(
        trios,
        trio ->
            dropouts.run(
                trio,
                () -> {
                  trio.assignRoles(leadsVoters);
                  trio.handOver(); // A warm-up, which the timed one reverses.
                }));
    Pause.take(STANDBY);
    for (Trio trio : trios) {
      dropouts.run(trio, () -> samples.addGap(trio.library().title(), HANDOVER, trio.handOver()));
    }
    Pause.take(STANDBY);
    if (cleanly) {
      for (Trio trio : trios) {
        dropouts.run(trio, () -> endMaster(trio, true, REST).addTo(samples));
      }
      return;
    }
    // They mostly wait, so they can overlap.
    List<Callable<Optional<Gap>>> kills = new ArrayList<>();
    for (Trio trio : trios) {
      Duration before = steps.randomPart(SESSION.dividedBy(2)); // The longest renewal interval.
      kills.add(() -> dropouts.call(trio, () -> endMaster(trio, false, before)));
    }
    steps.together(kills).stream().flatMap(Optional::stream).forEach(gap -> gap.addTo(samples));
  }

  private static Gap endMaster(Trio trio, boolean cleanly, Duration before) throws Exception {
    Pause.take(before);
    // Asks again, because the voters may have changed their leader.
    String role = trio.masterLeadsVoters() ? OF_VOTERS_LEADER : "";
    return new Gap(trio.library(), (cleanly ? STOPPED : KILLED) + role, trio.endMaster(cleanly));
  }
}

package io.primacy.lab.torture;

import io.primacy.lab.cluster.ClusterProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * Decides which faults are injected, when and for how long. The same values always give the same
 * faults. Their effect still varies, because it depends on the timing of processes and threads.
 *
 * <p>Faults are drawn from a shuffled deck that contains each of them at least once, so that a
 * short run has many different faults.
 *
 * @param seed selects the sequence of faults
 * @param lease faults last for fractions and multiples of it
 * @param longestLease the upper limit of an adaptive lease: faults of every second window, and the
 *     periods without faults, last for fractions and multiples of it; equal to the lease if it is
 *     fixed
 * @param servers the number of processes of the store besides the nodes
 * @param network which faults of the network can be injected
 */
record FaultSchedule(
    long seed, Duration lease, Duration longestLease, int servers, Network network) {

  /* Durations in leases. Close to one lease, the exact order of events matters most. */
  private static final double[] SUSPENDED = {0.3, 0.9, 0.99, 1.01, 1.3, 3};
  private static final double[] STOPPED = {0, 0.3, 1.01, 2};

  private static final int WINDOWS_PER_DOUBLE_FAULT = 3;
  private static final int WINDOWS_PER_LONG_QUIET = 5;
  private static final int LONG_QUIET = 2;
  private static final int WINDOWS_PER_CALM_WEEK = 3;

  /** With a fixed lease. */
  FaultSchedule(long seed, Duration lease, int servers, Network network) {
    this(seed, lease, lease, servers, network);
  }

  /** Which faults of the network can be injected. */
  enum Network {
    /** None, because all processes use the loopback interface. */
    LOOPBACK,
    /** Those between nodes and store, which are connected through proxies. */
    PROXIES,
    /** Those of each process, which runs in a container. */
    CONTAINERS
  }

  /** What is done to a process, and how it is repaired. */
  enum Kind {
    /** SIGKILL, then a new start. */
    KILL("kill -9"),
    /** SIGSTOP, then SIGCONT. */
    FREEZE("freeze"),
    /** SIGTERM, then a new start. */
    TERMINATE("terminate"),
    /** Cuts the network, then delivers the held requests late. With proxies or in containers. */
    DISCONNECT("disconnect"),
    /** Drops the store's responses, then closes all connections. With proxies. */
    NO_ANSWERS("no answers"),
    /** All connections to the store are closed, twice. With proxies. */
    CLOSE_CONNECTIONS("close connections"),
    /** Every write to a file fails, then SIGKILL and a new start. Not in containers. */
    FULL_DISK("full disk"),
    /**
     * SIGSTOP, then SIGCONT. The process cannot create a thread until one lease after that, so a
     * leader whose lease has ended must revoke its leadership without one. Not in containers.
     */
    NO_THREADS("no threads"),
    /** SIGKILL, and the ports do not answer until the restart. Not in containers. */
    POWER_OFF("power off"),
    /** SIGKILL of all processes, then a new start of all. */
    POWER_CUT("power cut");

    private final String text;

    Kind(String text) {
      this.text = text;
    }

    /** Whether the fault ends the process. */
    boolean stopsProcess() {
      return this == KILL || this == TERMINATE || this == POWER_OFF || this == POWER_CUT;
    }
  }

  /** The role of the process. The process with this role is determined when the fault begins. */
  enum Target {
    /** The node that leads. */
    LEADER,
    /** The node that does not lead. */
    FOLLOWER,
    /** The server that leads the store, or the witness. */
    SERVER_LEADER,
    /** Another server. */
    SERVER,
    /** All processes. */
    ALL;

    boolean isServer() {
      return this == SERVER_LEADER || this == SERVER;
    }
  }

  /** A fault that is injected into a process and repaired after some time. */
  record Fault(Kind kind, Target target, Duration duration) {

    /** For example "freeze leader". */
    String text() {
      return target == Target.ALL
          ? kind.text
          : kind.text + " " + target.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /**
   * A period with faults, followed by a period without any.
   *
   * @param number counts from 1
   * @param faults begin together in different processes; in the order of their ends
   * @param quiet the length of the period without faults
   */
  record Window(int number, List<Fault> faults, Duration quiet) {

    String text() {
      return faults.stream().map(Fault::text).collect(Collectors.joining(" + "));
    }
  }

  /** A fault without its duration. */
  private record Card(Kind kind, Target target) {}

  boolean isAdaptive() {
    return !lease.equals(longestLease);
  }

  /**
   * Whether the nodes forget all interruptions before this window. Faults make an adaptive lease
   * grow, so most faults would otherwise hit the longest lease.
   */
  boolean followsCalmWeek(int number) {
    return isAdaptive() && number % WINDOWS_PER_CALM_WEEK == 1;
  }

  /** Returns a window, which does not depend on the windows requested before. */
  Window window(int number) {
    List<Card> cards = cards();
    int deck = (number - 1) / cards.size();
    Collections.shuffle(cards, random(-deck - 1L));
    Card card = cards.get((number - 1) % cards.size());
    Random random = random(number);
    Duration unit = number % 2 == 0 ? longestLease : lease;
    List<Fault> faults = new ArrayList<>();
    faults.add(fault(card, unit, random));
    if (random.nextInt(WINDOWS_PER_DOUBLE_FAULT) == 0) {
      second(cards(), card, random).ifPresent(other -> faults.add(fault(other, unit, random)));
    }
    faults.sort(Comparator.comparing(Fault::duration));
    double quiet =
        number % WINDOWS_PER_LONG_QUIET == 0 ? LONG_QUIET : 0.2 + 0.4 * random.nextDouble();
    return new Window(number, List.copyOf(faults), times(quiet, longestLease));
  }

  /* A second fault must not affect the same process. */
  private Optional<Card> second(List<Card> cards, Card first, Random random) {
    Collections.shuffle(cards, random);
    return cards.stream()
        .filter(card -> card.target() != Target.ALL && first.target() != Target.ALL)
        .filter(card -> card.kind() != Kind.POWER_OFF && first.kind() != Kind.POWER_OFF)
        .filter(card -> card.target() != first.target())
        .filter(card -> servers > 1 || !(card.target().isServer() && first.target().isServer()))
        .findFirst();
  }

  private List<Card> cards() {
    List<Card> cards = new ArrayList<>();
    for (Target node : List.of(Target.LEADER, Target.FOLLOWER)) {
      for (Kind kind : List.of(Kind.KILL, Kind.FREEZE, Kind.TERMINATE)) {
        cards.add(new Card(kind, node));
      }
    }
    cards.add(new Card(Kind.FREEZE, Target.LEADER)); // Twice, because it is the hardest fault.
    for (Target server : List.of(Target.SERVER_LEADER, Target.SERVER)) {
      if (servers > (server == Target.SERVER ? 1 : 0)) {
        cards.add(new Card(Kind.KILL, server));
        cards.add(new Card(Kind.FREEZE, server));
      }
    }
    // Only servers get a full disk, because the nodes write the ledger and the history that are
    // checked.
    boolean containers = network == Network.CONTAINERS;
    if (!containers && ClusterProcess.CAN_FILL_DISKS) {
      cards.add(new Card(Kind.FULL_DISK, Target.SERVER_LEADER));
    }
    if (!containers && ClusterProcess.canLimitThreads()) {
      cards.add(new Card(Kind.NO_THREADS, Target.LEADER));
      cards.add(new Card(Kind.NO_THREADS, Target.FOLLOWER));
    }
    if (network != Network.LOOPBACK) {
      List<Target> targets = cards.stream().map(Card::target).distinct().toList();
      targets.forEach(target -> cards.add(new Card(Kind.DISCONNECT, target)));
      if (network == Network.PROXIES) {
        targets.forEach(target -> cards.add(new Card(Kind.NO_ANSWERS, target)));
        targets.forEach(target -> cards.add(new Card(Kind.CLOSE_CONNECTIONS, target)));
      }
    }
    if (!containers) {
      cards.add(new Card(Kind.POWER_OFF, Target.LEADER));
      cards.add(new Card(Kind.POWER_OFF, Target.SERVER_LEADER));
    }
    cards.add(new Card(Kind.POWER_CUT, Target.ALL));
    return cards;
  }

  private static Fault fault(Card card, Duration unit, Random random) {
    double[] choices = card.kind().stopsProcess() ? STOPPED : SUSPENDED;
    return new Fault(
        card.kind(), card.target(), times(choices[random.nextInt(choices.length)], unit));
  }

  private static Duration times(double number, Duration unit) {
    return Duration.ofNanos((long) (number * unit.toNanos()));
  }

  /*
   * Mixes the seed with the stream number, so that different seeds do not share random sequences.
   */
  private Random random(long stream) {
    long first = new SplittableRandom(seed).nextLong();
    return new Random(new SplittableRandom(first + stream).nextLong());
  }
}

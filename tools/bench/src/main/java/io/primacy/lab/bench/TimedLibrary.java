package io.primacy.lab.bench;

import io.primacy.lab.bench.LibraryParticipant.Behavior;
import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.PrimacyLibrary;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Comparison.Row;
import io.primacy.lab.bench.report.Lease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A library with a timeout of its own.
 *
 * @param name its label in reports; unique on one backend
 * @param timeout of the session or lease
 */
record TimedLibrary(String name, ElectionLibrary library, Duration timeout) {

  static final String ADAPTIVE = "Primacy auto";
  private static final String SHORT = "Primacy 4 s";
  private static final String LONG = "Primacy 10 s";
  static final String SHORT_LATCH = "LeaderLatch 4 s";
  private static final String REGISTRY = "JdbcLockRegistry";

  /** The default of Primacy, and of Spring Integration's locks in databases. */
  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  /** Two ticks: no session on an unmodified ZooKeeper server is shorter. */
  static final Duration SHORTEST_SESSION = Duration.ofMillis(2 * ZooKeeperServer.DEFAULT_TICK);

  /**
   * The libraries to compare: Primacy with an adaptive lease and with fixed leases, and one other
   * library. The other one uses the shortest possible session on ZooKeeper, and its default timeout
   * on a database.
   *
   * @param adaptive Primacy with an adaptive lease
   */
  static List<TimedLibrary> on(Backend backend, ElectionLibrary adaptive) {
    ElectionLibrary primacy = new PrimacyLibrary(backend);
    TimedLibrary other =
        backend == Backend.ZOOKEEPER
            ? new TimedLibrary(SHORT_LATCH, named(backend, "LeaderLatch"), SHORTEST_SESSION)
            : new TimedLibrary(REGISTRY, named(backend, REGISTRY), DEFAULT_TIMEOUT);
    return List.of(
        new TimedLibrary(ADAPTIVE, adaptive, DEFAULT_TIMEOUT),
        new TimedLibrary(LONG, primacy, DEFAULT_TIMEOUT),
        new TimedLibrary(SHORT, primacy, SHORTEST_SESSION),
        other);
  }

  /**
   * The rows for these libraries. The other library is compared only with Primacy at the same
   * timeout, because the timeout decides the result.
   *
   * @param adaptive the lease of Primacy with an adaptive lease
   */
  static Comparison comparison(String title, String quantity, Backend backend, Lease adaptive) {
    Lease shortLease = Lease.of(SHORTEST_SESSION);
    Lease longLease = Lease.of(DEFAULT_TIMEOUT);
    Row adaptiveRow = Row.uncompared(ADAPTIVE, adaptive).named("Primacy");
    if (backend == Backend.ZOOKEEPER) {
      return Comparison.of(
          title,
          quantity,
          Row.ours(SHORT, shortLease).named("Primacy"),
          Row.rival(SHORT_LATCH, shortLease).named("LeaderLatch"),
          Row.uncompared(LONG, longLease).named("Primacy"),
          adaptiveRow);
    }
    return Comparison.of(
        title,
        quantity,
        Row.ours(LONG, longLease).named("Primacy"),
        Row.rival(REGISTRY, longLease),
        Row.uncompared(SHORT, shortLease).named("Primacy"),
        adaptiveRow);
  }

  private static ElectionLibrary named(Backend backend, String name) {
    return ElectionLibraries.named(backend, name);
  }

  /** Starts processes in a separate election for this library. */
  Pair.Starter<Participant> starter(String service) throws IOException {
    Path folder = ScratchFolders.create();
    String unique = "-" + name.replace(' ', '-'); // All libraries share one service.
    return node ->
        new LibraryParticipant(
            library, service, node + unique, timeout, "leases" + unique, Behavior.PLAIN, folder);
  }
}

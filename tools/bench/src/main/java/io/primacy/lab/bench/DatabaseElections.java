package io.primacy.lab.bench;

import io.primacy.lab.bench.LibraryParticipant.Behavior;
import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.LockTableLibrary;
import io.primacy.lab.bench.report.Comparison;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Handover, failover and late writes where a database keeps the elections and the data. */
abstract class DatabaseElections extends BackendComparison {

  static final String FROZEN = "frozen, " + LateWrites.QUANTITY;

  private static final Duration SESSION = Duration.ofSeconds(2);
  private static final int FREEZES = 5;

  private final Backend backend;
  private String url = ""; // Set during a run.

  DatabaseElections(Backend backend) {
    super("Elections on " + backend.title(), backend, SESSION);
    this.backend = backend;
  }

  @Override
  String about() {
    return """
    Handover, failover and late writes are measured as on ZooKeeper, between two processes, \
    with the election in the database. *With fence*, a new leader also records its token \
    with `fence-jdbc` before it starts. JdbcLockRegistry runs under Spring Integration's \
    LockRegistryLeaderInitiator with its default intervals, so its standby polls every \
    100 ms; a shorter interval would trade more queries for a faster handover. ShedLock is \
    not an election library: a loop of the benchmark tries its lock every %d ms, and extends \
    it four times per lease. That interval determines its handover time and its idle load, \
    so these rows have no result.

    After a crash, JdbcLockRegistry has a head start. Both renew every 500 ms, but its lock \
    expires one lease after the holder's timestamp, so it needs synchronized clocks. Primacy's \
    standby counts the lease from when it sees the renewal, up to 125 ms later, adds a safety \
    margin of 40 ms, and then closes the session before it claims the election. The moment of \
    the crash moves each value by up to 500 ms, so a run can show a tie or a loss.\
    """
        .formatted(LockTableLibrary.RETRY.toMillis());
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    List<Comparison> all = new ArrayList<>(super.comparisons(quick));
    all.add(comparison("Late writes of a frozen leader", FROZEN, SESSION));
    return all;
  }

  /** Creates the tables of all libraries, and uses the database for the groups. */
  final void use(String url) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url)) {
      LockTableLibrary.createTables(connection);
    }
    LateWrites.createTable(url);
    this.url = url;
  }

  @Override
  final Group group(ElectionLibrary library, String election, Duration timeout, Behavior behavior)
      throws Exception {
    Path folder = ScratchFolders.create();
    // The groups share one server, where names must be unique.
    String unique = election + "-" + library.name().replace(' ', '-');
    return new Group(
        List.of(unique + "-a", unique + "-b"),
        timeout,
        node -> new LibraryParticipant(library, url, node, timeout, unique, behavior, folder));
  }

  @Override
  final void measureFrozen(boolean quick, Steps steps, Samples samples, Progress progress)
      throws Exception {
    List<ElectionLibrary> libraries = ElectionLibraries.on(backend);
    List<Group> groups = new ArrayList<>();
    try {
      for (ElectionLibrary library : libraries) {
        groups.add(group(library, "frozen", SESSION, Behavior.WRITES));
      }
      int rounds = quick ? 1 : FREEZES;
      LateWrites.freeze(groups, libraries, url, FROZEN, rounds, steps, samples, progress);
    } finally {
      groups.forEach(Group::close);
    }
  }
}

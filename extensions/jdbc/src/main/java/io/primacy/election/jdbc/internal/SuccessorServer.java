package io.primacy.election.jdbc.internal;

import io.primacy.election.internal.text.Advice;
import io.primacy.election.jdbc.internal.RecoverySql.Row;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Policy;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import io.primacy.election.spi.jdbc.ServerMemory;
import io.primacy.election.spi.jdbc.internal.VersionRaises;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Handles a successor: a new server that should have every commit, although nothing proves it. A
 * promoted standby may not have been the synchronous one, and a recreated container cannot be told
 * from a dump that was restored on another machine. All versions are raised before such a server is
 * used, so that no token repeats even if commits are missing.
 *
 * <p>An instance belongs to one reading of the {@link ServerState}.
 */
final class SuccessorServer {

  /* The logger's name differs from the class's, because users' log settings refer to it. */
  private static final Logger LOG = System.getLogger("io.primacy.election.jdbc.Succession");

  /** The most records that a raise or a recovery handles, because both hold them all in memory. */
  static final int MAX_RECORDS = 200_000;

  private static final int RECORDS_PER_READ = 500;

  private final HistorySql server;
  private final ServerState state;

  /** Empty if this server is not a successor, or if a node has already begun to use it. */
  private final Optional<String> successorName;

  SuccessorServer(HistorySql server, ServerState state, ServerIdentity self) throws SQLException {
    this.server = server;
    this.state = state;
    this.successorName = findSuccessorName(server, state, self);
  }

  private static Optional<String> findSuccessorName(
      HistorySql server, ServerState state, ServerIdentity self) throws SQLException {
    Optional<RaiseSql> sql = server.raising();
    if (sql.isEmpty() || state.trustsStorage() || !state.names().contains(state.owner())) {
      return Optional.empty();
    }
    if (state.isPromoted()) {
      return Optional.of(server.claimedOwner());
    }
    boolean isCluster = state.names().size() > 1;
    if (isCluster || !sql.get().hasAmbiguousNames()) {
      return Optional.empty();
    }
    // The same name on a different installation (place) may belong to a restored copy.
    return ServerNote.decode(server.recovery().row(ServerNote.PATH).value())
        .filter(note -> note.owner().equals(state.owner()) && !note.place().equals(self.place()))
        .map(note -> self.place());
  }

  /** Returns whether this is a successor that no node has used yet. */
  boolean isPending() {
    return successorName.isPresent();
  }

  /** Returns why the store needs a full recovery despite any raise, or empty if it does not. */
  Optional<String> signOfLoss(ServerMemory memory, Policy policy) throws SQLException {
    if (isPending() && state.isPromoted() && !VersionRaises.trustsPromotion(policy)) {
      return Optional.of(
          "it was promoted or restored, and may not have been a synchronous standby");
    }
    Map<String, Long> lost = new TreeMap<>();
    if (isPending() && memory.highest() > 0) {
      allVersions().ifPresent(versions -> lost.putAll(visibleLosses(memory, versions)));
    }
    lost.putAll(hiddenLosses(memory));
    return lost.entrySet().stream()
        .findFirst()
        .map(write -> "it never received version " + write.getValue() + " of " + write.getKey());
  }

  /*
   * Returns the remembered writes that the server lacks. A missing record is ignored if the server
   * has a later version of any record: it was then deleted, or lost before an earlier recovery.
   */
  private static Map<String, Long> visibleLosses(ServerMemory memory, Map<String, Long> versions) {
    long highest = versions.values().stream().reduce(0L, Math::max);
    Map<String, Long> lost = new HashMap<>(memory.missingFrom(versions));
    lost.entrySet()
        .removeIf(each -> each.getValue() <= versions.getOrDefault(each.getKey(), highest));
    return lost;
  }

  /**
   * Returns the remembered writes whose loss a raise has hidden. Call this after reading the
   * versions, because another process can raise them at any moment.
   */
  Map<String, Long> hiddenLosses(ServerMemory memory) throws SQLException {
    if (server.raising().isEmpty() || memory.highest() == 0) {
      return Map.of();
    }
    Row note = server.recovery().row(RaiseSql.NOTE);
    return note.value().length == 0 ? Map.of() : raises(note).hiddenLosses(memory);
  }

  /**
   * Returns the time of the last raise. Like {@link #hiddenLosses}, this must be called after
   * reading the versions.
   */
  Optional<Instant> raisedAt() throws SQLException {
    return raises(server.recovery().row(RaiseSql.NOTE)).raisedAt();
  }

  /**
   * Tries to raise the versions, if that is still to be done.
   *
   * @param title the name of the database in messages
   * @return whether it tried. The server must then be checked again, because another process may
   *     have raised the versions or begun a recovery first
   * @throws BackendException if an administrator must act first
   */
  boolean tryRaise(String title, Advice advice) throws SQLException {
    if (successorName.isEmpty()) {
      return false;
    }
    RecoverySql rows = server.recovery();
    Row note = rows.row(RaiseSql.NOTE);
    VersionRaises raises = raises(note);
    if (raises.isRaisedOn(successorName.get())) {
      return false;
    }
    // A recovery is no way out, because it needs the same grant and has the same limit.
    Optional<String> grant = server.raising().orElseThrow().missingGrant();
    if (grant.isPresent()) {
      throw cannotRaise(title, "Ask an administrator to run this in the database:\n" + grant.get());
    }
    Map<String, StoredRecord> records =
        read(
            allVersions()
                .orElseThrow(() ->
                    cannotRaise(
                        title,
                        "There are more than "
                            + MAX_RECORDS
                            + " records. Delete those of namespaces that are no longer used.")));
    VersionClock clock = rows.clock();
    VersionRaises.Raise raise =
        raises
            .next(successorName.get(), records, clock)
            .orElseThrow(() ->
                BackendException.refused(
                    title
                        + ": the next fencing token would exceed 2^53. Check the clock of the server, which shows "
                        + clock.now()
                        + "."));
    if (server.raising().orElseThrow().raise(note.version(), raise.note(), raise.floor())) {
      LOG.log(
          Level.WARNING,
          advice.complete(assumptionWarning(title))
              + " Either way, new fencing tokens are above "
              + raise.floor()
              + ".");
    }
    return true;
  }

  private static BackendException cannotRaise(String title, String remedy) {
    return BackendException.refused(
        title
            + " is a new server, and Primacy cannot raise the fencing tokens there. They could"
            + " repeat, so this process does not use it. "
            + remedy);
  }

  private String assumptionWarning(String title) {
    return title
        + (state.isPromoted()
            ? " was promoted or restored. Commits waited for a standby before, so Primacy assumes"
            : " has a new server_uid, host name, port or data directory. Primacy assumes")
        + " that this server has all commits and that the previous one has stopped, and elections continue."
        + " If this is an asynchronous replica or a backup, two nodes can lead or hold a lock, and a job can run again:"
        + " make sure that no node of this service uses the previous server, and run 'primacy accept --force --reason lost-commits'.";
  }

  private VersionRaises raises(Row note) throws SQLException {
    Row progress = server.recovery().row(RecoverySql.PROGRESS);
    return new VersionRaises(note.value(), progress.version(), progress.value().length > 0);
  }

  /** Returns the versions of all records, or empty if there are more than {@link #MAX_RECORDS}. */
  private Optional<Map<String, Long>> allVersions() throws SQLException {
    return Optional.of(server.recovery().versions(MAX_RECORDS + 1))
        .filter(all -> all.size() <= MAX_RECORDS);
  }

  private Map<String, StoredRecord> read(Map<String, Long> versions) throws SQLException {
    Map<String, StoredRecord> records = new HashMap<>();
    versions.forEach((path, version) -> records.put(path, new StoredRecord(version, new byte[0])));
    List<String> paths = versions.keySet().stream().filter(VersionRaises::needsContent).toList();
    for (int from = 0; from < paths.size(); from += RECORDS_PER_READ) {
      int to = Math.min(paths.size(), from + RECORDS_PER_READ);
      records.putAll(server.recovery().read(paths.subList(from, to)));
    }
    return records;
  }
}

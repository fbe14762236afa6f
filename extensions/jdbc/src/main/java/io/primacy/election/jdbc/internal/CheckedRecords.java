package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.BlockingBackend.RecordConnection;
import io.primacy.election.spi.BlockingBackend.Write;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.WritePurpose;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads and writes records on one connection, and returns only results that {@link ServerHistory}
 * has checked. Confined to one thread, except for {@link #close}.
 */
final class CheckedRecords implements RecordConnection {

  /** The maximum size of the values in one statement, because servers limit its length. */
  private static final int MAX_BATCH_BYTES = 1 << 20;

  private interface Call<T> {
    T execute() throws SQLException;
  }

  private final RecordSql records;
  private final HistorySql historySql;
  private final ServerIdentity identity;
  private final ServerHistory history;
  private final StoreStatus status;
  private final long checkIntervalNanos;
  private boolean isUsable; // Whether the last check passed and found tables.
  private boolean mustNoteServer;
  private long nextCheck;

  CheckedRecords(
      RecordSql records,
      HistorySql historySql,
      ServerIdentity identity,
      ServerHistory history,
      StoreStatus status,
      BackendContext context) {
    this.records = records;
    this.historySql = historySql;
    this.history = history;
    this.status = status;
    this.identity = identity;
    this.checkIntervalNanos = context.lease().toNanos() / 2;
    // A CLI command may reach the server under a different host name than the nodes use, so only
    // nodes record the server's location.
    this.mustNoteServer = !context.clientOnly();
  }

  /**
   * Checks the server for the first time.
   *
   * @throws BackendException if an administrator must act first
   */
  void checkInitially() {
    isUsable = translatingErrors(this::checkIfDue);
  }

  /*
   * Checks the server if a check is due, and returns whether it has the tables. The check is
   * repeated periodically, because settings can change and a server can leave its cluster while a
   * connection is open.
   */
  private boolean checkIfDue() throws SQLException {
    // A process that has joined a recovery must run the full check before every call.
    isUsable &= !history.hasCheckedIn();
    // Read the clock before the check, so that a process pause cannot extend the check's validity.
    long startNanos = System.nanoTime();
    if (isUsable && startNanos - nextCheck <= 0) {
      return true;
    }
    if (!isUsable || historySql.mayHaveChanged(history.mayWrite())) {
      isUsable = history.check(historySql, identity);
      if (mustNoteServer) {
        history.noteServer(historySql, identity);
        mustNoteServer = false;
      }
      status.markUsable();
    }
    nextCheck = startNanos + checkIntervalNanos;
    return isUsable;
  }

  @Override
  public Map<String, StoredRecord> read(Collection<String> paths) {
    return translatingErrors(() -> checkIfDue() ? readChecked(paths) : Map.of());
  }

  private Map<String, StoredRecord> readChecked(Collection<String> paths) throws SQLException {
    RecordSql.Found found = records.read(paths);
    Map<String, Long> versions = new HashMap<>();
    found.records().forEach((path, record) -> versions.put(path, record.version()));
    history.checkRead(versions, found.areReplicated(), historySql, identity);
    return found.records();
  }

  @Override
  public Map<String, Long> versions(Collection<String> paths) {
    return translatingErrors(() -> checkIfDue() ? versionsChecked(paths) : Map.of());
  }

  private Map<String, Long> versionsChecked(Collection<String> paths) throws SQLException {
    Map<String, Long> versions = records.versions(paths);
    history.checkVersions(versions, historySql, identity);
    return versions;
  }

  @Override
  public Map<String, Long> write(Collection<Write> writes) {
    return write(
        writes, writes.stream().collect(Collectors.toMap(Write::path, _ -> WritePurpose.OTHER)));
  }

  @Override
  public Map<String, Long> write(Collection<Write> writes, Map<String, WritePurpose> purposes) {
    if (!history.mayWrite()) {
      history.beginWriting();
      isUsable = false; // The read-only check did not set up the tables for writing.
    }
    if (purposes.containsValue(WritePurpose.SWEEP_SESSION)) {
      // Force a check before closing a dead session, because another node may have begun a recovery
      // since the last check.
      nextCheck = System.nanoTime() - 1;
    }
    Map<String, Long> committed = new HashMap<>();
    try {
      return translatingErrors(
          () -> checkIfDue() ? writeChecked(writes, purposes, committed) : Map.of());
    } catch (BackendException e) {
      // A refusal promises that nothing was written, so a partial write must not be reported as
      // one.
      throw committed.isEmpty() ? e : new BackendException(String.valueOf(e.getMessage()), e);
    }
  }

  private Map<String, Long> writeChecked(
      Collection<Write> writes, Map<String, WritePurpose> purposes, Map<String, Long> committed)
      throws SQLException {
    for (List<Write> batch : splitIntoBatches(writes)) {
      Map<String, Long> versions =
          batch.getFirst().expectedVersion() == 0 ? records.create(batch) : records.replace(batch);
      committed.putAll(versions);
      history.checkCommitted(versions, historySql);
      // Notify before returning, because the process may exit as soon as it has the result.
      records.announce(batch, versions, purposes);
    }
    return committed;
  }

  /*
   * Splits the writes into batches of limited size that contain either only inserts or only
   * updates.
   */
  private static List<List<Write>> splitIntoBatches(Collection<Write> writes) {
    List<List<Write>> batches = new ArrayList<>();
    for (boolean isNew : new boolean[] {false, true}) {
      int bytes = MAX_BATCH_BYTES + 1; // Makes the first write start a batch, even if it is empty.
      for (Write write : writes) {
        if ((write.expectedVersion() == 0) == isNew) {
          bytes += write.value().length;
          if (bytes > MAX_BATCH_BYTES) {
            batches.add(new ArrayList<>());
            bytes = write.value().length;
          }
          batches.getLast().add(write);
        }
      }
    }
    return batches;
  }

  @Override
  public Optional<Set<String>> list(int limit) {
    return Optional.of(translatingErrors(() -> checkIfDue() ? records.paths(limit) : Set.of()));
  }

  /* These versions bypass ServerHistory, whose check might wait for a synchronous standby. */
  @Override
  public Map<String, StoredRecord> openSessionsAfter(String path, int limit) {
    return translatingErrors(() -> checkIfDue() ? ringAfter(path, limit) : Map.of());
  }

  /** Reads the open sessions after a path, and wraps around to the start if there are too few. */
  private Map<String, StoredRecord> ringAfter(String path, int limit) throws SQLException {
    Map<String, StoredRecord> ring = new LinkedHashMap<>(records.openSessions(path, limit));
    if (ring.size() < limit) {
      ring.putAll(records.openSessions("", limit - ring.size()));
      ring.remove(path);
    }
    return ring;
  }

  @Override
  public List<String> warnings() {
    return translatingErrors(records::warnings);
  }

  /*
   * Runs the call and translates its errors. The backend keeps the connection after a refused
   * write, so any failure forces a full check on the next call.
   */
  private <T> T translatingErrors(Call<T> call) {
    try {
      return call.execute();
    } catch (SQLException e) {
      isUsable = false;
      throw status.reportFailure(records.explain(e, history.mayWrite()));
    } catch (RuntimeException e) {
      isUsable = false;
      throw status.reportFailure(e);
    }
  }

  @Override
  public void close() {
    records.close();
  }
}

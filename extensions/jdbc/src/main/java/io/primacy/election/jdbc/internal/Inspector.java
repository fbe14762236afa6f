package io.primacy.election.jdbc.internal;

import static io.primacy.election.jdbc.internal.SuccessorServer.MAX_RECORDS;

import io.primacy.election.jdbc.internal.RecoverySql.Row;
import io.primacy.election.jdbc.internal.ServerIdentity.Mode;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Findings;
import io.primacy.election.spi.StoreRecovery.Inspection;
import io.primacy.election.spi.StoreRecovery.Rewrite;
import io.primacy.election.spi.StoreRecovery.Servers;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Inspects the store for signs of lost commits on behalf of {@link SqlRecovery}, and executes the
 * recovery steps that the node then requests. Uses one connection.
 *
 * <p>The tables name their <em>owner</em>, the server on which they were last used, until a
 * recovery replaces it with a <em>mark</em>. A <em>raise</em> moves all versions above a
 * <em>floor</em>, so that no token repeats.
 */
final class Inspector {

  private static final int RECORDS_PER_READ = 100;
  private static final int BYTES_PER_WRITE = 1 << 20; // Servers limit statement length.
  private static final int RECORDS_PER_STEP = 1000;

  private final HistorySql server;
  private final RecoverySql sql;
  private final ServerIdentity self;
  private final ServerHistory history;
  private final Primary<?> primary;
  private final OtherServers others;
  private final SqlExecutor executor;

  /*
   * Caches the records by path, because each node inspects the store many times while it waits, and
   * few records change.
   */
  private final Map<String, StoredRecord> records = new HashMap<>();

  Inspector(
      HistorySql server,
      ServerIdentity self,
      ServerHistory history,
      Primary<?> primary,
      OtherServers others,
      SqlExecutor executor) {
    this.server = server;
    this.sql = server.recovery();
    this.self = self;
    this.history = history;
    this.primary = primary;
    this.others = others;
    this.executor = executor;
  }

  Inspection inspect() throws SQLException {
    // Take this snapshot before reading the tables. Otherwise, a version that this process sees in
    // the meantime would be missing from the read and look like data loss.
    ServerHistory.Knowledge known = history.knowledge();
    requireTables();
    Row progress = sql.row(RecoverySql.PROGRESS);
    boolean hasProgress = progress.value().length > 0;
    ServerState state = requireTables();
    Map<String, Long> versions = readRecords();
    Optional<String> cause =
        known
            .signOfLoss(state, self, server)
            .or(() -> known.memory().contradiction(versions))
            .or(() -> Optional.of(ServerHistory.MARKED).filter(text -> hasProgress));
    SuccessorServer successor = new SuccessorServer(server, state, self);
    if (cause.isEmpty()) {
      cause = successor.signOfLoss(known.memory(), history.policy());
    }
    Map<String, Long> hiddenByRaise = successor.hiddenLosses(known.memory());
    Map<String, Long> lost = new HashMap<>(known.memory().missingFrom(versions));
    lost.putAll(hiddenByRaise);
    if (cause.isEmpty()) {
      history.trust(known);
    } else if (hasProgress) {
      history.moveCheckIn(self);
    }
    Optional<ServerNote> note = ServerNote.decode(sql.row(ServerNote.PATH).value());
    Predecessors previous =
        new Predecessors(self, state, note, known.servers(), !hiddenByRaise.isEmpty());
    Servers servers = survey(previous, hasProgress);
    // A member outside its cluster needs an operator, unless the nodes were already using it alone
    // and it is merely being recovered again.
    boolean isOwnRecovery =
        state.isMarked() && note.filter(last -> last.name().equals(self.name())).isPresent();
    if (isOutsideCluster() && !isOwnRecovery) {
      servers = requireOperator(servers, state);
    }
    return new Steps(
        progress.version(),
        lost,
        successor.raisedAt(),
        new Findings(
            primary.title(),
            cause,
            Optional.of(progress.value()).filter(_ -> hasProgress),
            servers,
            // Avoids Map.copyOf, which takes quadratic time for numbered names, whose hash codes
            // are adjacent.
            Collections.unmodifiableMap(new HashMap<>(records)),
            known.memory().highest(),
            sql.clock(),
            sql.missingPermission()));
  }

  boolean isOutsideCluster() {
    return server.isOutsideCluster();
  }

  private Servers survey(Predecessors previous, boolean hasProgress) {
    List<ServerIdentity> seen = others.survey(self);
    return new Servers(
        self.id(),
        self.name(),
        previous.names(hasProgress),
        seen.stream()
            .filter(other -> other.mode() == Mode.READ_ONLY)
            .map(ServerIdentity::name)
            .collect(Collectors.toUnmodifiableSet()),
        seen.stream()
            .filter(other -> other.mode() == Mode.WRITABLE)
            .map(ServerIdentity::address)
            .sorted()
            .toList(),
        previous.isFormerPrimary()
            || (previous.wasWritableBesidePrimary() && !history.wasSeenReadOnly(self.address())));
  }

  /*
   * Makes the recovery of a member outside its cluster wait for an operator. The cluster may still
   * be running unseen, so it is added as an unknown previous server, which can never be proven
   * read-only.
   */
  private Servers requireOperator(Servers servers, ServerState state) {
    if (!servers.writable().isEmpty()) {
      // The recovery would advise stopping that other server, which is probably the real primary.
      throw BackendException.refused(primary.title() + ": " + state.difference() + ".");
    }
    Set<String> previous = new HashSet<>(servers.previous());
    previous.add(Predecessors.UNKNOWN);
    return new Servers(
        servers.id(), servers.name(), previous, Set.of(), List.of(), /* mayBeReplica= */ true);
  }

  private ServerState requireTables() throws SQLException {
    return server
        .find()
        .orElseThrow(() ->
            BackendException.refused(
                primary.title()
                    + " does not contain Primacy's tables, so there is nothing to"
                    + " recover. Check the database URL."));
  }

  /** Refreshes the cache, and returns the versions of all records. */
  private Map<String, Long> readRecords() throws SQLException {
    Map<String, Long> versions = sql.versions(MAX_RECORDS + 1);
    if (versions.size() > MAX_RECORDS) {
      throw BackendException.refused(
          ("%s contains more than %d Primacy records. Delete the records of namespaces that"
                  + " are no longer used.")
              .formatted(primary.title(), MAX_RECORDS));
    }
    records
        .entrySet()
        .removeIf(each -> each.getValue().version() != versions.getOrDefault(each.getKey(), 0L));
    List<String> changed =
        versions.keySet().stream().filter(path -> !records.containsKey(path)).toList();
    for (int from = 0; from < changed.size(); from += RECORDS_PER_READ) {
      int to = Math.min(changed.size(), from + RECORDS_PER_READ);
      records.putAll(sql.read(changed.subList(from, to)));
    }
    return versions;
  }

  /*
   * Updates the place, which identifies the installation, in the ServerNote after a recovery.
   * Otherwise the next node would find the old name at a new place, and mistake the recovered
   * server for an unverified successor.
   */
  private void updateNotedPlace() throws SQLException {
    if (server.raising().filter(RaiseSql::hasAmbiguousNames).isEmpty()
        || sql.row(RecoverySql.PROGRESS).value().length > 0) {
      return;
    }
    Optional<ServerNote> outdated =
        ServerNote.decode(sql.row(ServerNote.PATH).value())
            .filter(note -> note.name().equals(self.name()) && !note.place().equals(self.place()));
    if (outdated.isPresent()) {
      sql.put(ServerNote.PATH, outdated.get().withPlace(self.place()).encode());
    }
  }

  private interface Step {
    void execute() throws SQLException;
  }

  /** The result of one inspection, and the recovery steps that can follow it. */
  private final class Steps implements Inspection {

    private final long progressVersion;
    private final Map<String, Long> lost;
    private final Optional<Instant> raisedAt;
    private final Findings findings;

    Steps(
        long progressVersion,
        Map<String, Long> lost,
        Optional<Instant> raisedAt,
        Findings findings) {
      this.raisedAt = raisedAt;
      this.lost = lost;
      this.progressVersion = progressVersion;
      this.findings = findings;
    }

    @Override
    public Findings findings() {
      return findings;
    }

    @Override
    public Optional<Instant> raisedAt() {
      return raisedAt;
    }

    @Override
    public Optional<Map<String, Long>> lostWrites() {
      return Optional.of(lost);
    }

    @Override
    public CompletionStage<Void> save(byte[] progress) {
      return run(() -> sql.save(progressVersion, progress));
    }

    @Override
    public CompletionStage<Void> checkIn(Rewrite session) {
      history.checkIn(self);
      return run(() -> sql.rewrite(List.of(session), session.version() + 1));
    }

    @Override
    public int recordsPerRaise() {
      return RECORDS_PER_STEP;
    }

    @Override
    public CompletionStage<Void> raise(long floor, List<Rewrite> rewrites) {
      return run(() -> {
        List<Rewrite> batch = new ArrayList<>();
        int bytes = 0;
        for (Rewrite record : rewrites) {
          if (batch.size() == RECORDS_PER_READ || bytes > BYTES_PER_WRITE) {
            sql.rewrite(batch, floor + 1);
            batch = new ArrayList<>();
            bytes = 0;
          }
          batch.add(record);
          bytes += record.value().map(value -> value.length).orElse(0);
        }
        sql.rewrite(batch, floor + 1);
      });
    }

    @Override
    public CompletionStage<Void> finish(long floor) {
      return run(() -> {
        sql.finish(progressVersion, floor);
        updateNotedPlace();
      });
    }

    private CompletionStage<Void> run(Step step) {
      return executor
          .submit(() -> {
            step.execute();
            return step;
          })
          .thenRun(() -> {});
    }
  }
}

package io.primacy.election.jdbc.internal;

import io.primacy.election.jdbc.internal.ServerIdentity.Mode;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.BlockingBackend.Write;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.StoreRecovery.Rewrite;
import io.primacy.election.spi.StoreRecovery.VersionClock;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A database server in memory, on which a test can make something happen between two statements.
 */
final class FakeServer {

  static final String MARK = "marked";

  /** Something that happens on the server, or in another process. */
  interface Event {
    void happen() throws Exception;
  }

  final Map<String, StoredRecord> records = new HashMap<>();
  final Map<String, RecoverySql.Row> rows = new HashMap<>();

  /** The statements that replaced the owner, raised versions or waited for a standby. */
  final List<String> executed = new ArrayList<>();

  final String id;
  String name;
  String address;
  String place;
  String owner = "";
  Mode mode = Mode.WRITABLE;
  Optional<String> missingGrant = Optional.empty();
  long lastVersion;
  boolean isDown;
  boolean isReplicated;
  boolean trustsStorage;
  boolean isOutsideCluster;
  private Optional<String> promotedFrom = Optional.empty();
  private final Map<String, Event> events = new ConcurrentHashMap<>();

  FakeServer(String id) {
    this.id = id;
    this.name = id;
    this.address = id;
    this.place = id;
  }

  /** Returns an asynchronous replica that has everything up to now. */
  FakeServer copy(String newId) {
    FakeServer copy = new FakeServer(newId);
    copy.catchUp(this);
    return copy;
  }

  /** Returns a promoted standby that claims to be synchronous, but receives nothing after now. */
  FakeServer successor(String newId) {
    FakeServer successor = copy(newId);
    successor.promotedFrom = Optional.of(owner);
    successor.lastVersion += 32; // PostgreSQL replicates a sequence in advance.
    return successor;
  }

  void catchUp(FakeServer primary) {
    records.putAll(primary.records);
    rows.putAll(primary.rows);
    owner = primary.owner;
    lastVersion = primary.lastVersion;
  }

  /** Writes a record as another process does, and returns its version. */
  long write(String path) {
    records.put(path, new StoredRecord(++lastVersion, new byte[0]));
    return lastVersion;
  }

  long version(String path) {
    return records.containsKey(path) ? records.get(path).version() : 0;
  }

  /** Lets the event happen once, just before the next call of the method with this name. */
  void before(String method, Event event) {
    events.put(method, event);
  }

  void failOnce(String method, Exception failure) {
    before(
        method,
        () -> {
          throw failure;
        });
  }

  ServerIdentity identity() {
    return new ServerIdentity(address, id, name, place, mode);
  }

  private void reach(String method) throws SQLException {
    try {
      Optional.ofNullable(events.remove(method)).orElse(() -> {}).happen();
    } catch (SQLException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private Map<String, StoredRecord> select(Collection<String> paths) {
    Map<String, StoredRecord> found = new HashMap<>();
    paths.stream().filter(records::containsKey).forEach(path -> found.put(path, records.get(path)));
    return found;
  }

  private static Map<String, Long> versionsOf(Map<String, StoredRecord> found, int limit) {
    Map<String, Long> versions = new HashMap<>();
    found.keySet().stream()
        .limit(limit)
        .forEach(path -> versions.put(path, found.get(path).version()));
    return versions;
  }

  /** One connection, with all SQL except that for ordinary reads and writes. */
  final class Connection implements SqlConnection, HistorySql, RecoverySql, RaiseSql {

    private String ownerAsRead = "";

    FakeServer server() {
      return FakeServer.this;
    }

    @Override
    public Optional<ServerState> find() throws SQLException {
      reach("find");
      return Optional.of(create());
    }

    @Override
    public ServerState create() {
      ownerAsRead = owner;
      boolean isPromoted = promotedFrom.equals(Optional.of(owner));
      return new ServerState(
          owner,
          owner.equals(MARK),
          isPromoted,
          isPromoted ? List.of(name, owner) : List.of(name),
          "it differs",
          trustsStorage,
          isReplicated,
          lastVersion,
          records.values().stream().mapToLong(StoredRecord::version).max().orElse(0));
    }

    @Override
    public boolean isOutsideCluster() {
      return isOutsideCluster;
    }

    @Override
    public boolean mayHaveChanged(boolean mayWrite) {
      return owner.equals(MARK);
    }

    @Override
    public void claim() throws SQLException {
      reach("claim");
      if (owner.equals(ownerAsRead) && !owner.equals(name)) {
        executed.add("claim");
        owner = name;
      }
    }

    @Override
    public void awaitReplication() {
      executed.add("wait");
    }

    @Override
    public boolean hasOneSequence() {
      return true;
    }

    @Override
    public String describeGap(long used, long reached) {
      return used + " > " + reached;
    }

    @Override
    public String claimedOwner() {
      return name;
    }

    @Override
    public RecoverySql recovery() {
      return this;
    }

    @Override
    public Optional<RaiseSql> raising() {
      return Optional.of(this);
    }

    @Override
    public Optional<String> missingGrant() {
      return missingGrant;
    }

    @Override
    public boolean hasAmbiguousNames() {
      return true;
    }

    @Override
    public boolean raise(long expectedVersion, byte[] note, long floor) throws SQLException {
      reach("raise");
      if (!owner.equals(ownerAsRead) || !replaceRow(NOTE, expectedVersion, note)) {
        return false;
      }
      executed.add("raise");
      records.replaceAll((path, record) -> new StoredRecord(floor + 1, record.value()));
      lastVersion = floor + 1;
      return true;
    }

    private boolean replaceRow(String path, long expectedVersion, byte[] value) {
      boolean isExpected = rows.getOrDefault(path, Row.MISSING).version() == expectedVersion;
      if (isExpected) {
        rows.put(path, new Row(expectedVersion + 1, value));
      }
      return isExpected;
    }

    @Override
    public Row row(String path) throws SQLException {
      reach("row");
      return rows.getOrDefault(path, Row.MISSING);
    }

    @Override
    public void put(String path, byte[] value) {
      rows.put(path, new Row(0, value));
    }

    @Override
    public Map<String, Long> versions(int limit) throws SQLException {
      reach("versions");
      return versionsOf(records, limit);
    }

    @Override
    public Map<String, StoredRecord> read(Collection<String> paths) throws SQLException {
      reach("read");
      return select(paths);
    }

    @Override
    public VersionClock clock() {
      return new VersionClock(ZERO.plusSeconds(3600), ZERO, 100);
    }

    @Override
    public void save(long expectedVersion, byte[] progress) {
      if (replaceRow(PROGRESS, expectedVersion, progress)) {
        owner = MARK;
      }
    }

    @Override
    public void rewrite(List<Rewrite> rewrites, long newVersion) throws SQLException {
      reach("rewrite");
      for (Rewrite each : rewrites) {
        if (version(each.path()) == each.version()) {
          records.put(each.path(), new StoredRecord(newVersion, each.value().orElse(new byte[0])));
        }
      }
    }

    @Override
    public void finish(long expectedVersion, long floor) {
      if (replaceRow(PROGRESS, expectedVersion, new byte[0])) {
        owner = name;
        lastVersion = floor + 1;
      }
    }

    @Override
    public int query(String sql, RowReader reader, Object... parameters) {
      throw new UnsupportedOperationException(sql);
    }

    @Override
    public void execute(String sql) {
      throw new UnsupportedOperationException(sql);
    }

    @Override
    public void close() {}
  }

  /** The SQL for ordinary reads and writes. */
  final class Records implements RecordSql {

    @Override
    public Found read(Collection<String> paths) throws SQLException {
      reach("read");
      return new Found(select(paths), isReplicated);
    }

    @Override
    public Map<String, Long> versions(Collection<String> paths) {
      return versionsOf(select(paths), paths.size());
    }

    @Override
    public Map<String, Long> replace(List<Write> writes) {
      return apply(writes.stream().filter(each -> records.containsKey(each.path())).toList());
    }

    @Override
    public Map<String, Long> create(List<Write> writes) throws SQLException {
      reach("create");
      return apply(writes.stream().filter(each -> !records.containsKey(each.path())).toList());
    }

    private Map<String, Long> apply(List<Write> writes) {
      Map<String, Long> versions = new HashMap<>();
      writes.stream()
          .filter(each -> version(each.path()) == each.expectedVersion())
          .forEach(each -> versions.put(each.path(), write(each.path())));
      return versions;
    }

    @Override
    public Set<String> paths(int limit) {
      return records.keySet();
    }

    @Override
    public BackendException explain(SQLException failure, boolean mayWrite) {
      return new BackendException(failure.toString(), failure);
    }

    @Override
    public void close() {}
  }
}

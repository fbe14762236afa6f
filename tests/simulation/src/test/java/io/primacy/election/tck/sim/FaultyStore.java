package io.primacy.election.tck.sim;

import static java.util.stream.Collectors.joining;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.ElectionProvider;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A store with random faults, as bad as the contract allows: reads are stale, answers get lost,
 * requests arrive late or twice, and hints are delayed. For a fault at a chosen moment, use {@link
 * SimulatedStore} or {@link ManualStore}. All times are in nanoseconds.
 */
public final class FaultyStore {

  /** The faults that currently affect all connections. */
  public static final class Faults {
    /** The probability that a message is lost. Late and duplicate writes are a fraction of it. */
    public double loss;

    /** The probability that a read misses a recent change. */
    public double staleness;

    /** The mean delay of a message. */
    public long latency = 500_000;

    /** Keeps each message within a quarter of its mean. Otherwise its delay has no upper limit. */
    public boolean hasSteadyLatency;

    /** How long a write takes in addition to the latency. */
    public long writeTime;

    /** How long a batch takes, if the connection writes in batches. */
    public long batchTime;

    /** How much longer each changed record makes it. */
    public long rowTime;

    /**
     * Whether faults also affect the state of the store, which every process checks when it starts.
     * Otherwise that check takes no time and no random number, so known seeds stay valid.
     */
    public boolean affectsStoreState;

    /** Requests wait at the store until {@link FaultyStore#resume}. */
    public boolean stalled;

    /** A defect for mutants: some writes ignore the expected version. */
    public boolean ignoresVersions;

    /** The share of hints that are never delivered. No correct store loses any. */
    public double hintLoss;
  }

  /** The network between one host and the store. It outlives the processes of that host. */
  public static final class Link {
    public boolean cutOff;
    public boolean losesHints;
    public int reads;
  }

  /** Is told of each write that replaces a record. */
  public interface CommitListener {
    void committed(RecordKey key, byte[] before, byte[] after);
  }

  /** A write of a record, or its deletion if {@code record} is empty. */
  record Change(long version, long at, Optional<StoredRecord> record) {}

  public final Faults faults = new Faults();
  private final SeededScheduler scheduler;
  private final Map<RecordKey, List<Change>> changes = new HashMap<>();
  private final List<FaultyConnection> connections = new ArrayList<>();
  private final List<Runnable> stalledRequests = new ArrayList<>();
  private RecordTable<RecordKey> records = new RecordTable<>();
  private long lastVersion;
  private int generation;
  private CommitListener listener = (key, before, after) -> {};

  public FaultyStore(SeededScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Connects the node on a machine to this store. */
  public ElectionProvider provider(FaultyMachine machine, Link link) {
    return new TestProvider(context -> {
      FaultyConnection connection =
          new FaultyConnection(this, scheduler, machine, context.callTimeout().toNanos(), link);
      connections.add(connection);
      return connection;
    });
  }

  public void onCommit(CommitListener newListener) {
    listener = newListener;
  }

  public Optional<StoredRecord> current(RecordKey key) {
    return records.read(key);
  }

  /** Every version that a record has had, oldest first. */
  public List<StoredRecord> history(RecordKey key) {
    return changes(key).stream().flatMap(change -> change.record().stream()).toList();
  }

  /** The highest version of any record. */
  public long lastVersion() {
    return lastVersion;
  }

  /** All records as text, for the message of a failed test. */
  public String describe() {
    return changes.keySet().stream()
        .sorted(Comparator.comparing(RecordKey::toString))
        .map(key -> key + ": " + current(key).map(StoredRecord::toString).orElse("absent") + "\n")
        .collect(joining());
  }

  /** Applies a conditional write at once, without going through the network. */
  public WriteOutcome apply(RecordKey key, long expectedVersion, byte[] value) {
    Optional<StoredRecord> before = current(key);
    boolean unconditional = faults.ignoresVersions && expectedVersion > 0 && scheduler.chance(0.05);
    WriteOutcome outcome =
        unconditional
            ? new WriteOutcome.Committed(records.put(key, value))
            : records.write(key, expectedVersion, value);
    if (outcome instanceof WriteOutcome.Committed committed) {
      before.ifPresent(replaced -> listener.committed(key, replaced.value(), value));
      changed(key, committed.version());
    }
    return outcome;
  }

  /** Deletes a record, like an operator with the store's own tools. */
  public void delete(RecordKey key) {
    if (current(key).isPresent()) {
      long version = records.put(key, new byte[0]); // The version orders it among the writes.
      records.delete(key);
      changed(key, version);
    }
  }

  /** Writes a random earlier value of a record again, with a new version. */
  public void writeBack(RecordKey key) {
    List<StoredRecord> earlier = history(key);
    if (!earlier.isEmpty()) {
      byte[] value = earlier.get(scheduler.random.nextInt(earlier.size())).value();
      changed(key, records.put(key, value));
    }
  }

  /** Replaces the store with an empty one, which the existing connections cannot reach. */
  public void wipe() {
    generation++;
    records = new RecordTable<>();
    lastVersion = 0;
    changes.clear();
    stalledRequests.clear();
  }

  /** Ends a stall and handles the requests that have waited. */
  public void resume() {
    faults.stalled = false;
    List<Runnable> waiting = List.copyOf(stalledRequests);
    stalledRequests.clear();
    waiting.forEach(Runnable::run);
  }

  /** How often the store was wiped. */
  int generation() {
    return generation;
  }

  List<Change> changes(RecordKey key) {
    return changes.getOrDefault(key, List.of());
  }

  /** Handles a request now, or after the stall. */
  void receive(Runnable request) {
    if (faults.stalled) {
      stalledRequests.add(request);
    } else {
      request.run();
    }
  }

  void forget(FaultyConnection connection) {
    connections.remove(connection);
  }

  private void changed(RecordKey key, long version) {
    lastVersion = version;
    Change change = new Change(version, scheduler.now(), current(key));
    changes.computeIfAbsent(key, k -> new ArrayList<>()).add(change);
    connections.forEach(connection -> connection.hintLater(key, change));
  }
}

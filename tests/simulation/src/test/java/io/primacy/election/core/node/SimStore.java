package io.primacy.election.core.node;

import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A store that keeps the contract and nothing more: reads are stale, answers get lost, requests
 * arrive late or twice, hints take their time, and now and then nothing works at all. The store of
 * the compatibility kit has none of these faults by chance, and this module cannot depend on it.
 */
final class SimStore {

  /** What is wrong with the network at present. */
  static final class Weather {
    double loss;
    double staleness;
    long latency = 500_000;
    long writeTime; // In addition to the latency.
    boolean stalled;
  }

  final Weather weather = new Weather();
  private final SimAgenda agenda;
  private final Mutations flaws;
  private final Map<RecordKey, List<StoredRecord>> histories =
      new TreeMap<>(java.util.Comparator.comparing(RecordKey::toString));
  private final List<SimBackend> backends = new ArrayList<>();
  private final List<Runnable> held = new ArrayList<>();
  /* When each version was committed; versions count from 1. */
  private final List<Long> committedAt = new ArrayList<>();
  private long versions;
  private int life;
  private ChangeJudge changeJudge;

  SimStore(SimAgenda agenda, Mutations flaws) {
    this.flaws = flaws;
    this.agenda = agenda;
  }

  /** Sees every change of an election as it is committed. */
  void reportChangesTo(ChangeJudge judge) {
    changeJudge = judge;
  }

  ElectionBackend connect(SimMachine machine, long callTimeout, boolean[] cutOff) {
    SimBackend backend = new SimBackend(this, agenda, flaws, machine, callTimeout, cutOff);
    backends.add(backend);
    return backend;
  }

  /** What the records hold at present, for people. */
  String describe() {
    StringBuilder text = new StringBuilder();
    histories
        .keySet()
        .forEach(
            key ->
                text.append(key)
                    .append(": ")
                    .append(current(key).map(StoredRecord::toString).orElse("absent"))
                    .append('\n'));
    return text.toString();
  }

  /** An operator deletes a record with the store's own tools. */
  void delete(RecordKey key) {
    List<StoredRecord> history = histories.get(key);
    if (history != null && current(key).isPresent()) {
      history.add(new StoredRecord(nextVersion(), new byte[0]));
      changed(key);
    }
  }

  /** Somebody writes back one of the earlier contents of a record, which gets a new version. */
  void writeBack(RecordKey key) {
    List<StoredRecord> copies = history(key).stream().filter(r -> present(r).isPresent()).toList();
    if (!copies.isEmpty()) {
      byte[] old = copies.get(agenda.random.nextInt(copies.size())).value();
      histories.get(key).add(new StoredRecord(nextVersion(), old));
      changed(key);
    }
  }

  /** Another store takes its place, which knows nothing. What is under way to this one is lost. */
  void wipe() {
    life++;
    histories.clear();
    committedAt.clear();
    held.clear();
    versions = 0;
  }

  /** Which store this is. */
  int life() {
    return life;
  }

  void resume() {
    weather.stalled = false;
    List<Runnable> waiting = List.copyOf(held);
    held.clear();
    waiting.forEach(Runnable::run);
  }

  List<StoredRecord> history(RecordKey key) {
    return histories.getOrDefault(key, List.of());
  }

  void disconnect(SimBackend backend) {
    backends.remove(backend);
  }

  Optional<StoredRecord> current(RecordKey key) {
    List<StoredRecord> history = histories.getOrDefault(key, List.of());
    return history.isEmpty() ? Optional.empty() : present(history.get(history.size() - 1));
  }

  /* A record without content stands for one that was deleted. */
  static Optional<StoredRecord> present(StoredRecord record) {
    return record.value().length == 0 ? Optional.empty() : Optional.of(record);
  }

  /** The highest version given to any record. */
  long versions() {
    return versions;
  }

  /** The epoch that an election's record holds; 0 if there is none. */
  long epoch(RecordKey election) {
    Optional<StoredRecord> record = current(election);
    try {
      return record.isEmpty() ? 0 : ElectionRecord.decode(record.get().value()).epoch();
    } catch (UnreadableRecordException e) {
      throw new AssertionError("S12: " + election + " cannot be read", e);
    }
  }

  WriteOutcome apply(RecordKey key, long expected, byte[] value) {
    Optional<StoredRecord> current = current(key);
    boolean ignored = flaws.versionsIgnored() && expected > 0 && agenda.chance(0.05);
    if (!ignored && current.map(StoredRecord::version).orElse(0L) != expected) {
      return new WriteOutcome.Conflict(current);
    }
    if (changeJudge != null && current.isPresent() && key.kind().equals("elections")) {
      changeJudge.committed(key.name(), current.get().value(), value);
    }
    histories
        .computeIfAbsent(key, k -> new ArrayList<>())
        .add(new StoredRecord(nextVersion(), value));
    changed(key);
    return new WriteOutcome.Committed(versions);
  }

  private long nextVersion() {
    committedAt.add(agenda.now());
    return ++versions;
  }

  /* A replica is behind by half the shortest lease at most. */
  boolean mayBeUnseen(StoredRecord record) {
    long at = committedAt.get(Math.toIntExact(record.version() - 1));
    return agenda.now() - at < Simulation.LEASE / 4;
  }

  private void changed(RecordKey key) {
    List<StoredRecord> history = histories.get(key);
    StoredRecord change = history.get(history.size() - 1);
    for (SimBackend backend : backends) {
      backend.hintLater(key, change);
    }
  }

  /* Requests that reach the service while it is stalled wait there. */
  void atService(Runnable task) {
    if (weather.stalled) {
      held.add(task);
    } else {
      task.run();
    }
  }
}

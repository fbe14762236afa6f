package io.primacy.lab.inventory;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Contender;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.HeldLock;
import io.primacy.election.JobRun;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.Operations;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.Timing;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.Setting;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/**
 * The text that nodes write into the store, which nodes of other versions and people read: each
 * line of a record is a word with named values.
 */
final class StoredRecords implements ElectionProvider {

  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Actor OPERATOR = new Actor("operator", "test");

  private final VirtualTime time = VirtualTime.seeded(1);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Set<Entry> entries = new TreeSet<>();
  private final Set<RecordKey> keys = new HashSet<>();

  private StoredRecords() {}

  /** Lets two nodes use each function that writes a record. */
  static StoredRecords write() {
    StoredRecords records = new StoredRecords();
    records.use();
    return records;
  }

  Set<Entry> entries() {
    return entries;
  }

  /** The keys of the records. */
  Set<RecordKey> keys() {
    return keys;
  }

  private void use() {
    Elections first = open("n1");
    Elections second = open("n2");
    Candidacy plain = Candidacy.plain().withAttributes(Map.of("rack", "r7"));
    first.election("ledger").campaign(plain, Contender.withoutWork());
    time.advance(LONG);
    Failback failback = Failback.after(Duration.ofSeconds(30));
    Candidacy better = plain.withPriority(10).withFailback(failback);
    second.election("ledger").campaign(better, Contender.withoutWork());
    time.advance(LONG); // The second node takes over.
    Operations operations = first.operations();
    operations.handOver("ledger", "n1", OPERATOR);
    time.advance(LONG);
    operations.stepDown("ledger", true, Duration.ofSeconds(10), OPERATOR);
    time.advance(LONG);
    long now = time.time().wallMillis();
    set(operations, Directive.prefer("n1", OPERATOR, now));
    set(operations, Directive.priority("n1", 5, OPERATOR, now));
    set(operations, Directive.drain("n1", OPERATOR, now));
    set(operations, Directive.pause(Optional.empty(), Duration.ofHours(1), OPERATOR, now));
    operations.clear("ledger", Directive.Kind.DRAIN, Optional.of("n1"), OPERATOR);
    time.advance(LONG);
    ShardGroup shards = ShardGroup.numbered("flows", 2);
    first.shards(shards, shard -> new IdleWorker());
    second.shards(shards, shard -> new IdleWorker());
    time.advance(LONG);
    LeaderElection ledger = first.election("ledger");
    operations.clear("ledger", Directive.Kind.PAUSE, Optional.empty(), OPERATOR);
    time.advance(LONG);
    JobRun run = new JobRun("n1", 1, now, JobRun.Result.SUCCEEDED, 5, 0, now);
    Leadership leadership =
        ledger.leadership().or(() -> second.election("ledger").leadership()).orElseThrow();
    ledger.jobs(Set.of("report")).replace(leadership, "report", Optional.empty(), run);
    time.advance(LONG);
    first
        .locks("coins")
        .tryLockAsync(Set.of("coin-1"), "flow", LONG)
        .thenAccept(StoredRecords::lose);
    time.advance(LONG);
    first.locks("coins").tryLockAsync(Set.of("coin-1"), "flow", LONG);
    time.advance(LONG);
    first.closeAsync();
    second.closeAsync();
    time.advance(LONG);
    store.close();
  }

  /** Leaves a line about a lost generation, and makes the next claim name its own. */
  private static void lose(Optional<HeldLock> lock) {
    lock.flatMap(HeldLock::pin).ifPresent(HeldLock.Pin::abandon);
  }

  private void set(Operations operations, Directive directive) {
    operations.set("ledger", directive);
    time.advance(LONG);
  }

  private Elections open(String node) {
    Timing timing = Timing.ofLease(SimulatedStore.LEASE);
    return Elections.open(
        ElectionsConfig.builder().node(node).provider(this).timing(timing).build(),
        store.machine(node));
  }

  private synchronized void add(RecordKey key, byte[] value) {
    keys.add(key);
    for (String line : new String(value, StandardCharsets.UTF_8).lines().toList()) {
      List<String> words = List.of(line.split(" "));
      String section = "record " + key.kind() + ": " + words.get(0);
      entries.add(new Entry(section, "line"));
      for (String word : words.subList(1, words.size())) {
        // Plans of shards name nodes before and after the sign, where other lines have a word.
        int end = word.indexOf('=');
        String name = end < 0 ? "" : word.substring(0, end) + "=";
        String form = form(word.substring(end + 1));
        entries.add(new Entry(section, name.replaceFirst("^(?:n\\d|-)=", "NODE=") + form));
      }
    }
  }

  private static String form(String value) {
    return value.matches("-?\\d+(?:,\\d+)*")
        ? "number"
        : value.matches("\\d+ms")
            ? "milliseconds"
            : value.matches("true|false") ? "boolean" : "text";
  }

  @Override
  public String name() {
    return store.name();
  }

  @Override
  public List<Setting<?>> settings() {
    return store.settings();
  }

  @Override
  public Set<Capability> capabilities() {
    return store.capabilities();
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    return new Recorder(store.open(context));
  }

  private final class Recorder implements ElectionBackend {

    private final ElectionBackend backend;

    Recorder(ElectionBackend backend) {
      this.backend = backend;
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      return backend.read(key);
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value) {
      add(key, value);
      return backend.write(key, expectedVersion, value);
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      return backend.watch(key, hint);
    }

    @Override
    public void close() {
      backend.close();
    }
  }

  private static final class IdleWorker implements ShardWorker {

    @Override
    public void granted(OwnedShard owned) {}

    @Override
    public void revoked(OwnedShard owned, EndReason reason) {}
  }
}

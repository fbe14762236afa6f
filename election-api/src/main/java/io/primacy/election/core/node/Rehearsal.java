package io.primacy.election.core.node;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.LeaderElection;
import io.primacy.election.Timing;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.Setting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Two nodes hand over an election to each other, in virtual time and with a store in memory.
 *
 * <p>A process hands over rarely, and nobody leads in the meantime. After the rehearsal, Java has
 * loaded and linked all code on the way, so the first real handover takes no longer than later
 * ones. It uses one thread, and leaves nothing behind.
 */
final class Rehearsal {

  private static final Duration LEASE = Duration.ofSeconds(4);
  private static final String ELECTION = "rehearsal";
  private static final int ROUNDS = 10;
  private static final AtomicBoolean BEGUN = new AtomicBoolean();

  private final VirtualTime world = new VirtualTime();
  private final Store store = new Store();
  private final List<Node> nodes = List.of(open("rehearsal-1"), open("rehearsal-2"));

  private Rehearsal() {}

  /** Runs the rehearsal on this thread, unless this process has begun one before. */
  static void once() {
    if (!BEGUN.getAndSet(true)) {
      run(ROUNDS);
    }
  }

  /**
   * Runs the rehearsal on this thread.
   *
   * @return how often the leader changed
   */
  static int run(int rounds) {
    return new Rehearsal().play(rounds);
  }

  private Node open(String name) {
    return Node.open(
        ElectionsConfig.builder().node(name).timing(Timing.ofLease(LEASE)).provider(store).build(),
        world);
  }

  private int play(int rounds) {
    nodes.forEach(node -> campaign(node));
    int changes = 0;
    for (int round = 0; round < rounds; round++) {
      world.pass(LEASE.dividedBy(2)); // The leader sees that the other node is alive.
      int leader = leader();
      LeaderElection election = nodes.get(leader).election(ELECTION);
      if (round % 2 == 0) {
        election.withdraw();
        world.pass(Duration.ZERO);
        campaign(nodes.get(leader));
      } else {
        election.handOver(nodes.get(1 - leader).node());
        world.pass(LEASE.dividedBy(2));
      }
      changes += leader() == leader ? 0 : 1;
    }
    nodes.forEach(Node::closeAsync);
    world.pass(LEASE);
    return changes;
  }

  private static void campaign(Node node) {
    node.election(ELECTION).campaign(Candidacy.plain(), Contender.withoutWork());
  }

  private int leader() {
    return nodes.get(0).election(ELECTION).leadership().isPresent() ? 0 : 1;
  }

  /** Answers at once. */
  private static final class Store implements ElectionProvider, ElectionBackend {

    private final Map<RecordKey, StoredRecord> records = new HashMap<>();
    private final Map<RecordKey, List<Hint>> watches = new HashMap<>();
    private long versions;

    @Override
    public String name() {
      return ELECTION;
    }

    @Override
    public List<Setting<?>> settings() {
      return List.of();
    }

    @Override
    public Set<Capability> capabilities() {
      return Set.of();
    }

    @Override
    public ElectionBackend open(BackendContext context) {
      return this;
    }

    @Override
    public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
      return CompletableFuture.completedFuture(Optional.ofNullable(records.get(key)));
    }

    @Override
    public CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value) {
      Optional<StoredRecord> present = Optional.ofNullable(records.get(key));
      if (present.map(StoredRecord::version).orElse(0L) != expectedVersion) {
        return CompletableFuture.completedFuture(new WriteOutcome.Conflict(present));
      }
      long version = ++versions;
      records.put(key, new StoredRecord(version, value));
      List.copyOf(watches.getOrDefault(key, List.of()))
          .forEach(hint -> hint.mayHaveChanged(version));
      return CompletableFuture.completedFuture(new WriteOutcome.Committed(version));
    }

    @Override
    public Registration watch(RecordKey key, Hint hint) {
      List<Hint> hints = watches.computeIfAbsent(key, unused -> new ArrayList<>());
      hints.add(hint);
      return () -> hints.remove(hint);
    }

    @Override
    public void close() {}
  }
}

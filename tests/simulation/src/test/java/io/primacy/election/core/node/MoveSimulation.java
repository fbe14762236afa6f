package io.primacy.election.core.node;

import static io.primacy.election.core.node.MoveChecker.ERASED;
import static io.primacy.election.core.node.MoveCluster.LEASE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.Actor;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.Operations;
import io.primacy.election.core.node.MoveCluster.Instance;
import io.primacy.election.core.node.MoveCluster.Stores;
import io.primacy.election.core.record.StoreState.Phase;
import io.primacy.election.core.safety.MoveSafety;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.sim.FaultyStore.Link;
import io.primacy.election.tck.sim.SeededScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One random run of the three steps of a move, sometimes followed by the way back.
 *
 * <p>In every fourth run, the only fault is that the command dies, after another write in each run,
 * and no leader may change. In the others, processes die or pause at every kind of step, messages
 * are lost, late or stale, commands compete, records are created and deleted, and nodes run with
 * old, wrong or premature configurations. In a third of those, the versions of the old store jump
 * while the command runs.
 */
final class MoveSimulation {

  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final List<String> FIRST_ELECTIONS = List.of("ledger", "mail");
  private static final String DORMANT = "yearly";
  private static final Actor ANN = new Actor("ann", "test");
  private static final int SHARDS = 3;
  private static final int PRIORITY = 7;

  /** More than the writes of a command that is not disturbed. */
  private static final int WRITES_OF_COMMAND = 220;

  private final long seed;
  private final MoveCluster cluster;
  private final SeededScheduler scheduler;
  private final MoveChecker checker;
  private final boolean isCalm;
  private final boolean hasShards;
  private final List<MoveStore> stores = new ArrayList<>();
  private final List<String> elections = new ArrayList<>(List.of("ledger", "mail", ERASED));
  private final Map<String, Instance> nodes = new TreeMap<>();
  private final Map<String, Stores> configured = new TreeMap<>(); // Restarts use these.
  private final List<Instance> commands = new ArrayList<>();
  private final List<RecordKey> deleted = new ArrayList<>();
  private List<RecordKey> counters = new ArrayList<>();
  private boolean hasFaults;
  private String lastFailure = "none";

  MoveSimulation(long seed, MoveSafety premises) {
    this.seed = seed;
    this.cluster = new MoveCluster(seed, premises);
    this.scheduler = cluster.scheduler;
    this.checker = cluster.checker;
    this.isCalm = seed % 4 == 0;
    this.hasShards = scheduler.chance(0.15);
  }

  /** Returns the first violation. */
  Optional<String> run() {
    MoveStore first = newStore();
    begin(first);
    disturbRepeatedly();
    MoveStore last = move(first);
    if (scheduler.chance(0.15) && checker.violation().isEmpty()) {
      last = move(last);
    }
    if (checker.violation().isEmpty()) {
      requireEverythingIn(last);
    }
    return checker.violation();
  }

  /** Whether the versions of the old store jump in the run with this seed. */
  static boolean hasJump(long seed) {
    return seed % 4 == 1;
  }

  int leaderships() {
    return checker.grants();
  }

  private MoveStore newStore() {
    MoveStore store = new MoveStore(scheduler);
    store.store.faults.latency = scheduler.chance(0.5) || isCalm ? 300_000 : 2_000_000;
    stores.add(store);
    return store;
  }

  /* Only the list of elections names the dormant one, and nodes would write it after a minute. */
  private void begin(MoveStore store) {
    byte[] list = ("primacy/1\nelection name=" + DORMANT + "\n").getBytes(UTF_8);
    store.store.apply(new RecordKey("lists", "elections"), 0, list);
    Instance early = cluster.start("early", new Stores(store));
    early.campaign(DORMANT);
    restartAll(new Stores(store));
    Directive priority = Directive.priority("n2", PRIORITY, ANN, 1);
    for (String election : List.of("ledger", DORMANT)) {
      cluster.await(early.node.operations().set(election, priority));
    }
    cluster.runUntil(() -> checker.hasLeader(DORMANT), 10 * LEASE);
    early.close();
  }

  // ---- The three steps

  private MoveStore move(MoveStore from) {
    MoveStore to = newStore();
    setFaults(!isCalm);
    counters = new ArrayList<>(List.of(counter()));
    restartAll(new Stores(to, from));
    RecordKey note = writeNote(new Stores(to, from));
    List<Instance> strays = startStrays(from, to);
    cluster.runFor(isCalm ? (hasShards ? 12 : 2) * LEASE : scheduler.delay(LEASE / 2));

    int leaderships = checker.grants();
    runCommands(from, to, note);
    if (isCalm) {
      cluster.runFor(2 * LEASE);
      checker.require(checker.grants() == leaderships, "NEW LEADERSHIP because of the command");
      requireLeaders();
    }

    setFaults(!isCalm);
    if (fault(0.4)) {
      strays.add(startStray("late", new Stores(from)));
    }
    if (fault(0.3)) {
      addElection();
    }
    deleteRecords(to, note);
    cluster.runFor(scheduler.delay(LEASE / 2));
    restartAll(new Stores(to));
    strays.forEach(Instance::kill);
    List.copyOf(commands).forEach(Instance::kill);
    return to;
  }

  private void runCommands(MoveStore from, MoveStore to, RecordKey note) {
    if (hasJump(seed)) {
      // After the command has chosen the base, only the ceiling keeps the versions rising.
      from.jumpAt(key -> from.state().isAbandoned() || scheduler.chance(0.002));
    }
    startCommand(from, to, (int) (seed / 4 % WRITES_OF_COMMAND));
    for (int round = 0; to.state().phase() != Phase.HOME || !to.state().exists(); round++) {
      if (round == 300 || checker.violation().isPresent()) {
        checker.require(false, "STUCK after: " + lastFailure);
        return;
      }
      if (round == 20) {
        setFaults(false);
      }
      commands.removeIf(command -> command.machine.isKilled());
      if (commands.isEmpty() ? scheduler.chance(0.5) : fault(0.1)) {
        startCommand(from, to, fault(0.5) ? scheduler.random.nextInt(WRITES_OF_COMMAND) : -1);
      }
      if (elections.size() < 7 && fault(from.state().isAbandoned() ? 0.4 : 0.1)) {
        addElection();
      }
      deleteRecords(to, note);
      cluster.runFor(scheduler.delay(LEASE / 8));
    }
  }

  /* An operator overrides the check of the nodes if they are dead or strays. */
  private void startCommand(MoveStore from, MoveStore to, int writes) {
    Instance command = cluster.startCommand(new Stores(to, from));
    command.writesLeft = writes;
    commands.add(command);
    command
        .node
        .operations()
        .move(ANN, !isCalm && scheduler.chance(0.7), moved -> {})
        .whenComplete((done, failure) -> {
          lastFailure = String.valueOf(failure);
          command.kill();
        });
  }

  private void restartAll(Stores next) {
    for (String name : NODES) {
      configured.remove(name);
      Instance before = nodes.get(name);
      if (before != null && fault(0.3)) {
        before.kill();
      } else if (before != null) {
        before.close();
      }
      configured.put(name, next);
      startNode(name);
      cluster.runFor(scheduler.delay(LEASE / 8));
    }
  }

  private void startNode(String name) {
    Instance process = cluster.start(name, configured.get(name));
    nodes.put(name, process);
    elections.forEach(process::campaign);
    if (hasShards) {
      process.joinShards("flows", SHARDS);
    }
    if (!counters.isEmpty()) {
      count(process, new CountingClient(process.openBackend(), checker), counters);
    }
  }

  // ---- What the application does meanwhile

  private RecordKey counter() {
    return new RecordKey("counters", "c" + scheduler.random.nextInt(Integer.MAX_VALUE));
  }

  private void count(Instance process, CountingClient client, List<RecordKey> keys) {
    process.machine.schedule(
        scheduler.delay(LEASE / 8),
        () -> {
          RecordKey key = scheduler.chance(0.5) ? keys.getLast() : any(keys);
          client.increment(key, () -> count(process, client, keys));
        });
  }

  private void addElection() {
    String name = "late" + elections.size();
    elections.add(name);
    counters.add(counter());
    for (Instance process : nodes.values()) {
      process.machine.schedule(
          scheduler.delay(LEASE / 8),
          () -> {
            if (process.node.rejectionIfEnded().isEmpty()) {
              process.campaign(name);
            }
          });
    }
  }

  /** A record that nobody writes again, so only a late copy could bring it back. */
  private RecordKey writeNote(Stores both) {
    RecordKey key = new RecordKey("notes", "n" + stores.size());
    Instance writer = cluster.start("writer", both);
    ElectionBackend backend = writer.openBackend();
    backend.write(key, 0, "once".getBytes(UTF_8)).thenRun(writer::kill);
    cluster.runUntil(writer.machine::isKilled, LEASE);
    writer.kill();
    return key;
  }

  // ---- Faults

  private boolean fault(double probability) {
    return hasFaults && scheduler.chance(probability);
  }

  private <T> T any(List<T> all) {
    return all.get(scheduler.random.nextInt(all.size()));
  }

  private void setFaults(boolean on) {
    hasFaults = on;
    cluster.crashesAtSteps = on ? 0.01 : 0;
    for (MoveStore each : stores) {
      each.store.faults.loss = fault(0.5) ? 0.02 : 0;
      each.store.faults.staleness = on ? 0.5 : 0;
    }
  }

  private List<Instance> startStrays(MoveStore from, MoveStore to) {
    List<Instance> strays = new ArrayList<>();
    if (fault(0.3)) {
      strays.add(startStray("forgotten", new Stores(from)));
    }
    if (fault(0.3)) {
      strays.add(startStray("misspelled", new Stores(new MoveStore(scheduler), from)));
    }
    if (fault(0.3) && to.state().exists()) {
      strays.add(startStray("premature", new Stores(to)));
    }
    return strays;
  }

  private Instance startStray(String name, Stores wrong) {
    Instance stray = cluster.start(name, wrong);
    FIRST_ELECTIONS.forEach(stray::campaign);
    return stray;
  }

  private void deleteRecords(MoveStore store, RecordKey note) {
    RecordKey erased = new RecordKey("elections", ERASED);
    if (store.contains(erased) && fault(0.1)) {
      store.store.delete(erased);
    }
    if (store.contains(note) && !deleted.contains(note) && fault(0.5)) {
      store.store.delete(note);
      deleted.add(note);
    }
  }

  private void disturbRepeatedly() {
    for (String name : configured.keySet()) {
      if (nodes.get(name).machine.isKilled() && scheduler.chance(0.3)) {
        startNode(name);
      }
    }
    if (!cluster.processes.isEmpty() && fault(0.12)) {
      disturb(any(cluster.processes), any(stores));
    }
    scheduler.schedule(LEASE / 8, this::disturbRepeatedly);
  }

  private void disturb(Instance process, MoveStore store) {
    switch (scheduler.random.nextInt(6)) {
      case 0 -> process.kill();
      case 1 -> process.machine.pause(scheduler.delay(LEASE));
      case 2, 3 -> {
        Link link = process.link(store);
        link.cutOff = true;
        scheduler.schedule(scheduler.delay(LEASE), () -> link.cutOff = false);
      }
      case 4 -> {
        store.store.faults.stalled = true;
        scheduler.schedule(scheduler.delay(LEASE / 2), store.store::resume);
      }
      default -> {
        if (nodes.containsValue(process) && process.machine.isRunning()) {
          process.node.election("ledger").stepDown(Duration.ZERO);
        }
      }
    }
  }

  // ---- The end

  /* After all nodes have died, only the store can keep the token of a deleted record rising. */
  private void requireEverythingIn(MoveStore last) {
    setFaults(false);
    cluster.runUntil(() -> !last.store.faults.stalled, 100 * LEASE);
    configured.clear();
    List.copyOf(cluster.processes).forEach(Instance::kill);
    cluster.runFor(2 * LEASE);
    last.store.delete(new RecordKey("elections", "mail"));
    configured.put("n1", new Stores(last));
    startNode("n1");
    cluster.runUntil(() -> withoutLeader().isEmpty(), 40 * LEASE);
    requireLeaders();
    Operations operations = nodes.get("n1").node.operations();
    for (String election : List.of("ledger", DORMANT)) {
      ElectionView view = cluster.await(operations.election(election));
      checker.require(view.directives().priority("n2", 0) == PRIORITY, "LOST DIRECTIVE");
      checker.require(!view.transitions().isEmpty(), "LOST HISTORY of " + election);
    }
    deleted.forEach(note -> checker.require(!last.contains(note), "REVIVED " + note));
  }

  private void requireLeaders() {
    checker.require(withoutLeader().isEmpty(), "NO LEADER for " + withoutLeader());
  }

  private List<String> withoutLeader() {
    List<String> all = new ArrayList<>(elections);
    for (int shard = 0; hasShards && shard < SHARDS; shard++) {
      all.add("flows." + shard);
    }
    all.removeIf(checker::hasLeader);
    return all;
  }
}

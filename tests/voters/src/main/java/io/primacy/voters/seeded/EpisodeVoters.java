package io.primacy.voters.seeded;

import static io.primacy.testing.Await.await;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.OwnThread;
import io.primacy.voters.LocalVoters;
import io.primacy.voters.SystemMessages;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The voters of an episode, each with a client that keeps writing, and what can be done to them.
 */
final class EpisodeVoters implements AutoCloseable {

  private static final Duration WRITE_EVERY = Duration.ofMillis(150);

  private final Store store;
  private final Trace trace;
  private final Invariants invariants;
  private final Counter counter;
  private final Links links = new Links();
  private final Path root = Files.createTempDirectory("seeded");
  private final List<String> ids;
  private final String members;
  private final Map<String, Run> running = new HashMap<>();
  private final Map<String, Disk> disks = new HashMap<>();
  private final Set<String> admitted = new HashSet<>();

  /** Starts voters. */
  interface Store {
    ObservedVoter open(Probe probe, String members, Path directory);
  }

  /** A voter from its start to its stop. */
  private static final class Run {
    private final ObservedVoter voter;
    private final Probe probe;
    private final AtomicLong writes = new AtomicLong();
    private CompletableFuture<Void> stall = new CompletableFuture<>();
    private volatile boolean stopped;
    private volatile boolean resting;

    Run(ObservedVoter voter, Probe probe) {
      this.voter = voter;
      this.probe = probe;
    }

    void releaseDisk() {
      stall.complete(null);
      stall = new CompletableFuture<>();
    }
  }

  EpisodeVoters(Store store, int size, Trace trace) throws IOException {
    this.store = store;
    this.trace = trace;
    this.invariants = new Invariants(trace);
    this.counter = new Counter(trace);
    this.ids = List.of("a", "b", "c", "d", "e").subList(0, size);
    List<Integer> ports = FreePorts.inRows(size, 2);
    this.members =
        IntStream.range(0, size)
            .mapToObj(i -> ids.get(i) + "=127.0.0.1:" + ports.get(i))
            .collect(Collectors.joining(","));
  }

  /** Gives each voter its own {@link Disk}, which turns every crash into a power cut. */
  void mountDisks() throws IOException {
    for (String id : ids) {
      disks.put(id, new Disk(root.resolve(id)));
    }
  }

  List<String> ids() {
    return ids;
  }

  String latestLeader() {
    return invariants.latestLeader().orElseThrow();
  }

  /** The highest index that a voter has acknowledged since it was last emptied. Thread-safe. */
  long stored(String id) {
    return invariants.stored(id);
  }

  /** Does nothing if the voter is running. */
  void start(String id) {
    if (running.containsKey(id)) {
      return;
    }
    trace.add(id + " starts");
    invariants.started(id);
    links.plugIn(id);
    Probe probe = new Probe(id, invariants, links);
    ObservedVoter voter =
        await("the ports of " + id + " are free")
            .ignoreExceptionsMatching(
                e -> String.valueOf(e.getMessage()).contains(SystemMessages.addressInUse()))
            .until(() -> store.open(probe, members, directory(id)), Objects::nonNull);
    Run run = new Run(voter, probe);
    running.put(id, run);
    OwnThread.start(() -> keepWriting(id, run));
  }

  private void keepWriting(String id, Run run) {
    while (!run.stopped) {
      if (!run.resting && counter.raise(id, run.voter.backend())) {
        run.writes.incrementAndGet();
      }
      // At fixed intervals, the same client could lose every race.
      LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(2 * WRITE_EVERY.toNanos()));
    }
  }

  /** Shuts a voter down in the ordinary way, if it is running. */
  void stop(String id) {
    Run run = running.remove(id);
    if (run != null) {
      trace.add(id + " stops");
      run.stopped = true;
      run.releaseDisk();
      run.voter.backend().close();
      run.probe.end();
      await(id + " releases its directory").until(() -> isUnlocked(id));
    }
  }

  /* On a busy machine, a voter finishes closing in the background. */
  private boolean isUnlocked(String id) throws IOException {
    try (FileChannel lock =
        FileChannel.open(directory(id).resolve("lock"), StandardOpenOption.WRITE)) {
      return lock.tryLock() != null;
    } catch (OverlappingFileLockException _) {
      return false;
    }
  }

  /** Ends voters at the same moment, without a word to the others. */
  void crash(List<String> voters, long seed) throws IOException {
    trace.add((disks.isEmpty() ? "crash of " : "power cut of ") + voters);
    voters.forEach(links::unplug);
    List<Run> ended = runs(voters);
    ended.forEach(run -> run.probe.end());
    Map<Disk, byte[]> images = new HashMap<>();
    for (String id : voters) {
      Disk disk = disks.get(id);
      if (disk != null) {
        images.put(disk, disk.afterPowerCut(seed));
      }
    }
    voters.forEach(this::stop);
    for (Map.Entry<Disk, byte[]> image : images.entrySet()) {
      image.getKey().restore(image.getValue());
    }
    SplittableRandom random = new SplittableRandom(seed);
    for (Run run : ended) {
      if (random.nextBoolean()) {
        trace.add("the last write of " + run.probe.voter() + " is torn");
        run.voter.append(
            directory(run.probe.voter()).resolve("log"), new TornWrite(random.split()));
      }
    }
  }

  /** Stops a voter, and deletes its data if all others are admitted. Raft survives no more. */
  void empty(String id, boolean onlyLog) {
    noteAdmissions();
    stop(id);
    if (ids.stream().allMatch(other -> other.equals(id) || admitted.contains(other))) {
      trace.add(id + (onlyLog ? " loses its log" : " loses its directory"));
      LocalVoters.delete(onlyLog ? directory(id).resolve("log") : directory(id));
      admitted.remove(id);
      invariants.emptied(id);
    }
  }

  private void noteAdmissions() {
    running.forEach((id, run) -> {
      if (run.voter.isAdmitted()) {
        admitted.add(id);
      }
    });
  }

  void stallDisk(String id) {
    trace.add("the disk of " + id + " stalls");
    runs(List.of(id)).forEach(run -> run.voter.stallDisk(run.stall));
  }

  void breakConnections(String id) {
    trace.add("the connections of " + id + " break");
    runs(List.of(id)).forEach(run -> run.voter.breakConnections());
  }

  void setNetwork(String description, Links.Rule rule) {
    trace.add("network: " + description);
    links.follow(rule);
  }

  /** Repairs the network and the disks. */
  void heal() {
    setNetwork("healthy", Links.HEALTHY);
    running.values().forEach(Run::releaseDisk);
  }

  /** Lets the voters work until a condition holds or the time is over. */
  void runUntil(BooleanSupplier done, int millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (!done.getAsBoolean() && end - System.nanoTime() > 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
      trace.requireNoViolation();
    }
  }

  void runFor(int millis) {
    runUntil(() -> false, millis);
  }

  void runForWrites(int writes) {
    long goal = counter.value() + writes;
    runUntil(() -> counter.value() >= goal, 10_000);
  }

  /** Requires each of these voters to be admitted, and to acknowledge a write that begins later. */
  void requireService(List<String> voters) {
    Map<Run, Long> waiting = new HashMap<>();
    runs(voters).forEach(run -> waiting.put(run, run.writes.get() + 2));
    runUntil(
        () -> {
          waiting
              .entrySet()
              .removeIf(goal ->
                  goal.getKey().writes.get() >= goal.getValue()
                      && goal.getKey().voter.isAdmitted());
          // The others make way, because on a busy machine the slowest voter loses every race.
          runs(voters)
              .forEach(run -> run.resting = !waiting.isEmpty() && !waiting.containsKey(run));
          return waiting.isEmpty();
        },
        120_000);
    if (!waiting.isEmpty()) {
      List<String> failing =
          waiting.keySet().stream()
              .map(run -> run.probe.voter() + (run.voter.isAdmitted() ? "" : " (not admitted)"))
              .toList();
      trace.violated(failing + " do not serve: " + counter);
    }
    trace.requireNoViolation();
    noteAdmissions();
    trace.add(voters + " serve");
  }

  private List<Run> runs(List<String> voters) {
    return voters.stream().flatMap(id -> Stream.ofNullable(running.get(id))).toList();
  }

  private Path directory(String id) {
    return root.resolve(id).resolve("data");
  }

  @Override
  public void close() throws IOException {
    heal();
    ids.forEach(this::stop);
    links.close();
    for (Disk disk : disks.values()) {
      disk.unmount();
    }
    LocalVoters.delete(root);
  }
}

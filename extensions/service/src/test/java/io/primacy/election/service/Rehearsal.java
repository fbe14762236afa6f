package io.primacy.election.service;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.Timing;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.OwnThread;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;

/** Three components, their lifecycle, and all that is heard of them; the test is the election. */
final class Rehearsal implements AutoCloseable {

  static final Duration LONG = Duration.ofMinutes(2);
  static final Duration SHORT = Duration.ofMillis(200);

  interface Body {
    void run() throws Exception;
  }

  final List<String> log = new CopyOnWriteArrayList<>();
  final List<String> states = new CopyOnWriteArrayList<>();
  final List<String> halts = new CopyOnWriteArrayList<>();
  final List<Duration> timesLeftAtHalt = new CopyOnWriteArrayList<>();
  final CountDownLatch release = new CountDownLatch(1);
  final FakeComponent journal = new FakeComponent("journal", log);
  final FakeComponent listener = new FakeComponent("listener", log);
  final FakeComponent scheduler = new FakeComponent("scheduler", log);

  private final SimulatedStore store = SimulatedStore.in(VirtualTime.seeded(7));
  final Elections elections;
  private volatile LifecycleSettings settings = new LifecycleSettings(LONG, LONG, WhenStuck.REPORT);

  /* A drain limit for tests in real time. */
  Rehearsal() {
    this(SimulatedStore.LEASE, Duration.ofSeconds(3));
  }

  Rehearsal(Duration lease, Duration drainLimit) {
    elections = store.elections("n1", timing(lease, drainLimit));
  }

  private static Timing timing(Duration lease, Duration drainLimit) {
    Timing usual = Timing.ofLease(lease);
    return new Timing(
        usual.lease(),
        usual.renewEvery(),
        usual.callTimeout(),
        usual.clockDrift(),
        usual.margin(),
        usual.stagger(),
        drainLimit);
  }

  Rehearsal with(Duration startLimit, Duration stopLimit, WhenStuck whenStuck) {
    settings = new LifecycleSettings(startLimit, stopLimit, whenStuck);
    return this;
  }

  Lifecycle lifecycle(FakeComponent... components) {
    return heard(
        Lifecycle.of(elections, "ledger", List.of(components), () -> settings, this::halt));
  }

  Lifecycle lifecycle(ThreadFactory threads, FakeComponent... components) {
    return heard(
        new Lifecycle(elections, "ledger", runner(threads, components), InstantSource.system()));
  }

  ComponentRunner runner(ThreadFactory threads, FakeComponent... components) {
    return new ComponentRunner(
        List.of(components),
        () -> settings,
        elections.config().timing(),
        this::halt,
        new LogWriter(),
        threads);
  }

  void halt(String why, Duration timeLeft) {
    timesLeftAtHalt.add(timeLeft);
    halts.add(why);
  }

  Lifecycle heard(Lifecycle lifecycle) {
    lifecycle.onChange(this::note);
    return lifecycle;
  }

  String lastSaid() {
    return log.getLast();
  }

  String lastState() {
    return states.getLast();
  }

  private void note(String election, LifecycleState before, LifecycleState now) {
    OptionalLong token = now.token().isPresent() ? now.token() : before.token();
    states.add(before.phase() + " " + now.phase() + " " + token.orElse(0) + " " + now.detail());
  }

  static CompletableFuture<Void> inBackground(Body body) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            body.run();
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        },
        OwnThread::start);
  }

  /** Makes a node a candidate, as {@link ElectionService#start} does. */
  static void campaign(Elections elections, Lifecycle lifecycle) {
    elections.election("ledger").observe(lifecycle);
    elections.election("ledger").campaign(Candidacy.plain(), lifecycle);
  }

  @Override
  public void close() {
    release.countDown();
    elections.closeAsync();
    store.close();
  }
}

package io.primacy.lab.manual;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.tck.sim.SimulatedStore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/** The application around an example. Public, because examples have their own class loader. */
public abstract class ExampleNode {

  protected SimulatedStore store;
  protected Elections elections;
  protected DataSource database;

  final AtomicInteger completed = new AtomicInteger();
  final AtomicBoolean failsNext = new AtomicBoolean();

  private final RuntimeException injected = new IllegalStateException("injected failure");
  private volatile Throwable unexpected;
  private Thread main;

  /** The application's main method, which may block until it is interrupted. */
  protected abstract void run() throws Exception;

  protected String election() {
    return "ledger";
  }

  protected void giveWay() {
    var unused = elections.election(election()).eligible(false);
  }

  protected void standBy() {
    elections.election(election()).eligible(true).toCompletableFuture().join();
  }

  /** Stands for whatever only the leader may do. */
  protected final void work() {
    if (failsNext.getAndSet(false)) {
      throw injected;
    }
    completed.incrementAndGet();
  }

  final void start(String name, SimulatedStore shared, DataSource source) {
    store = shared;
    database = source;
    ElectionsConfig config =
        ElectionsConfig.builder()
            .node(name)
            .provider(store)
            .set("primacy.election.timing.lease", "1m")
            // Work that does not stop by itself must fail the test.
            .set("primacy.election.timing.drain-limit", "10m")
            .build();
    elections = Elections.open(config, store.machine(name));
    main = new Thread(this::runAndRecord, name);
    main.setDaemon(true);
    main.start();
  }

  private void runAndRecord() {
    try {
      run();
    } catch (Exception | AssertionError e) {
      if (!injected.equals(e)) {
        unexpected = e;
      }
    }
  }

  final void requireNoOtherFailure() {
    if (unexpected != null) {
      throw new AssertionError("The example failed", unexpected);
    }
  }

  final void stop() {
    if (main != null) {
      main.interrupt();
      // No exception here, because it would hide why a test has failed.
      elections.closeAsync().toCompletableFuture().completeOnTimeout(null, 30, SECONDS).join();
    }
  }
}

package io.primacy.lab.manual;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.service.ServiceConfig;
import io.primacy.election.tck.sim.SimulatedStore;
import java.io.IOException;
import java.io.StringReader;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/** The application around an example. Public, because examples have their own class loader. */
public abstract class ExampleNode {

  protected String name;
  protected SimulatedStore store;
  protected DataSource database;
  protected String zookeeper;
  protected volatile Elections elections;

  final AtomicInteger completed = new AtomicInteger();
  final AtomicBoolean failsNext = new AtomicBoolean();
  final RuntimeException injected = new IllegalStateException("injected failure");
  volatile boolean isWorking;

  private ExampleNode other;
  private volatile Candidacy configured;
  private volatile Throwable unexpected;
  private Thread main;

  /** The application's main method, which may block until it is interrupted. */
  protected abstract void run() throws Exception;

  /** Sets {@link #elections}, unless {@link #run} does. */
  protected void open() {
    ElectionsConfig.Builder config = ElectionsConfig.builder().provider(store);
    settings().forEach(config::set);
    elections = Elections.open(config.build(), store.machine(name));
  }

  protected void close() {}

  protected String election() {
    return "ledger";
  }

  protected boolean hasJoined() throws Exception {
    return elections.election(election()).view().flatMap(view -> view.candidate(name)).isPresent();
  }

  protected boolean leads() {
    return elections.election(election()).leadership().isPresent();
  }

  protected void giveWay() {
    var _ = elections.election(election()).eligible(false);
  }

  protected void standBy() {
    elections.election(election()).eligible(true).toCompletableFuture().join();
  }

  protected final Map<String, String> settings() {
    return Map.of(
        "primacy.election.node", name,
        "primacy.election.timing.lease", "1m",
        // Also the first back-off after a failure.
        "primacy.election.timing.renew-every", "500ms",
        // Work that does not stop by itself must outlast the test's patience.
        "primacy.election.timing.drain-limit", "3m");
  }

  /** The first code block on a page that is in the given language. */
  protected final String blockOf(String page, String language) {
    String rest = Snippet.read(Snippet.ROOT.resolve(page)).split("```" + language + "\n", -1)[1];
    return rest.substring(0, rest.indexOf("```"));
  }

  /** The first properties on a page, for this node. */
  protected final Properties readProperties(String page) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(blockOf(page, "properties")));
    properties.putAll(settings());
    return properties;
  }

  /** As {@link #readProperties}, and the node must then campaign as they say. */
  protected final Properties propertiesOf(String page) throws IOException {
    Properties properties = readProperties(page);
    configured = ServiceConfig.parse(properties, store).candidacy(election());
    return properties;
  }

  /** An example that reads a file must also campaign as the file says. */
  final void requireConfiguredCandidacy() {
    if (configured != null) {
      var candidate = elections.election(election()).view().flatMap(view -> view.candidate(name));
      require(
          candidate.orElseThrow().priority() == configured.priority(),
          "The file's priority was ignored");
    }
  }

  /** Stands for one action that only the leader may take. */
  public final void work() {
    if (failsNext.getAndSet(false)) {
      throw injected;
    }
    completed.incrementAndGet();
  }

  /** Stands for work that lasts until {@link #stopWork}. */
  public final void startWork() {
    require(!isWorking && !other.isWorking, "The earlier work has not stopped");
    work();
    isWorking = true;
  }

  public final void stopWork() {
    isWorking = false;
  }

  /** Fails the test from any thread, whatever the example catches. */
  public final void require(boolean condition, String problem) {
    if (!condition) {
      unexpected = new AssertionError(problem);
    }
  }

  final void start(String node, SimulatedStore shared, ExampleNode peer) {
    name = node;
    store = shared;
    other = peer;
    main = new Thread(this::runAndRecord, getClass().getSimpleName() + "-" + name);
    main.setContextClassLoader(getClass().getClassLoader());
    main.setDaemon(true);
    main.start();
  }

  private void runAndRecord() {
    try {
      open();
      run();
    } catch (Throwable e) {
      unexpected = e;
    }
  }

  final void requireNoOtherFailure() {
    if (unexpected != null) {
      throw new AssertionError("The example failed: " + unexpected, unexpected);
    }
  }

  final void stop() {
    if (main != null) {
      main.interrupt();
    }
    if (elections == null) {
      return;
    }
    // A broken example can hang here. An exception or a long wait would hide why it has failed.
    var closed = elections.closeAsync().toCompletableFuture().handle((done, error) -> true);
    if (closed.completeOnTimeout(false, 30, SECONDS).join()) {
      close();
    }
  }
}

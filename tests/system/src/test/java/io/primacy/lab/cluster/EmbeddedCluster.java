package io.primacy.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Timing;
import io.primacy.election.node.console.Json;
import io.primacy.election.tck.internal.wire.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** Two nodes and a witness with an embedded store, and the leaderships that the nodes report. */
public final class EmbeddedCluster implements AutoCloseable {

  /** The default timing. No test waits for this lease to expire; see {@link #shortenLease}. */
  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(10));

  /** The default for that lease. The voters must agree on it, even if their leases differ. */
  private static final Map<String, String> VOTERS = Map.of("failure-timeout", "2500ms");

  public static final String WITNESS = "w";
  public static final List<String> NODES = List.of("n1", "n2");
  public static final List<String> ALL = List.of("n1", "n2", WITNESS);

  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final Cluster cluster;
  private final List<String> options;
  private final Map<String, Integer> ports = new LinkedHashMap<>();
  private final Map<String, Integer> httpPorts = new LinkedHashMap<>();
  // All guarded by this.
  private final Map<String, LaunchedProcess> running = new HashMap<>();
  private final Map<String, Integer> runs = new HashMap<>();
  private final Set<String> ready = new HashSet<>();
  private final Map<String, Long> leading = new HashMap<>();
  private final List<Long> tokens = new ArrayList<>();
  private final List<String> overlaps = new ArrayList<>();

  public EmbeddedCluster(Path directory, EmbeddedStore.Provider provider) throws IOException {
    this(directory, provider, TIMING, VOTERS, List.of());
    for (String name : NODES) {
      Files.writeString(
          config(name), "primacy.election.timing.renew-every = 250ms\n", StandardOpenOption.APPEND);
    }
  }

  /**
   * Writes the configuration files.
   *
   * @param settings more settings of the provider for all voters
   * @param options JVM options of each process
   */
  public EmbeddedCluster(
      Path directory,
      EmbeddedStore.Provider provider,
      Timing timing,
      Map<String, String> settings,
      List<String> options)
      throws IOException {
    this.cluster = Cluster.in(directory);
    this.options = options;
    List<Integer> free = FreePorts.inRows(2 * ALL.size(), provider.portsPerVoter);
    Map<String, String> addresses = new LinkedHashMap<>();
    for (String name : ALL) {
      ports.put(name, free.get(ports.size()));
      httpPorts.put(name, free.get(ALL.size() + httpPorts.size()));
      addresses.put(name, "127.0.0.1:" + port(name));
    }
    for (String name : ALL) {
      Map<String, String> all = new HashMap<>(settings);
      all.putAll(provider.settings(addresses, directory.resolve("log-" + name)));
      String election =
          """
          primacy.elections = [ { name = ledger } ]
          primacy.health.checks.data { type = disk, free = 1KiB, directory = "%s" }
          """
              .formatted(directory);
      Files.writeString(
          config(name),
          ClusterStore.config(name, provider.id, all, timing)
              + (name.equals(WITNESS) ? "" : election)
              + "primacy.http.port = "
              + httpPorts.get(name)
              + "\n");
    }
  }

  /** From its next start on, gives a node a lease whose end a test can wait for. */
  public void shortenLease(String node) throws IOException {
    Path file = config(node);
    Files.writeString(
        file, Files.readString(file).replaceFirst("timing.lease = .*", "timing.lease = 2s"));
  }

  /** The configuration file of a process. */
  public Path config(String name) {
    return cluster.configFile(name);
  }

  /** The port of a voter for the other voters. */
  public int port(String name) {
    return ports.get(name);
  }

  /** A path on the HTTP port of a process. */
  public URI uri(String name, String path) {
    return URI.create("http://127.0.0.1:" + httpPorts.get(name) + path);
  }

  public synchronized void start(String name) {
    int run = runs.merge(name, 1, Integer::sum);
    String command = name.equals(WITNESS) ? "witness" : "run";
    List<String> arguments = new ArrayList<>(options);
    arguments.addAll(
        EmbeddedStore.nodeCommand(command, "--json", "--config", config(name).toString()));
    running.put(
        name,
        cluster.start(
            name,
            arguments,
            line -> Json.parse(line).ifPresent(event -> handle(name, run, event))));
  }

  /** Starts all processes and waits until a node leads. */
  public String startAll() throws InterruptedException {
    ALL.forEach(this::start);
    for (String name : ALL) {
      awaitReady(name);
    }
    return awaitLeader();
  }

  /** Sends SIGKILL and waits for the end of the process. */
  public void kill(String name) throws InterruptedException {
    end(name, LaunchedProcess::kill);
  }

  /** The same with SIGTERM, so that a node closes its session. */
  public void stop(String name) throws InterruptedException {
    end(name, LaunchedProcess::terminate);
  }

  private void end(String name, Consumer<LaunchedProcess> signal) throws InterruptedException {
    LaunchedProcess process;
    synchronized (this) {
      process = running.remove(name);
      runs.merge(name, 1, Integer::sum);
      leading.remove(name);
      ready.remove(name);
    }
    signal.accept(process);
    assertTrue(process.awaitEnd(LIMIT), () -> name + " has not ended");
  }

  public void awaitReady(String name) throws InterruptedException {
    await(name + " is ready", () -> ready.contains(name));
  }

  public String awaitLeader() throws InterruptedException {
    await("one node leads", () -> leading.size() == 1);
    return leader();
  }

  public void awaitNoLeader() throws InterruptedException {
    await("no node leads", leading::isEmpty);
  }

  public synchronized String leader() {
    return String.join(" and ", leading.keySet());
  }

  /** The tokens of all leaderships in their order. */
  public synchronized List<Long> tokens() {
    return List.copyOf(tokens);
  }

  /** The leaderships that were reported before the end of the previous one was reported. */
  public synchronized List<String> overlaps() {
    return List.copyOf(overlaps);
  }

  @Override
  public void close() {
    cluster.close();
  }

  public static String other(String node) {
    return node.equals("n1") ? "n2" : "n1";
  }

  private synchronized void await(String condition, BooleanSupplier holds)
      throws InterruptedException {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!holds.getAsBoolean()) {
      long left = end - System.nanoTime();
      assertThat(left)
          .as(() -> "Expected: " + condition + "; ready " + ready + ", leading " + leading + tokens)
          .isGreaterThan(0);
      wait(left / 1_000_000 + 1);
    }
  }

  private synchronized void handle(String name, int run, JsonNode event) {
    if (runs.get(name) != run) {
      return; // The process was killed in the meantime.
    }
    switch (event.path("event").asString()) {
      case "candidate", "votes" -> ready.add(name);
      case "waiting" -> ready.remove(name);
      case "ended" -> leading.remove(name);
      case "leads" -> {
        if (!leading.isEmpty()) {
          overlaps.add(name + " besides " + leading);
        }
        leading.put(name, event.path("token").asLong());
        tokens.add(event.path("token").asLong());
      }
      default -> {}
    }
    notifyAll();
  }
}

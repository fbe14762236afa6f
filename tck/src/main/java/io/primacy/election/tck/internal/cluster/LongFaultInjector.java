package io.primacy.election.tck.internal.cluster;

import static java.util.Objects.requireNonNull;

import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.timing.Leniency;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Injects the {@link LongFaults} before the first rule, and ends them after the last one. */
public final class LongFaultInjector implements LongFaults {

  private static final String CUT_OFF_NODE = "d";
  private static final RecordKey KEY = new RecordKey("tck", "long-outage");

  private final TckCluster cluster;
  private final EventLoop loop;
  private long injectedNanos; // When the last fault was injected.
  private Leniency leniency = Leniency.NONE;
  private final Map<Exit, Map<RecordKey, Long>> versions = new EnumMap<>(Exit.class);
  private @Nullable Client cutOffClient;
  private Client.@Nullable Watch watch;
  private @Nullable Outage outage;
  private @Nullable Throwable failure;
  private volatile Pauses pauses = Pauses.NONE; // Written by the loop.
  private Duration longestPause = Duration.ZERO;

  public LongFaultInjector(TckCluster cluster) {
    this.cluster = cluster;
    this.loop = cluster.harness().environment().newLoop("long-faults");
  }

  /**
   * Injects the faults that the harness supports. A failure is saved, and later fails the rules
   * that check these faults.
   */
  public void begin() {
    BackendHarness harness = cluster.harness();
    try {
      if (harness.provider().capabilities().contains(Capability.SURVIVES_FULL_RESTART)) {
        versions.put(Exit.CLOSED, cluster.leaveRecords(Exit.CLOSED));
        if (cluster.offers(Fault.CUT_OFF_CLIENT)) {
          versions.put(Exit.CRASHED, cluster.leaveRecords(Exit.CRASHED));
        }
      }
      if (harness.faults().contains(Fault.CUT_OFF_FOR_LONG)) {
        // The timeout is not extended on a busy machine, which would shift the client's backoff
        // schedule.
        Duration callTimeout = harness.lease().dividedBy(4);
        cutOffClient = cluster.client(CUT_OFF_NODE, cluster.namespace(), callTimeout);
        watch = cutOffClient.watch(KEY);
        outage = cluster.refuseConnections(CUT_OFF_NODE);
        pauses = Pauses.startingAt(connectionAttempts());
        keepReading(cutOffClient);
      }
    } catch (Exception | AssertionError e) {
      failure = e;
    }
    injectedNanos = cluster.nanoTime();
    leniency = cluster.leniency();
  }

  /*
   * Keeps reading, as a node would, because some libraries connect only when there is a call.
   */
  private void keepReading(Client client) {
    loop.schedule(
        client.callTimeout(),
        () -> {
          pauses = pauses.next(client.callTimeout(), connectionAttempts());
          client.backend().read(KEY);
          keepReading(client);
        });
  }

  /*
   * Counts attempts only if connections are reset. Otherwise a client has no reason to reconnect,
   * and the pauses between its attempts would mean nothing.
   */
  private long connectionAttempts() {
    BackendHarness harness = cluster.harness();
    return harness.faults().contains(Fault.RESET_CONNECTIONS)
        ? cluster.servers().perServerFaults().stream()
            .mapToLong(server -> server.connectionAttempts(CUT_OFF_NODE))
            .sum()
        : 0;
  }

  @Override
  public Duration longestPause() {
    return longestPause;
  }

  @Override
  public Leniency leniency() {
    return leniency;
  }

  @Override
  public String namespace() {
    return cluster.namespace();
  }

  /** Waits until the faults have lasted for {@link #DURATION}. */
  public void await() {
    Duration remaining = DURATION.minusNanos(cluster.nanoTime() - injectedNanos);
    if (!remaining.isNegative()) {
      cluster.sleep(remaining);
    }
  }

  @Override
  public void requireUnchanged(Exit exit, Client reader) {
    requireInjected();
    reader.requireUnchanged(
        requireNonNull(versions.get(exit)),
        DURATION.toSeconds() + " s after its writer was closed");
  }

  @Override
  public Client endOutage() throws Exception {
    requireInjected();
    if (outage == null || cutOffClient == null) {
      throw new AssertionError("No client was cut off at the start of the run");
    }
    outage.end();
    longestPause = pauses.longest();
    return cutOffClient;
  }

  @Override
  public void requireHint(RuleContext rule, Client writer) {
    rule.settle(); // Lets the hints of the reconnection arrive.
    int hintsBefore = requireNonNull(watch).count();
    long version = writer.commitWhenPossible(KEY, 0, "after the outage");
    watch.await(rule, hintsBefore, version, "a change after the long outage");
  }

  /** Ends all faults and closes the clients. */
  public void end() {
    loop.close();
    var problems = cluster.finish(null).problems();
    if (!problems.isEmpty()) {
      throw new AssertionError(
          "Cannot end the long-running faults: " + String.join("\n", problems));
    }
  }

  private void requireInjected() {
    if (failure != null) {
      throw new AssertionError(
          "Cannot inject the long-running faults at the start of the run: " + failure, failure);
    }
  }
}

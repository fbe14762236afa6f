package io.primacy.election.tck.internal.cluster;

import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.Fault;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.timing.Leniency;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Injects the {@link LongFaults} before the first rule, and ends them after the last one. */
public final class LongFaultInjector implements LongFaults {

  private static final String CUT_OFF_NODE = "d";

  private final TckCluster cluster;
  private final EventLoop loop;
  private long injectedNanos; // When the last fault was injected.
  private Leniency leniency = Leniency.NONE;
  private final Map<RecordKey, Long> versions = new HashMap<>();
  private @Nullable Client cutOffClient;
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
    boolean canCutOff = harness.faults().contains(Fault.CUT_OFF_CLIENT);
    try {
      if (harness.provider().capabilities().contains(Capability.SURVIVES_FULL_RESTART)) {
        Client closing = cluster.client("a");
        write(closing, CLOSED_WRITER_KEY);
        closing.close();
        if (canCutOff) {
          // To the store, a client that closes while it is cut off looks as if it had crashed.
          Client crashing = cluster.client("a");
          write(crashing, CRASHED_WRITER_KEY);
          Outage crash = cluster.cutOff("a");
          crashing.close();
          crash.end();
        }
      }
      if (harness.faults().contains(Fault.CUT_OFF_FOR_LONG)) {
        // The timeout is not extended on a busy machine, which would shift the client's backoff
        // schedule.
        Duration callTimeout = harness.lease().dividedBy(4);
        cutOffClient = cluster.client(CUT_OFF_NODE, cluster.namespace(), callTimeout);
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
          client.backend().read(CLOSED_WRITER_KEY);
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
  public void requireUnchanged(RecordKey key, Client reader) {
    requireInjected();

    Optional<StoredRecord> found = reader.currentIfPresent(key);
    if (!found.map(StoredRecord::version).equals(Optional.ofNullable(versions.get(key)))) {
      throw new AssertionError(
          "%d s after the writer of %s was closed, expected the record with version %s, but found %s"
              .formatted(DURATION.toSeconds(), key, versions.get(key), CallLog.describe(found)));
    }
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

  /** Ends all faults and closes the clients. */
  public void end() {
    loop.close();
    var problems = cluster.finish(null).problems();
    if (!problems.isEmpty()) {
      throw new AssertionError(
          "Cannot end the long-running faults: " + String.join("\n", problems));
    }
  }

  /* Retries, because the store may have only just started and may still be slow. */
  private void write(Client client, RecordKey key) {
    versions.put(key, client.commitWhenPossible(key, 0, "written before the fault"));
  }

  private void requireInjected() {
    if (failure != null) {
      throw new AssertionError(
          "Cannot inject the long-running faults at the start of the run: " + failure, failure);
    }
  }
}

package io.primacy.election.tck.internal.cluster;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.ServerFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Provides the steps with which a rule provokes stale reads or lost writes. Makes one server miss
 * changes, and then makes it the only server that some nodes can reach. The other servers are
 * suspended by then, so the lagging server cannot catch up however fast or slow the machine is. In
 * the opposite order, the same steps make the others miss this server's changes.
 */
public final class LaggingServer {

  /*
   * How long a write may take to count as unaffected. This is less than a store needs to detect a
   * failed server.
   */
  private static final Duration PROMPT_WRITE_TIMEOUT = Duration.ofMillis(250);

  /*
   * The number of maximum-size writes that overflow a connection's buffers. The operating system
   * keeps what is sent to a suspended process, and delivers it even if the sender is suspended by
   * then. Linux buffers up to 10 MiB for a connection; this is 12 MiB.
   */
  private static final int FILLER_WRITES = 192;

  private final TckCluster cluster;
  private final List<String> nodeLetters;
  private final ServerFaults lagging;
  private final List<ServerFaults> others;
  private final List<Outage> laggingServerOutages = new ArrayList<>();
  private final List<Outage> otherServerOutages = new ArrayList<>();
  private final Map<String, Long> earlierAttempts = new HashMap<>(); // By node letter.
  // Filler values are random, so that the store cannot compress them.
  private final Random random = new Random(1);
  private final String name;
  private final int turn;
  private Outage suspension = () -> {};

  /**
   * Chooses a server, without disturbing it yet.
   *
   * @param nodeLetters the nodes whose connections this object controls
   * @param index the index of the server that is to lag
   * @param turn a number that is unique within the rule, and keeps this object's records separate
   */
  public LaggingServer(TckCluster cluster, List<String> nodeLetters, int index, int turn) {
    this.cluster = cluster;
    this.nodeLetters = nodeLetters;
    this.others = new ArrayList<>(cluster.servers().perServerFaults());
    this.lagging = others.remove(index);
    this.name = "server " + (index + 1);
    this.turn = turn;
  }

  /** Returns a key that no other {@code LaggingServer} of the rule uses. */
  public RecordKey key(String purpose) {
    return new RecordKey("tck", "lag-" + purpose + "-" + turn);
  }

  public void suspend() throws Exception {
    suspension = cluster.registerOutage("freeze " + name, lagging.freeze());
  }

  public void refuseNodes() throws Exception {
    for (String letter : nodeLetters) {
      laggingServerOutages.add(refuse(lagging, letter, name));
    }
  }

  /**
   * Makes the server refuse the nodes, and suspends it. Returns whether that holds up writes, as
   * the loss of a leader does. The writer reconnects first, so that its own delay does not count.
   */
  public boolean suspendAndCheckIfWritesStall(Client writer) throws Exception {
    refuseNodes();
    if (!commitsWithin(cluster.lease(), writer)) {
      suspend();
      return true;
    }
    long start = cluster.nanoTime();
    // This write measures the normal latency, of which the timeout allows twice as much on top.
    writer.write(key("usual"), 0, "shows how slow the store and the machine are");
    Duration timeout = PROMPT_WRITE_TIMEOUT.plusNanos(2 * (cluster.nanoTime() - start));
    suspend();
    CompletableFuture<WriteOutcome> write =
        writer.sendWrite(key("prompt"), 0, "without " + name).toCompletableFuture();
    cluster.pollUntil(timeout, write::isDone);
    return !(write.getNow(null) instanceof WriteOutcome.Committed);
  }

  /**
   * Returns whether the store commits a write in time. The store may legitimately be unavailable,
   * so a timeout does not affect the verdict.
   */
  public boolean commitsWithin(Duration timeout, Client writer) {
    return writer.tryToCommit(timeout, key("probe"), 0, "available").isPresent();
  }

  private Outage refuse(ServerFaults server, String letter, String serverName) throws Exception {
    return cluster.registerOutage(
        serverName + " refuses " + letter, server.refuse(cluster.nameOf(letter)));
  }

  /**
   * Writes enough to fill the socket buffers to the suspended server, so that no later write fits.
   */
  public void fillBuffers(Client writer) {
    long version = 0;
    for (int write = 0; write < FILLER_WRITES; write++) {
      version = writer.commitWhenPossible(key("filler"), version, randomValue());
    }
  }

  /**
   * Like {@link #fillBuffers}, but for a store that may stop confirming writes. Returns the last
   * confirmed version.
   */
  public long fillBuffersWhilePossible(Client writer, RecordKey key, long currentVersion) {
    long version = currentVersion;
    for (int write = 0; write < FILLER_WRITES; write++) {
      OptionalLong next = writer.tryToCommit(cluster.lease(), key, version, randomValue());
      if (next.isEmpty()) {
        break;
      }
      version = next.getAsLong();
    }
    return version;
  }

  private String randomValue() {
    byte[] noise = new byte[StoredRecord.MAX_BYTES / 4 * 3]; // The largest value, in Base64.
    random.nextBytes(noise);
    return Base64.getEncoder().encodeToString(noise);
  }

  public void suspendOthers() throws Exception {
    for (ServerFaults other : others) {
      otherServerOutages.add(cluster.registerOutage("freeze another server", other.freeze()));
    }
  }

  /** Resumes the other servers, and lets the nodes connect to them. */
  public void resumeOthers() throws Exception {
    endAll(otherServerOutages);
  }

  /** Lets the nodes connect only to the server that lags. */
  public void routeNodesToThisServer() throws Exception {
    for (ServerFaults other : others) {
      for (String letter : nodeLetters) {
        otherServerOutages.add(refuse(other, letter, "another server"));
      }
    }
    nodeLetters.forEach(letter -> earlierAttempts.put(letter, attempts(letter)));
    endAll(laggingServerOutages);
  }

  /** Resumes the lagging server. */
  public void resume() throws Exception {
    suspension.end();
  }

  /** Returns whether every node has connected to the server that lags since it was redirected. */
  public boolean isReachedByAll() {
    return nodeLetters.stream()
        .allMatch(letter -> attempts(letter) > earlierAttempts.getOrDefault(letter, 0L));
  }

  private long attempts(String letter) {
    return lagging.connectionAttempts(cluster.nameOf(letter));
  }

  /** Ends all faults, so that the lagging server can catch up. */
  public void endFaults() throws Exception {
    resume();
    endAll(laggingServerOutages);
    resumeOthers();
  }

  private static void endAll(List<Outage> outages) throws Exception {
    for (Outage outage : outages) {
      outage.end();
    }
  }
}

package io.primacy.election.tck.internal.cluster;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.ServerFaults;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Makes one server miss changes, and then makes it the only server that some nodes can reach. The
 * others are suspended by then, so it cannot catch up however fast or slow the machine is.
 */
public final class LaggingServer {

  private static final RecordKey FILLER = new RecordKey("tck", "filler");

  /*
   * The operating system keeps what is sent to a suspended process, and delivers it even if the
   * sender is suspended by then. Linux buffers up to 10 MiB for a connection; this is 12 MiB.
   */
  private static final int FILLER_WRITES = 192;

  private final TckCluster cluster;
  private final List<String> letters;
  private final ServerFaults lagging;
  private final List<ServerFaults> others;
  private final List<Outage> whileItMissesChanges = new ArrayList<>();
  private final List<Outage> whileItIsAlone = new ArrayList<>();
  private final Map<String, Long> earlierAttempts = new HashMap<>(); // By node letter.
  private final Outage suspension;

  /**
   * Suspends a server, and keeps some nodes away from it. It picks the leader if possible, because
   * a former leader is the server most likely to believe that it is up to date.
   */
  public LaggingServer(TckCluster cluster, List<String> letters) throws Exception {
    this.cluster = cluster;
    this.letters = letters;
    this.others = new ArrayList<>(cluster.harness().faultsOfEachServer());
    this.lagging = others.remove(indexOfLeader(others));
    this.suspension = cluster.begin("freeze one server", lagging.freeze());
    for (String letter : letters) {
      whileItMissesChanges.add(refuse(lagging, letter, "the frozen server"));
    }
  }

  private static int indexOfLeader(List<ServerFaults> servers) throws Exception {
    for (int i = 0; i < servers.size(); i++) {
      if (servers.get(i).isLeader()) {
        return i;
      }
    }
    return 0;
  }

  private Outage refuse(ServerFaults server, String letter, String which) throws Exception {
    return cluster.begin(which + " refuses " + letter, server.refuse(cluster.nameOf(letter)));
  }

  /**
   * Writes enough to fill the socket buffers to the suspended server, so that no later write fits.
   */
  public void fillBuffers(Client writer) {
    Random random = new Random(1); // So that the store cannot compress the values.
    byte[] noise = new byte[StoredRecord.MAX_BYTES / 4 * 3]; // The largest value, in Base64.
    long version = 0;
    for (int write = 0; write < FILLER_WRITES; write++) {
      random.nextBytes(noise);
      version =
          writer.commitWhenPossible(FILLER, version, Base64.getEncoder().encodeToString(noise));
    }
  }

  /** Suspends the other servers, and lets the nodes connect only to the one that lags. */
  public void redirectNodes() throws Exception {
    for (ServerFaults other : others) {
      whileItIsAlone.add(cluster.begin("freeze another server", other.freeze()));
      for (String letter : letters) {
        whileItIsAlone.add(refuse(other, letter, "another server"));
      }
    }
    letters.forEach(letter -> earlierAttempts.put(letter, attempts(letter)));
    endAll(whileItMissesChanges);
  }

  /** Resumes the lagging server. */
  public void resume() throws Exception {
    suspension.end();
  }

  /** Whether every node has connected to the server that lags since it was redirected. */
  public boolean isReachedByAll() {
    return letters.stream()
        .allMatch(letter -> attempts(letter) > earlierAttempts.getOrDefault(letter, 0L));
  }

  private long attempts(String letter) {
    return lagging.connectionAttempts(cluster.nameOf(letter));
  }

  /** Resumes the other servers, so that the lagging one can catch up. */
  public void end() throws Exception {
    endAll(whileItIsAlone);
  }

  private static void endAll(List<Outage> outages) throws Exception {
    for (Outage outage : outages) {
      outage.end();
    }
  }
}

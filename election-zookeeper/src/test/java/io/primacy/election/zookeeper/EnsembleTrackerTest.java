package io.primacy.election.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.tck.internal.wire.FreePorts;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Properties;
import org.apache.curator.framework.imps.EnsembleTracker;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.quorum.flexible.QuorumMaj;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Which configuration of the servers {@code ensemble-tracker} needs, as docs/reference/settings.md
 * says.
 */
@Tag("service")
final class EnsembleTrackerTest {

  @Test
  void onlyServersThatAreListedWithTheirClientPortAreFound() throws Exception {
    assertEquals("", serversFound(""));
    assertEquals("127.0.0.1", serversFound(";127.0.0.1:" + TestEnsemble.CLIENT_PORT));
  }

  /** The hosts that a client reads from the server, whose line has this end. */
  private static String serversFound(String end) throws Exception {
    List<Integer> ports = FreePorts.inRows(2, 1);
    String peer = TestEnsemble.peer(1, ports.get(0), ports.get(1));
    try (var ensemble = TestEnsemble.of(1, "standaloneEnabled=false", peer + end);
        var backend = Nodes.open(ensemble.connect())) {
      Nodes.committed(Nodes.write(backend, "ledger", 0, "one"));
      byte[] config =
          backend.connection().session().orElseThrow().zooKeeper().getConfig(false, new Stat());
      Properties servers = new Properties();
      servers.load(new ByteArrayInputStream(config));
      String found = EnsembleTracker.configToConnectionString(new QuorumMaj(servers));
      return found.replace(":" + ensemble.clientPorts().get(0), "");
    }
  }
}

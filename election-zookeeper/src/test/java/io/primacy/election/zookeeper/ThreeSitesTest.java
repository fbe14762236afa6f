package io.primacy.election.zookeeper;

import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.OwnThread;
import io.primacy.testing.ZooKeeperSetup;
import io.primacy.voters.sites.SiteStore;
import io.primacy.voters.sites.ThreeSites;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.junit.jupiter.api.Tag;

/**
 * An ensemble with the stock timing. Each client picks its servers at random, so there are many.
 */
@Tag("soak")
@NeedsLinux(value = "network namespaces", root = true)
final class ThreeSitesTest extends ThreeSites {

  private static final String TIMEOUT = "sites.sessionTimeout";
  private static final int PORT = 2181;

  ThreeSitesTest() {
    super(
        Store.class,
        30,
        List.of(
            "-D" + TIMEOUT + "=" + System.getProperty(TIMEOUT, ""),
            "-Djava.util.logging.config.file=src/test/logging.properties"));
  }

  public static final class Store implements SiteStore {

    @Override
    public ElectionProvider provider() {
      return new ZookeeperProvider();
    }

    @Override
    public Map<String, String> start(String site, Map<String, String> addresses, Path directory)
        throws IOException {
      List<String> hosts = List.copyOf(addresses.values());
      List<String> lines =
          new ArrayList<>(
              List.of("tickTime=2000", "initLimit=10", "syncLimit=5", "clientPortAddress=0.0.0.0"));
      for (int i = 0; i < hosts.size(); i++) {
        lines.add("server." + (i + 1) + "=" + hosts.get(i) + ":2888:3888");
      }
      int number = hosts.indexOf(addresses.get(site)) + 1;
      Path config =
          ZooKeeperSetup.configure(
              directory.resolveSibling("zoo.cfg"), directory, number, PORT, lines);
      OwnThread.start(() -> QuorumPeerMain.main(new String[] {config.toString()}));
      String connect =
          hosts.stream().map(host -> host + ":" + PORT).collect(Collectors.joining(","));
      String timeout = System.getProperty(TIMEOUT);
      return timeout.isEmpty()
          ? Map.of("connect", connect)
          : Map.of("connect", connect, "session-timeout", timeout);
    }

    @Override
    public boolean leads(ElectionBackend backend) {
      return ZooKeeperSetup.ask(PORT, "srvr").contains("Mode: leader");
    }
  }
}

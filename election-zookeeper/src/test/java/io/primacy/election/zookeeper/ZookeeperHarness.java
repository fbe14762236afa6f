package io.primacy.election.zookeeper;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.ServersHarness;
import io.primacy.testing.ZooKeeperSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;

/** Runs the TCK on three servers. */
final class ZookeeperHarness extends ServersHarness {

  private static final String ROOT = "/tck";
  private static final Pattern SERVER_VERSION = Pattern.compile("Zookeeper version: ([\\d.]+)");
  private static final String CLIENT = "ZooKeeper " + Version.getVersion().split("-", 2)[0];

  ZookeeperHarness() {
    super(new ZookeeperProvider(), 3);
  }

  @Override
  protected void prepare(Server server) throws IOException {
    List<String> peers =
        servers().stream()
            .map(s -> TestEnsemble.peer(s.number(), s.port("peers"), s.port("elections")))
            .toList();
    ZooKeeperSetup.configure(
        config(server), server.directory(), server.number(), server.port(), peers);
  }

  private static Path config(Server server) {
    return server.directory().resolve("zoo.cfg");
  }

  @Override
  protected List<String> command(Server server) {
    return TestEnsemble.command(config(server));
  }

  /* Asks all servers, because a resumed leader claims its old role until it notices the new one. */
  @Override
  protected boolean isReady(Server server) {
    List<String> all = servers().stream().map(s -> ZooKeeperSetup.ask(s.port(), "srvr")).toList();
    return all.stream().allMatch(status -> status.contains("Mode: "))
        && all.stream().filter(status -> status.contains("Mode: leader")).count() == 1;
  }

  @Override
  protected Server leader() {
    return servers().stream()
        .filter(s -> ZooKeeperSetup.ask(s.port(), "srvr").contains("Mode: leader"))
        .findFirst()
        .orElseThrow();
  }

  @Override
  protected String version() {
    String version =
        servers().stream()
            .flatMap(s -> SERVER_VERSION.matcher(ZooKeeperSetup.ask(s.port(), "srvr")).results())
            .findFirst()
            .orElseThrow()
            .group(1);
    return "ZooKeeper " + version + ", tickTime 500, syncLimit 4";
  }

  @Override
  public Map<String, String> about() {
    return Map.of("client", CLIENT, "server", super.about().getOrDefault("server", ""));
  }

  @Override
  public Map<String, String> settings(String node) {
    return Map.of("connect", connect(node), "root", ROOT);
  }

  @Override
  public Map<String, String> unusableSettings() {
    return Map.of("tls-keystore", "/no/such/file");
  }

  @Override
  public Duration lease() {
    return Duration.ofSeconds(2);
  }

  @Override
  public void deleteRecord(String namespace, RecordKey key) throws Exception {
    try (Operator operator = new Operator(connect())) {
      operator.deleteAll(new Layout(ROOT, namespace).recordPath(key));
    }
  }

  /* A server takes a snapshot after about snapCount transactions. */
  @Override
  public void compactLog() throws Exception {
    try (Operator operator = new Operator(connect())) {
      operator.writeOften("/tck-snapshot", 2 * TestEnsemble.SNAP_COUNT);
    }
  }

  @Override
  public Outage refuseWrites(String namespace) throws Exception {
    String path = new Layout(ROOT, namespace).namespacePath();
    allow(path, List.of(new ACL(Perms.READ | Perms.ADMIN, Ids.ANYONE_ID_UNSAFE)));
    return () -> allow(path, Ids.OPEN_ACL_UNSAFE);
  }

  private void allow(String path, List<ACL> acl) throws Exception {
    try (Operator operator = new Operator(connect())) {
      operator.allow(path, acl);
    }
  }
}

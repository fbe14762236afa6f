package io.primacy.containers;

import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.ContainersHarness;
import java.io.IOException;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.builder.Transferable;

/** Runs the kit on ZooKeeper servers in containers, with the backend that a node loads. */
class ZookeeperContainers extends ContainersHarness {

  private static final String IMAGE =
      System.getenv().getOrDefault("PRIMACY_ZOOKEEPER_IMAGE", "primacy-local/zookeeper");

  /*
   * After an outdated vote, a server may try to follow a killed one, whose address is silent. By
   * default it would wait for initLimit, and the ensemble has no quorum meanwhile.
   */
  private static final String CONFIG =
      """
      dataDir=/data
      clientPort=2181
      tickTime=500
      initLimit=10
      connectToLearnerMasterLimit=2
      syncLimit=4
      maxClientCnxns=0
      admin.enableServer=false
      """;

  ZookeeperContainers(int servers) {
    super(InstalledBackends.providers().get("zookeeper"), servers, 2181);
  }

  @Override
  protected GenericContainer<?> container(Server server) {
    String peers = members(each -> "server.%d=%s:2888:3888".formatted(each.number(), each.name()));
    return new GenericContainer<>(IMAGE)
        .withImagePullPolicy(image -> false) // Anyone could publish an image under our local name.
        .withEnv("ZOO_MY_ID", Integer.toString(server.number()))
        .withCopyToContainer(Transferable.of(CONFIG + peers.replace(',', '\n')), "/conf/zoo.cfg");
  }

  @Override
  public Map<String, String> settings(String node) {
    return Map.of("connect", connect(node), "root", "/tck");
  }

  @Override
  public void deleteRecord(String namespace, RecordKey key) throws Exception {
    try (CuratorFramework operator =
        CuratorFrameworkFactory.builder()
            .connectString(connect())
            .ensembleTracker(false)
            .retryPolicy(new RetryOneTime(100))
            .build()) {
      operator.start();
      operator
          .delete()
          .quietly()
          .deletingChildrenIfNeeded()
          .forPath("/tck/" + namespace + "/" + key);
    }
  }

  @Override
  protected Server leader() throws Exception {
    for (Server server : servers()) {
      if (status(server).contains("Mode: leader")) {
        return server;
      }
    }
    return super.leader();
  }

  /** The server's answer to {@code srvr}, or nothing if it gives none. */
  final String status(Server server) {
    try {
      return FourLetterWordMain.send4LetterWord(server.host(), server.port(), "srvr", false, 2_000);
    } catch (IOException | X509Exception e) {
      return "";
    }
  }
}

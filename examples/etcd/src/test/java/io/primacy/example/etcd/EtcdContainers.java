package io.primacy.example.etcd;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.ContainersHarness;
import java.util.Map;
import org.testcontainers.containers.GenericContainer;

/** Runs the kit on three etcd servers in containers. */
final class EtcdContainers extends ContainersHarness {

  private final String image;

  EtcdContainers(String image) {
    super(new EtcdProvider(), 3, 2379);
    this.image = image;
  }

  @Override
  protected GenericContainer<?> container(Server server) {
    String cluster = members(each -> each.name() + "=http://" + each.name() + ":2380");
    return new GenericContainer<>(image)
        .withCommand(
            "etcd",
            "--name=" + server.name(),
            "--listen-client-urls=http://0.0.0.0:2379",
            "--advertise-client-urls=http://" + server.name() + ":2379",
            "--listen-peer-urls=http://0.0.0.0:2380",
            "--initial-advertise-peer-urls=http://" + server.name() + ":2380",
            "--initial-cluster=" + cluster);
  }

  @Override
  protected Server leader() throws Exception {
    for (Server server : servers()) {
      if (new EtcdOperator(server.address()).isLeader()) {
        return server;
      }
    }
    return super.leader();
  }

  @Override
  public Map<String, String> settings(String node) {
    return Map.of("endpoints", connect(node));
  }

  @Override
  public void deleteRecord(String namespace, RecordKey key) throws Exception {
    new EtcdOperator(servers().get(0).address()).delete(namespace, key);
  }

  @Override
  public void compactLog() throws Exception {
    new EtcdOperator(servers().get(0).address()).compact();
  }
}

package io.primacy.example.etcd;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.ServersHarness;
import java.util.List;
import java.util.Map;

/** Runs the kit on three etcd servers that are processes of this machine. */
final class EtcdHarness extends ServersHarness {

  EtcdHarness() {
    super(new EtcdProvider(), 3);
  }

  @Override
  protected List<String> command(Server server) {
    String url = "http://" + server.address();
    String peers = "http://" + server.address("peers");
    return List.of(
        "etcd",
        "--name=" + server.number(),
        "--data-dir=" + server.directory(),
        "--listen-client-urls=" + url,
        "--advertise-client-urls=" + url,
        "--listen-peer-urls=" + peers,
        "--initial-advertise-peer-urls=" + peers,
        "--initial-cluster=" + members(each -> each.number() + "=http://" + each.address("peers")));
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

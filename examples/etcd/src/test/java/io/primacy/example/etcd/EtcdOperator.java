package io.primacy.example.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Changes etcd directly, as an operator would. */
record EtcdOperator(String address) {

  void delete(String namespace, RecordKey key) throws Exception {
    try (Client client = connect()) {
      ByteSequence path = ByteSequence.from("primacy/" + namespace + "/" + key, UTF_8);
      client.getKVClient().delete(path).get();
    }
  }

  void compact() throws Exception {
    try (Client client = connect()) {
      ByteSequence any = ByteSequence.from("any", UTF_8);
      long revision = client.getKVClient().get(any).get().getHeader().getRevision();
      client.getKVClient().compact(revision).get();
    }
  }

  boolean isLeader() throws InterruptedException {
    try (Client client = connect()) {
      StatusResponse status =
          client.getMaintenanceClient().statusMember("http://" + address).get(5, TimeUnit.SECONDS);
      return status.getLeader() == status.getHeader().getMemberId();
    } catch (ExecutionException | TimeoutException unreachable) {
      return false;
    }
  }

  private Client connect() {
    return Client.builder().endpoints("http://" + address).build();
  }
}

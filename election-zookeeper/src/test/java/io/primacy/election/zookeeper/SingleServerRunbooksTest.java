package io.primacy.election.zookeeper;

import static io.primacy.election.zookeeper.Nodes.commit;
import static io.primacy.election.zookeeper.Nodes.read;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The runbooks that shrink an ensemble to one server and grow it, while a node keeps running. */
@Tag("soak")
final class SingleServerRunbooksTest {

  @Test
  void aNodeCarriesOnWithTheLastServerAndWithTheRebuiltEnsemble() throws Exception {
    try (TestEnsemble servers = TestEnsemble.of(3, "standaloneEnabled=false");
        var backend = Nodes.open(servers.connect())) {
      servers.kill(2); // So that the last server has every write.
      long version = commit(backend, "ledger", 0, "on two");
      servers.kill(1);

      servers.kill(0);
      servers.startWithout(0, "server\\.[23]=.*");
      version = commit(backend, "ledger", version, "on one");

      servers.moveDataAside(1);
      servers.moveDataAside(2);
      grow(servers);
      requireOnNewServers(servers, commit(backend, "ledger", version, "on three"));
    }
  }

  @Test
  void aNodeThatListsOnlyAStandaloneServerCarriesOnWhenThatGrows() throws Exception {
    try (TestEnsemble servers = TestEnsemble.configured(3, "standaloneEnabled=false");
        var backend = Nodes.open("127.0.0.1:" + servers.clientPorts().get(0))) {
      servers.startWithout(0, "(server\\.|standaloneEnabled).*");
      long version = commit(backend, "ledger", 0, "standalone");

      grow(servers);

      requireOnNewServers(servers, commit(backend, "ledger", version, "on three"));
    }
  }

  private static void grow(TestEnsemble servers) throws IOException {
    servers.kill(0);
    servers.start(0);
    servers.start(1);
    servers.awaitServing();
    assertThat(servers.leader()).isZero();
    servers.start(2);
    servers.awaitServing();
  }

  private static void requireOnNewServers(TestEnsemble servers, long version) {
    servers.kill(0);
    try (var backend = Nodes.open(servers.connect())) {
      await().until(() -> read(backend, "ledger").map(StoredRecord::version).orElse(0L) == version);
    }
  }
}

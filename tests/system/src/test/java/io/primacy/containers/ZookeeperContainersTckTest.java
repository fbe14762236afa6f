package io.primacy.containers;

import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.ElectionTck;
import org.junit.jupiter.api.Tag;

/** Certifies the ZooKeeper backend from an image. {@code .ci/containers} selects the rules. */
@Tag("containers")
final class ZookeeperContainersTckTest extends ElectionTck {

  @Override
  protected BackendHarness harness() {
    return new ZookeeperContainers(3) {
      /* A server accepts connections before it has joined the quorum. */
      @Override
      protected boolean isReady(Server server) {
        return status(server).contains("Mode: ");
      }
    };
  }
}

package io.primacy.containers;

import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.ElectionTck;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Certifies the ZooKeeper backend from an image. {@code .ci/containers} selects the rules. */
@Tag("containers")
final class ZookeeperContainersTckTest extends ElectionTck {

  @Override
  protected BackendHarness harness() {
    return new ZookeeperContainers(3) {
      /*
       * A server accepts connections before it has joined the quorum, and a resumed leader claims
       * its old role for a moment. If the next rule stopped a server then, two would be missing.
       */
      @Override
      protected boolean isReady(Server server) {
        List<String> all = servers().stream().map(this::status).toList();
        return all.stream().allMatch(status -> status.contains("Mode: "))
            && all.stream().filter(status -> status.contains("Mode: leader")).count() == 1;
      }
    };
  }
}

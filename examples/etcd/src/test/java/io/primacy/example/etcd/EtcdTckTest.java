package io.primacy.example.etcd;

import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.ElectionTck;
import org.junit.jupiter.api.Tag;

/**
 * Certifies the store. With {@code -Detcd.image=IMAGE}, the servers run in containers. Otherwise it
 * needs Linux and the program {@code etcd}, on Debian in the package {@code etcd-server}.
 */
@Tag("soak")
final class EtcdTckTest extends ElectionTck {

  @Override
  protected BackendHarness harness() {
    String image = System.getProperty("etcd.image");
    return image == null ? new EtcdHarness() : new EtcdContainers(image);
  }
}

package io.primacy.election.kubernetes;

import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.ElectionTck;
import io.primacy.kubernetes.KubernetesServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * On a server of this test; or on the reader's own cluster, with the name of a namespace for the
 * test: {@code -Dkubernetes.namespace=primacy-tck}.
 */
@Tag("soak")
@EnabledIf(value = "isPossible", disabledReason = KubernetesServer.MISSING)
final class KubernetesTckTest extends ElectionTck {

  private static boolean usesOwnCluster() {
    return System.getProperty(OwnClusterHarness.NAMESPACE) != null;
  }

  static boolean isPossible() {
    return usesOwnCluster() || KubernetesServer.isInstalled();
  }

  @Override
  protected BackendHarness harness() throws Exception {
    return usesOwnCluster() ? new OwnClusterHarness() : new KubernetesHarness();
  }
}

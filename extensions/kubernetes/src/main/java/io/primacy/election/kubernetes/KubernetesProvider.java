package io.primacy.election.kubernetes;

import io.primacy.election.kubernetes.internal.config.Access;
import io.primacy.election.kubernetes.internal.config.KubernetesSettings;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The {@code kubernetes} provider, which keeps election records in Lease objects. A pod needs no
 * settings: it finds the API server through its environment, and logs in with its service account.
 */
public final class KubernetesProvider implements ElectionProvider {

  @Override
  public String name() {
    return "kubernetes";
  }

  @Override
  public List<Setting<?>> settings() {
    return KubernetesSettings.ALL;
  }

  /** Returns all capabilities. Durability is that of etcd, which syncs each write to its disk. */
  @Override
  public Set<Capability> capabilities() {
    return EnumSet.allOf(Capability.class);
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    return new KubernetesBackend(
        context, () -> Access.find(context.settings(), System::getenv, Access.SERVICE_ACCOUNT));
  }
}

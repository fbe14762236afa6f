package org.shelf;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.util.List;
import java.util.Set;

/** The provider {@code shelf}: its settings and capabilities. */
public final class ShelfProvider implements ElectionProvider {

  static final Setting<List<String>> SERVERS =
      Setting.list("servers", "the servers, as host:port,host:port");

  @Override
  public String name() {
    return "shelf";
  }

  @Override
  public List<Setting<?>> settings() {
    return List.of(SERVERS);
  }

  /*
   * Lets the doctor command count the servers. To have it report which ones are down, also override
   * the backend's voters(). Remove this if the servers do not vote, as with a primary and its
   * standby.
   */
  @Override
  public Set<String> servers(Settings settings) {
    return Set.copyOf(settings.get(SERVERS));
  }

  /* The kit tests each of these. Remove one only if the store cannot do it. */
  @Override
  public Set<Capability> capabilities() {
    return Set.of(
        Capability.SURVIVES_FULL_RESTART,
        Capability.SURVIVES_OPERATOR_DELETION,
        Capability.REMOTE_CLIENTS);
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    return new ShelfBackend(context);
  }
}

package io.primacy.election.zookeeper;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The {@code zookeeper} provider, which keeps election records in a ZooKeeper ensemble. */
public final class ZookeeperProvider implements ElectionProvider {

  @Override
  public String name() {
    return "zookeeper";
  }

  @Override
  public List<Setting<?>> settings() {
    return ZookeeperSettings.ALL;
  }

  @Override
  public Set<String> servers(Settings settings) {
    return ZookeeperSettings.servers(settings);
  }

  /**
   * Returns all capabilities. Durability requires {@code forceSync=yes} (the default) on the
   * servers.
   */
  @Override
  public Set<Capability> capabilities() {
    return EnumSet.allOf(Capability.class);
  }

  @Override
  public ElectionBackend open(BackendContext context) {
    ClientVersion.requireSupported();
    return ZookeeperBackend.open(context);
  }
}

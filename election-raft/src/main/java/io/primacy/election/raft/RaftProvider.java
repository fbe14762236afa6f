package io.primacy.election.raft;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Stores records on JGroups-raft voters inside the nodes. Selected as {@code raft}. */
public final class RaftProvider implements ElectionProvider {

  @Override
  public String name() {
    return "raft";
  }

  @Override
  public List<Setting<?>> settings() {
    return RaftSettings.ALL;
  }

  /** Omits {@link Capability#SURVIVES_OPERATOR_DELETION}, because no tool can delete a record. */
  @Override
  public Set<Capability> capabilities() {
    return EnumSet.of(Capability.SURVIVES_FULL_RESTART, Capability.REMOTE_CLIENTS);
  }

  @Override
  public Set<String> servers(Settings settings) {
    return RaftSettings.servers(settings);
  }

  /** Opens a voter if the node is among the members, otherwise a client of the voters. */
  @Override
  public ElectionBackend open(BackendContext context) {
    return RaftBackend.open(context, Formats.NEWEST);
  }
}

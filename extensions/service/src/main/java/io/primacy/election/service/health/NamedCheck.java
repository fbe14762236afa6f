package io.primacy.election.service.health;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Names;
import java.util.Set;

/**
 * A health check with its name, its elections and its schedule.
 *
 * @param name the name that operators see
 * @param elections the elections in which this node must not lead while the check fails; empty for
 *     all, in which case a failure also moves this node's shards to healthy nodes
 * @param schedule when the check runs
 * @param check the check itself
 */
public record NamedCheck(String name, Set<String> elections, Schedule schedule, HealthCheck check) {

  public NamedCheck {
    Names.requireValid("check", name);
    elections = Set.copyOf(elections);
    requireNonNull(schedule, "schedule");
    requireNonNull(check, "check");
  }

  /** Returns whether the election depends on this check. */
  public boolean concerns(String election) {
    return elections.isEmpty() || elections.contains(election);
  }
}

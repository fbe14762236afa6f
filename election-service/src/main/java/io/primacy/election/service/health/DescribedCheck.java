package io.primacy.election.service.health;

import java.util.List;

/**
 * A check that can describe what it attempts. Exceptions and timeouts lack that context, so {@link
 * HealthMonitor} adds it to the reason.
 */
interface DescribedCheck extends HealthCheck {

  /** Completes "tried to", for example "connect to db1:5432". Contains no secret. */
  String attempt();

  /** The servers that the check asks, as URLs such as {@code socket://db1:5432}. */
  default List<String> servers() {
    return List.of();
  }
}

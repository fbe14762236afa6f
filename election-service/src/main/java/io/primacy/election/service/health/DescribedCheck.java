package io.primacy.election.service.health;

/**
 * A check that can describe what it attempts. Exceptions and timeouts lack that context, so {@link
 * HealthMonitor} adds it to the reason.
 */
interface DescribedCheck extends HealthCheck {

  /** Completes "tried to", for example "connect to db1:5432". Contains no secret. */
  String attempt();
}

package io.primacy.election.service.health.internal;

import io.primacy.election.service.health.HealthCheck;
import java.util.List;

/**
 * A check that can describe what it attempts. Exceptions and timeouts lack that context, so {@link
 * HealthMonitor} adds it to the reason.
 */
interface DescribedCheck extends HealthCheck {

  /** Returns a phrase that completes "tried to", such as "connect to db1:5432", without secrets. */
  String describeAttempt();

  /** Returns the servers that the check contacts, as URLs such as {@code socket://db1:5432}. */
  default List<String> servers() {
    return List.of();
  }
}

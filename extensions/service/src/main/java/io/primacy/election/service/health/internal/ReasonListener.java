package io.primacy.election.service.health.internal;

import java.util.Set;

/**
 * Receives the further failures of a check that was already reported as unhealthy. The service's
 * own listeners implement it. It is a separate interface, because the public listener interfaces
 * promise one call for each change of state.
 */
public interface ReasonListener {

  /**
   * Reports the latest reason for the failure. Called on the thread that reports the check's
   * changes of state.
   *
   * @param elections the elections that depend on the check; empty for all
   */
  void stillFails(String check, Set<String> elections, String reason);
}

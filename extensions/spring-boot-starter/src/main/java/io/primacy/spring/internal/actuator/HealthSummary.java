package io.primacy.spring.internal.actuator;

import io.primacy.election.service.NodeStatus;
import io.primacy.spring.internal.config.MemoryStore;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The health of this instance. It is down only if an operator must correct something. An instance
 * that does not lead, or whose database is unavailable or needs a recovery, can still serve
 * requests.
 */
public record HealthSummary(boolean up, Map<String, Object> details) {

  public static HealthSummary of(NodeStatus status) {
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("node", status.elections().node());
    status.problem().ifPresent(problem -> details.put("problem", problem));
    if (status.elections().config().provider() instanceof MemoryStore) {
      details.put("warning", MemoryStore.WARNING);
    }
    status.warning().ifPresent(warning -> details.put("warning", warning));
    status
        .all()
        .forEach(election -> details.put(election.election(), election.state().phase().word()));
    return new HealthSummary(status.problem().isEmpty(), details);
  }
}

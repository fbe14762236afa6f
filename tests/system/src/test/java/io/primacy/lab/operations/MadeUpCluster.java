package io.primacy.lab.operations;

import io.primacy.election.node.console.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds answers of {@code /cluster}. Their date is far from the browser's, which must not matter.
 */
final class MadeUpCluster {

  /** Long, so that a busy machine does not make the data old. */
  static final Duration LEASE = Duration.ofMinutes(10);

  private static final Instant READ_AT = Instant.parse("2020-01-01T12:00:00Z");

  private MadeUpCluster() {}

  /** The answer of n2, which has just read these elections. */
  static ObjectNode cluster(ObjectNode... elections) {
    ObjectNode cluster = unread().put("age_ms", 0).put("refresh_ms", 1000);
    cluster
        .putObject("status")
        .put("namespace", "bank")
        .put("provider", "postgres")
        .put("read_at", READ_AT.toString())
        .putArray("elections")
        .addAll(List.of(elections));
    return cluster;
  }

  /** The answer of n2 before its first read. */
  static ObjectNode unread() {
    return Json.object().put("node", "n2").putNull("problem");
  }

  /** An election that n1 has led for an hour, with n2 as its successor. */
  static ObjectNode healthy(String name) {
    ObjectNode election =
        Json.object()
            .put("election", name)
            .put("leader_state", "leads")
            .put("work", "active")
            .put("token", 1);
    election.putObject("leader").put("node", "n1").put("incarnation", 1);
    election.putArray("candidates").add(candidate("n1")).add(candidate("n2"));
    election.putArray("successors").add("n2");
    election.putArray("directives");
    election
        .putArray("transitions")
        .addObject()
        .put("at", READ_AT.minusSeconds(3600).toString())
        .put("token", 1)
        .put("cause", "claim")
        .put("leader", "n1");
    return election;
  }

  static ObjectNode withoutSuccessor(String name) {
    ObjectNode election = healthy(name);
    election.withArray("candidates").remove(1);
    election.putArray("successors");
    return election;
  }

  static ObjectNode withoutLeader(String name) {
    return withoutSuccessor(name).putNull("leader").putNull("work").put("leader_state", "none");
  }

  /** Adds a pause, always by the same operator and for the same reason. */
  static ObjectNode paused(ObjectNode election, Duration length) {
    election.putArray("successors");
    election
        .withArray("directives")
        .addObject()
        .put("kind", "pause")
        .put("by", "alice")
        .put("reason", "upgrade")
        .put("at", READ_AT.toString())
        .put("until", READ_AT.plus(length).toString());
    return election;
  }

  /** Returns the session of n1, for a test to change. */
  static ObjectNode leaderSession(ObjectNode election) {
    return election.withObject("/candidates/0/session");
  }

  private static ObjectNode candidate(String node) {
    ObjectNode candidate =
        Json.object().put("node", node).put("eligible", true).put("session_state", "renewed");
    candidate
        .putObject("session")
        .put("open", true)
        .put("incarnation", 1)
        .put("lease_ms", LEASE.toMillis())
        .put("headroom_ms", LEASE.toMillis());
    return candidate;
  }
}

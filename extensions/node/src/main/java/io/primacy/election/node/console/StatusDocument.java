package io.primacy.election.node.console;

import io.primacy.election.Actor;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.NodeView;
import io.primacy.election.SessionView;
import io.primacy.election.internal.admin.ElectionDetails;
import io.primacy.election.service.ElectionStatus;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.service.internal.StatusFields;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds the JSON document that a node serves at {@code /status}, from what it has in memory. The
 * static methods convert individual parts of {@link StatusFields} to JSON, for commands that print
 * only those parts.
 */
public final class StatusDocument {

  private final ObjectNode document = Json.object();
  private final ElectionsConfig config;
  private final Clock clock;

  /**
   * Starts a document without elections. The clock is read once, here, so that the fields cannot
   * contradict each other. Read the sessions before calling this, so that no renewal appears to be
   * in the future.
   */
  public StatusDocument(ElectionsConfig config, Clock clock) {
    this.config = config;
    this.clock = Clock.fixed(clock.instant(), clock.getZone());
    document.put("node", config.node()).put("namespace", config.namespace());
    document.put("provider", config.provider().name());
    document.put("read_at", this.clock.instant().toString());
    document.putArray("elections");
  }

  /** Returns the document as JSON. */
  public ObjectNode json() {
    return document;
  }

  /**
   * Adds an election as this node knows it.
   *
   * @param watched the sessions that this node watches, which need not cover all candidates
   */
  public StatusDocument add(ElectionStatus status, Map<String, NodeView> watched) {
    ObjectNode election =
        status
            .view()
            .map(view ->
                Json.object(
                    StatusFields.fromMemory(ElectionSnapshot.of(view, watched, clock.instant()))))
            .orElseGet(() -> Json.object().put("election", status.election()));
    election
        .putObject("this_node")
        .put("state", status.state().phase().word())
        .put("since", status.state().since().toString())
        .put("detail", status.state().detail())
        .put("leads", status.held().isPresent())
        .put("active", status.isActive());
    document.withArray("elections").add(election);
    return this;
  }

  /** Adds the session and the health checks of this node. */
  public StatusDocument addThisNode(SessionView session, List<HealthCheck.Status> checks) {
    document
        .putObject("session")
        .put("state", Json.enumName(session.state()))
        .put("incarnation", session.incarnation())
        .put("lease_ms", session.lease().toMillis())
        .put("remaining_ms", session.remaining().toMillis())
        .put("renewals", session.renewals().count())
        .put("last_renewal_ms", session.renewals().last().toMillis())
        .put("least_headroom_ms", session.renewals().leastHeadroom().toMillis())
        .put("detail", session.detail());
    ArrayNode health = document.putArray("health");
    checks.forEach(check ->
        health
            .addObject()
            .put("check", check.name())
            .put("healthy", check.healthy())
            .put("since", check.since().toString())
            .put("detail", check.detail()));
    document.set(
        "interruptions", Json.object(StatusFields.interruptions(session.interruptions(), config)));
    return this;
  }

  public static ObjectNode session(NodeView node, Clock clock) {
    return Json.object(StatusFields.session(node, clock.millis()));
  }

  public static ObjectNode directive(Directive directive) {
    return Json.object(StatusFields.directive(directive));
  }

  /**
   * Returns the last changes of leader, oldest first.
   *
   * @param certificates the verified name for each actor, if the store verifies certificates
   */
  public static ArrayNode transitions(ElectionDetails election, Map<Actor, String> certificates) {
    ArrayNode array = Json.array();
    election
        .view()
        .transitions()
        .forEach(each ->
            array.add(
                Json.object(
                    StatusFields.transition(each, certificates, election.followsFailure(each)))));
    return array;
  }

  /** Returns the directives that operators removed most recently, oldest first. */
  public static ArrayNode cleared(ElectionView view, Map<Actor, String> certificates) {
    ArrayNode array = Json.array();
    view.cleared()
        .forEach(each -> array.add(Json.object(StatusFields.cleared(each, certificates))));
    return array;
  }
}

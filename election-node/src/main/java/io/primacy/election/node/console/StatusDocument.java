package io.primacy.election.node.console;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.primacy.election.Actor;
import io.primacy.election.DamagedRecordException;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Cleared;
import io.primacy.election.ElectionView.Transition;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.FencingToken;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.SessionView;
import io.primacy.election.ShardGroupView;
import io.primacy.election.service.ElectionStatus;
import io.primacy.election.service.SessionState;
import io.primacy.election.service.Succession;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.internal.StoredTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The status document: the JSON that {@code primacy status --json} and the HTTP endpoint {@code
 * /status} return. docs/reference/json-and-http.md lists its fields. Other commands use the same
 * encoding for the parts that they print.
 *
 * <p>The command reads the store and knows the sessions of all nodes. The endpoint answers from the
 * memory of one node and adds what only that node knows: its own session, its health checks, and
 * the state of its work.
 */
public final class StatusDocument {

  private final ObjectNode document = Json.object();
  private final ElectionsConfig config;
  private final Clock clock;

  /**
   * Starts a document without elections. It reads the clock once, so that its fields cannot
   * contradict each other. Therefore read the sessions first.
   */
  public StatusDocument(ElectionsConfig config, Clock clock) {
    this.config = config;
    this.clock = Clock.fixed(clock.instant(), clock.getZone());
    document.put("node", config.node()).put("namespace", config.namespace());
    document.put("provider", config.provider().name());
    document.put("read_at", this.clock.instant().toString());
    document.putArray("elections");
  }

  /** The document as JSON. */
  public ObjectNode json() {
    return document;
  }

  /** Adds an election as read from the store, with the sessions of its candidates. */
  public StatusDocument add(ElectionView view, Map<String, NodeView> sessions) {
    ObjectNode election = election(view, sessions);
    ArrayNode successors = election.putArray("successors");
    new Succession(view, sessions, clock.millis())
        .successors()
        .forEach(next -> successors.add(next.node()));
    document.withArray("elections").add(election);
    return this;
  }

  /**
   * Adds an election as this node knows it.
   *
   * @param watched the sessions that this node watches: not those of all candidates
   */
  public StatusDocument add(ElectionStatus known, Map<String, NodeView> watched) {
    ObjectNode election =
        known
            .view()
            .map(view -> election(view, watched))
            .orElseGet(() -> Json.object().put("election", known.election()));
    election
        .putObject("this_node")
        .put("state", known.state().phase().word())
        .put("since", known.state().since().toString())
        .put("detail", known.state().detail())
        .put("leads", known.held().isPresent())
        .put("active", known.isActive());
    document.withArray("elections").add(election);
    return this;
  }

  /** Adds the shard groups. */
  public StatusDocument addShardGroups(List<ShardGroupView> groups) {
    ArrayNode array = document.putArray("shard_groups");
    for (ShardGroupView group : groups) {
      ObjectNode object = array.addObject();
      object.put("group", group.group()).put("shards", group.shards());
      ObjectNode owned = object.putObject("owned");
      group.owned().forEach(owned::put);
      ArrayNode problems = object.putArray("problems");
      for (ShardGroupView.Problem problem : group.problems()) {
        problems
            .addObject()
            .put("shard", problem.shard())
            .put("problem", Json.word(problem.kind()))
            .put("owner", problem.owner().orElse(null));
      }
    }
    return this;
  }

  /** Adds the records that cannot be read. */
  public StatusDocument addUnreadable(List<DamagedRecordException> damaged) {
    ArrayNode unreadable = document.putArray("unreadable");
    damaged.forEach(
        record ->
            unreadable
                .addObject()
                .put("record", record.key().toString())
                .put("version", record.stored().version())
                .put("problem", record.getMessage()));
    return this;
  }

  /** Adds the session and the health checks of this node. */
  public StatusDocument addThisNode(SessionView session, List<HealthCheck.Status> checks) {
    document
        .putObject("session")
        .put("state", Json.word(session.state()))
        .put("incarnation", session.incarnation())
        .put("lease_ms", session.lease().toMillis())
        .put("remaining_ms", session.remaining().toMillis())
        .put("renewals", session.renewals().count())
        .put("last_renewal_ms", session.renewals().last().toMillis())
        .put("least_headroom_ms", session.renewals().leastHeadroom().toMillis())
        .put("detail", session.detail());
    ArrayNode health = document.putArray("health");
    checks.forEach(
        check ->
            health
                .addObject()
                .put("check", check.name())
                .put("healthy", check.healthy())
                .put("since", check.since().toString())
                .put("detail", check.detail()));
    return add(session.interruptions());
  }

  /** Adds the interruptions of renewals, and the lease that suits them. */
  public StatusDocument add(Interruptions interruptions) {
    Duration lease = interruptions.lease(config);
    document
        .putObject("interruptions")
        .put("longest_ms", interruptions.longest().toMillis())
        .put("observed_ms", interruptions.observed().toMillis())
        .put("suitable_lease_ms", lease.toMillis())
        .put("failover_ms", config.timing().patience(lease).toMillis());
    return this;
  }

  private ObjectNode election(ElectionView view, Map<String, NodeView> sessions) {
    ObjectNode object = Json.object();
    object.put("election", view.election()).put("exists", view.exists());
    object.set("leader", view.leader().map(Json::object).orElse(null));
    object.put("leader_state", Json.word(new Succession(view, sessions, clock.millis()).leader()));
    object.put("token", view.token().map(FencingToken::value).orElse(null));
    object.put("since", leadsSince(view).map(Instant::toString).orElse(null));
    object.put("confirmed", view.confirmed());
    ArrayNode candidates = object.putArray("candidates");
    view.candidates()
        .forEach(
            candidate ->
                candidates.add(candidate(view, candidate, sessions.get(candidate.node()))));
    ArrayNode directives = object.putArray("directives");
    view.directives().all().forEach(directive -> directives.add(directive(directive)));
    object.set("request", view.request().map(StatusDocument::request).orElse(null));
    object.set("transitions", transitions(view, Map.of()));
    return object.set("cleared", cleared(view, Map.of()));
  }

  private ObjectNode candidate(ElectionView view, Candidate candidate, @Nullable NodeView session) {
    ObjectNode object = Json.object(candidate);
    object.put(
        "effective_priority", view.directives().priority(candidate.node(), candidate.priority()));
    object.put("preferred", view.directives().isPreferred(candidate.node()));
    object.put("may_lead", view.mayLead(candidate));
    if (session == null) {
      return object;
    }
    object.set("session", session(session, clock));
    return object.put(
        "session_state",
        Json.word(SessionState.of(session, candidate.incarnation(), clock.millis())));
  }

  /** When the current leader was elected, if the record still contains that transition. */
  public static Optional<Instant> leadsSince(ElectionView view) {
    long token = view.leader().isPresent() ? view.token().map(FencingToken::value).orElse(0L) : 0;
    return view.transitions().stream()
        .filter(transition -> transition.token().value() == token)
        .findFirst()
        .map(transition -> StoredTime.instant(transition.wallMillis()));
  }

  /** The session record of a node. */
  public static ObjectNode session(NodeView node, Clock clock) {
    ObjectNode object = Json.object();
    object.put("exists", node.exists()).put("open", node.open());
    object.put("incarnation", node.incarnation()).put("lease_ms", node.lease().toMillis());
    if (node.renewedAt().isPresent()) {
      long age = clock.millis() - node.renewedAt().getAsLong();
      object.put("age_ms", age).put("headroom_ms", node.lease().toMillis() - age);
    }
    object.put("longest_interruption_ms", node.interruptions().longest().toMillis());
    node.process().ifPresent(process -> object.put("process", process));
    if (!node.refusedWrites().isEmpty()) {
      ObjectNode refused = object.putObject("refused_writes");
      new TreeMap<>(node.refusedWrites()).forEach(refused::put);
    }
    node.application()
        .ifPresent(
            application -> {
              object.put("application", application.name());
              if (!application.schemas().isEmpty()) {
                object.put("schema", String.join(",", application.schemas()));
              }
            });
    return object;
  }

  /** A directive that is in force. */
  public static ObjectNode directive(Directive directive) {
    ObjectNode object = Json.object();
    object.put("kind", Json.word(directive.kind()));
    object.put("node", directive.node().orElse(null));
    if (directive.kind() == Directive.Kind.PRIORITY) {
      object.put("priority", directive.priority());
    }
    object.put("by", directive.by().name()).put("reason", directive.by().reason());
    object.put("at", time(directive.setAt()));
    directive.until().ifPresent(until -> object.put("until", time(until)));
    return object;
  }

  private static ObjectNode request(ElectionView.Request request) {
    ObjectNode object = Json.object();
    object.put("id", request.id()).put("want", request.want());
    object.put("target", request.target().orElse(null));
    object.put("by", request.by().name()).put("reason", request.by().reason());
    return object.put("at", time(request.setAt()));
  }

  /**
   * The last changes of leader, oldest first.
   *
   * @param certificates the verified name for each actor, if the store verifies certificates
   */
  public static ArrayNode transitions(ElectionView view, Map<Actor, String> certificates) {
    ArrayNode array = Json.array();
    for (Transition transition : view.transitions()) {
      ObjectNode object = array.addObject();
      object.put("at", time(transition.wallMillis()));
      object.put("token", transition.token().value());
      object.put("cause", transition.cause());
      object.put("from", transition.from().orElse(null));
      object.put("leader", transition.node().orElse(null));
      object.put(
          "without_leader_ms",
          transition.gapMillis().isPresent() ? transition.gapMillis().getAsLong() : null);
      putActor(object, transition.by(), certificates);
    }
    return array;
  }

  /** The directives that operators removed last, oldest first. */
  public static ArrayNode cleared(ElectionView view, Map<Actor, String> certificates) {
    ArrayNode array = Json.array();
    for (Cleared cleared : view.cleared()) {
      ObjectNode object = array.addObject();
      object.put("at", time(cleared.wallMillis()));
      object.put("kind", Json.word(cleared.kind()));
      object.put("node", cleared.node().orElse(null));
      putActor(object, Optional.of(cleared.by()), certificates);
    }
    return array;
  }

  private static void putActor(
      ObjectNode object, Optional<Actor> by, Map<Actor, String> certificates) {
    object.put("by", by.map(Actor::name).orElse(null));
    by.map(certificates::get).ifPresent(name -> object.put("certificate", name));
    object.put("reason", by.map(Actor::reason).orElse(null));
  }

  private static String time(long wallMillis) {
    return StoredTime.instant(wallMillis).toString();
  }
}

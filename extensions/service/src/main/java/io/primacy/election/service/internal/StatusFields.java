package io.primacy.election.service.internal;

import io.primacy.election.Actor;
import io.primacy.election.Application;
import io.primacy.election.DamagedRecordException;
import io.primacy.election.Directives;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.FencingToken;
import io.primacy.election.Interruptions;
import io.primacy.election.JobRun;
import io.primacy.election.NodeView;
import io.primacy.election.ShardGroupView;
import io.primacy.election.VoterGroup;
import io.primacy.election.internal.admin.ElectionDetails.CoolDown;
import io.primacy.election.internal.admin.WorkFailure;
import io.primacy.election.internal.text.Advice;
import io.primacy.election.internal.text.VoterTexts;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Converts a {@link ClusterSnapshot} to the fields that docs/reference/json-and-http.md lists. */
public final class StatusFields {

  private static final int MAX_TROUBLED_SHARDS = 20;

  private StatusFields() {}

  public static Map<String, Object> of(ElectionsConfig config, ClusterSnapshot snapshot) {
    Fields document =
        new Fields()
            .put("node", config.node())
            .put("namespace", config.namespace())
            .put("provider", config.provider().name())
            .put("read_at", snapshot.readAt())
            .put("elections", snapshot.elections().stream().map(StatusFields::election))
            .put(
                "unreadable", snapshot.damaged().stream().map(record -> unreadable(record, config)))
            .put("shard_groups", snapshot.groups().stream().map(StatusFields::shards))
            .put("interruptions", interruptions(snapshot.interruptions(), config));
    if (!snapshot.groups().isEmpty()) {
      document
          .put("working_elections", snapshot.workingElections())
          .put("working_shards", snapshot.workingShards());
    }
    if (!snapshot.troubledShards().isEmpty()) {
      document.put(
          "troubled_shards",
          snapshot.troubledShards().stream()
              .limit(MAX_TROUBLED_SHARDS)
              .map(StatusFields::election));
    }
    if (!snapshot.voters().isEmpty()) {
      document.put("voter_groups", snapshot.voters().stream().map(StatusFields::voters));
    }
    return document.toMap();
  }

  /** Returns the fields of an election that a node knows without reading the store. */
  public static Map<String, Object> fromMemory(ElectionSnapshot election) {
    return common(election).toMap();
  }

  private static Fields election(ElectionSnapshot election) {
    return common(election)
        .put("successors", election.succession().successors().stream().map(Candidate::node))
        .put("work", election.work())
        .putIfPresent("held_up_by", election.heldUpBy())
        .put("idle", election.idle())
        .put("needs_leader", election.needsLeader())
        .put("on_demand", election.details().onDemand())
        .put("retired", election.details().retiredBy().map(by -> putActor(new Fields(), by)))
        .put("jobs", election.jobs().stream().map(StatusFields::job));
  }

  private static Fields common(ElectionSnapshot election) {
    ElectionView view = election.view();
    return new Fields()
        .put("election", view.election())
        .put("exists", view.exists())
        .put(
            "leader",
            view.leader()
                .map(leader ->
                    new Fields()
                        .put("node", leader.node())
                        .put("incarnation", leader.incarnation())))
        .put("leader_state", election.succession().leader())
        .put("token", view.token().map(FencingToken::value))
        .put("since", election.since())
        .put("confirmed", view.confirmed())
        .put("candidates", view.candidates().stream().map(each -> candidate(election, each)))
        .put("directives", view.directives().all().stream().map(StatusFields::directive))
        .put("request", view.request().map(StatusFields::request))
        .put(
            "transitions",
            view.transitions().stream()
                .map(each -> transition(each, Map.of(), election.details().followsFailure(each))))
        .put("cleared", view.cleared().stream().map(each -> cleared(each, Map.of())));
  }

  private static Fields candidate(ElectionSnapshot election, Candidate candidate) {
    Directives directives = election.view().directives();
    Optional<NodeView> session = Optional.ofNullable(election.sessions().get(candidate.node()));
    long now = election.readAt().toEpochMilli();
    return new Fields()
        .put("node", candidate.node())
        .put("incarnation", candidate.incarnation())
        .put("priority", candidate.priority())
        .put("eligible", candidate.eligible())
        .put("arrival", candidate.arrival())
        .put("attributes", candidate.attributes())
        .put("effective_priority", directives.priority(candidate.node(), candidate.priority()))
        .put("preferred", directives.isPreferred(candidate.node()))
        .put("may_lead", election.view().mayLead(candidate))
        .putIfPresent("session", session.map(found -> session(found, now)))
        .putIfPresent(
            "session_state",
            session.map(found -> SessionState.of(found, candidate.incarnation(), now)))
        .putIfPresent("cool_down", election.coolDown(candidate).map(StatusFields::coolDown))
        .putIfPresent("failure", election.failure(candidate).map(StatusFields::failure));
  }

  private static Fields failure(WorkFailure failure) {
    return new Fields()
        .put("count", failure.count())
        .put("at", StoredTime.instant(failure.at()))
        .put("error", failure.error())
        .put("last_start_failed", failure.lastStartFailed())
        .put("wait_until", failure.waitsUntil().stream().mapToObj(StoredTime::instant).findFirst());
  }

  private static Fields coolDown(CoolDown coolDown) {
    return new Fields()
        .put("cause", coolDown.afterFailure() ? "failure" : "step-down")
        .put("until", StoredTime.instant(coolDown.until()));
  }

  private static Fields job(JobSnapshot job) {
    boolean ended = job.result() == JobRun.Result.SUCCEEDED || job.result() == JobRun.Result.FAILED;
    return new Fields()
        .put("job", job.name())
        .put("result", job.result())
        .put("last_run", job.lastRun())
        .put("node", job.lastRun().map(_ -> job.run().node()))
        .put("took_ms", ended ? job.run().tookMillis() : null)
        .put("next_run", job.nextRun())
        .put("missed_runs", job.run().missed())
        .put("overdue", job.isOverdue())
        .put("removed", job.isRemoved())
        .put("problem", job.problem());
  }

  private static Fields shards(ShardGroupView group) {
    Stream<Fields> problems =
        group.problems().stream()
            .map(each ->
                new Fields()
                    .put("shard", each.shard())
                    .put("problem", each.kind())
                    .put("owner", each.owner()));
    return new Fields()
        .put("group", group.group())
        .put("shards", group.shards())
        .put("owned", group.owned())
        .put("problems", problems);
  }

  private static Fields voters(VoterGroup group) {
    Stream<Fields> voters =
        group.voters().stream()
            .map(each ->
                new Fields()
                    .put("name", each.name())
                    .put("node", each.node())
                    .put("state", each.state())
                    .put("detail", each.detail()));
    return new Fields()
        .put("store", group.store())
        .put("in_use", group.inUse())
        .put("spare", group.voters().isEmpty() ? null : group.spare())
        .put("voters", voters)
        .put("summary", VoterTexts.summary(group));
  }

  private static Fields unreadable(DamagedRecordException record, ElectionsConfig config) {
    return new Fields()
        .put("record", record.key().toString())
        .put("version", record.stored().version())
        .put(
            "problem",
            Advice.forNamespace(config.namespace()).complete(String.valueOf(record.getMessage())));
  }

  /**
   * Returns the fields that show how long session renewals have been interrupted, and which lease
   * would suit those interruptions.
   */
  public static Map<String, Object> interruptions(Interruptions found, ElectionsConfig config) {
    Duration lease = found.lease(config);
    return new Fields()
        .put("longest_ms", found.longest().toMillis())
        .put("observed_ms", found.observed().toMillis())
        .put("suitable_lease_ms", lease.toMillis())
        .put("failover_ms", config.timing().patience(lease).toMillis())
        .toMap();
  }

  public static Map<String, Object> session(NodeView node, long wallMillis) {
    Fields fields =
        new Fields()
            .put("exists", node.exists())
            .put("open", node.open())
            .put("incarnation", node.incarnation())
            .put("lease_ms", node.lease().toMillis());
    if (node.renewedAt().isPresent()) {
      long age = wallMillis - node.renewedAt().getAsLong();
      fields.put("age_ms", age).put("headroom_ms", node.lease().toMillis() - age);
    }
    fields
        .put("longest_interruption_ms", node.interruptions().longest().toMillis())
        .putIfPresent("process", node.process());
    if (!node.refusedWrites().isEmpty()) {
      fields.put("refused_writes", new TreeMap<>(node.refusedWrites()));
    }
    return fields
        .putIfPresent("application", node.application().map(Application::name))
        .putIfPresent(
            "schema",
            node.application()
                .map(Application::schemas)
                .filter(all -> !all.isEmpty())
                .map(all -> String.join(",", all)))
        .toMap();
  }

  public static Map<String, Object> directive(Directive directive) {
    Fields fields = new Fields().put("kind", directive.kind()).put("node", directive.node());
    if (directive.kind() == Directive.Kind.PRIORITY) {
      fields.put("priority", directive.priority());
    }
    putActor(fields, directive.by()).put("at", StoredTime.instant(directive.setAt()));
    directive.until().ifPresent(until -> fields.put("until", StoredTime.instant(until)));
    return fields.toMap();
  }

  private static Fields request(ElectionView.Request request) {
    Fields fields =
        new Fields()
            .put("id", request.id())
            .put("want", request.want())
            .put("target", request.target());
    return putActor(fields, request.by()).put("at", StoredTime.instant(request.setAt()));
  }

  /**
   * Returns the fields of a change of leader.
   *
   * @param certificates the verified name for each actor, if the store verifies certificates
   */
  public static Map<String, Object> transition(
      ElectionView.Transition change, Map<Actor, String> certificates, boolean followsFailure) {
    Fields fields =
        new Fields()
            .put("at", StoredTime.instant(change.wallMillis()))
            .put("token", change.token().value())
            .put("cause", change.cause())
            .put("from", change.from())
            .put("leader", change.node())
            .put(
                "without_leader_ms",
                change.gapMillis().isPresent() ? change.gapMillis().getAsLong() : null);
    if (followsFailure) {
      fields.put("work_failed", true);
    }
    return putActor(fields, change.by(), certificates).toMap();
  }

  public static Map<String, Object> cleared(
      ElectionView.Cleared cleared, Map<Actor, String> certificates) {
    Fields fields =
        new Fields()
            .put("at", StoredTime.instant(cleared.wallMillis()))
            .put("kind", cleared.kind())
            .put("node", cleared.node());
    return putActor(fields, Optional.of(cleared.by()), certificates).toMap();
  }

  private static Fields putActor(Fields fields, Actor by) {
    return putActor(fields, Optional.of(by), Map.of());
  }

  private static Fields putActor(
      Fields fields, Optional<Actor> by, Map<Actor, String> certificates) {
    return fields
        .put("by", by.map(Actor::name))
        .putIfPresent("certificate", by.map(certificates::get))
        .put("reason", by.map(Actor::reason));
  }
}

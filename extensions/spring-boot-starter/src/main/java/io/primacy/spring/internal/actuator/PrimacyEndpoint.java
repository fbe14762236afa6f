package io.primacy.spring.internal.actuator;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.FencingToken;
import io.primacy.election.NodeView;
import io.primacy.election.Operations;
import io.primacy.election.SessionView;
import io.primacy.election.service.ElectionStatus;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.internal.SnapshotCache;
import io.primacy.election.service.internal.Succession;
import io.primacy.spring.internal.jobs.JobSchedule;
import io.primacy.spring.internal.jobs.JobStatus;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/**
 * Serves {@code /actuator/primacy}, which shows what this instance knows about its elections. The
 * fields have the names that {@code primacy status --json} uses. Only {@code cluster} comes from
 * the store.
 */
@Endpoint(id = "primacy")
public final class PrimacyEndpoint {

  /**
   * How long to wait for the store before returning the last snapshot. The endpoint must respond
   * even while the store is down.
   */
  private static final long REFRESH_TIMEOUT_MILLIS = 1_000;

  private final PrimacyLifecycle lifecycle;
  // Both guarded by this.
  private @Nullable Operations cacheKey;
  private @Nullable SnapshotCache cache;

  public PrimacyEndpoint(PrimacyLifecycle lifecycle) {
    this.lifecycle = lifecycle;
  }

  @ReadOperation
  public Map<String, Object> status() {
    NodeStatus node = lifecycle.status();
    SnapshotCache cluster = cacheOf(node);
    cluster
        .refresh()
        .toCompletableFuture()
        .completeOnTimeout(null, REFRESH_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .join();
    Map<String, Object> document = document(node, election -> lifecycle.jobs(election).status());
    document.put("cluster", cluster.document());
    return document;
  }

  /** Returns the cache, and replaces it if a restart of the context has opened new elections. */
  private synchronized SnapshotCache cacheOf(NodeStatus node) {
    if (cache == null || !node.elections().operations().equals(cacheKey)) {
      cacheKey = node.elections().operations();
      cache = new SnapshotCache(node, node.clock(), System::nanoTime);
    }
    return cache;
  }

  /**
   * Describes an instance.
   *
   * @param jobs the periodic jobs of an election
   */
  static Map<String, Object> document(NodeStatus node, Function<String, List<JobStatus>> jobs) {
    ElectionsConfig config = node.elections().config();
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("node", node.elections().node());
    document.put("namespace", config.namespace());
    document.put("provider", config.provider().name());
    document.put("session", session(node.session()));
    document.put(
        "health",
        node.checks().stream()
            .map(check ->
                Map.of(
                    "check", check.name(),
                    "healthy", check.healthy(),
                    "detail", check.detail()))
            .toList());
    document.put(
        "elections",
        node.all().stream()
            .map(electionStatus ->
                election(node, electionStatus, jobs.apply(electionStatus.election())))
            .toList());
    return document;
  }

  private static Map<String, Object> session(SessionView session) {
    return Map.of(
        "state", session.state().name().toLowerCase(Locale.ROOT),
        "incarnation", session.incarnation(),
        "remaining_ms", session.remaining().toMillis(),
        "detail", session.detail());
  }

  private static Map<String, Object> election(
      NodeStatus node, ElectionStatus status, List<JobStatus> jobs) {
    Map<String, NodeView> sessions = node.watchedSessions(status);
    Map<String, Object> election = new LinkedHashMap<>();
    election.put("election", status.election());
    status.view().flatMap(ElectionView::leader).ifPresent(leader -> election.put("leader", leader));
    status
        .view()
        .map(view -> new Succession(view, sessions, node.clock().millis()).leader())
        .map(state -> state.name().toLowerCase(Locale.ROOT).replace('_', '-'))
        .ifPresent(state -> election.put("leader_state", state));
    // A standby knows only the leader's process; the leader knows those of all candidates.
    Map<String, String> processes = new TreeMap<>();
    sessions.forEach((name, session) ->
        session
            .process()
            .filter(process -> session.open())
            .ifPresent(process -> processes.put(name, process)));
    election.put("processes", processes);
    status
        .view()
        .flatMap(ElectionView::token)
        .map(FencingToken::value)
        .ifPresent(token -> election.put("token", token));
    election.put("this_node", thisNode(status));
    election.put("candidates", status.view().map(PrimacyEndpoint::candidates).orElse(List.of()));
    election.put("jobs", jobs.stream().map(PrimacyEndpoint::job).toList());
    return election;
  }

  private static Map<String, Object> job(JobStatus status) {
    Map<String, Object> job = new LinkedHashMap<>();
    job.put("job", status.job());
    job.put("result", status.result().name().toLowerCase(Locale.ROOT));
    status
        .lastRun()
        .ifPresent(run -> {
          job.put("last_run", Instant.ofEpochMilli(run.startedAt()).toString());
          job.put("node", run.node());
        });
    status.took().ifPresent(took -> job.put("took_ms", took.toMillis()));
    if (status.nextAt() != JobSchedule.NEVER) {
      job.put("next_run", Instant.ofEpochMilli(status.nextAt()).toString());
    }
    job.put("missed_runs", status.missed());
    return job;
  }

  /**
   * Describes this node. It "leads" while it holds the leadership, and is "active" once its work
   * has started too.
   */
  private static Map<String, Object> thisNode(ElectionStatus status) {
    return Map.of(
        "state", status.state().phase().word(),
        "since", status.state().since().toString(),
        "detail", status.state().detail(),
        "leads", status.held().isPresent(),
        "active", status.isActive());
  }

  private static List<Map<String, Object>> candidates(ElectionView view) {
    return view.candidates().stream()
        .map(candidate ->
            Map.<String, Object>of(
                "node", candidate.node(),
                "priority", candidate.priority(),
                "eligible", candidate.eligible(),
                "may_lead", view.mayLead(candidate),
                "attributes", candidate.attributes()))
        .toList();
  }
}

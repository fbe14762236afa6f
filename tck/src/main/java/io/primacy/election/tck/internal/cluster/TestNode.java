package io.primacy.election.tck.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.election.tck.internal.history.Event.Kind;
import io.primacy.election.tck.sim.Machine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A node under test, from its start until it closes. A restarted node is a new <i>run</i>, with a
 * name such as {@code a#2}. Most methods wait for their result, and those without an election
 * parameter use {@link #LEDGER}.
 */
public final class TestNode {

  /** The election of rules that need only one. */
  public static final String LEDGER = "ledger";

  /** The author of all directives and requests. */
  public static final Actor OPERATOR = new Actor("alice", "patch day");

  private final RuleContext rule;
  private final String runName;
  private final Elections elections;
  private final DisconnectableProvider provider;
  private final Machine machine;
  private final Map<String, RecordingContender> contenders = new ConcurrentHashMap<>();

  TestNode(
      RuleContext rule,
      String runName,
      Elections elections,
      DisconnectableProvider provider,
      Machine machine) {
    this.rule = rule;
    this.runName = runName;
    this.elections = elections;
    this.provider = provider;
    this.machine = machine;
  }

  /** Returns the name by which the harness and the backend know this node. */
  public String configuredName() {
    return elections.config().node();
  }

  /** Returns the node name, which is the same for all its runs. */
  public String name() {
    return elections.node();
  }

  public Elections elections() {
    return elections;
  }

  public LeaderElection election() {
    return elections.election(LEDGER);
  }

  public RecordingContender contender() {
    return contender(LEDGER);
  }

  public RecordingContender contender(String election) {
    return contenders.computeIfAbsent(
        election, name -> new RecordingContender(runName, name, rule.history()));
  }

  public void campaign() {
    campaign(LEDGER, Candidacy.plain());
  }

  public void campaign(int priority) {
    campaign(LEDGER, Candidacy.plain().withPriority(priority));
  }

  public void campaign(String election) {
    campaign(election, Candidacy.plain());
  }

  /** Becomes a candidate, and waits until the store contains the candidacy. */
  public void campaign(String election, Candidacy candidacy) {
    rule.awaitResult(runName + " becomes a candidate", sendCampaign(election, candidacy));
  }

  public CompletionStage<Void> sendCampaign(String election, Candidacy candidacy) {
    rule.history().add(runName, election, Kind.CAMPAIGNED, 0, "priority " + candidacy.priority());
    return elections.election(election).campaign(candidacy, contender(election));
  }

  /**
   * Becomes a member of a group of shards. The history contains each shard as an election.
   *
   * @param onGranted runs whenever this node owns a shard
   */
  public Shards join(ShardGroup group, RecordingContender.Action onGranted) {
    for (String shard : group.weights().keySet()) {
      String election = group.name() + "." + shard;
      rule.history().add(runName, election, Kind.CAMPAIGNED, 0, "");
      contender(election).onGranted(onGranted);
    }
    return elections.shards(
        group,
        shard -> {
          RecordingContender contender = contender(group.name() + "." + shard);
          return new ShardWorker() {
            @Override
            public void granted(OwnedShard owned) throws Exception {
              contender.granted(owned);
            }

            @Override
            public void revoked(OwnedShard owned, EndReason reason) throws Exception {
              contender.revoked(owned, reason);
            }
          };
        });
  }

  public void setEligible(boolean eligible) {
    rule.awaitResult(runName + " changes its eligibility", election().eligible(eligible));
  }

  /** Reports a token that a resource has seen, and waits until later tokens will be larger. */
  public void raiseAbove(FencingToken seen) {
    rule.awaitResult(runName + " raises tokens above " + seen, election().raiseAbove(seen));
  }

  public void withdraw() {
    rule.awaitResult(runName + " withdraws", election().withdraw());
    rule.history().add(runName, LEDGER, Kind.WITHDRAWN, 0, "");
  }

  public HandoverOutcome handOver(TestNode target) {
    return rule.awaitResult(
        runName + " hands over to " + target, election().handOver(target.name()));
  }

  /** Retries the handover until this leader has seen that the target is alive. */
  public void handOverWhenPossible(TestNode target) {
    rule.await(runName + " hands over to " + target, () -> handOver(target).isDone());
  }

  /** Sets a directive for {@link #LEDGER} as an operator. */
  public void set(Directive directive) {
    rule.awaitResult(
        runName + " sets the directive " + directive,
        elections.operations().set(LEDGER, directive));
  }

  /** Removes a directive for {@link #LEDGER} as an operator. */
  public void clear(Directive.Kind kind, Optional<String> node) {
    rule.awaitResult(
        runName + " removes the directive " + kind,
        elections.operations().clear(LEDGER, kind, node, OPERATOR));
  }

  /** Requests a handover of {@link #LEDGER} as an operator. */
  public HandoverOutcome requestHandover(String target) {
    return rule.awaitResult(
        runName + " requests a handover to " + target,
        elections.operations().handOver(LEDGER, target, OPERATOR));
  }

  public void close() {
    rule.awaitResult(runName + " closes", elections.closeAsync());
    recordClosed();
  }

  /** Records that the node is closed, so that any later leadership counts as a violation. */
  void recordClosed() {
    contenders
        .keySet()
        .forEach(election -> rule.history().add(runName, election, Kind.CLOSED, 0, ""));
  }

  public Optional<Leadership> leadership() {
    return leadership(LEDGER);
  }

  /** Returns the current leadership, if the contender was notified of it. */
  public Optional<Leadership> leadership(String election) {
    return elections.election(election).leadership().filter(contender(election)::wasGranted);
  }

  public boolean leads() {
    return leadership().isPresent();
  }

  public boolean leads(String election) {
    return leadership(election).isPresent();
  }

  /** Returns whether this run is or ever was the leader. */
  public boolean everLed() {
    return election().leadership().isPresent() || !contender().granted().isEmpty();
  }

  /** Fails if this run is or ever was the leader. */
  public void requireNeverLed() {
    assertFalse(everLed(), runName + " must not become leader");
  }

  /** Fails unless the contender's last {@code revoked} callback had this reason. */
  public void requireEndReason(EndReason expected) {
    assertEquals(
        Optional.of(expected),
        contender().lastReason(),
        "The reason in the last revoked callback of " + runName);
  }

  public Optional<ElectionView> view() {
    return election().view();
  }

  /** Returns the leader in this node's view. */
  public Optional<String> seenLeader() {
    return view().flatMap(ElectionView::leader).map(ElectionView.Holder::node);
  }

  /** Returns the candidates in this node's view, in their order. */
  public List<String> seenCandidates() {
    return view().stream()
        .flatMap(view -> view.candidates().stream())
        .map(ElectionView.Candidate::node)
        .toList();
  }

  public void disconnect() {
    provider.disconnect();
  }

  public void reconnect() {
    provider.reconnect();
  }

  public void freeze(Duration duration) {
    machine.freeze(duration);
  }

  public void stepWallClock(Duration step) {
    machine.stepWallClock(step);
  }

  /** Returns all leaderships that were granted to this run. */
  Stream<Leadership> leaderships() {
    return contenders.values().stream().flatMap(contender -> contender.granted().stream());
  }

  @Override
  public String toString() {
    return runName;
  }
}

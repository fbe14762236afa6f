package io.primacy.election.tck;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionException;
import io.primacy.election.ElectionObserver;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.JobHistory;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.LockUsage;
import io.primacy.election.Locks;
import io.primacy.election.NodeView;
import io.primacy.election.Operations;
import io.primacy.election.SessionView;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.election.StoreStatus;
import io.primacy.election.VoterGroup;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** Correct elections. A mutant overrides some methods. */
class MutantElections implements Elections {

  final Elections right;
  private final BiFunction<LeaderElection, Elections, LeaderElection> wrong;
  private final Map<String, LeaderElection> elections = new HashMap<>();

  MutantElections(Elections right, BiFunction<LeaderElection, Elections, LeaderElection> wrong) {
    this.right = right;
    this.wrong = wrong;
  }

  @Override
  public String node() {
    return right.node();
  }

  @Override
  public String runId() {
    return right.runId();
  }

  @Override
  public CompletionStage<Void> pulse() {
    return right.pulse();
  }

  @Override
  public ElectionsConfig config() {
    return right.config();
  }

  @Override
  public synchronized LeaderElection election(String name) {
    return elections.computeIfAbsent(name, n -> wrong.apply(right.election(n), right));
  }

  @Override
  public Shards shards(ShardGroup group, Function<String, ShardWorker> worker) {
    return right.shards(group, worker);
  }

  @Override
  public Locks locks(String name) {
    return right.locks(name);
  }

  @Override
  public String originalNamespace() {
    return right.originalNamespace();
  }

  @Override
  public Registration observeLocks(Consumer<LockUsage> observer) {
    return right.observeLocks(observer);
  }

  @Override
  public Optional<NodeView> watched(String node) {
    return right.watched(node);
  }

  @Override
  public long wallMillis() {
    return right.wallMillis();
  }

  @Override
  public List<VoterGroup> voters() {
    return right.voters();
  }

  @Override
  public void leaveElections() {
    right.leaveElections();
  }

  @Override
  public Operations operations() {
    return right.operations();
  }

  @Override
  public SessionView session() {
    return right.session();
  }

  @Override
  public StoreStatus storeStatus() {
    return right.storeStatus();
  }

  @Override
  public CompletionStage<ElectionException> failed() {
    return right.failed();
  }

  @Override
  public CompletionStage<Void> closeAsync() {
    return right.closeAsync();
  }

  @Override
  public void close() {
    right.close();
  }

  /** A correct election. A mutant overrides some methods. */
  static class MutantElection implements LeaderElection {

    final LeaderElection right;

    MutantElection(LeaderElection right) {
      this.right = right;
    }

    Leadership wrap(Leadership leadership) {
      return leadership;
    }

    Contender wrap(Contender contender) {
      return new MutantContender(contender, this);
    }

    @Override
    public String name() {
      return right.name();
    }

    @Override
    public CompletionStage<Void> campaign(Candidacy candidacy, Contender contender) {
      return right.campaign(candidacy, wrapped.computeIfAbsent(contender, this::wrap));
    }

    private final Map<Contender, Contender> wrapped = new HashMap<>();

    @Override
    public CompletionStage<Void> campaign(Candidacy candidacy) {
      return right.campaign(candidacy);
    }

    @Override
    public CompletionStage<Void> change(Candidacy candidacy) {
      return right.change(candidacy);
    }

    @Override
    public CompletionStage<Void> raiseAbove(FencingToken floor) {
      return right.raiseAbove(floor);
    }

    @Override
    public CompletionStage<Void> eligible(boolean eligible) {
      return right.eligible(eligible);
    }

    @Override
    public CompletionStage<Void> withdraw() {
      return right.withdraw();
    }

    @Override
    public CompletionStage<HandoverOutcome> handOver(String targetNode) {
      return right.handOver(targetNode);
    }

    @Override
    public CompletionStage<HandoverOutcome> stepDown(Duration coolDown) {
      return right.stepDown(coolDown);
    }

    @Override
    public Optional<Leadership> leadership() {
      return right.leadership().map(this::wrap);
    }

    @Override
    public void reportRefusedWrite() {
      right.reportRefusedWrite();
    }

    @Override
    public long refusedWrites() {
      return right.refusedWrites();
    }

    @Override
    public JobHistory jobs(Set<String> names) {
      return right.jobs(names);
    }

    @Override
    public Optional<ElectionView> view() {
      return right.view();
    }

    @Override
    public Registration observe(ElectionObserver observer) {
      return right.observe(observer);
    }

    @Override
    public Leadership awaitLeadership(Duration limit)
        throws InterruptedException, TimeoutException {
      return wrap(right.awaitLeadership(limit));
    }
  }

  /** A contender that forwards its callbacks. */
  static class MutantContender implements Contender {

    final Contender right;
    final MutantElection election;

    MutantContender(Contender right, MutantElection election) {
      this.right = right;
      this.election = election;
    }

    @Override
    public void granted(Leadership leadership) throws Exception {
      right.granted(election.wrap(leadership));
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) throws Exception {
      right.revoked(election.wrap(leadership), reason);
    }
  }

  /** A correct leadership. A mutant overrides some methods. */
  static class MutantLeadership implements Leadership {

    final Leadership right;

    MutantLeadership(Leadership right) {
      this.right = right;
    }

    @Override
    public String election() {
      return right.election();
    }

    @Override
    public FencingToken token() {
      return right.token();
    }

    @Override
    public boolean isHeld() {
      return right.isHeld();
    }

    @Override
    public Duration remaining() {
      return right.remaining();
    }

    @Override
    public <T> T whileHeld(Callable<T> action) throws Exception {
      return right.whileHeld(action);
    }

    @Override
    public CompletionStage<EndReason> ended() {
      return right.ended();
    }
  }
}

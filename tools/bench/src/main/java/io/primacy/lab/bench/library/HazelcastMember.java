package io.primacy.lab.bench.library;

import com.hazelcast.config.Config;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.CPGroup;
import com.hazelcast.cp.CPMember;
import com.hazelcast.cp.CPSubsystemManagementService;
import com.hazelcast.cp.internal.RaftService;
import com.hazelcast.cp.internal.raft.impl.RaftNode;
import com.hazelcast.cp.lock.FencedLock;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import io.primacy.lab.bench.library.ElectionLibrary.Candidate;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTaskSwitch;
import io.primacy.lab.cluster.Pause;
import io.primacy.lab.cluster.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** An embedded member of Hazelcast's CP subsystem. The holder of a FencedLock is the leader. */
@SuppressWarnings("try") // close() may be interrupted
final class HazelcastMember implements QuorumLibrary.Member {

  /** Without these, Hazelcast warns that it is slower. */
  static final List<String> JAVA_OPTIONS =
      List.of(
          "--add-modules=java.se",
          "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
          "--add-opens=java.base/java.lang=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
          "--add-opens=java.management/sun.management=ALL-UNNAMED",
          "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

  private static final String LOOPBACK = "127.0.0.1";
  private static final int LIMIT_SECONDS = 120;
  private static final Duration POLLING = Duration.ofMillis(100);

  private final HazelcastInstance instance;
  private final List<LockHolder> candidates = new CopyOnWriteArrayList<>();

  HazelcastMember(List<String> voters, int self, Duration session) throws Exception {
    instance = Hazelcast.newHazelcastInstance(config(voters, self, session));
    CPSubsystemManagementService cp = instance.getCPSubsystem().getCPSubsystemManagementService();
    if (!cp.awaitUntilDiscoveryCompleted(LIMIT_SECONDS, TimeUnit.SECONDS)) {
      throw new TimeoutException("Hazelcast did not find its CP members " + voters);
    }
    if (cp.getLocalCPMember() == null) {
      replacePredecessor(cp);
    }
    instance.getCPSubsystem().getLock("first").isLocked(); // Creates the default group.
    while (await(cp.getCPGroup(CPGroup.DEFAULT_GROUP_NAME)).members().size() < voters.size()
        || voter().map(RaftNode::getLeader).isEmpty()) {
      Pause.take(POLLING); // The measurement ends this process if that takes too long.
    }
  }

  /** A member that talks only to the given ones, on loopback. */
  static Config config(List<String> voters, int self, Duration session) {
    Config config =
        new Config()
            .setClusterName("bench")
            .setProperty("hazelcast.phone.home.enabled", "false")
            .setProperty("hazelcast.socket.bind.any", "false")
            .setProperty("hazelcast.local.localAddress", LOOPBACK)
            .setProperty("hazelcast.shutdownhook.enabled", "false") // It would not unlock.
            .setProperty("hazelcast.wait.seconds.before.join", "0");
    String own = voters.get(self);
    NetworkConfig network = config.getNetworkConfig();
    network.setPort(Integer.parseInt(own.substring(own.indexOf(':') + 1)));
    network.setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).addInterface(LOOPBACK);
    network.getJoin().getMulticastConfig().setEnabled(false);
    network.getJoin().getAutoDetectionConfig().setEnabled(false);
    network.getJoin().getTcpIpConfig().setEnabled(true).setMembers(voters);
    // The defaults suit a session of five minutes. A killed leader is noticed by its closed
    // connection, so a faster heartbeat does not shorten the failover.
    long silence = session.dividedBy(4).toMillis();
    config
        .getCPSubsystemConfig()
        .setCPMemberCount(voters.size())
        .setSessionTimeToLiveSeconds((int) session.toSeconds())
        .setSessionHeartbeatIntervalSeconds(1) // The minimum.
        .getRaftAlgorithmConfig()
        .setLeaderElectionTimeoutInMillis(silence)
        .setLeaderHeartbeatPeriodInMillis(silence);
    return config;
  }

  /* Without a log on disk, a restarted member is a stranger until an operator takes these steps. */
  private void replacePredecessor(CPSubsystemManagementService cp) throws Exception {
    for (CPMember member : await(cp.getCPMembers())) {
      if (member.getAddress().equals(instance.getCluster().getLocalMember().getAddress())) {
        await(cp.removeCPMember(member.getUuid()));
      }
    }
    await(cp.promoteToCPMember());
  }

  private static <T> T await(CompletionStage<T> call) throws Exception {
    return call.toCompletableFuture().get(LIMIT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public boolean leadsVoters() {
    return voter().filter(node -> node.getLocalMember().equals(node.getLeader())).isPresent();
  }

  private Optional<RaftNode> voter() {
    RaftService raft =
        ((HazelcastInstanceProxy) instance)
            .getOriginal()
            .node
            .getNodeEngine()
            .getService(RaftService.SERVICE_NAME);
    return raft.getAllRaftNodes().stream()
        .filter(node -> node.getGroupId().getName().equals(CPGroup.DEFAULT_GROUP_NAME))
        .findFirst();
  }

  @Override
  public Candidate campaign(String election, LeaderTask task) {
    LockHolder candidate = new LockHolder(instance.getCPSubsystem().getLock(election), task);
    candidates.add(candidate);
    return candidate;
  }

  @Override
  public void close() throws InterruptedException {
    for (LockHolder candidate : candidates) {
      if (candidate.isLeader()) {
        candidate.leave();
      }
    }
    instance.shutdown();
  }

  /** The thread that waits for the lock and owns it. It can leave only once it has the lock. */
  private static final class LockHolder implements Candidate {

    private final LeaderTaskSwitch task;
    private final CompletableFuture<Boolean> left = new CompletableFuture<>();
    private final Thread thread;

    LockHolder(FencedLock lock, LeaderTask task) {
      this.task = new LeaderTaskSwitch(task);
      thread = Threads.daemon("lock-" + lock.getName(), () -> hold(lock));
      thread.start();
    }

    private void hold(FencedLock lock) {
      lock.lock();
      try {
        task.update(true);
        left.join();
        task.close();
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void awaitRecorded() {} // The queue of a lock cannot be read.

    @Override
    public boolean isLeader() {
      return task.isLeader();
    }

    @Override
    public void leave() throws InterruptedException {
      left.complete(true);
      thread.join(TimeUnit.SECONDS.toMillis(LIMIT_SECONDS));
    }
  }
}

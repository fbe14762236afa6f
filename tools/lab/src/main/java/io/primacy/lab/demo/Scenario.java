package io.primacy.lab.demo;

import io.primacy.lab.cluster.Check;
import io.primacy.lab.cluster.ClusterProcess;
import io.primacy.lab.cluster.LedgerNode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** The scenarios of the demo in their order: what is done, and what must hold afterwards. */
enum Scenario {
  FIRST_ELECTION("First election", "Both nodes start.") {
    @Override
    void play(DemoCluster demo) throws InterruptedException {
      demo.nodes().forEach(ClusterProcess::start);
      for (ClusterProcess node : demo.nodes()) {
        demo.awaitCandidate(node, DemoCluster.PROCESS_LIMIT);
      }
      demo.awaitLeader("a node leads", node -> true);
    }

    @Override
    List<Check> check(ScenarioEvents events) {
      return List.of(
          events.oneLeader(),
          events.gapWithin(DemoCluster.TIMING.lease(), "one lease"),
          events.nothingRefused());
    }
  },

  POWER_FAILURE(
      "Power failure of the leader",
      "The leader is killed, and its ports do not answer any more.") {
    @Override
    void play(DemoCluster demo) throws InterruptedException {
      ClusterProcess leader = demo.leader();
      demo.awaitAppend();
      demo.powerOff(leader);
      demo.awaitOtherLeader(leader);
    }

    @Override
    List<Check> check(ScenarioEvents events) {
      return List.of(
          events.oneLeader(),
          events.otherNodeLeads(),
          events.gapWithin(DemoCluster.TIMING.worstCaseFailover(0), "the worst case"),
          events.nothingRefused());
    }
  },

  RESTART("Restart after the power failure", "The killed node starts again.") {
    @Override
    void play(DemoCluster demo) throws InterruptedException {
      ClusterProcess killed = demo.other(demo.leader());
      killed.start();
      demo.awaitCandidate(killed, DemoCluster.PROCESS_LIMIT);
      demo.awaitMoreAppends();
    }

    @Override
    List<Check> check(ScenarioEvents events) {
      return List.of(
          events.oneLeader(),
          events.sameLeader(),
          events.candidatesAgain(1),
          events.nothingRefused());
    }
  },

  FREEZE(
      "Frozen leader", "The leader is suspended until the other node leads. Then it continues.") {
    @Override
    void play(DemoCluster demo) throws InterruptedException {
      ClusterProcess leader = demo.leader();
      demo.awaitAppend();
      leader.whileFrozen(() -> demo.awaitOtherLeader(leader));
      demo.awaitRefusal(leader);
      demo.awaitCandidate(leader, DemoCluster.FAILOVER_LIMIT);
      demo.awaitMoreAppends();
    }

    @Override
    List<Check> check(ScenarioEvents events) {
      return List.of(
          events.oneLeader(),
          events.otherNodeLeads(),
          events.lateAppendRefused(),
          events.tokensNeverDecrease(),
          events.gapWithin(DemoCluster.TIMING.worstCaseFailover(0), "the worst case"),
          events.candidatesAgain(1));
    }
  },

  TERMINATE("Orderly stop of the leader", "The leader receives SIGTERM.") {
    @Override
    void play(DemoCluster demo) throws InterruptedException {
      ClusterProcess leader = demo.leader();
      demo.awaitAppend();
      leader.terminate(DemoCluster.PROCESS_LIMIT);
      demo.awaitOtherLeader(leader);
    }

    @Override
    List<Check> check(ScenarioEvents events) {
      return checkTransfer(events);
    }
  },

  FAILBACK(
      "Failback to a preferred node",
      "The stopped node starts again. The operator makes it the preferred node.") {
    @Override
    void play(DemoCluster demo) throws InterruptedException {
      ClusterProcess leader = demo.leader();
      ClusterProcess preferred = demo.other(leader);
      preferred.start();
      demo.awaitCandidate(preferred, DemoCluster.PROCESS_LIMIT);
      demo.run(
          preferred, "prefer", LedgerNode.ELECTION, preferred.name(), "--reason", "faster machine");
      demo.awaitOtherLeader(leader);
    }

    @Override
    List<Check> check(ScenarioEvents events) {
      return checkTransfer(events, events.commandsSucceeded("prefer"));
    }
  },

  HANDOVER(
      "Handover to a named node",
      "The operator removes the preference and names the other node as the leader.") {
    @Override
    void play(DemoCluster demo) throws InterruptedException {
      ClusterProcess leader = demo.leader();
      ClusterProcess target = demo.other(leader);
      demo.run(leader, "prefer", LedgerNode.ELECTION, "--none", "--reason", "maintenance");
      demo.run(
          target,
          "handover",
          LedgerNode.ELECTION,
          target.name(),
          "--yes",
          "--reason",
          "maintenance");
      demo.awaitOtherLeader(leader);
    }

    @Override
    List<Check> check(ScenarioEvents events) {
      return checkTransfer(events, events.commandsSucceeded("prefer", "handover"));
    }
  },

  ROLLING_RESTART(
      "Rolling restart",
      "Both nodes are drained and restarted with a supervisor, first the one that does not lead.") {
    @Override
    void play(DemoCluster demo) throws InterruptedException {
      ClusterProcess leader = demo.leader();
      for (ClusterProcess node : List.of(demo.other(leader), leader)) {
        demo.run(node, "drain", node.name(), "--yes", "--reason", "upgrade");
        demo.run(node, "stop-check", node.name());
        node.terminate(DemoCluster.PROCESS_LIMIT);
        node.start("--supervised");
        demo.awaitCandidate(node, DemoCluster.PROCESS_LIMIT);
        demo.run(node, "undrain", node.name(), "--reason", "upgraded");
      }
      demo.awaitMoreAppends();
    }

    @Override
    List<Check> check(ScenarioEvents events) {
      return checkTransfer(
          events,
          events.commandsSucceeded(
              "drain", "stop-check", "undrain", "drain", "stop-check", "undrain"),
          events.candidatesAgain(2));
    }
  },

  SUPERVISED_KILL(
      "Crash of a supervised leader",
      "The leader is killed. Its supervisor closes its session and starts it again.") {
    @Override
    void play(DemoCluster demo) throws InterruptedException {
      ClusterProcess leader = demo.leader();
      demo.awaitAppend();
      leader.killSupervised();
      demo.awaitOtherLeader(leader);
      demo.awaitCandidate(leader, DemoCluster.PROCESS_LIMIT);
      demo.awaitMoreAppends();
    }

    @Override
    List<Check> check(ScenarioEvents events) {
      return List.of(
          events.oneLeader(),
          events.otherNodeLeads(),
          events.supervisorClosedSession(),
          events.fasterThanWithoutSupervisor(),
          events.candidatesAgain(1),
          events.nothingRefused());
    }
  },

  PREPARE_MOVE(
      "Restart with both stores",
      "Both nodes are restarted with the new store, and the old one as move-from.") {
    @Override
    void play(DemoCluster demo) throws InterruptedException {
      ClusterProcess leader = demo.leader();
      demo.move().restartWithBothStores(List.of(demo.other(leader), leader));
      demo.awaitOtherLeader(leader);
    }

    @Override
    List<Check> check(ScenarioEvents events) {
      return checkTransfer(events);
    }
  },

  MOVE("Move to the new store", "The operator moves the records while the leader works.") {
    @Override
    void play(DemoCluster demo) throws InterruptedException {
      demo.run(demo.leader(), "move", "--yes");
      demo.awaitAppendsForALease();
    }

    @Override
    List<Check> check(ScenarioEvents events) {
      return List.of(
          events.oneLeader(),
          events.sameLeader(),
          events.commandsSucceeded("move"),
          events.nothingRefused());
    }
  },

  LEAVE_OLD_STORE(
      "Restart without the old store",
      "Both nodes are restarted without move-from. Then the old store is switched off.") {
    @Override
    void play(DemoCluster demo) throws InterruptedException {
      ClusterProcess leader = demo.leader();
      demo.move().restartWithNewStore(List.of(demo.other(leader), leader));
      demo.awaitOtherLeader(leader);
      for (ClusterProcess server : demo.move().from().processes()) {
        server.kill(DemoCluster.PROCESS_LIMIT);
      }
      demo.awaitAppendsForALease();
    }

    @Override
    List<Check> check(ScenarioEvents events) {
      return checkTransfer(events);
    }
  };

  /** What the demo plays by default. */
  static final List<Scenario> FAULTS = List.copyOf(EnumSet.range(FIRST_ELECTION, SUPERVISED_KILL));

  /** What it plays with {@code --move-to}. */
  static final List<Scenario> OF_A_MOVE =
      List.of(FIRST_ELECTION, PREPARE_MOVE, MOVE, LEAVE_OLD_STORE);

  private final String title;
  private final String description;

  Scenario(String title, String description) {
    this.title = title;
    this.description = description;
  }

  /** Counts from 1. */
  int number() {
    return (FAULTS.contains(this) ? FAULTS : OF_A_MOVE).indexOf(this) + 1;
  }

  String title() {
    return title;
  }

  /** What is done, in a sentence. */
  String description() {
    return description;
  }

  /**
   * Plays the scenario and waits until the leadership is stable.
   *
   * @throws ClusterException if an expected event does not occur in time
   */
  abstract void play(DemoCluster demo) throws InterruptedException;

  /** Checks the events of the scenario. */
  abstract List<Check> check(ScenarioEvents events);

  /* The other node leads, and it did not have to wait for the end of a lease. */
  private static List<Check> checkTransfer(ScenarioEvents events, Check... more) {
    List<Check> checks = new ArrayList<>(List.of(events.oneLeader(), events.otherNodeLeads()));
    checks.addAll(List.of(more));
    checks.add(
        events.gapWithin(DemoCluster.TIMING.callTimeout().multipliedBy(2), "two store calls"));
    checks.add(events.nothingRefused());
    return checks;
  }
}

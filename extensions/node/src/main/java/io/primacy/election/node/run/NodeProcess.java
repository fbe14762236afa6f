package io.primacy.election.node.run;

import io.primacy.election.Candidacy;
import io.primacy.election.ElectionException;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.node.http.NodeEndpoints;
import io.primacy.election.node.metrics.ManagedBeans;
import io.primacy.election.node.metrics.NodeMetrics;
import io.primacy.election.service.ElectionService;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs this process as one node, until it is told to stop or can never lead again. */
public final class NodeProcess {

  private NodeProcess() {}

  /** What a node does while it leads. */
  @FunctionalInterface
  public interface Work {

    /** Adds contenders, components and health checks. */
    void addTo(ElectionService.Builder service);

    /** Called before {@link #addTo}, so that the work can tell the elections about its limits. */
    default void describeTo(Elections elections) {}

    /** Turns a configured candidacy into the one that the node publishes. */
    default Candidacy adjust(Candidacy configured) {
      return configured;
    }

    /**
     * Called before the node becomes a candidate.
     *
     * @param refresh to be called when the result of {@link #adjust} has changed
     */
    default void setRefreshCallback(Runnable refresh) {}

    /** Called before the node becomes a candidate. */
    default void opened(Elections elections) {}

    /** Called before the node becomes a candidate, if it has a supervisor. */
    default void supervisedBy(SupervisorConnection supervisor) {}

    /**
     * Called when the node was asked to end and has closed its elections.
     *
     * @return the exit code of the process
     */
    default int closed() {
      return 0;
    }
  }

  /**
   * Opens the node, becomes a candidate, and waits. SIGTERM and SIGINT hand over and end the
   * process, usually with code 0; then this method never returns. SIGHUP reads the configuration
   * again.
   *
   * @param work what the application does while it leads, and its own health checks
   * @return why the node can never lead again
   */
  public static ElectionException run(NodeConfig config, EventSink events, Work work)
      throws InterruptedException {
    return run(config, events, work, new CompletableFuture<>());
  }

  /**
   * Runs a node with work that ends by itself.
   *
   * @param finished ends the process when it completes
   */
  public static ElectionException run(
      NodeConfig config, EventSink events, Work work, CompletionStage<Void> finished)
      throws InterruptedException {
    Elections elections = Elections.open(config.elections().closedByApplication());
    ElectionService service;
    Optional<SupervisorConnection> supervisor;
    try {
      ElectionService.Builder builder = serviceBuilder(config, elections, events);
      config
          .candidacies()
          .forEach(each -> builder.candidate(each.election(), work.adjust(each.candidacy())));
      work.describeTo(elections);
      work.addTo(builder);
      service = builder.build();
      supervisor =
          SupervisorConnection.connect(
              elections, config.watchdog().heartbeatInterval(), () -> onSupervisorDeath(events));
    } catch (RuntimeException e) {
      elections.close();
      throw e;
    }
    NodeEnding ending = new NodeEnding(service, events);
    finished.thenRun(ending::finish);
    Thread shutdownHook = NodeThreads.onShutdown(() -> stop(ending, events, work, supervisor));
    try {
      ConfigReload reload = new ConfigReload(config, service, events, work::adjust);
      HangupSignal.onSignal(reload);
      work.setRefreshCallback(reload::refresh);
      supervisor.ifPresent(work::supervisedBy);
      ending.deferClosingDuring(() -> {
        work.opened(elections);
        start(service, events);
      });
      return new StartupMonitor(service.status(), config, events).awaitFailure();
    } finally {
      // Remove the shutdown hook, because it exits with success, which is right only after a
      // signal.
      if (tryRemoveHook(shutdownHook)) {
        ending.stop();
        events.flush();
      }
    }
  }

  /** Returns a builder with all the parts of a running node. */
  static ElectionService.Builder serviceBuilder(
      NodeConfig config, Elections elections, EventSink events) {
    events.setNodeName(elections::node);
    ElectionService.Builder node = ElectionService.builder(elections);
    config.candidacies().forEach(each -> node.candidate(each.election(), each.candidacy()));
    node.lifecycle(config.lifecycle());
    config.checks().forEach(check -> node.healthCheck(check.open()));
    config.database().ifPresent(node::database);
    node.extension(new ManagedBeans());
    config
        .http()
        .ifPresent(http -> {
          NodeMetrics metrics = new NodeMetrics(); // Without a port, nobody could read them.
          node.extension(metrics).extension(new NodeEndpoints(http, metrics, events));
        });
    config.statistics().ifPresent(file -> node.extension(new LeaseStatistics(file)));
    node.extension(new EventReporter(elections, events));
    return node;
  }

  static void start(ElectionService service, EventSink events) {
    ElectionsConfig config = service.status().elections().config();
    events.accept(
        NodeEvents.started(
            config.namespace(), config.provider().name(), ProcessHandle.current().pid()));
    service.start();
  }

  /*
   * Halts with an explicit code, because the JVM would report the signal, and a graceful shutdown
   * is not a failure.
   */
  private static void stop(
      NodeEnding ending, EventSink events, Work work, Optional<SupervisorConnection> supervisor) {
    int code = ExitCode.OK;
    try {
      boolean isSessionSettled = ending.stop();
      code = work.closed();
      supervisor.ifPresent(connection -> connection.sendAskedToEnd(isSessionSettled));
    } finally {
      events.flush();
      Runtime.getRuntime().halt(code);
    }
  }

  /* Ends the process, so that its ports and its session are free when the node is started again. */
  private static void onSupervisorDeath(EventSink events) {
    events.accept(NodeEvents.supervisorDied());
    System.exit(0);
  }

  private static boolean tryRemoveHook(Thread hook) {
    try {
      return Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException alreadyStopping) {
      return false;
    }
  }
}

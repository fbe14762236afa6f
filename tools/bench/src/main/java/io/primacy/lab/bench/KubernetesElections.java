package io.primacy.lab.bench;

import io.primacy.election.Timing;
import io.primacy.lab.bench.LibraryParticipant.Behavior;
import io.primacy.lab.bench.library.ElectionLibraries;
import io.primacy.lab.bench.library.ElectionLibrary;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.report.Comparison;
import io.primacy.lab.bench.report.Result.Figure;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.KubernetesStore;
import io.primacy.lab.cluster.Pause;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;

/** Handover, failover and load where Lease objects of Kubernetes keep the elections. */
final class KubernetesElections extends BackendComparison {

  private static final Duration LEASE = Duration.ofSeconds(4);

  /** The lease that the documentation of fabric8's LeaderElector uses. */
  private static final Duration IDLE_LEASE = Duration.ofSeconds(15);

  private static final Duration START_LIMIT = Duration.ofMinutes(2); // The machine can be busy.
  private static final String FROZEN = "frozen, two leaders at once";
  private static final String REQUESTS = "requests when idle";
  private static final int FREEZES = 5; // They run concurrently, because each one mostly waits.

  private final KubernetesStore server = new KubernetesStore();

  KubernetesElections() {
    super("Elections on Kubernetes", Backend.KUBERNETES, LEASE);
  }

  @Override
  String about() {
    return """
    Two processes and one API server with one etcd; times are measured as on ZooKeeper. The \
    renew deadline and the retry period of fabric8's LeaderElector have the proportions of \
    its documentation. *Requests* are those for Lease objects during one lease.\
    """;
  }

  @Override
  Optional<String> missing() {
    return server.missing();
  }

  @Override
  List<Comparison> comparisons(boolean quick) {
    List<Comparison> all = new ArrayList<>(super.comparisons(quick));
    all.add(comparison("Two leaders after a frozen one resumes", FROZEN, LEASE));
    all.add(
        comparison("Requests of two idle nodes", REQUESTS, IDLE_LEASE).countedFor(idleTime(quick)));
    return all;
  }

  private static Duration idleTime(boolean quick) {
    return quick ? IDLE_LEASE.dividedBy(3) : IDLE_LEASE;
  }

  @Override
  List<Figure> run(boolean quick, Progress progress) throws Exception {
    try (Cluster cluster = Cluster.in(ScratchFolders.create())) {
      server.start(cluster, Timing.ofLease(IDLE_LEASE), START_LIMIT);
      List<Figure> figures = new ArrayList<>(super.run(quick, progress));
      Samples samples = new Samples();
      for (ElectionLibrary library : ElectionLibraries.on(Backend.KUBERNETES)) {
        measureIdle(library, idleTime(quick), samples);
      }
      figures.addAll(samples.figures());
      return figures;
    }
  }

  /**
   * Measures one library at a time, because the server's request counter does not tell them apart.
   */
  private void measureIdle(ElectionLibrary library, Duration time, Samples samples)
      throws Exception {
    try (Group group = group(library, "idle", IDLE_LEASE, Behavior.PLAIN)) {
      group.prepare();
      Pause.take(IDLE_LEASE.dividedBy(3)); // Waits until the startup requests are over.
      long before = server.requests();
      long begun = System.nanoTime();
      Pause.take(time);
      double seconds = (System.nanoTime() - begun) / 1e9;
      samples.add(library.name(), REQUESTS, "per second", (server.requests() - before) / seconds);
    }
  }

  private String service() {
    return server.kubeconfig().toString();
  }

  @Override
  Group group(ElectionLibrary library, String election, Duration timeout, Behavior behavior)
      throws IOException {
    Path folder = ScratchFolders.create();
    // The groups share one server, where names must be unique, in lower case and without spaces.
    String unique = (election + "-" + library.name()).toLowerCase(Locale.ROOT).replace(' ', '-');
    return new Group(
        List.of(unique + "-a", unique + "-b"),
        timeout,
        node ->
            new LibraryParticipant(library, service(), node, timeout, unique, behavior, folder));
  }

  @Override
  void measureFrozen(boolean quick, Steps steps, Samples samples, Progress progress)
      throws Exception {
    progress.at(0, 1, "frozen");
    List<String> peers = new ArrayList<>();
    List<Callable<OptionalLong>> trials = new ArrayList<>();
    for (int i = 0; i < (quick ? 1 : FREEZES); i++) {
      for (ElectionLibrary library : ElectionLibraries.on(Backend.KUBERNETES)) {
        Duration before = steps.randomPart(LEASE);
        Group group = group(library, "frozen" + i, LEASE, Behavior.POLLS);
        peers.add(library.name());
        trials.add(() -> freeze(group, before));
      }
    }
    List<OptionalLong> shared = steps.together(trials);
    for (int i = 0; i < shared.size(); i++) {
      samples.addGap(peers.get(i), FROZEN, shared.get(i));
    }
  }

  /** Returns the time with two leaders; empty if no other process led. */
  private static OptionalLong freeze(Group group, Duration before) throws Exception {
    try (group) {
      group.prepare();
      Pause.take(before);
      LibraryParticipant leader = group.leader();
      boolean replaced = group.freeze(leader, () -> {});
      return TwoLeaders.shared(leader, group.others(leader), replaced);
    }
  }
}

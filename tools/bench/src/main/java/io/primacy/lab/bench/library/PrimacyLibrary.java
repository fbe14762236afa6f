package io.primacy.lab.bench.library;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.Providers;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.lab.bench.library.ElectionLibrary.Candidate;
import io.primacy.lab.bench.library.ElectionLibrary.Client;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import io.primacy.lab.bench.library.ElectionLibrary.TargetedCandidate;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Primacy on one of its backends. */
public record PrimacyLibrary(Backend backend) implements ElectionLibrary {

  /** A contender that does nothing while it leads. */
  public static final Contender IDLE = contender(LeaderTask.onStart(() -> {}));

  private static final int LIMIT_SECONDS = 30;

  /** Loads the providers once, so that the participants share their class loaders. */
  private static final class Installed {
    static final Providers PROVIDERS = InstalledBackends.providers();
  }

  @Override
  public String name() {
    return "Primacy";
  }

  @Override
  public Client connect(String service, String node, Duration session) {
    return client(config(backend, service, node, session));
  }

  static Client client(ElectionsConfig config) {
    Elections elections = Elections.open(config);
    return new Client() {
      @Override
      public Candidate campaign(String name, LeaderTask task) {
        LeaderElection election = elections.election(name);
        return new PrimacyCandidate(
            election, election.campaign(Candidacy.plain(), contender(task)));
      }

      @Override
      public void close() {
        elections.close();
      }
    };
  }

  /** The configuration of a participant; see {@link ElectionLibrary#connect}. */
  public static ElectionsConfig config(
      Backend backend, String service, String node, Duration session) {
    return builder(backend, service, node, session).lease(session).build();
  }

  /** The same configuration without a lease. */
  static ElectionsConfig.Builder builder(
      Backend backend, String service, String node, Duration session) {
    // ZooKeeper's client is on the class path, where the other libraries need it too.
    Providers providers =
        backend == Backend.ZOOKEEPER ? Providers.onClassPath() : Installed.PROVIDERS;
    ElectionsConfig.Builder config =
        ElectionsConfig.builder()
            .namespace("bench")
            .node(node)
            .provider(providers.get(backend.provider()));
    String setting =
        switch (backend) {
          case ZOOKEEPER -> "connect";
          case POSTGRES, MYSQL -> "url";
          case KUBERNETES -> "kubeconfig";
        };
    return config.set("election." + backend.provider() + "." + setting, service);
  }

  private static Contender contender(LeaderTask task) {
    return new Contender() {
      @Override
      public void granted(Leadership leadership) {
        task.start();
      }

      @Override
      public void revoked(Leadership leadership, EndReason reason) {
        task.stop();
      }
    };
  }

  record PrimacyCandidate(LeaderElection election, CompletionStage<Void> recorded)
      implements TargetedCandidate {

    @Override
    public void awaitRecorded() throws Exception {
      recorded.toCompletableFuture().get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public boolean isLeader() {
      return election.leadership().filter(Leadership::isHeld).isPresent();
    }

    @Override
    public void handOverTo(String node) throws Exception {
      HandoverOutcome outcome =
          election.handOver(node).toCompletableFuture().get(LIMIT_SECONDS, TimeUnit.SECONDS);
      if (!outcome.isDone()) {
        throw new IllegalStateException("The handover to " + node + " failed: " + outcome);
      }
    }

    @Override
    public void leave() throws Exception {
      election.withdraw().toCompletableFuture().get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }
  }
}

package io.primacy.lab.bench.library;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderElectionConfigBuilder;
import io.fabric8.kubernetes.client.extended.leaderelection.resourcelock.LeaseLock;
import io.primacy.lab.bench.library.ElectionLibrary.Candidate;
import io.primacy.lab.bench.library.ElectionLibrary.Client;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTaskSwitch;
import java.io.File;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The elector of fabric8's client for Kubernetes, with a Lease object as its lock. */
record KubernetesLibrary() implements ElectionLibrary {

  private static final String NAMESPACE = "default";
  private static final int LIMIT_SECONDS = 60;

  @Override
  public String name() {
    return "fabric8 LeaderElector";
  }

  @Override
  public Backend backend() {
    return Backend.KUBERNETES;
  }

  private static KubernetesClient open(String kubeconfig) {
    return new KubernetesClientBuilder()
        .withConfig(Config.fromKubeconfig(new File(kubeconfig)))
        .build();
  }

  @Override
  public Client connect(String service, String node, Duration session) {
    KubernetesClient client = open(service);
    return new Client() {
      @Override
      public Candidate campaign(String election, LeaderTask task) {
        return new Elector(client, node, session, election, task);
      }

      @Override
      public void close() {
        client.close();
      }
    };
  }

  /** The lease, renew deadline and retry period keep the documented ratio of 15 s, 10 s and 2 s. */
  private static final class Elector implements Candidate {

    private final LeaderTaskSwitch role;
    private final CountDownLatch tried = new CountDownLatch(1);
    private final CompletableFuture<?> run;

    Elector(
        KubernetesClient client, String node, Duration lease, String election, LeaderTask task) {
      role = new LeaderTaskSwitch(task);
      run =
          client
              .leaderElector()
              .withConfig(
                  new LeaderElectionConfigBuilder()
                      .withName(election)
                      .withLock(new LeaseLock(NAMESPACE, election, node))
                      .withLeaseDuration(lease)
                      .withRenewDeadline(lease.multipliedBy(10).dividedBy(15))
                      .withRetryPeriod(lease.multipliedBy(2).dividedBy(15))
                      .withReleaseOnCancel(true)
                      .withLeaderCallbacks(
                          new LeaderCallbacks(
                              () -> role.update(true),
                              () -> role.update(false),
                              leader -> tried.countDown()))
                      .build())
              .build()
              .start();
    }

    /** There is no list of candidates, so this waits until it has seen a leader. */
    @Override
    public void awaitRecorded() throws Exception {
      if (!tried.await(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        throw new TimeoutException("No leader was seen within " + LIMIT_SECONDS + " s");
      }
    }

    @Override
    public boolean isLeader() {
      return role.isLeader();
    }

    /** Stops the task first, because the elector releases the lock before it calls back. */
    @Override
    public void leave() {
      role.close();
      run.cancel(true);
    }
  }
}

package io.primacy.election.kubernetes.internal.leases;

import static io.primacy.election.kubernetes.Stores.join;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.LastRecovery;
import io.primacy.election.kubernetes.KubernetesProvider;
import io.primacy.election.kubernetes.Stores;
import io.primacy.election.spi.ElectionBackend;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** The processes in a test that restores etcd. */
final class RecoveringNodes implements AutoCloseable {

  private final Path kubeconfig;
  private final Duration lease;
  private final List<Runnable> closers = new ArrayList<>();

  RecoveringNodes(Path kubeconfig, Duration lease) {
    this.kubeconfig = kubeconfig;
    this.lease = lease;
  }

  ElectionBackend store() {
    ElectionBackend store = Stores.open(kubeconfig, Stores.PATIENCE);
    closers.add(store::close);
    return store;
  }

  Elections node(String name, String recovery) {
    Elections node =
        Elections.open(
            ElectionsConfig.builder()
                .node(name)
                .provider(new KubernetesProvider())
                .set("election.timing.lease", lease.toMillis() + "ms")
                .set("election.kubernetes.kubeconfig", kubeconfig.toString())
                .set("election.kubernetes.recovery", recovery)
                .build());
    closers.add(node::close);
    return node;
  }

  /** Campaigns, and returns the token. */
  static long lead(Elections node) throws Exception {
    node.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
    return token(node);
  }

  static long token(Elections node) throws Exception {
    return node.election("ledger").awaitLeadership(Stores.PATIENCE).token().value();
  }

  /** Waits for a recovery whose floor is above a token, and returns it. */
  static LastRecovery awaitRecovery(Elections node, long token) {
    List<LastRecovery> found = new ArrayList<>();
    Stores.await("recovery")
        .until(() -> {
          try {
            join(node.operations().lastRecovery())
                .filter(last -> last.floor() > token)
                .ifPresent(found::add);
          } catch (CompletionException e) {
            // The store is refused until then.
          }
          return !found.isEmpty();
        });
    return found.get(0);
  }

  static void awaitPending(Elections node, String text) {
    Stores.await("recovery that says '" + text + "'")
        .until(() ->
            join(node.operations().pendingRecovery().exceptionally(failure -> Optional.empty()))
                .orElse("")
                .contains(text));
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
    closers.clear();
  }
}

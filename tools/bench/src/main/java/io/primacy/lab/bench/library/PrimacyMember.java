package io.primacy.lab.bench.library;

import static java.util.Objects.requireNonNull;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.lab.bench.library.ElectionLibrary.Backend;
import io.primacy.lab.bench.library.ElectionLibrary.Candidate;
import io.primacy.lab.bench.library.ElectionLibrary.Client;
import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import io.primacy.lab.cluster.Pause;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Primacy with an embedded voter, or as a client of ZooKeeper. */
@SuppressWarnings("try") // close() may be interrupted
final class PrimacyMember implements QuorumLibrary.Member {

  private static final Duration POLLING = Duration.ofMillis(100);

  private final QuorumLibrary library;
  private final Client client;
  private volatile @Nullable ElectionBackend voter;

  PrimacyMember(QuorumLibrary library, List<String> voters, int self, Duration lease, Path data)
      throws InterruptedException {
    this.library = library;
    client =
        PrimacyLibrary.client(
            library.isEmbedded()
                ? embedded(voters, self, lease, data)
                : PrimacyLibrary.config(
                    Backend.ZOOKEEPER, String.join(",", voters), node(self), lease));
    while (library.isEmbedded() && !areVotersUpToDate()) {
      Pause.take(POLLING); // The measurement ends this process if that takes too long.
    }
  }

  private static String node(int index) {
    return "n" + index;
  }

  private ElectionsConfig embedded(List<String> voters, int self, Duration lease, Path data) {
    String provider = library.name().toLowerCase(Locale.ROOT);
    String prefix = "election." + provider + ".";
    String members =
        IntStream.range(0, voters.size())
            .mapToObj(i -> node(i) + "=" + voters.get(i))
            .collect(Collectors.joining(","));
    return ElectionsConfig.builder()
        .namespace("bench")
        .node(node(self))
        .lease(lease)
        .provider(keepingVoter(InstalledBackends.providers().get(provider)))
        .set(prefix + "members", members)
        .set(prefix + (library == QuorumLibrary.RAFT ? "log-dir" : "data-dir"), data.toString())
        .build();
  }

  /* A proxy, because a node opens the backend with the class loader of its provider. */
  private ElectionProvider keepingVoter(ElectionProvider provider) {
    return (ElectionProvider)
        Proxy.newProxyInstance(
            provider.getClass().getClassLoader(),
            new Class<?>[] {ElectionProvider.class},
            (proxy, method, arguments) -> {
              Object result = method.invoke(provider, arguments);
              if (result instanceof ElectionBackend opened) {
                voter = opened;
              }
              return result;
            });
  }

  private boolean areVotersUpToDate() {
    return requireNonNull(voter)
        .voters()
        .thenApply(all -> all.stream().allMatch(one -> one.state() == State.UP_TO_DATE))
        .exceptionally(unanswered -> false)
        .toCompletableFuture()
        .join();
  }

  /* Applications have no use for the voters' leader, so there is no API for it. */
  @Override
  public boolean leadsVoters() throws ReflectiveOperationException {
    List<String> getters =
        library == QuorumLibrary.RAFT
            ? List.of("store", "group", "channel", "getProtocolStack", "getTopProtocol", "isLeader")
            : List.of("voter", "raft", "isLeader");
    Object value = voter;
    for (String getter : getters) {
      value = value == null ? null : getter(value.getClass(), getter).invoke(value);
    }
    return Boolean.TRUE.equals(value);
  }

  private static Method getter(Class<?> type, String name) throws NoSuchMethodException {
    try {
      Method own = type.getDeclaredMethod(name);
      own.setAccessible(true);
      return own;
    } catch (NoSuchMethodException inherited) {
      return type.getMethod(name);
    }
  }

  @Override
  public Candidate campaign(String election, LeaderTask task) throws Exception {
    return client.campaign(election, task);
  }

  @Override
  public void close() throws Exception {
    client.close();
  }
}

package io.primacy.recovery;

import static io.primacy.testing.Await.await;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.ElectionException;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.tck.internal.history.Event;
import io.primacy.election.tck.internal.history.HistoryChecker;
import io.primacy.election.tck.internal.history.HistoryFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** Whole nodes in one election. Closing it checks that no two led at once, and that tokens rose. */
final class CheckedNodes implements AutoCloseable {

  static final String ELECTION = "ledger";
  static final Actor OPERATOR = new Actor("alice", "the old server is off");

  private final String store;
  private final Duration lease;
  private final Path file;
  private final HistoryFile history;
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private final List<Long> tokens = new CopyOnWriteArrayList<>();
  private final Thread sampler = new Thread(this::sample, "sampler");

  /** A candidate that records its leaderships. */
  final class Node implements Contender {

    final Elections elections;
    private final String name;
    private final List<Leadership> leaderships = new CopyOnWriteArrayList<>();

    private Node(ElectionsConfig config) {
      this.name = config.node();
      this.elections = Elections.open(config);
    }

    LeaderElection election() {
      return elections.election(ELECTION);
    }

    Optional<Leadership> held() {
      return leaderships.stream().filter(Leadership::isHeld).findAny();
    }

    /**
     * Waits until the node reports a recovery with this text, and returns the whole report. The
     * question fails for as long as the node is between two servers.
     */
    String awaitReport(String text) throws Exception {
      return await(name + " reports " + text)
          .ignoreExceptionsMatching(e -> e.getCause() instanceof ElectionException)
          .until(
              () -> get(elections.operations().pendingRecovery()).orElse("no recovery"),
              report -> report.contains(text));
    }

    @Override
    public void granted(Leadership leadership) {
      long token = leadership.token().value();
      history.add(name, ELECTION, Event.Kind.GRANTED, token, "");
      tokens.add(token);
      leaderships.add(leadership);
      history.add(name, ELECTION, Event.Kind.GRANTED_RETURNED, token, "");
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      long token = leadership.token().value();
      history.add(name, ELECTION, Event.Kind.REVOKED, token, reason.name());
      history.add(name, ELECTION, Event.Kind.REVOKED_RETURNED, token, "");
    }
  }

  CheckedNodes(String store, Duration lease, Path file) throws IOException {
    this.store = store;
    this.lease = lease;
    this.file = file;
    this.history = HistoryFile.open(file);
    sampler.start();
  }

  /** Starts a candidate. The settings are names and values. */
  Node start(String name, String url, String... settings) {
    Node node = new Node(config(name, url, settings));
    nodes.add(node);
    history.add(name, ELECTION, Event.Kind.CAMPAIGNED, Event.NONE, "");
    var _ = node.election().campaign(Candidacy.plain(), node);
    return node;
  }

  private ElectionsConfig config(String name, String url, String... settings) {
    String prefix = "election." + store + ".";
    ElectionsConfig.Builder config =
        ElectionsConfig.builder()
            .node(name)
            .provider(store)
            .lease(lease)
            .set(prefix + "url", url)
            .set(prefix + "user", "primacy");
    for (int i = 0; i < settings.length; i += 2) {
      config.set(prefix + settings[i], settings[i + 1]);
    }
    return config.build();
  }

  Elections openCommand(String url) {
    return Elections.open(config("operator", url).asClientOnly());
  }

  /** Does what 'primacy accept --force' does. */
  void acceptByForce(String url) throws Exception {
    try (Elections command = openCommand(url)) {
      get(command.operations().accept(OPERATOR, true));
    }
  }

  /** Waits until each node has an open session and is a candidate, and one of them leads. */
  Node awaitAll() throws Exception {
    await("all nodes are candidates")
        .until(() ->
            nodes.stream()
                .allMatch(node ->
                    node.election().view().flatMap(v -> v.candidate(node.name)).isPresent()));
    return awaitLeaderAbove(0);
  }

  /** Waits until a node leads with a higher token than this one. */
  Node awaitLeaderAbove(long token) throws Exception {
    Node[] found = new Node[1];
    await("a leader with a token above " + token)
        .until(() -> {
          for (Node node : nodes) {
            if (node.held().filter(held -> held.token().value() > token).isPresent()) {
              found[0] = node;
              return true;
            }
          }
          return false;
        });
    return found[0];
  }

  /** Lets the leader step down, so that another token is granted. */
  void changeLeader() throws Exception {
    Node leader = awaitLeaderAbove(0);
    long before = lastToken();
    get(leader.election().stepDown(Duration.ZERO));
    awaitLeaderAbove(before);
  }

  long lastToken() {
    return tokens.getLast();
  }

  /** Lets two leases pass, in which no leadership may begin. */
  void requireNoNewLeader() {
    long before = lastToken();
    pass(lease.multipliedBy(2));
    assertEquals(before, lastToken());
  }

  void stopNodes() {
    nodes.forEach(node -> node.elections.close());
    nodes.clear();
  }

  @Override
  public void close() throws IOException {
    stopNodes();
    sampler.interrupt();
    try {
      sampler.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    history.close();
    assertEquals(List.of(), HistoryChecker.check(HistoryFile.read(List.of(file))));
    assertEquals(tokens.stream().distinct().sorted().toList(), tokens);
    assertThat(tokens).allMatch(token -> token < 1L << 53);
  }

  private void sample() {
    while (!Thread.currentThread().isInterrupted()) {
      nodes.forEach(node -> node.leaderships.forEach(each -> history.sample(node.name, each)));
      LockSupport.parkNanos(10_000_000);
    }
  }

  static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(120, SECONDS);
  }

  static void pass(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    while (end - System.nanoTime() > 0) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }
}

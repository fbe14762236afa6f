package io.primacy.election.node.operate;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.ElectionException;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Interruptions;
import io.primacy.election.Names;
import io.primacy.election.NodeView;
import io.primacy.election.Operations;
import io.primacy.election.ShardGroupView;
import io.primacy.election.StoreMove;
import io.primacy.election.Timing;
import io.primacy.election.node.config.CommandConfig;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.service.internal.RenewalTimes;
import io.primacy.election.node.run.StoreProbe;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives commands access to the elections of one namespace. Each call has a time limit. This process
 * is never a candidate.
 */
final class OperatorSession implements AutoCloseable {

  /* Longer than the operations' own timeout, because their error is more informative. */
  private static final int CALL_TIMEOUTS = Operations.CALL_TIMEOUTS_PER_CHANGE + 2;

  /**
   * A move gives up by itself when a store stops answering, so this only limits a very slow one.
   */
  private static final Duration LONGEST_MOVE = Duration.ofHours(1);

  private final CommandConfig target;
  private final Elections elections;
  private Duration wait;
  private Optional<StoreContents> contents;
  private @Nullable StoreListing listing;
  private @Nullable List<String> names;

  /**
   * @param contents what the store contains, if it was asked already
   */
  OperatorSession(CommandConfig target, Duration wait, Optional<StoreContents> contents) {
    this.target = target;
    this.wait = wait;
    this.contents = contents;
    this.elections = Elections.open(target.store());
  }

  /** Returns this session. If the namespace has no elections, closes it and throws instead. */
  OperatorSession requiringElections() {
    try {
      if (names().isEmpty()) {
        throw refused(noElections());
      }
      return this;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Explains that the store knows no election in this namespace. */
  String noElections() {
    String namespace = config().namespace();
    return contents
        .map(
            found ->
                "Namespace '"
                    + namespace
                    + "' has never been seen: it contains no elections."
                    + Texts.closest(namespace, found.namespaces()))
        .orElse(
            "No election is known in namespace '"
                + namespace
                + "'. Check its name. A new election"
                + " can take a minute to appear; to use it earlier, list it in a configuration file.");
  }

  /** Shortens the time for which each later call waits. */
  void waitAtMost(Duration limit) {
    wait = limit.compareTo(wait) < 0 ? limit : wait;
  }

  ElectionsConfig config() {
    return target.store();
  }

  /** The configuration, from a file or a URL. */
  CommandConfig target() {
    return target;
  }

  /** The node of the command line, or else that of the file. */
  String nodeOrOwn(@Nullable String given) {
    return Optional.ofNullable(given)
        .or(target::node)
        .orElseThrow(
            () ->
                refused(
                    "Name a NODE."
                        + contents
                            .map(found -> found.nodes(config().namespace()))
                            .filter(nodes -> !nodes.isEmpty())
                            .map(nodes -> " There are: " + Texts.some(nodes) + ".")
                            .orElse("")));
  }

  Elections elections() {
    return elections;
  }

  Operations operations() {
    return elections.operations();
  }

  /** The elections of the file in its order, or else those that the store contains. */
  List<String> names() {
    if (names == null) {
      names = target.elections().isEmpty() ? stored() : target.elections();
    }
    return names;
  }

  /** All elections of the namespace that can be found, also those that the file does not list. */
  List<String> stored() {
    return contents()
        .map(found -> found.elections(config().namespace()))
        .orElseGet(() -> await("list the elections", withRetries(operations()::elections)));
  }

  /** The sets of locks in the namespace; empty if the store does not list its records. */
  Optional<List<String>> lockSets() {
    return contents().map(found -> found.lockSets(config().namespace()));
  }

  /**
   * Lists the elections again, unless the file does. Does not wait, and fails if the store does.
   */
  CompletionStage<List<String>> listAgain() {
    if (!target.elections().isEmpty()) {
      return CompletableFuture.completedFuture(target.elections());
    }
    return listing()
        .ask()
        .thenCompose(
            listed ->
                listed
                    .<CompletionStage<List<String>>>map(
                        found ->
                            CompletableFuture.completedFuture(
                                found.elections(config().namespace())))
                    .orElseGet(operations()::elections));
  }

  /*
   * Ignores failures, because a user with access to one namespace may not be allowed to list the
   * others.
   */
  private Optional<StoreContents> contents() {
    if (contents.isEmpty()) {
      contents = listing().ask().exceptionally(failure -> Optional.empty()).join();
    }
    return contents;
  }

  private synchronized StoreListing listing() {
    if (listing == null) {
      listing = new StoreListing(target);
    }
    return listing;
  }

  /** The longest lease of all open sessions; zero if there is none. */
  Duration longestLease() {
    List<String> nodes = contents.map(found -> found.nodes(config().namespace())).orElse(List.of());
    return read(nodes, Duration.ZERO, damaged -> {}).values().stream()
        .filter(NodeView::open)
        .map(NodeView::lease)
        .max(Duration::compareTo)
        .orElse(Duration.ZERO);
  }

  boolean isWitness() {
    return target.isWitness();
  }

  /**
   * Returns the name of an election if the file lists it or, without such a list, if it exists.
   *
   * @throws CommandException otherwise, with the nearest name
   */
  String known(String election) {
    if (names().contains(requireValid("election", election))) {
      return election;
    }
    boolean isListed = !target.elections().isEmpty();
    if (!isListed && current(election).exists()) {
      return election; // It may be a shard's election, which is not listed.
    }
    throw refused(
        "Election '"
            + election
            + (isListed
                ? "' is not in this configuration."
                : "' has never been seen in this namespace.")
            + Texts.closest(election, names()));
  }

  /** The same, but if no file lists the elections, also accepts one that does not exist yet. */
  String knownOrFuture(String election) {
    return target.elections().isEmpty() ? requireValid("election", election) : known(election);
  }

  /** Returns a valid name, which need not be in the configuration. */
  static String requireValid(String what, String name) {
    try {
      return Names.requireValid(what, name);
    } catch (IllegalArgumentException e) {
      throw refused(String.valueOf(e.getMessage()));
    }
  }

  /**
   * The current elections, sessions and shard groups, and the records that cannot be read.
   *
   * @param groups the shard groups among these elections
   * @param readAt when the sessions were read
   */
  record Snapshot(
      List<ElectionView> views,
      Map<String, NodeView> sessions,
      List<ShardGroupView> groups,
      List<DamagedRecordException> damaged,
      Instant readAt) {

    /** Who led an election when the sessions were read. */
    SuccessionPreview preview(ElectionView view) {
      return new SuccessionPreview(view, sessions, readAt);
    }

    /** The present leases of the leaders, by node. */
    Map<String, Duration> leases() {
      Map<String, Duration> leases = new TreeMap<>();
      views.stream()
          .flatMap(view -> view.leader().stream())
          .map(leader -> sessions.get(leader.node()))
          .filter(Objects::nonNull)
          .forEach(session -> leases.put(session.node(), session.lease()));
      return leases;
    }

    /** The renewal interruptions of all these nodes, combined. */
    Interruptions interruptions() {
      return sessions.values().stream()
          .map(NodeView::interruptions)
          .reduce(Interruptions.NONE, Interruptions::and);
    }
  }

  /**
   * Reads all configured elections, even if some records are unreadable. Fails if the store does
   * not answer, even for a witness, which has no elections.
   */
  Snapshot snapshot() {
    if (isWitness()) {
      requireAnswer();
    }
    return snapshot(isWitness() ? List.of() : names());
  }

  /** The same for some elections. */
  Snapshot snapshot(List<String> wanted) {
    List<DamagedRecordException> damaged = new ArrayList<>();
    List<ElectionView> views = views(wanted, damaged::add);
    Map<String, NodeView> sessions = sessions(views, damaged::add);
    Instant readAt = Instant.now(); // Reading the shards can take longer than a lease.
    return new Snapshot(views, sessions, shardGroups(wanted, damaged::add), damaged, readAt);
  }

  /**
   * Reads the sessions of an election, and judges them at that moment.
   *
   * @throws DamagedRecordException if a record cannot be read
   */
  SuccessionPreview preview(ElectionView view) {
    return previews(List.of(view)).get(0);
  }

  /** The same for several elections, in their order. */
  List<SuccessionPreview> previews(List<ElectionView> views) {
    Map<String, NodeView> sessions = sessions(views);
    Instant readAt = Instant.now();
    return views.stream().map(view -> new SuccessionPreview(view, sessions, readAt)).toList();
  }

  /** Reads the shard groups among these elections. */
  List<ShardGroupView> shardGroups(
      Collection<String> wanted, Consumer<DamagedRecordException> unreadable) {
    Map<String, CompletionStage<ShardGroupView>> asked = new LinkedHashMap<>();
    wanted.forEach(name -> asked.put(name, withRetries(() -> operations().shards(name))));
    return readable("read the shards of ", asked, unreadable).values().stream()
        .filter(group -> group.shards() > 0)
        .toList();
  }

  private void requireAnswer() {
    long begun = System.nanoTime();
    try {
      session(config().node());
    } catch (
        // The original message is about a session record, which a witness does not have.
        CommandException e) {
      Duration waited = Duration.ofNanos(System.nanoTime() - begun);
      throw new CommandException(ExitCode.UNAVAILABLE, noAnswer("read a record", waited));
    }
  }

  /**
   * Reads elections.
   *
   * @throws DamagedRecordException if a record cannot be read
   */
  List<ElectionView> views(Collection<String> wanted) {
    return views(wanted, OperatorSession::fail);
  }

  static void fail(DamagedRecordException damaged) {
    throw damaged;
  }

  /** Reads elections, without those whose record cannot be read. */
  List<ElectionView> views(Collection<String> wanted, Consumer<DamagedRecordException> unreadable) {
    Map<String, CompletableFuture<ElectionView>> asked = new LinkedHashMap<>();
    List<Registration> observing = new ArrayList<>();
    for (String election : wanted) {
      CompletableFuture<ElectionView> answer = new CompletableFuture<>();
      observing.add(elections.election(election).observe(answer::complete));
      // Read it directly too, because an observer is not told about an unreadable record.
      withRetries(() -> operations().election(election))
          .whenComplete(
              (view, why) -> {
                Throwable cause = why instanceof CompletionException ? why.getCause() : why;
                if (cause instanceof ElectionException) { // This includes a refusal by the store.
                  answer.completeExceptionally(cause);
                }
              });
      asked.put(election, answer);
    }
    try {
      return List.copyOf(readable("read ", asked, unreadable).values());
    } finally {
      observing.forEach(Registration::close);
    }
  }

  ElectionView view(String election) {
    return views(List.of(election)).get(0);
  }

  /** Reads an election now. Its {@link #view} can be older than the answer to a request. */
  ElectionView current(String election) {
    return await("read " + election, withRetries(() -> operations().election(election)));
  }

  /** Reads elections from the store, and not from the memory of their observers. */
  void reread(Collection<String> wanted, Consumer<DamagedRecordException> unreadable) {
    Map<String, CompletionStage<ElectionView>> asked = new LinkedHashMap<>();
    wanted.forEach(name -> asked.put(name, withRetries(() -> operations().election(name))));
    readable("read ", asked, unreadable);
  }

  /**
   * Retries a read until the command's timeout. An operation gives up after a number of call
   * timeouts, which can be much sooner. A failure before that is a refusal, and is not retried.
   */
  <T> CompletableFuture<T> withRetries(Supplier<CompletionStage<T>> read) {
    return withRetries(read, System.nanoTime() + wait.toNanos());
  }

  private <T> CompletableFuture<T> withRetries(Supplier<CompletionStage<T>> read, long end) {
    Duration limit =
        config().timing().callTimeout().multipliedBy(Operations.CALL_TIMEOUTS_PER_CHANGE);
    long givesUp = System.nanoTime() + limit.toNanos();
    return read.get()
        .toCompletableFuture()
        .exceptionallyCompose(
            failure -> {
              long now = System.nanoTime();
              return now - givesUp >= 0 && now - end < 0
                  ? withRetries(read, end)
                  : CompletableFuture.failedFuture(failure);
            });
  }

  private <T> Map<String, T> readable(
      String what,
      Map<String, ? extends CompletionStage<T>> asked,
      Consumer<DamagedRecordException> unreadable) {
    Map<String, T> found = new LinkedHashMap<>();
    asked.forEach(
        (name, stage) -> {
          try {
            found.put(name, await(what + name, stage));
          } catch (DamagedRecordException e) {
            unreadable.accept(e);
          }
        });
    return found;
  }

  /**
   * Reads the sessions of all nodes in these elections, by node. The times of their renewals are on
   * the clock of this machine. If the clock of a node is wrong, or the node is dead, this takes up
   * to half a lease.
   *
   * @throws DamagedRecordException if a record cannot be read
   */
  Map<String, NodeView> sessions(Collection<ElectionView> views) {
    return sessions(views, OperatorSession::fail);
  }

  private Map<String, NodeView> sessions(
      Collection<ElectionView> views, Consumer<DamagedRecordException> unreadable) {
    return sessions(views, new RenewalTimes(), unreadable);
  }

  /** The same for repeated reads, reusing what is already known about clock skew. */
  Map<String, NodeView> sessions(
      Collection<ElectionView> views,
      RenewalTimes times,
      Consumer<DamagedRecordException> unreadable) {
    TreeSet<String> nodes = new TreeSet<>();
    for (ElectionView view : views) {
      view.candidates().forEach(candidate -> nodes.add(candidate.node()));
      view.leader().ifPresent(leader -> nodes.add(leader.node()));
    }
    times.retain(nodes);
    return sessions(nodes, times, RenewalTimes::areSure, unreadable);
  }

  /** How far the clocks of these nodes are behind that of this machine, if they are running. */
  Map<String, Duration> clocksBehind(Collection<String> nodes) {
    RenewalTimes times = new RenewalTimes();
    sessions(nodes, times, RenewalTimes::areMeasured, damaged -> {});
    Map<String, Duration> behind = new TreeMap<>();
    nodes.forEach(node -> times.behind(node).ifPresent(time -> behind.put(node, time)));
    return behind;
  }

  /** Rereads sessions until enough is known about their renewals, or the timeout expires. */
  private Map<String, NodeView> sessions(
      Collection<String> nodes,
      RenewalTimes times,
      Predicate<RenewalTimes> isEnough,
      Consumer<DamagedRecordException> unreadable) {
    long end = System.nanoTime() + wait.toNanos();
    Map<String, NodeView> found = read(nodes, Duration.ZERO, unreadable);
    found.replaceAll((node, read) -> corrected(read, times));
    while (!isEnough.test(times) && System.nanoTime() - end < 0) {
      found = read(found.keySet(), config().timing().renewEvery().dividedBy(8), damaged -> {});
      found.replaceAll((node, read) -> corrected(read, times));
    }
    return found;
  }

  private static NodeView corrected(NodeView read, RenewalTimes times) {
    return times.correct(read, System.nanoTime(), System.currentTimeMillis());
  }

  private Map<String, NodeView> read(
      Collection<String> nodes, Duration delay, Consumer<DamagedRecordException> unreadable) {
    Executor later =
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run);
    Map<String, CompletionStage<NodeView>> asked = new TreeMap<>();
    for (String name : nodes) {
      asked.put(
          name,
          delay.isZero()
              ? withRetries(() -> operations().node(name))
              : CompletableFuture.runAsync(() -> {}, later)
                  .thenCompose(now -> withRetries(() -> operations().node(name))));
    }
    return readable("read the session of ", asked, unreadable);
  }

  /**
   * Returns the name of a node that has been seen, or that the file describes.
   *
   * @throws CommandException otherwise, with the nearest name
   */
  String knownNode(String name, List<ElectionView> views) {
    return target.node().equals(Optional.of(name)) ? name : seenNode(name, views);
  }

  /**
   * The same, but without a node's file, accepts any valid name, because the node may start later.
   */
  String knownOrFutureNode(String name, List<ElectionView> views) {
    return target.isAnonymous() ? requireValid("node", name) : knownNode(name, views);
  }

  /**
   * Returns the name of a node that has a session, or is a candidate or leader.
   *
   * @throws CommandException otherwise, with the nearest name
   */
  String seenNode(String name, List<ElectionView> views) {
    Optional<String> why = neverSeen(Optional.of(requireValid("node", name)), views);
    if (why.isPresent()) {
      throw refused(why.get());
    }
    return name;
  }

  /**
   * Explains that the node has never been seen or, if no node is given, that one of the elections
   * has not.
   */
  Optional<String> neverSeen(Optional<String> node, List<ElectionView> views) {
    UnknownNames names = new UnknownNames(config().namespace(), views, this::contents);
    return node.isEmpty()
        ? names.election()
        : node.filter(name -> !names.shows(name) && !hasSession(name)).map(names::node);
  }

  /** Whether a node with this configured name has had a session in any namespace. */
  boolean hasEverRun(String name) {
    return hasSession(name)
        || contents().stream()
            .flatMap(found -> found.namespacesWithNodes().stream().map(found::nodes))
            .flatMap(List::stream)
            .anyMatch(node -> MajorityCheck.isInstanceOf(name, node));
  }

  private boolean hasSession(String name) {
    try {
      return session(name).exists();
    } catch (DamagedRecordException e) {
      return true;
    }
  }

  /** Reads the session of a node. */
  NodeView session(String name) {
    return await("read the session of " + name, withRetries(() -> operations().node(name)));
  }

  /**
   * Waits for an answer of the store.
   *
   * @param what was asked, for the error: {@code "read ledger"}
   */
  <T> T await(String what, CompletionStage<T> stage) {
    return await(what, wait, stage);
  }

  /** Waits for a change of a record, which is repeated until the store confirms it. */
  <T> T awaitChange(String what, CompletionStage<T> stage) {
    Duration changing = config().timing().callTimeout().multipliedBy(CALL_TIMEOUTS);
    return await(what, wait.plus(changing), stage);
  }

  /** Waits for a repair, which waits for the longest lease before it changes the record. */
  <T> T awaitRepair(CompletionStage<T> stage) {
    var timing = config().timing();
    return await(
        "replace a record",
        wait.plus(timing.patience(Timing.LONGEST_LEASE))
            .plus(timing.callTimeout().multipliedBy(2 * CALL_TIMEOUTS)),
        stage);
  }

  /** Waits for a recovery, whose wait for the longest lease starts again if a node renews. */
  void awaitRecovery(CompletionStage<Void> stage) {
    Duration longest = config().timing().patience(Timing.LONGEST_LEASE);
    await("finish its recovery", wait.plus(longest.multipliedBy(5)), stage);
  }

  /** Empty if this command is not configured for a move. It reads every record that will move. */
  Optional<StoreMove> pendingMove() {
    return config().moveFrom().isEmpty()
        ? Optional.empty()
        : await("show the state of the move", LONGEST_MOVE, operations().pendingMove());
  }

  void awaitMove(CompletionStage<Void> stage) {
    await("move the records", LONGEST_MOVE, stage);
  }

  /** Waits for a handover. */
  <T> T awaitHandover(CompletionStage<T> stage) {
    var timing = config().timing();
    return await(
        "change the leader",
        wait.plus(timing.drainLimit())
            .plus(timing.lease().multipliedBy(5))
            .plus(timing.callTimeout().multipliedBy(2 * CALL_TIMEOUTS)),
        stage);
  }

  /** Returns when another node leads, or when the limit is over. */
  void awaitAnotherLeader(String election, String leader, Duration limit)
      throws InterruptedException {
    CountDownLatch changed = new CountDownLatch(1);
    Registration observing =
        elections
            .election(election)
            .observe(
                view ->
                    view.leader()
                        .filter(now -> !now.node().equals(leader))
                        .ifPresent(now -> changed.countDown()));
    changed.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    observing.close();
  }

  private <T> T await(String what, Duration limit, CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new CommandException(ExitCode.UNAVAILABLE, noAnswer(what, limit));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof DamagedRecordException damaged) {
        throw damaged;
      }
      if (e.getCause() instanceof ElectionException failed) {
        throw new CommandException(ExitCode.UNAVAILABLE, String.valueOf(failed.getMessage()));
      }
      throw new IllegalStateException("failed in an unexpected way", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException(
          ExitCode.UNAVAILABLE, "Stopped while waiting for the store to " + what + ".");
    }
  }

  /* Explains a timeout. The call's retries hide the cause, so this probes the store once more. */
  private String noAnswer(String what, Duration limit) {
    String provider = config().provider().name();
    Optional<String> reason;
    try {
      reason =
          StoreProbe.whyUnavailable(
              config(), Objects.requireNonNullElse(names, target.elections()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      reason = Optional.of("the command was interrupted.");
    }
    return reason
        .map(target::unusable)
        .orElse(
            "The store ("
                + provider
                + ") did not "
                + what
                + " within "
                + limit.toSeconds()
                + " s, but answers now: repeat the command.");
  }

  static CommandException refused(String sentence) {
    return new CommandException(ExitCode.USAGE, sentence);
  }

  @Override
  public synchronized void close() {
    if (listing != null) {
      listing.close();
    }
    elections.close();
  }
}

package io.primacy.election.node.operate;

import static io.primacy.election.node.console.CommandException.refused;

import io.primacy.election.DamagedRecordException;
import io.primacy.election.ElectionException;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.NodeView;
import io.primacy.election.Operations;
import io.primacy.election.StoreMove;
import io.primacy.election.Timing;
import io.primacy.election.internal.admin.Administration;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.RawBackends;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.node.config.CommandConfig;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.run.StoreProbe;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.service.internal.ElectionSnapshot;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A command's connection to the elections of one namespace, with a timeout on each call. A command
 * holds no lease and is never a candidate. "The file" below is the command's configuration file.
 * The {@link Catalog} lists what the namespace contains.
 */
final class NamespaceConnection implements AutoCloseable {

  /**
   * How many call timeouts to wait for a change. The operation itself should time out first,
   * because its error is more informative.
   */
  private static final int CALL_TIMEOUTS = Operations.CALL_TIMEOUTS_PER_CHANGE + 2;

  /**
   * A move or a snapshot gives up by itself when a store stops answering, so this only limits a
   * very slow one.
   */
  private static final Duration FULL_SCAN_TIMEOUT = Duration.ofHours(1);

  private final CommandConfig commandConfig;
  private final Elections elections;
  private final Catalog catalog;
  private Duration storeTimeout;
  private @Nullable Snapshots reportReader;
  private @Nullable Boolean isWitness;

  /**
   * Opens the elections.
   *
   * @param contents the store's listing, if it has already been read
   */
  NamespaceConnection(
      CommandConfig commandConfig, Duration storeTimeout, Optional<StoreContents> contents) {
    this.commandConfig = commandConfig;
    this.storeTimeout = storeTimeout;
    this.catalog = new Catalog(this, commandConfig, contents);
    this.elections = Elections.open(commandConfig.store());
  }

  /** Returns this connection. If the namespace has no elections, closes it and throws instead. */
  NamespaceConnection requiringElections() {
    return requiring(() -> !catalog.electionNames().isEmpty());
  }

  NamespaceConnection requiringElectionsOrLocks() {
    return requiring(() -> !catalog.electionNames().isEmpty() || catalog.usesOnlyLocks());
  }

  private NamespaceConnection requiring(BooleanSupplier hasWork) {
    try {
      if (!hasWork.getAsBoolean()) {
        throw refused(catalog.noElectionsMessage());
      }
      return this;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Lowers the timeout of all later calls to at most the given one. */
  void capTimeout(Duration timeout) {
    storeTimeout = timeout.compareTo(storeTimeout) < 0 ? timeout : storeTimeout;
  }

  ElectionsConfig config() {
    return commandConfig.store();
  }

  /** Returns the configuration, from a file or a URL. */
  CommandConfig commandConfig() {
    return commandConfig;
  }

  Catalog catalog() {
    return catalog;
  }

  Elections elections() {
    return elections;
  }

  Operations operations() {
    return elections.operations();
  }

  /**
   * Returns whether the file describes a witness: a voter that has never had a session. The file
   * alone does not tell, because an application need not list its elections.
   *
   * @throws CommandException if the file may describe a witness, and the store does not answer
   */
  boolean isWitness() {
    if (isWitness == null) {
      isWitness = commandConfig.mayBeWitness() && !configuredNodeHasSession();
    }
    return isWitness;
  }

  /**
   * Reads all configured elections, even if some records are unreadable. Fails if the store does
   * not answer, even for a witness, which has no elections.
   */
  ClusterSnapshot snapshot() {
    return snapshotOf(isWitness() ? List.of() : catalog.electionNames(), commandConfig.elections());
  }

  /**
   * Reads the {@code wanted} elections, of which those in {@code named} are always expected to have
   * a leader. All calls share one reader, so that a report waits only once to find out which nodes
   * are alive.
   */
  ClusterSnapshot snapshotOf(List<String> wanted, List<String> named) {
    if (reportReader == null) {
      reportReader = snapshots();
    }
    return reportReader.readWithShardsAndJobs(wanted, named);
  }

  /** Creates a new snapshot reader, which has yet to observe which nodes are alive. */
  Snapshots snapshots() {
    return new Snapshots(elections, limitedReads(), storeTimeout);
  }

  /** Returns a way to read many records, with retries and the timeout for each of them. */
  Snapshots.Store limitedReads() {
    return new Snapshots.Store() {
      @Override
      public <T> CompletionStage<T> call(String action, Supplier<CompletionStage<T>> read) {
        return withRetries(read)
            .orTimeout(storeTimeout.toNanos(), TimeUnit.NANOSECONDS)
            .exceptionallyCompose(error ->
                CompletableFuture.failedFuture(
                    error instanceof TimeoutException ? new TimeoutException(action) : error));
      }

      @Override
      public <T> T await(CompletionStage<T> reads) {
        return NamespaceConnection.this.await("read the elections", FULL_SCAN_TIMEOUT, reads);
      }
    };
  }

  /**
   * Reads the current state of elections with their sessions, to tell who leads and who is next.
   *
   * @throws DamagedRecordException if a record cannot be read
   */
  List<SuccessionPreview> previews(List<String> wanted) {
    ClusterSnapshot snapshot = snapshots().elections(wanted);
    snapshot.damaged().forEach(NamespaceConnection::rethrow);
    return snapshot.elections().stream().map(SuccessionPreview::new).toList();
  }

  SuccessionPreview preview(String election) {
    return previews(List.of(election)).get(0);
  }

  RawBackends backends() {
    return administration().rawBackends();
  }

  Administration administration() {
    return Internals.administration(elections);
  }

  private boolean configuredNodeHasSession() {
    long startNanos = System.nanoTime();
    try {
      return hasSession(config().node());
    } catch (CommandException _) {
      // Replace the original message, which is about a session record, which a witness does not
      // have.
      Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
      throw new CommandException(ExitCode.UNAVAILABLE, timeoutMessage("read a record", waited));
    }
  }

  /**
   * Reads elections.
   *
   * @throws DamagedRecordException if a record cannot be read
   */
  List<ElectionView> views(Collection<String> wanted) {
    return views(wanted, NamespaceConnection::rethrow);
  }

  static void rethrow(DamagedRecordException damaged) {
    throw damaged;
  }

  /** Reads elections, skipping those whose record cannot be read. */
  List<ElectionView> views(
      Collection<String> wanted, Consumer<DamagedRecordException> onUnreadable) {
    Map<String, CompletableFuture<ElectionView>> requests = new LinkedHashMap<>();
    List<Registration> observing = new ArrayList<>();
    for (String election : wanted) {
      CompletableFuture<ElectionView> answer = new CompletableFuture<>();
      observing.add(elections.election(election).observe(answer::complete));
      // Read the election directly too, because an observer is not told about an unreadable record.
      withRetries(() -> operations().election(election))
          .whenComplete((view, error) -> {
            Throwable cause = error instanceof CompletionException ? error.getCause() : error;
            if (cause instanceof ElectionException) { // This includes a refusal by the store.
              answer.completeExceptionally(cause);
            }
          });
      requests.put(election, answer);
    }
    try {
      return List.copyOf(awaitReadable("read ", requests, onUnreadable).values());
    } finally {
      observing.forEach(Registration::close);
    }
  }

  ElectionView view(String election) {
    return views(List.of(election)).get(0);
  }

  /**
   * Reads an election directly from the store. In contrast, {@link #view} may not show the result
   * of a completed request yet.
   */
  ElectionView current(String election) {
    return await("read " + election, withRetries(() -> operations().election(election)));
  }

  /**
   * Retries a read until the command's timeout. An operation gives up after a number of call
   * timeouts, which can be much sooner. An even earlier failure means that the store has refused
   * the read, so it is not retried.
   */
  <T> CompletableFuture<T> withRetries(Supplier<CompletionStage<T>> read) {
    return withRetries(read, System.nanoTime() + storeTimeout.toNanos());
  }

  private <T> CompletableFuture<T> withRetries(Supplier<CompletionStage<T>> read, long deadline) {
    Duration timeout =
        config().timing().callTimeout().multipliedBy(Operations.CALL_TIMEOUTS_PER_CHANGE);
    long attemptDeadline = System.nanoTime() + timeout.toNanos();
    return read.get()
        .toCompletableFuture()
        .exceptionallyCompose(failure -> {
          long now = System.nanoTime();
          return now - attemptDeadline >= 0 && now - deadline < 0
              ? withRetries(read, deadline)
              : CompletableFuture.failedFuture(failure);
        });
  }

  /** Waits for several reads, and leaves out those whose record cannot be read. */
  <T> Map<String, T> awaitReadable(
      String action,
      Map<String, ? extends CompletionStage<T>> requests,
      Consumer<DamagedRecordException> onUnreadable) {
    Map<String, T> found = new LinkedHashMap<>();
    requests.forEach((name, stage) -> {
      try {
        found.put(name, await(action + name, stage));
      } catch (DamagedRecordException e) {
        onUnreadable.accept(e);
      }
    });
    return found;
  }

  boolean hasSession(String name) {
    try {
      return session(name).exists();
    } catch (DamagedRecordException _) {
      return true;
    }
  }

  /** Reads the session of a node. */
  NodeView session(String name) {
    return await("read the session of " + name, withRetries(() -> operations().node(name)));
  }

  /**
   * Waits for a response from the store.
   *
   * @param action what the store was asked to do, for the error message, such as {@code "read
   *     ledger"}
   */
  <T> T await(String action, CompletionStage<T> stage) {
    return await(action, storeTimeout, stage);
  }

  /** Waits for a change of a record, which is repeated until the store confirms it. */
  <T> T awaitChange(String action, CompletionStage<T> stage) {
    Duration changeTimeout = config().timing().callTimeout().multipliedBy(CALL_TIMEOUTS);
    return await(action, storeTimeout.plus(changeTimeout), stage);
  }

  /** Waits for a repair, which waits for the longest lease before it changes the record. */
  <T> T awaitRepair(CompletionStage<T> stage) {
    var timing = config().timing();
    return await(
        "replace a record",
        storeTimeout
            .plus(timing.patience(Timing.LONGEST_LEASE))
            .plus(timing.callTimeout().multipliedBy(2 * CALL_TIMEOUTS)),
        stage);
  }

  /** Waits for a recovery, whose wait for the longest lease starts again if a node renews. */
  void awaitRecovery(CompletionStage<Void> stage) {
    Duration longest = config().timing().patience(Timing.LONGEST_LEASE);
    await("finish its recovery", storeTimeout.plus(longest.multipliedBy(5)), stage);
  }

  /**
   * Returns the state of the move, or empty if none is configured. Reads every record that will
   * move.
   */
  Optional<StoreMove> pendingMove() {
    return config().moveFrom().isEmpty()
        ? Optional.empty()
        : await("show the state of the move", FULL_SCAN_TIMEOUT, operations().pendingMove());
  }

  void awaitMove(CompletionStage<Void> stage) {
    await("move the records", FULL_SCAN_TIMEOUT, stage);
  }

  /**
   * Waits for a handover. The timeout restarts as long as a live leader is still stopping its work.
   */
  <T> T awaitHandover(String election, CompletionStage<T> stage) {
    return awaitHandover(election, stage, _ -> {});
  }

  private <T> T awaitHandover(
      String election, CompletionStage<T> stage, Consumer<ElectionSnapshot> onPoll) {
    Timing timing = config().timing();
    CompletableFuture<Boolean> done = stage.toCompletableFuture().handle((_, _) -> true);
    Snapshots snapshots = snapshots();
    long startNanos = System.nanoTime();
    while (!await(
        "change the leader",
        FULL_SCAN_TIMEOUT,
        done.copy()
            .completeOnTimeout(false, timing.renewEvery().toNanos(), TimeUnit.NANOSECONDS))) {
      Optional<ElectionSnapshot> found = snapshots.electionIfPossible(election);
      found.ifPresent(onPoll);
      Duration lease =
          found.stream()
              .flatMap(each -> each.sessions().values().stream())
              .map(NodeView::lease)
              .reduce(timing.lease(), BinaryOperator.maxBy(Duration::compareTo));
      Duration timeout =
          storeTimeout
              .plus(timing.drainLimit())
              .plus(lease.multipliedBy(5))
              .plus(timing.callTimeout().multipliedBy(2 * CALL_TIMEOUTS));
      if (found.flatMap(ElectionSnapshot::work).equals(Optional.of(WorkState.STOPPING))) {
        startNanos = System.nanoTime();
      } else if (!done.isDone() && System.nanoTime() - startNanos > timeout.toNanos()) {
        throw new CommandException(
            ExitCode.UNAVAILABLE, timeoutMessage("change the leader", timeout));
      }
    }
    return await("change the leader", stage);
  }

  /**
   * Waits until a node no longer leads, or its work holds up the handover. Polls, in case the
   * store's notification is lost.
   */
  void awaitHandoverFrom(String election, String node) {
    CompletableFuture<ElectionView> changed = new CompletableFuture<>();
    Consumer<ElectionView> check =
        view -> {
          if (view.leader().filter(leader -> leader.node().equals(node)).isEmpty()) {
            changed.complete(view);
          }
        };
    Registration observing = elections.election(election).observe(check::accept);
    try {
      awaitHandover(
          election,
          changed,
          found -> {
            check.accept(found.view());
            found.heldUpBy().ifPresent(_ -> changed.complete(found.view()));
          });
    } finally {
      observing.close();
    }
  }

  /** Waits until another node leads or the timeout expires. */
  void awaitAnotherLeader(String election, String leader, Duration timeout)
      throws InterruptedException {
    CountDownLatch changed = new CountDownLatch(1);
    Registration observing =
        elections
            .election(election)
            .observe(view ->
                view.leader()
                    .filter(now -> !now.node().equals(leader))
                    .ifPresent(now -> changed.countDown()));
    changed.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    observing.close();
  }

  private <T> T await(String action, Duration timeout, CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      throw new CommandException(ExitCode.UNAVAILABLE, timeoutMessage(action, timeout));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TimeoutException oneRead) {
        throw new CommandException(
            ExitCode.UNAVAILABLE,
            timeoutMessage(Objects.requireNonNullElse(oneRead.getMessage(), action), storeTimeout));
      }
      if (e.getCause() instanceof DamagedRecordException damaged) {
        throw damaged;
      }
      if (e.getCause() instanceof ElectionException failed) {
        throw new CommandException(ExitCode.UNAVAILABLE, String.valueOf(failed.getMessage()));
      }
      throw new IllegalStateException("failed in an unexpected way", e.getCause());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CommandException(
          ExitCode.UNAVAILABLE, "Stopped while waiting for the store to " + action + ".");
    }
  }

  /* Explains a timeout. The call's retries hide the cause, so this probes the store once more. */
  private String timeoutMessage(String action, Duration timeout) {
    String provider = config().provider().name();
    Optional<String> reason;
    try {
      reason = StoreProbe.whyUnavailable(config(), catalog.electionsKnownSoFar());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      reason = Optional.of("the command was interrupted.");
    }
    return reason
        .map(commandConfig::unusableStoreMessage)
        .orElse(
            "The store ("
                + provider
                + ") did not "
                + action
                + " within "
                + timeout.toSeconds()
                + " s, but answers now: repeat the command.");
  }

  @Override
  public void close() {
    elections.close();
  }
}

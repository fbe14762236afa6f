package io.primacy.election.node.operate;

import io.primacy.election.internal.admin.RawBackends;
import io.primacy.election.node.config.CommandConfig;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.NodeThreads;
import io.primacy.election.node.run.StoreProbe;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.StoreRecovery;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Lists the records of a store for a command. During a move between stores, it lists both. */
final class StoreListing implements AutoCloseable {

  private static final int MAX_RECORDS = 200_000;
  private static final long RETRY_MILLIS = 250;

  private final CommandConfig config;
  private final ElectionBackend backend;
  private final Optional<ElectionBackend> oldStore;

  private StoreListing(CommandConfig config, RawBackends backends) {
    this.config = config;
    this.backend = backends.store();
    this.oldStore = backends.oldStore();
  }

  /** Opens connections of its own, for a command that has none yet. */
  StoreListing(CommandConfig config) {
    this.config = config;
    this.backend = StoreProbe.open(config.store());
    try {
      this.oldStore = config.store().moveFrom().map(StoreProbe::open);
    } catch (RuntimeException e) {
      backend.close();
      throw e;
    }
  }

  /** Like {@link #listOnce}, but uses the caller's connections and leaves them open. */
  static CompletableFuture<Optional<StoreContents>> listOnceUsing(
      RawBackends backends, CommandConfig config) {
    return new StoreListing(config, backends).listOnce();
  }

  /**
   * Lists the store once. The result is empty if the store cannot list its records or the list is
   * truncated, because a partial list would mislead.
   */
  CompletableFuture<Optional<StoreContents>> listOnce() {
    // This timeout only guards against a backend that overruns its own call timeout.
    Duration timeout = config.store().timing().callTimeout().multipliedBy(2);
    return paths()
        .thenApplyAsync(
            paths -> paths.filter(all -> all.size() < MAX_RECORDS).map(StoreContents::new),
            task -> NodeThreads.start("listing", task))
        .toCompletableFuture()
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Lists the record paths. During a move, the result is based on the old store, because the new
   * one may be unreachable, or may also hold other services.
   */
  private CompletionStage<Optional<Set<String>>> paths() {
    CompletionStage<Optional<Set<String>>> paths = list(backend);
    if (oldStore.isEmpty()) {
      return paths;
    }
    String oldNamespace = config.store().moveFrom().orElseThrow().namespace();
    String newNamespace = config.store().namespace();
    return list(oldStore.get())
        .thenCombine(
            paths.exceptionally(_ -> Optional.empty()),
            (oldPaths, newPaths) ->
                oldPaths.map(
                    old -> merge(old, oldNamespace, newPaths.orElse(Set.of()), newNamespace)));
  }

  /**
   * Lists one store. Falls back to listing a single namespace only if the command names it, because
   * otherwise the default namespace would appear to be the only one.
   */
  private CompletionStage<Optional<Set<String>>> list(ElectionBackend store) {
    return config.hasNamespace()
        ? store.listOwnRecords(MAX_RECORDS)
        : store.listRecords(MAX_RECORDS);
  }

  /**
   * Returns the paths as they will be after a move: those of the old store under their new
   * namespace, plus the new store's records in the same namespaces.
   */
  static Set<String> merge(
      Set<String> oldPaths, String oldNamespace, Set<String> newPaths, String newNamespace) {
    Set<String> all = new HashSet<>();
    for (String path : oldPaths) {
      if (namespace(path).equals(oldNamespace)) {
        all.add(newNamespace + path.substring(oldNamespace.length()));
      } else if (!namespace(path).equals(newNamespace)) {
        all.add(path);
      }
    }
    Set<String> moving = all.stream().map(StoreListing::namespace).collect(Collectors.toSet());
    newPaths.stream().filter(path -> moving.contains(namespace(path))).forEach(all::add);
    return all;
  }

  private static String namespace(String path) {
    return path.split("/", 2)[0];
  }

  /** Returns whether the store may have lost writes, and so needs a recovery. */
  boolean isSuspect() {
    return oldStore.orElse(backend).recovery().filter(StoreRecovery::isNeeded).isPresent();
  }

  /**
   * Lists the store, retrying until the timeout. Returns empty if the store refuses because it
   * needs a recovery.
   */
  Optional<StoreContents> readUnlessSuspect(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();

    while (true) {
      try {
        return listOnce().join();
      } catch (CompletionException e) {
        if (isSuspect()) {
          return Optional.empty();
        }
        boolean refused = e.getCause() instanceof BackendException reason && reason.isRefusal();
        if (refused || System.nanoTime() - deadline >= 0) {
          Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
          String reason = Objects.requireNonNullElse(cause.getMessage(), "it does not answer");
          throw new CommandException(ExitCode.UNAVAILABLE, config.unusableStoreMessage(reason));
        }
      }
      try {
        Thread.sleep(RETRY_MILLIS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new CommandException(
            ExitCode.UNAVAILABLE, "Interrupted while waiting for the store.");
      }
    }
  }

  @Override
  public void close() {
    oldStore.ifPresent(ElectionBackend::close);
    backend.close();
  }
}

package io.primacy.election.node.operate;

import io.primacy.election.node.config.CommandConfig;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.StoreRecovery;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Asks a store what it contains, on a connection of its own. */
final class StoreListing implements AutoCloseable {

  private static final int MAX_RECORDS = 200_000;
  private static final long RETRY_MILLIS = 250;

  private final CommandConfig config;
  private final ElectionBackend backend;

  StoreListing(CommandConfig config) {
    this.config = config;
    this.backend =
        config.store().provider().open(config.store().backendContext(Environment.system()));
  }

  /**
   * Lists the store once. Empty if the store cannot list its records or the list is truncated,
   * because a partial list would mislead.
   */
  CompletableFuture<Optional<StoreContents>> ask() {
    // A backend should finish each call within the call timeout. This limit covers one that does
    // not.
    Duration limit = config.store().timing().callTimeout().multipliedBy(2);
    return backend
        .listRecords(MAX_RECORDS)
        .thenApplyAsync(
            paths -> paths.filter(all -> all.size() < MAX_RECORDS).map(StoreContents::new))
        .toCompletableFuture()
        .orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  boolean isSuspect() {
    return backend.recovery().filter(StoreRecovery::isNeeded).isPresent();
  }

  /**
   * Lists the store, retrying until the timeout. Empty if the store refuses because it needs a
   * recovery.
   */
  Optional<StoreContents> readUnlessSuspect(Duration wait) {
    long end = System.nanoTime() + wait.toNanos();

    while (true) {
      try {
        return ask().join();
      } catch (CompletionException e) {
        if (isSuspect()) {
          return Optional.empty();
        }
        boolean refused = e.getCause() instanceof BackendException why && why.isRefusal();
        if (refused || System.nanoTime() - end >= 0) {
          Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
          String why = Objects.requireNonNullElse(cause.getMessage(), "it does not answer");
          throw new CommandException(ExitCode.UNAVAILABLE, config.unusable(why));
        }
      }
      try {
        Thread.sleep(RETRY_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CommandException(
            ExitCode.UNAVAILABLE, "Interrupted while waiting for the store.");
      }
    }
  }

  @Override
  public void close() {
    backend.close();
  }
}

package io.primacy.election.node.run;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.internal.admin.RawBackends;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Finds out whether a store answers and whether this configuration may write to it. */
public final class StoreProbe {

  private static final String CLIENT_TIMEOUT_MESSAGE =
      "The store's client did not end a call within its limit.";

  private StoreProbe() {}

  /**
   * Opens the store of a configuration, and reads the session of its node and these elections.
   *
   * @return why one of them cannot be read; empty if all can
   */
  public static Optional<String> whyUnavailable(ElectionsConfig config, List<String> elections)
      throws InterruptedException {
    Optional<String> oldStoreProblem = probeOldStore(config, old -> whyUnavailable(old, elections));
    if (oldStoreProblem.isPresent()) {
      return oldStoreProblem;
    }
    try (ElectionBackend backend = open(config)) {
      // Start a watch as nodes and commands do, because a server that is too old may fail only
      // then.
      backend.watch(new RecordKey(RecordKinds.SESSIONS, config.node()), version -> {});
      Optional<String> problem = whyUnavailable(backend, config);
      for (int i = 0; i < elections.size() && problem.isEmpty(); i++) {
        problem =
            whyUnavailable(
                backend,
                new RecordKey(RecordKinds.ELECTIONS, elections.get(i)),
                probeTimeout(config));
      }
      return problem;
    }
  }

  /**
   * Opens the store and attempts the write that the node needs: replacing its session. It changes
   * nothing, because no record has the expected version.
   *
   * @return why the node cannot have a session; empty if it can
   */
  public static Optional<String> whyNoSession(ElectionsConfig config) throws InterruptedException {
    Optional<String> oldStoreProblem = probeOldStore(config, StoreProbe::whyNoSession);
    if (oldStoreProblem.isPresent()) {
      return oldStoreProblem;
    }
    try (ElectionBackend backend = open(config)) {
      RecordKey session = new RecordKey(RecordKinds.SESSIONS, config.node());
      WriteOutcome outcome =
          await(backend.write(session, Long.MAX_VALUE, new byte[0]), probeTimeout(config));
      return outcome instanceof WriteOutcome.Unknown unknown
          ? Optional.of(String.valueOf(unknown.cause().getMessage()))
          : Optional.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException("A write never completes exceptionally.", e);
    } catch (TimeoutException _) {
      return Optional.of(CLIENT_TIMEOUT_MESSAGE);
    }
  }

  /**
   * Checks whether a configuration may create and change records, without changing anything. It
   * asks the store to create each record that already exists, and to replace a version that never
   * existed. The store checks permissions before it reports the conflict.
   *
   * @return {@link WriteOutcome.Conflict} if it may write all records; {@link WriteOutcome.Unknown}
   *     with the reason if not; empty if none of the records exists
   */
  public static Optional<WriteOutcome> tryToWrite(
      RawBackends backends, ElectionsConfig config, List<RecordKey> records)
      throws InterruptedException {
    Optional<WriteOutcome> oldStoreOutcome =
        probeOldStore(
            config,
            old -> tryToWrite(backends.oldStore().orElseThrow(), records, probeTimeout(old)));
    if (oldStoreOutcome.filter(WriteOutcome.Unknown.class::isInstance).isPresent()) {
      return oldStoreOutcome;
    }
    return tryToWrite(backends.store(), records, probeTimeout(config)).or(() -> oldStoreOutcome);
  }

  /** Asks a store for its voters. Returns an empty list if it does not report them. */
  public static List<VoterStatus> voters(ElectionBackend backend, ElectionsConfig config)
      throws InterruptedException {
    try {
      List<VoterStatus> found = await(backend.voters(), probeTimeout(config));
      // Retry once, because the first connections of a process are slow, especially with TLS.
      return found.stream().anyMatch(voter -> voter.state() == State.UNREACHABLE)
          ? await(backend.voters(), probeTimeout(config))
          : found;
    } catch (ExecutionException | TimeoutException _) {
      return List.of();
    }
  }

  private interface Probe<T> {
    Optional<T> run(ElectionsConfig store) throws InterruptedException;
  }

  /**
   * Probes the old store if {@code move-from} is set, because the process then needs both stores.
   */
  private static <T> Optional<T> probeOldStore(ElectionsConfig config, Probe<T> probe)
      throws InterruptedException {
    return config.moveFrom().isPresent() ? probe.run(config.moveFrom().get()) : Optional.empty();
  }

  static Optional<WriteOutcome> tryToWrite(
      ElectionBackend backend, List<RecordKey> records, Duration timeout)
      throws InterruptedException {
    Optional<WriteOutcome> outcome = Optional.empty();
    try {
      for (RecordKey key : records) {
        Optional<StoredRecord> found = await(backend.read(key), timeout);
        if (found.isPresent()) {
          // Version 0 tests the right to create, and the impossible version the right to replace.
          for (long expected : new long[] {0, Long.MAX_VALUE}) {
            // Write the record's own content, so that it is restored if an operator has just
            // deleted it.
            WriteOutcome latest = await(backend.write(key, expected, found.get().value()), timeout);
            outcome = Optional.of(latest);
            if (latest instanceof WriteOutcome.Unknown) {
              return outcome;
            }
          }
        }
      }
      return outcome;
    } catch (ExecutionException e) {
      return Optional.of(new WriteOutcome.Unknown(e.getCause() == null ? e : e.getCause()));
    } catch (TimeoutException _) {
      return Optional.of(new WriteOutcome.Unknown(new TimeoutException(CLIENT_TIMEOUT_MESSAGE)));
    }
  }

  public static ElectionBackend open(ElectionsConfig config) {
    return config.provider().open(config.backendContext(Environment.system()));
  }

  static Optional<String> whyUnavailable(ElectionBackend backend, ElectionsConfig config)
      throws InterruptedException {
    return whyUnavailable(
        backend, new RecordKey(RecordKinds.SESSIONS, config.node()), probeTimeout(config));
  }

  private static Optional<String> whyUnavailable(
      ElectionBackend backend, RecordKey key, Duration timeout) throws InterruptedException {
    try {
      await(backend.read(key), timeout);
      return Optional.empty();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      return Optional.of(String.valueOf(cause.getMessage()));
    } catch (TimeoutException _) {
      return Optional.of(CLIENT_TIMEOUT_MESSAGE);
    }
  }

  /** Returns a timeout that only guards against a backend that overruns its own call timeout. */
  private static Duration probeTimeout(ElectionsConfig config) {
    return config.timing().callTimeout().multipliedBy(2);
  }

  private static <T> T await(CompletionStage<T> call, Duration timeout)
      throws InterruptedException, ExecutionException, TimeoutException {
    return call.toCompletableFuture().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }
}

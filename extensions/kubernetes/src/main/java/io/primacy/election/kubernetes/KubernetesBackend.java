package io.primacy.election.kubernetes;

import io.primacy.election.kubernetes.internal.client.ApiServer;
import io.primacy.election.kubernetes.internal.config.Access;
import io.primacy.election.kubernetes.internal.config.KubernetesSettings;
import io.primacy.election.kubernetes.internal.endpoint.LeaderEndpoint;
import io.primacy.election.kubernetes.internal.leases.ChangeWatch;
import io.primacy.election.kubernetes.internal.leases.KubernetesRecovery;
import io.primacy.election.kubernetes.internal.leases.LeaseListing;
import io.primacy.election.kubernetes.internal.leases.LeaseObject;
import io.primacy.election.kubernetes.internal.leases.LeaseRecords;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.Calls;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.StoreRecovery;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.spi.Watchers;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Reads, writes and watches records in Kubernetes Lease objects. */
final class KubernetesBackend implements ElectionBackend {

  private static final Logger LOG = System.getLogger(KubernetesBackend.class.getName());

  private final String namespace;
  private final Duration callTimeout;
  private final TimeSource time;
  private final Calls calls;
  private final Watchers watchers = new Watchers(); // Keyed by object name.
  private final ApiServer api;
  private final LeaseRecords records;
  private final KubernetesRecovery recovery;
  private final ChangeWatch changeWatch;
  private final Optional<LeaderEndpoint> endpoint;
  private final List<String> accessWarnings;

  KubernetesBackend(BackendContext context, Supplier<Access> access) {
    this.namespace = context.namespace();
    this.callTimeout = context.callTimeout();
    this.time = context.environment().time();
    Optional<KubernetesSettings.Endpoint> slice =
        context.clientOnly() ? Optional.empty() : KubernetesSettings.endpoint(context.settings());
    EventLoop loop = context.environment().newLoop("kubernetes-calls-" + context.node());
    try {
      this.api = new ApiServer(access, loop, time, callTimeout.dividedBy(2));
    } catch (RuntimeException | Error e) {
      loop.close();
      throw e;
    }
    this.calls = new Calls(callTimeout, loop, api::timeoutAdvice);
    this.records = new LeaseRecords(api, loop, context);
    this.recovery = new KubernetesRecovery(api, records, context);
    this.changeWatch = new ChangeWatch(api, records, watchers, loop, time, callTimeout, namespace);
    this.endpoint = slice.map(found -> new LeaderEndpoint(found, api, records, loop, context));
    // A node logs these warnings immediately, because they may explain why it never connects. A CLI
    // command returns them from warnings() instead, where 'doctor' finds them.
    this.accessWarnings = context.clientOnly() ? api.access().warnings() : List.of();
    if (context.clientOnly()) {
      logIn();
    } else {
      api.access().warnings().forEach(warning -> LOG.log(Level.WARNING, "{0}", warning));
    }
  }

  /*
   * Logs in up front, because an exec plugin often takes longer than the call timeout. A node
   * would retry, but a command would fail.
   */
  private void logIn() {
    try {
      api.access().credentials().token();
    } catch (IOException _) {
      // The first call will report the error.
    }
  }

  @Override
  public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
    return calls.follow(
        "read " + key,
        unwrapped(records.read(path(key), deadline())),
        found -> {
          found.ifPresent(record -> notifyEndpoint(key, record.value(), /* isOwnWrite= */ false));
          return found;
        },
        failure -> {
          throw failure;
        });
  }

  @Override
  public CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value) {
    return calls.follow(
        "write " + key,
        unwrapped(records.write(path(key), expectedVersion, value, deadline())),
        outcome -> {
          switch (outcome) {
            case WriteOutcome.Committed _ -> {
              changeWatch.expectEvent(records.latestResourceVersion());
              notifyEndpoint(key, value, /* isOwnWrite= */ true);
            }
            case WriteOutcome.Conflict(var current) ->
                current.ifPresent(
                    record -> notifyEndpoint(key, record.value(), /* isOwnWrite= */ false));
            case WriteOutcome.Unknown _ -> {}
          }
          return outcome;
        },
        WriteOutcome.Unknown::new);
  }

  private void notifyEndpoint(RecordKey key, byte[] value, boolean isOwnWrite) {
    endpoint.ifPresent(slice -> slice.onRecord(key, value, isOwnWrite));
  }

  @Override
  public CompletionStage<Optional<Set<String>>> listRecords(int limit) {
    return calls.follow(
        "list the records",
        unwrapped(new LeaseListing(api, records.collectionUrl(), limit, deadline()).paths()),
        Optional::of,
        failure -> {
          throw failure;
        });
  }

  @Override
  public Optional<StoreRecovery> recovery() {
    return Optional.of(recovery);
  }

  private long deadline() {
    return time.nanoTime() + callTimeout.toNanos();
  }

  /*
   * Removes the CompletionException in which dependent stages wrap a failure.
   */
  private static <T> CompletableFuture<T> unwrapped(CompletableFuture<T> source) {
    CompletableFuture<T> result = new CompletableFuture<>();
    source.whenComplete((value, failure) -> {
      if (failure == null) {
        result.complete(value);
      } else {
        boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
        result.completeExceptionally(isWrapped ? failure.getCause() : failure);
      }
    });
    return result;
  }

  @Override
  public Registration watch(RecordKey key, Hint hint) {
    Registration watch = watchers.add(LeaseObject.name(path(key)), hint);
    changeWatch.start();
    return watch;
  }

  @Override
  public CompletionStage<List<String>> warnings(String node) {
    List<String> all = new ArrayList<>(accessWarnings);
    changeWatch.problem().ifPresent(all::add);
    endpoint.flatMap(LeaderEndpoint::problem).ifPresent(all::add);
    return CompletableFuture.completedFuture(all);
  }

  @Override
  public void close() {
    watchers.clear();
    calls.close(
        "kubernetes-close",
        () -> {
          endpoint.ifPresent(LeaderEndpoint::awaitIdle);
          api.close();
        });
  }

  private String path(RecordKey key) {
    return namespace + "/" + key;
  }
}

package io.primacy.election.postgres;

import io.primacy.election.jdbc.internal.Connector;
import io.primacy.election.jdbc.internal.StoreStatus;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.BlockingBackend;
import io.primacy.election.spi.Calls;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.SharedSessions;
import io.primacy.election.spi.StoreRecovery;
import io.primacy.election.spi.Watchers;
import io.primacy.election.spi.WritePurpose;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The backend of the PostgreSQL store. It delegates reads and writes to a {@link BlockingBackend}
 * on one connection. A {@link ChangeFeed} listens for changes on a second connection, which never
 * waits for a commit.
 */
final class PostgresBackend implements ElectionBackend {

  private final String namespace;

  private final Calls calls;
  private final Watchers watchers = new Watchers();
  private final ConnectionSource source;
  private final Optional<SchemaLookup> schemaLookup;
  private final UnaryOperator<Set<String>> schemaResolver;
  private final StoreStatus status = new StoreStatus(PostgresProblems.TITLE);
  private final RequestMonitor requests;
  private final BlockingBackend records;
  private final ChangeFeed changes;

  /**
   * Creates the backend and starts its threads.
   *
   * @param schemaResolver derives the application's schemas from a connection's schemas at login
   * @param schemaQuery asks for the schema instead, if the application has another database or
   *     login
   */
  PostgresBackend(
      BackendContext context,
      ConnectionSource source,
      UnaryOperator<Set<String>> schemaResolver,
      Optional<SchemaLookup.Query> schemaQuery) {
    this.namespace = context.namespace();
    this.source = source;
    this.schemaResolver = schemaResolver;
    EventLoop loop = context.environment().newLoop("postgres-calls-" + context.node());
    PostgresThreads threads = new PostgresThreads(context.node(), loop);
    this.schemaLookup =
        schemaQuery.map(query -> new SchemaLookup(query, threads.forPurpose("schema")));

    this.calls = new Calls(context.callTimeout(), loop, status::text);
    this.requests = new RequestMonitor(status, context.callTimeout());
    PostgresDialect dialect = new PostgresDialect(source, requests);
    // The BlockingBackend watches nothing here, so this interval only controls how often it clears
    // its cache of seen versions.
    Duration pollInterval = context.lease();
    Connector<PostgresConnection> connector =
        new Connector<>(context, source.primary("requests"), dialect, status);
    this.records =
        BlockingBackend.patient(
                context, PostgresProblems.TITLE, pollInterval, connector, status::text)
            .recoveredBy(connector.recovery(source.primary("recovery")));
    this.changes =
        new ChangeFeed(context, source, requests, watchers, threads.forPurpose("changes"));
  }

  /*
   * After a refusal (an error that an operator must fix, such as a wrong password), calls fail fast
   * until the next connection attempt, since none could succeed.
   */
  @Override
  public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
    Optional<BackendException> refusal = status.refusal();
    return refusal.isEmpty()
        ? records.read(key)
        : withTimeout("read " + key, CompletableFuture.failedFuture(refusal.get()));
  }

  @Override
  public CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value) {
    return unlessRefused(key, () -> records.write(key, expectedVersion, value));
  }

  @Override
  public CompletionStage<WriteOutcome> write(
      RecordKey key, long expectedVersion, byte[] value, WritePurpose purpose) {
    return unlessRefused(key, () -> records.write(key, expectedVersion, value, purpose));
  }

  private CompletionStage<WriteOutcome> unlessRefused(
      RecordKey key, Supplier<CompletionStage<WriteOutcome>> write) {
    Optional<BackendException> refusal = status.refusal();
    return refusal.isEmpty()
        ? write.get().thenApply(this::notifyFeedIfCommitted)
        : calls.follow(
            "write " + key,
            CompletableFuture.<WriteOutcome>failedFuture(refusal.get()),
            Function.identity(),
            WriteOutcome.Unknown::new);
  }

  private WriteOutcome notifyFeedIfCommitted(WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Committed) {
      changes.writeCommitted();
    }
    return outcome;
  }

  @Override
  public Registration watch(RecordKey key, Hint hint) {
    Registration watch = watchers.add(path(key), hint);
    changes.wake();
    return watch;
  }

  @Override
  public CompletionStage<List<String>> warnings(String node) {
    return withTimeout("read settings", changes.checkDurability());
  }

  @Override
  public CompletionStage<Optional<Set<String>>> listRecords(int limit) {
    Optional<BackendException> refusal = status.refusal();
    return refusal.isEmpty()
        ? records.listRecords(limit)
        : withTimeout("list the records", CompletableFuture.failedFuture(refusal.get()));
  }

  @Override
  public Optional<SharedSessions> sharedSessions() {
    return records.sharedSessions();
  }

  @Override
  public Optional<StoreRecovery> recovery() {
    return records.recovery();
  }

  @Override
  public Set<String> applicationSchemas() {
    return schemaLookup
        .flatMap(SchemaLookup::result)
        .orElseGet(() -> schemaResolver.apply(source.schemasAtLogin()));
  }

  @Override
  public void close() {
    schemaLookup.ifPresent(SchemaLookup::close);
    calls.close(
        "postgres-close",
        () -> {
          watchers.clear();
          requests.close();
          changes.close();
          // A thread that is still connecting exits after the connection timeout.
          records.close();
          changes.awaitTermination();
        });
  }

  private <T> CompletableFuture<T> withTimeout(String request, CompletableFuture<T> response) {
    return calls.follow(
        request,
        response,
        Function.identity(),
        failure -> {
          throw failure;
        });
  }

  private String path(RecordKey key) {
    return namespace + "/" + key;
  }
}

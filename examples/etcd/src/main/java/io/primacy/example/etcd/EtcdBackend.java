package io.primacy.example.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Calls;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.spi.Watchers;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Reads, writes and watches records in etcd. One watch reports the changes of all records. */
final class EtcdBackend implements ElectionBackend {

  private static final int LONGEST_SILENCE = 4; // In call timeouts.

  private final List<URI> endpoints;
  private final String prefix;
  private final Duration callTimeout;
  private final TimeSource time;
  private final EventLoop loop;
  private final Calls calls;
  private final Watchers watchers = new Watchers();
  private volatile Client client;
  private volatile long lastAnswer;
  private volatile boolean closed;

  EtcdBackend(BackendContext context, List<URI> endpoints) {
    this.endpoints = endpoints;
    this.prefix = "primacy/" + context.namespace() + "/";
    this.callTimeout = context.callTimeout();
    this.time = context.environment().time();
    this.loop = context.environment().newLoop("etcd-" + context.node());
    this.calls =
        new Calls(callTimeout, loop, () -> "etcd at " + endpoints + " may have no leader.");
    this.client = connect();
    this.lastAnswer = time.nanoTime();
    watch(client);
  }

  private Client connect() {
    return Client.builder()
        .endpoints(endpoints)
        .retryMaxAttempts(0)
        .interceptor(new Deadline(callTimeout))
        .build();
  }

  @Override
  public CompletionStage<Optional<StoredRecord>> read(RecordKey key) {
    return call(
        "read " + key,
        client.getKVClient().get(bytes(prefix + key)), // Linearizable by default.
        response -> record(response.getKvs()),
        failure -> {
          throw failure;
        });
  }

  private <S, T> CompletionStage<T> call(
      String request,
      CompletableFuture<S> answer,
      Function<S, T> result,
      Function<BackendException, T> unanswered) {
    return calls.follow(
        request,
        answer,
        response -> {
          lastAnswer = time.nanoTime();
          return result.apply(response);
        },
        failure -> {
          replaceSilentClient();
          return unanswered.apply(failure);
        });
  }

  /*
   * gRPC backs off for up to two minutes between connection attempts, and is slow to notice that a
   * firewall has dropped a connection. A new client connects immediately.
   */
  private synchronized void replaceSilentClient() {
    long silence = time.nanoTime() - lastAnswer;
    if (!closed && silence > LONGEST_SILENCE * callTimeout.toNanos()) {
      Client old = client;
      client = connect();
      lastAnswer = time.nanoTime();
      watch(client);
      old.close();
    }
  }

  @Override
  public CompletionStage<WriteOutcome> write(RecordKey key, long expectedVersion, byte[] value) {
    ByteSequence path = bytes(prefix + key);
    return call(
        "write " + key,
        client
            .getKVClient()
            .txn()
            .If(new Cmp(path, Cmp.Op.EQUAL, CmpTarget.modRevision(expectedVersion)))
            .Then(Op.put(path, ByteSequence.from(value), PutOption.DEFAULT))
            .Else(Op.get(path, GetOption.DEFAULT))
            .commit(),
        EtcdBackend::outcome,
        WriteOutcome.Unknown::new);
  }

  private static WriteOutcome outcome(TxnResponse response) {
    return response.isSucceeded()
        ? new WriteOutcome.Committed(response.getHeader().getRevision())
        : new WriteOutcome.Conflict(record(response.getGetResponses().get(0).getKvs()));
  }

  private static Optional<StoredRecord> record(List<KeyValue> found) {
    return found.stream()
        .findFirst()
        .map(one -> new StoredRecord(one.getModRevision(), one.getValue().getBytes()));
  }

  @Override
  public Registration watch(RecordKey key, Hint hint) {
    return watchers.add(prefix + key, hint);
  }

  /* The watch requires a leader, because a server without one would silently report nothing. */
  @SuppressWarnings("ReferenceEquality") // Only the current client counts.
  private void watch(Client watching) {
    if (!closed && watching == client) {
      WatchOption option =
          WatchOption.builder()
              .isPrefix(true)
              .withCreateNotify(true)
              .withRequireLeader(true)
              .build();
      watching
          .getWatchClient()
          .watch(bytes(prefix), option, Watch.listener(this::changed, () -> watchAgain(watching)));
    }
  }

  /* The first response on each connection has no events, and changes may have been missed. */
  private void changed(WatchResponse response) {
    if (response.getEvents().isEmpty()) {
      watchers.hintAll();
    }
    for (WatchEvent event : response.getEvents()) {
      KeyValue record = event.getKeyValue();
      boolean deleted = event.getEventType() == WatchEvent.EventType.DELETE;
      watchers.hint(
          record.getKey().toString(UTF_8), deleted ? Hint.UNKNOWN : record.getModRevision());
    }
  }

  /* jetcd resumes a watch after a lost connection, but closes it after any other error. */
  private void watchAgain(Client watching) {
    if (!closed) {
      loop.schedule(callTimeout, () -> watch(watching));
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true; // The client is no longer replaced after this.
    }
    watchers.clear();
    calls.close("etcd-close", client::close);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  /**
   * Sets a deadline on every call except watches. Without one, a write would wait for a connection
   * and could take effect long after its outcome was reported as unknown.
   */
  private record Deadline(Duration limit) implements ClientInterceptor {

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return next.newCall(
          method,
          method.getType() == MethodType.UNARY
              ? options.withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS)
              : options);
    }
  }
}

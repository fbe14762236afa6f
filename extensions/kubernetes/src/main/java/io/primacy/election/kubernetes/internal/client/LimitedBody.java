package io.primacy.election.kubernetes.internal.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Subscription;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects a response body up to a size limit. If given a consumer, it instead delivers each line
 * as soon as it arrives.
 */
final class LimitedBody implements BodySubscriber<byte[]> {

  /** The limit for a body or a line, which is more than Kubernetes stores in one object. */
  static final int MAX_BYTES = 4 * 1024 * 1024;

  private final @Nullable Consumer<byte[]> lineConsumer;
  private final ByteArrayOutputStream collected = new ByteArrayOutputStream();
  private final CompletableFuture<byte[]> body = new CompletableFuture<>();
  private @Nullable Subscription subscription;

  LimitedBody(@Nullable Consumer<byte[]> lineConsumer) {
    this.lineConsumer = lineConsumer;
  }

  @Override
  public CompletionStage<byte[]> getBody() {
    return body;
  }

  @Override
  public void onSubscribe(Subscription started) {
    subscription = started;
    started.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    try {
      buffers.forEach(this::add);
    } catch (RuntimeException e) { // Thrown by the consumer or by the size check.
      if (subscription != null) {
        subscription.cancel();
      }
      body.completeExceptionally(e);
    }
  }

  private void add(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    int start = 0;
    if (lineConsumer != null) {
      for (int i = 0; i < bytes.length; i++) {
        if (bytes[i] == '\n') {
          append(bytes, start, i);
          byte[] line = collected.toByteArray();
          collected.reset();
          start = i + 1;
          lineConsumer.accept(line);
        }
      }
    }
    append(bytes, start, bytes.length);
  }

  private void append(byte[] bytes, int start, int end) {
    if (collected.size() + end - start > MAX_BYTES) {
      throw new IllegalStateException(
          "the answer has more than " + MAX_BYTES + " bytes. Check which server answers.");
    }
    collected.write(bytes, start, end - start);
  }

  @Override
  public void onError(Throwable failure) {
    body.completeExceptionally(failure instanceof IOException ? failure : new IOException(failure));
  }

  @Override
  public void onComplete() {
    body.complete(collected.toByteArray());
  }
}

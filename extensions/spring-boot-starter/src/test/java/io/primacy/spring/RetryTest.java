package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.NotLeadingException;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.testing.OwnThread;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import reactor.core.publisher.Mono;

/** The retries of a method end with its leadership, even if their policy would never give up. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class RetryTest {

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final AtomicInteger attempts = new AtomicInteger();

  static class Transactions extends AbstractPlatformTransactionManager {
    private static final long serialVersionUID = 1L;

    final transient List<String> ends = new CopyOnWriteArrayList<>();

    @Override
    protected Object doGetTransaction() {
      return this;
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
      ends.add("commit");
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {
      ends.add("rollback");
    }
  }

  static class Sender {
    @LeaderOnly
    @Transactional(rollbackFor = Exception.class)
    @Retryable(maxRetries = Long.MAX_VALUE, delay = 1)
    @org.springframework.retry.annotation.Retryable(
        maxAttempts = Integer.MAX_VALUE,
        backoff = @Backoff(1))
    public int send(Callable<Integer> attempt) throws Exception {
      return attempt.call();
    }

    @LeaderOnly
    @Retryable(maxRetries = Long.MAX_VALUE, delay = 1)
    public Mono<Integer> sendReactively(Callable<Integer> attempt) {
      return Mono.fromCallable(attempt);
    }

    @LeaderOnly
    public int probe() {
      return 1;
    }
  }

  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @EnableTransactionManagement(order = 100)
  @Import({Sender.class, Transactions.class})
  static class Application {}

  @EnableResilientMethods
  static class Framework extends Application {}

  @EnableRetry(order = 99)
  static class SpringRetry extends Application {}

  @EnableRetry(order = 101)
  static class SpringRetryInsideTheTransaction extends Application {}

  private Instance lead(Class<?> application, String... settings) {
    Instance instance = Instance.start(store, "n1", application, settings);
    await("methods run").ignoreExceptions().untilAsserted(instance.bean(Sender.class)::probe);
    return instance;
  }

  private void loseLeadership() {
    store.disconnect("n1");
    store.loseLeadershipNow("n1");
  }

  @ParameterizedTest
  @ValueSource(
      classes = {Framework.class, SpringRetry.class, SpringRetryInsideTheTransaction.class})
  void theLeaderRetriesButAFormerLeaderDoesNot(Class<?> application) {
    try (Instance instance = lead(application)) {
      Callable<Integer> failing =
          () -> {
            if (attempts.incrementAndGet() == 3) {
              loseLeadership();
              new CountDownLatch(1).await();
            }
            throw new IOException("the mail server is down");
          };

      assertThatThrownBy(() -> instance.bean(Sender.class).send(failing))
          .isInstanceOf(InterruptedException.class);

      assertThat(attempts).hasValue(3);
      assertThat(instance.bean(Transactions.class).ends).containsOnly("rollback");
      store.reconnect("n1");
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Framework.class, SpringRetry.class})
  void anInterruptAtTheDrainLimitBeginsNoAttempt(Class<?> application) {
    try (Instance instance = lead(application, "primacy.election.timing.drain-limit=1s")) {
      Sender sender = instance.bean(Sender.class);
      Callable<Integer> endless =
          () -> {
            attempts.incrementAndGet();
            new CountDownLatch(1).await();
            return 0;
          };
      CompletableFuture<Void> call =
          CompletableFuture.runAsync(
              () ->
                  assertThatThrownBy(() -> sender.send(endless))
                      .isInstanceOf(InterruptedException.class),
              OwnThread::start);
      await("the attempt").until(() -> attempts.get() > 0);

      instance.stop();

      call.join();
      assertThat(attempts).hasValue(1);
    }
  }

  @Test
  void noAttemptBeginsAfterALeaseThatHasEndedUnnoticed() {
    try (Instance instance = lead(Framework.class, "primacy.election.timing.lease=3s")) {
      Sender sender = instance.bean(Sender.class);
      AtomicInteger late = new AtomicInteger();
      Callable<Integer> failing =
          () -> {
            attempts.incrementAndGet();
            late.addAndGet(instance.leads() ? 0 : 1);
            throw new IOException("the mail server is down");
          };
      CompletableFuture<Integer> reactive = sender.sendReactively(failing).toFuture();
      store.freeze("n1", Duration.ofSeconds(5));

      assertThatThrownBy(() -> sender.send(failing))
          .isInstanceOfAny(NotLeadingException.class, IOException.class);
      assertThatThrownBy(reactive::join).hasCauseInstanceOf(NotLeadingException.class);

      assertThat(attempts).hasValueGreaterThan(4);
      // The lease can end between the check and the first line of each method.
      assertThat(late).hasValueLessThanOrEqualTo(2);
    }
  }
}

package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static java.util.concurrent.TimeUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;

import io.primacy.election.NotLeadingException;
import io.primacy.spring.ScriptedApplication.Caller;
import io.primacy.spring.ScriptedApplication.Hold;
import io.primacy.testing.OwnThread;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionTemplate;

/** A caller takes an item in a transaction, and waits for a start that ends at a lock timeout. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
final class BlockedStartTest {

  @AutoClose private final ScriptedApplication app = new ScriptedApplication();

  @AutoClose("shutdownNow")
  private final ScheduledExecutorService timers = Executors.newScheduledThreadPool(1);

  private final Executor periodic = task -> timers.scheduleAtFixedRate(task, 0, 1, DAYS);
  private final DriverManagerDataSource database =
      new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
  private final JdbcTemplate sql = new JdbcTemplate(database);
  private final Hold firstStart = app.hold();
  private final Hold secondStart = app.hold();
  private CapturedOutput output;

  @BeforeEach
  void beginTheFirstStart(CapturedOutput captured) {
    output = captured;
    sql.execute("create table outbox as select 1 as item");
    app.granted =
        () -> {
          firstStart.execute();
          app.granted = secondStart;
          throw new SQLException("lock timeout", "55P03");
        };
    app.start("primacy.election.timing.lease=10s"); // The back-off grows with the lease.
    firstStart.awaitArrival();
  }

  @Test
  void theCallerRollsBackUntilAStartHasLoadedTheState() {
    requireRollback(blockTheStart(OwnThread::start, () -> app.pay("first")));

    secondStart.awaitArrival();
    requireRollback(takeItem(OwnThread::start, () -> app.pay("second")).end());

    secondStart.open();
    app.pay("loaded");
    takeItem(OwnThread::start, () -> app.pay("third")).end().join();
    assertThat(app.trace).containsExactly("revoked", "granted", "loaded", "third");
    assertThat(items()).isZero();
  }

  @Test
  void aCallerThatCatchesTheRefusalCannotCommit() {
    Runnable catching =
        () -> assertThatThrownBy(() -> app.pay("call")).isInstanceOf(NotLeadingException.class);

    requireRollback(blockTheStart(OwnThread::start, catching));
  }

  @Test
  void aPeriodicTaskSurvivesItsVoidCall() {
    blockTheStart(periodic, () -> app.pay("call")).join();

    assertThat(app.trace).doesNotContain("call");
    assertThat(output).contains("may need its rows");
  }

  @Test
  void aPeriodicTaskSurvivesItsAsynchronousCall() {
    CompletableFuture<CompletableFuture<Void>> result = new CompletableFuture<>();

    blockTheStart(periodic, () -> result.complete(app.work.async(() -> {}))).join();

    assertThatThrownBy(result.join()::join).hasCauseInstanceOf(NotLeadingException.class);
  }

  @Test
  void aPeriodicTaskThatExpectsAValueCannotCommit() {
    Runnable catching =
        () -> assertThatThrownBy(app.work::nextNumber).isInstanceOf(NotLeadingException.class);

    requireRollback(blockTheStart(periodic, catching));
  }

  @Test
  void aCallAfterTheCommitWaitsForTheStart() {
    requireRollback(blockTheStart(OwnThread::start, () -> app.pay("first")));
    secondStart.awaitArrival();
    requireRollback(takeItem(OwnThread::start, () -> app.pay("second")).end());

    List<Caller> callers =
        Stream.of(
                new TransactionSynchronization() {
                  @Override
                  public void afterCommit() {
                    app.pay("callback");
                  }
                },
                new TransactionSynchronization() {
                  @Override
                  public void afterCompletion(int status) { // As for a @TransactionalEventListener.
                    app.pay("callback");
                  }
                })
            .map(callback -> takeItem(OwnThread::start, () -> registerSynchronization(callback)))
            .map(Caller::onceWaitingOrDone)
            .toList();
    secondStart.open();
    callers.forEach(caller -> caller.end().join());

    assertThat(app.trace).containsExactly("revoked", "granted", "callback", "callback");
  }

  private CompletableFuture<Void> blockTheStart(Executor thread, Runnable call) {
    CompletableFuture<Void> end = takeItem(thread, call).end();
    await("the call waits").until(() -> output.getAll().contains("waits inside a transaction"));
    firstStart.open();
    return end;
  }

  private Caller takeItem(Executor thread, Runnable call) {
    TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(database));
    return Caller.on(
        thread,
        () ->
            transaction.executeWithoutResult(status -> {
              sql.update("delete from outbox");
              call.run();
            }));
  }

  private void requireRollback(CompletableFuture<Void> caller) {
    assertThatThrownBy(caller::join).hasCauseInstanceOf(NotLeadingException.class);
    assertThat(items()).isOne();
  }

  private int items() {
    return sql.queryForList("select item from outbox").size();
  }
}

package io.primacy.spring.internal.locks;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.Locks;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.mysql.MysqlServer;
import io.primacy.postgres.PostgresServer;
import io.primacy.spring.Instance;
import io.primacy.spring.LockGuard;
import io.primacy.spring.PrimacyAutoConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.Lock;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.transaction.support.TransactionTemplate;

// Each unlock is a step of a test.
@SuppressWarnings({"rawtypes", "LockNotBeforeTry"})
final class LocksTest {

  private static final String LONG_LEASE = "primacy.election.timing.lease=2m";

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  private final TransactionTemplate inMemory =
      new TransactionTemplate(
          new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class Plain {}

  /** With the transaction manager of JPA. */
  @Configuration
  @EnableAutoConfiguration
  static class WithDatabase {}

  private static Locks coins(Instance instance) {
    return instance.bean(Elections.class).locks("coins");
  }

  private static Optional<HeldLock> tryLock(Locks locks, Duration wait) {
    return locks.tryLockAsync(Set.of("a"), "flow", wait).toCompletableFuture().join();
  }

  private static HeldLock lock(Locks locks) {
    return tryLock(locks, ofMinutes(1)).orElseThrow();
  }

  @Test
  void aLockIsReleasedAfterItsTransactionAndWorksAfterARestart() {
    try (Instance instance = Instance.start(store, "n1", Plain.class, LONG_LEASE)) {
      Locks coins = coins(instance);
      inMemory.executeWithoutResult(status -> {
        lock(coins).release().toCompletableFuture().join();
        assertThat(tryLock(coins, ZERO)).isEmpty();
      });
      lock(coins).close();

      instance.context().stop();
      instance.context().start();
      lock(coins).close();
      assertThat(instance.context().getBeanNamesForType(LockRegistry.class)).isEmpty();
    }
  }

  @Test
  void theRegistryUnlocksAfterTheTransactionAndKeepsALostLockFromCommitting() {
    try (Instance instance =
        Instance.start(store, "n1", Plain.class, LONG_LEASE, "primacy.lock-registry=true")) {
      LockRegistry registry = instance.bean(LockRegistry.class);
      Lock lock = registry.obtain("any length ".repeat(100));
      inMemory.executeWithoutResult(status -> {
        for (int i = 0; i < 2; i++) {
          lock.lock();
          lock.unlock();
        }
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThat(isFreeForAnotherThread(lock)).isFalse();
        assertThat(isFreeForAnotherThread(registry.obtain("any length ".repeat(101)))).isTrue();
      });
      assertThat(isFreeForAnotherThread(lock)).isTrue();

      assertThatThrownBy(() ->
              inMemory.executeWithoutResult(status -> {
                lock.lock();
                lock.unlock();
                store.loseLeadershipNow("n1");
              }))
          .hasMessageContaining("was lost");
      assertThatIllegalArgumentException().isThrownBy(() -> registry.obtain(17));
    }
  }

  @Test
  void aLostLockThatACallbackUnlocksPreventsTheCommit() {
    try (Instance instance = Instance.start(store, "n1", Plain.class, LONG_LEASE)) {
      Lock lock = coins(instance).asLock("a");

      assertRollsBackForALostLock(
          inMemory,
          () -> {
            lock.lock();
            store.loseLeadershipNow("n1");
            lock.unlock();
          });
    }
  }

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  static class WithOwnManager {

    @Bean
    JdbcTransactionManager transactionManager() {
      return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    }
  }

  @Test
  void aLockThatIsLostAfterACallbackHasUnlockedItPreventsTheCommit() {
    try (Instance instance = Instance.start(store, "n1", WithOwnManager.class, LONG_LEASE)) {
      Lock lock = coins(instance).asLock("a");
      var transactions = new TransactionTemplate(instance.bean(JdbcTransactionManager.class));

      assertRollsBackForALostLock(
          transactions,
          () -> {
            lock.lock();
            lock.unlock();
            store.loseLeadershipNow("n1");
          });
    }
  }

  private static void assertRollsBackForALostLock(
      TransactionTemplate transactions, Runnable beforeCommit) {
    List<Integer> outcomes = new ArrayList<>();
    TransactionSynchronization callback =
        new TransactionSynchronization() {
          @Override
          public void beforeCommit(boolean readOnly) {
            beforeCommit.run();
          }

          @Override
          public void afterCompletion(int status) {
            outcomes.add(status);
          }
        };

    assertThatThrownBy(() ->
            transactions.executeWithoutResult(
                status -> TransactionSynchronizationManager.registerSynchronization(callback)))
        .isInstanceOf(IllegalMonitorStateException.class)
        .hasMessageContaining("was lost");

    assertThat(outcomes).containsExactly(TransactionSynchronization.STATUS_ROLLED_BACK);
  }

  @Test
  void theRegistryHasDistributedLocks() throws Exception {
    try (Instance instance =
        Instance.start(store, "n1", Plain.class, LONG_LEASE, "primacy.lock-registry=true")) {
      var lock = (DistributedLock) instance.bean(LockRegistry.class).obtain("a");
      lock.lock(ZERO);
      assertThat(lock.tryLock(ZERO, ZERO)).isTrue();
      lock.unlock();
      assertThat(isFreeForAnotherThread(lock)).isFalse();
      lock.unlock();
      assertThat(isFreeForAnotherThread(lock)).isTrue();
    }
  }

  /* In a JTA transaction that Spring did not begin, afterCommit comes before the real commit. */
  @Test
  void aClosedLockIsReleasedOnlyWhenAForeignTransactionEndsEvenIfAnotherReleaseFails()
      throws Exception {
    String drain = "primacy.election.timing.drain-limit=1s";
    try (Instance instance = Instance.start(store, "n1", Plain.class, LONG_LEASE, drain)) {
      Locks coins = coins(instance);
      TransactionSynchronizationManager.initSynchronization();
      TransactionSynchronizationManager.setActualTransactionActive(true);
      try {
        TransactionEnd.forCurrentTransaction()
            .onEnd(status -> {
              throw new IllegalMonitorStateException("thrown by a test");
            });
        coins.tryLock(Set.of("a"), "flow", ofMinutes(1)).orElseThrow().close();
        TransactionSynchronizationUtils.triggerAfterCommit();
        assertThat(tryLock(coins, ZERO)).isEmpty();
        TransactionEnd.forCurrentTransaction()
            .afterCompletion(TransactionSynchronization.STATUS_COMMITTED);
      } finally {
        TransactionSynchronizationManager.clear();
      }
      lock(coins).close();
    }
  }

  @Test
  void aCancelledRequestLeavesNoLock() {
    try (Instance instance = Instance.start(store, "n1", Plain.class, LONG_LEASE)) {
      Locks coins = coins(instance);
      HeldLock first = lock(coins);
      coins.tryLockAsync(Set.of("a"), "flow", ofMinutes(1)).toCompletableFuture().cancel(true);
      first.close();

      lock(coins).close();
    }
  }

  @Test
  void aLockThatIsGrantedWhileItsRequestIsCancelledIsReleased() {
    try (Elections elections = store.elections("n1")) {
      CompletableFuture<Optional<HeldLock>> grant =
          new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean interrupts) {
              complete(Optional.of(lock(elections.locks("coins"))));
              return false;
            }
          };
      Locks late = ProxyFactory.getProxy(Locks.class, (MethodInterceptor) call -> grant);
      new TransactionalLocks(late)
          .tryLockAsync(Set.of("a"), "flow", ZERO)
          .toCompletableFuture()
          .cancel(true);
      assertThat(grant.join().orElseThrow().isHeld()).isFalse();
    }
  }

  @Test
  void aTransactionThatStillHoldsAnUnlockedKeyDoesNotWaitForever() {
    try (Elections elections = store.elections("n1");
        HeldLock other = lock(elections.locks("coins"))) {
      TransactionalKeys keys =
          new TransactionalKeys(elections.locks("coins"), Duration.ofMillis(1));
      Lock busy = keys.of(other.keys().iterator().next());
      Lock unlocked = keys.of("b");
      inMemory.executeWithoutResult(status -> {
        unlocked.lock();
        unlocked.unlock();
        assertThat(busy.tryLock()).isFalse();
        assertThatThrownBy(busy::unlock).isInstanceOf(IllegalMonitorStateException.class);

        assertThatThrownBy(busy::lockInterruptibly).isInstanceOf(CannotAcquireLockException.class);
        Thread.currentThread().interrupt();
        assertThatThrownBy(busy::lock).hasMessageContaining("may be a deadlock");
        assertThat(Thread.interrupted()).isTrue();
      });
      assertThat(isFreeForAnotherThread(unlocked)).isTrue();
    }
  }

  private static boolean isFreeForAnotherThread(Lock lock) {
    return CompletableFuture.supplyAsync(
            () -> {
              boolean isFree = lock.tryLock();
              if (isFree) {
                lock.unlock();
              }
              return isFree;
            },
            task -> new Thread(task).start())
        .join();
  }

  @Test
  void aNonBooleanLockRegistrySettingIsRefused() {
    assertThat(
            Instance.refusal(
                () -> Instance.start(store, "n1", Plain.class, "primacy.lock-registry=sure")))
        .startsWith("primacy.lock-registry = 'sure': write true or false.");
  }

  @Test
  @Tag("service")
  void theGuardFencesTransactionsInPostgres() {
    try (PostgresServer server = PostgresServer.start()) {
      requireFenced(server.url());
    }
  }

  @Test
  @Tag("service")
  void theGuardFencesTransactionsInMariaDb() {
    try (MysqlServer server = MysqlServer.start()) {
      requireFenced(server.url());
    }
  }

  private void requireFenced(String url) {
    try (Instance instance =
        Instance.start(
            store, "n1", WithDatabase.class, LONG_LEASE, "spring.datasource.url=" + url)) {
      LockGuard guard = instance.bean(LockGuard.class);
      TransactionTemplate transactions = instance.bean(TransactionTemplate.class);
      JdbcTemplate sql = instance.bean(JdbcTemplate.class);
      sql.execute("create table spent (word varchar(20))");
      Locks coins = coins(instance);
      Runnable nextHolder =
          () ->
              transactions.executeWithoutResult(status -> {
                try (HeldLock lock = lock(coins)) {
                  guard.guard(lock);
                  sql.update("insert into spent values ('next')");
                }
              });

      HeldLock frozen = lock(coins);
      assertThatThrownBy(() -> guard.guard(frozen))
          .isInstanceOf(IllegalTransactionStateException.class);
      assertThatThrownBy(() ->
              transactions.executeWithoutResult(status -> {
                guard.guard(frozen);
                sql.update("insert into spent values ('late')");
                store.loseLeadershipNow("n1");
                CompletableFuture.runAsync(nextHolder, task -> new Thread(task).start()).join();
              }))
          .isNotInstanceOf(CompletionException.class);

      assertThatThrownBy(() ->
              transactions.executeWithoutResult(status -> {
                assertThatThrownBy(() -> guard.guard(frozen))
                    .hasMessageContaining("released or lost");
                sql.update("insert into spent values ('ignores the failure')");
              }))
          .isInstanceOf(PessimisticLockingFailureException.class);

      try (HeldLock lock = lock(coins)) {
        transactions.executeWithoutResult(status -> {
          guard.guard(lock);
          status.setRollbackOnly();
        });
        assertThat(lock.isHeld()).isTrue();
      }
      assertThat(sql.queryForList("select word from spent", String.class)).containsExactly("next");
    }
  }
}

package io.primacy.spring.internal.lifecycle;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Registration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Keeps the {@link Elections} bean open for as long as other beans can use its locks. Like a
 * connection pool, it closes when Spring destroys it. If the context only stops, as it does for a
 * CRaC checkpoint, it closes in the last phase and reopens in the first.
 */
public final class PrimacyNode implements SmartLifecycle, DisposableBean {

  public static final String ELECTIONS = "primacyElections";

  /* How long another shutdown hook gets to begin closing the context. */
  private static final long HOOK_GRACE_SECONDS = 2;

  private final ConfigurableApplicationContext context;
  private final CountDownLatch destroyed = new CountDownLatch(1);
  private volatile @Nullable Elections elections;
  private volatile Registration hook = () -> {};
  private volatile boolean running;
  private volatile boolean exiting;

  public PrimacyNode(ConfigurableApplicationContext context) {
    this.context = context;
  }

  public Elections open(ElectionsConfig config, Environment machine) {
    Elections opened =
        RestartableElections.open(() -> Elections.open(config.closedByApplication(), machine));
    elections = opened;
    hook = machine.atShutdown(() -> atShutdown(opened));
    return opened;
  }

  /**
   * Leaves the elections at JVM shutdown, and closes them unless Spring starts to close the context
   * within the grace period. An application can disable Spring's shutdown hook, and there is no way
   * to ask whether it has.
   */
  private void atShutdown(Elections opened) {
    exiting = true;
    opened.leaveElections();
    try {
      if (!context.isClosed()
          && !destroyed.await(HOOK_GRACE_SECONDS, TimeUnit.SECONDS)
          && !context.isClosed()) {
        opened.close();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public int getPhase() {
    return Integer.MIN_VALUE;
  }

  @Override
  public void start() {
    if (elections != null && !exiting) {
      RestartableElections.reopen(elections);
    }
    // Makes the elections outlive all executors, which may finish their tasks only when they are
    // destroyed. Those tasks can use locks.
    for (String executor :
        context.getBeanNamesForType(
            Executor.class, /* includeNonSingletons= */ false, /* allowEagerInit= */ false)) {
      context.getBeanFactory().registerDependentBean(ELECTIONS, executor);
    }
    running = true;
  }

  @Override
  public void stop() {
    running = false;
    if (elections != null && !context.isClosed()) {
      elections.close();
    }
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  /* Spring has closed the elections by now, because their bean depends on this one. */
  @Override
  public void destroy() {
    hook.close();
    SpringLogBridge.remove();
    destroyed.countDown();
  }
}

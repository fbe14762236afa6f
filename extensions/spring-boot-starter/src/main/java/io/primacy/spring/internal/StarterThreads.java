package io.primacy.spring.internal;

import io.primacy.election.internal.stores.DaemonThreads;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Creates the starter's event loops and schedulers. */
public final class StarterThreads {

  private static final String PREFIX = "primacy-";

  private StarterThreads() {}

  /** Creates a loop whose thread, unlike a JDK executor's, survives an {@link OutOfMemoryError}. */
  public static EventLoop loop(String name) {
    return Environment.system().newLoop(PREFIX + name);
  }

  /** Creates a scheduler that needs no shutdown, because its thread ends when it has no tasks. */
  public static ScheduledExecutorService onDemand(String name) {
    var scheduler =
        new ScheduledThreadPoolExecutor(1, task -> DaemonThreads.create(PREFIX + name, task));
    scheduler.setKeepAliveTime(1, TimeUnit.SECONDS);
    scheduler.allowCoreThreadTimeOut(true);
    scheduler.setRemoveOnCancelPolicy(true);
    return scheduler;
  }

  /**
   * Creates Spring's default scheduler, which keeps the application alive and logs failed tasks.
   */
  public static ThreadPoolTaskScheduler applicationScheduler() {
    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
    scheduler.initialize();
    return scheduler;
  }
}

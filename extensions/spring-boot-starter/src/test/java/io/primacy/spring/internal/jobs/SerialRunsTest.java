package io.primacy.spring.internal.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;

/** A run that calls {@code due} stands for a run during which the next one falls due. */
final class SerialRunsTest {

  private final List<Runnable> late = new ArrayList<>();

  @AutoClose
  private final SimpleAsyncTaskScheduler scheduler =
      new SimpleAsyncTaskScheduler() {
        @Override
        public ScheduledFuture<?> schedule(Runnable task, Instant start) {
          late.add(task);
          return null;
        }
      };

  private int runs;
  private Runnable firstRun;
  private Runnable due;
  private ScheduledFuture<?> handle;

  @BeforeEach
  void schedule() {
    Runnable task =
        () -> {
          if (++runs == 1) {
            firstRun.run();
          }
        };
    handle =
        new SerialRuns(scheduler, task)
            .schedule(code -> {
              due = code;
              Duration day = Duration.ofDays(1);
              return scheduler.scheduleAtFixedRate(code, Instant.now().plus(day), day);
            });
  }

  @Test
  void oneLateRunReplacesThoseThatFellDueEvenAfterAnException() {
    firstRun =
        () -> {
          due.run();
          due.run();
          throw new IllegalStateException("thrown by a test");
        };

    assertThatThrownBy(due::run).hasMessage("thrown by a test");

    assertThat(runs).isOne();
    late.removeFirst().run();
    assertThat(runs).isEqualTo(2);
    assertThat(late).isEmpty();
  }

  @Test
  void aCancelledTaskHasNoLateRun() {
    firstRun = due;
    due.run();

    handle.cancel(false);
    late.removeFirst().run();

    assertThat(runs).isOne();
  }
}

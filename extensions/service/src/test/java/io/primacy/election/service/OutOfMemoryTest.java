package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.EndReason;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.DatabaseConfig.Role;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.service.health.internal.DatabaseAffinity;
import io.primacy.election.service.health.internal.HealthMonitor;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Memory runs out at one step, and is back at the next. */
class OutOfMemoryTest {

  private final VirtualTime time = VirtualTime.seeded(7);
  private int stepsUntilError;
  private boolean isDiskFull;

  private void allocate() {
    if (--stepsUntilError == 0) {
      throw new OutOfMemoryError("thrown by a test");
    }
  }

  @Test
  void theFirstFailureIsReportedLaterAndOnce() {
    List<String> reports = new ArrayList<>();
    Activation activation =
        new Activation(
            new FakeLeadership(5),
            (dead, cause) -> {
              allocate();
              reports.add(cause.getMessage());
            });
    stepsUntilError = 1;
    activation.fail(new IOException("first"));
    activation.fail(new IOException("second"));
    activation.reportFailure();
    activation.reportFailure();

    assertThat(reports).containsExactly("first");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void eachComponentStopsOnce(int step) throws Exception {
    try (Rehearsal play = new Rehearsal()) {
      Lifecycle lifecycle =
          Lifecycle.of(
              play.elections,
              "ledger",
              List.of(play.journal, play.listener),
              () -> {
                allocate();
                return new LifecycleSettings(Rehearsal.LONG, Rehearsal.LONG, WhenStuck.REPORT);
              });
      FakeLeadership leadership = new FakeLeadership(5);
      lifecycle.granted(leadership);
      play.log.clear();
      stepsUntilError = step;
      lifecycle.revoked(leadership, EndReason.FAILED);

      assertThat(stepsUntilError).isNotPositive();
      assertThat(play.log).containsExactly("stop listener 5 FAILED", "stop journal 5 FAILED");
    }
  }

  @Test
  void theHaltPolicyDoesNotWaitForMemory() throws Exception {
    try (Rehearsal play = new Rehearsal()) {
      Lifecycle lifecycle =
          Lifecycle.of(
              play.elections,
              "ledger",
              List.of(play.journal),
              () -> {
                allocate();
                return new LifecycleSettings(Rehearsal.LONG, Rehearsal.LONG, WhenStuck.HALT);
              },
              play::halt);
      FakeLeadership leadership = new FakeLeadership(5);
      lifecycle.granted(leadership);

      stepsUntilError = 1;
      lifecycle.revoked(leadership, EndReason.CLOSED);

      assertThat(play.halts).startsWith("there is no memory to stop the components");
    }
  }

  @Test
  void componentsStopEvenIfTheNewStateCannotBePublished() throws Exception {
    InstantSource clock =
        () -> {
          allocate();
          return Instant.EPOCH;
        };
    try (Rehearsal play = new Rehearsal()) {
      Lifecycle lifecycle =
          new Lifecycle(play.elections, "ledger", play.runner(Thread::new, play.journal), clock);
      FakeLeadership leadership = new FakeLeadership(5);
      lifecycle.granted(leadership);

      stepsUntilError = 1;
      assertThrows(OutOfMemoryError.class, () -> lifecycle.revoked(leadership, EndReason.FAILED));

      assertThat(play.log).endsWith("stop journal 5 FAILED");
    }
  }

  @Test
  void theLossOfTheDatabaseIsReportedAgain() {
    List<Boolean> reports = new ArrayList<>();
    DatabaseAffinity.Listener listener =
        new DatabaseAffinity.Listener() {
          @Override
          public void unavailable(String reason) {
            allocate();
            reports.add(false);
          }

          @Override
          public void available() {
            reports.add(true);
          }

          @Override
          public void moved(boolean local) {}
        };
    DatabaseConfig.Server server =
        new DatabaseConfig.Server(
            "pg1",
            true,
            limit -> {
              if (!reports.contains(true)) {
                return Role.PRIMARY;
              }
              if (!isDiskFull) {
                isDiskFull = true;
                stepsUntilError = 2; // The answer reaches the loop, and its report fails.
              }
              return Role.STANDBY;
            });
    Schedule schedule = new Schedule(Duration.ofSeconds(5), Duration.ofSeconds(2), 1, 1);
    DatabaseConfig config = new DatabaseConfig(List.of(server), schedule, 0, Set.of());

    try (DatabaseAffinity database = new DatabaseAffinity(config, new Allocating(), listener)) {
      database.start();
      time.advance(Duration.ofMinutes(1));
    }

    assertThat(reports).containsExactly(false, true, false);
  }

  /* The steps are the timer, the call, its timeout, its answer, and the report. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void aHealthCheckKeepsReporting(int step) {
    List<Boolean> reports = new ArrayList<>();
    HealthMonitor.Listener listener =
        new HealthMonitor.Listener() {
          @Override
          public void unhealthy(NamedCheck check, String why) {
            allocate();
            reports.add(false);
          }

          @Override
          public void healthy(NamedCheck check) {
            reports.add(true);
          }
        };
    Schedule schedule = new Schedule(Duration.ofSeconds(5), Duration.ofSeconds(2), 1, 1);
    NamedCheck disk =
        new NamedCheck(
            "disk", Set.of(), schedule, limit -> new HealthCheck.Result(!isDiskFull, "disk"));
    try (HealthMonitor monitor = new HealthMonitor(List.of(disk), new Allocating(), listener)) {
      monitor.start();
      time.advance(Duration.ofSeconds(3));
      stepsUntilError = step;
      isDiskFull = true;
      time.advance(Duration.ofMinutes(1));
      isDiskFull = false;
      time.advance(Duration.ofMinutes(1));
    }

    assertThat(reports).containsExactly(false, true, false, true);
  }

  /** Each task and timer needs memory. The threads outlive an error, as the real ones do. */
  private final class Allocating implements Environment, EventLoop {

    private final EventLoop loop = time.newLoop("health");

    private Runnable submitted(Runnable task) {
      allocate();
      return () -> {
        try {
          task.run();
        } catch (OutOfMemoryError e) {
          assertThat(e).hasMessage("thrown by a test");
        }
      };
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(submitted(task));
    }

    @Override
    public Registration schedule(Duration delay, Runnable task) {
      return loop.schedule(delay, submitted(task));
    }

    @Override
    public void close() {
      loop.close();
    }

    @Override
    public TimeSource time() {
      return time.time();
    }

    @Override
    public EventLoop newLoop(String name) {
      return this;
    }

    @Override
    public Executor newCallbacks(String name) {
      return this;
    }

    @Override
    public long nonce() {
      return time.nonce();
    }
  }
}

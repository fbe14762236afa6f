package io.primacy.election.core.loop;

import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/** A loop and a clock that move when a test says so. */
public final class HandLoop implements EventLoop, TimeSource {

  private record Alarm(long at, Runnable task) {}

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<Alarm> alarms = new ArrayList<>();
  private final long origin;
  private long passed;
  private long wallStep;
  private boolean knowsUptime;
  private long suspended;
  private int readingsLeft = -1;
  private Duration frozenFor = Duration.ZERO;
  private boolean closed;

  /** A loop whose monotonic clock begins at a number. */
  public HandLoop(long origin) {
    this.origin = origin;
  }

  /** A loop whose monotonic clock overflows a little after one second. */
  public HandLoop() {
    this(Long.MAX_VALUE - Duration.ofSeconds(1).toNanos() - 7); // No round time is FOREVER.
  }

  /** The process stands still for a while after it has read its clock so often. */
  public void freezeAfter(int readings, Duration length) {
    readingsLeft = readings;
    frozenFor = length;
  }

  public boolean hasFrozen() {
    return readingsLeft < 0;
  }

  @Override
  public long nanoTime() {
    long now = origin + passed;
    if (readingsLeft-- == 0) {
      passed += frozenFor.toNanos();
    }
    return now;
  }

  @Override
  public long wallMillis() {
    return 1_700_000_000_000L + (passed + suspended + wallStep) / 1_000_000;
  }

  /** As on Linux; otherwise only the other two clocks are known. */
  public void knowUptime() {
    knowsUptime = true;
  }

  /** The monotonic clock stands still for a while. */
  public void suspend(Duration length) {
    suspended += length.toNanos();
  }

  @Override
  public OptionalLong uptimeNanos() {
    long exact = 5_000_000_000L + passed + suspended;
    return knowsUptime ? OptionalLong.of(exact - exact % 10_000_000) : OptionalLong.empty();
  }

  @Override
  public void execute(Runnable task) {
    if (!closed) {
      tasks.add(task);
    }
  }

  @Override
  public Registration schedule(Duration delay, Runnable task) {
    Alarm alarm = new Alarm(passed + delay.toNanos(), task);
    alarms.add(alarm);
    return () -> alarms.removeIf(alarm::equals);
  }

  @Override
  public void close() {
    closed = true;
    tasks.clear();
    alarms.clear();
  }

  /** Runs the next task only. */
  public void step() {
    tasks.remove().run();
  }

  /** Runs what waits, and what that gives, without time passing. */
  public HandLoop run() {
    for (int ran = 0; !tasks.isEmpty(); ran++) {
      if (ran == 100_000) {
        throw new AssertionError("the loop never rests");
      }
      tasks.remove().run();
    }
    return this;
  }

  /** Lets time pass, alarm by alarm. */
  public HandLoop pass(Duration duration) {
    long end = passed + duration.toNanos();
    run();
    for (int ranNow = 0; true; ranNow++) {
      Alarm next = alarms.stream().min(Comparator.comparingLong(Alarm::at)).orElse(null);
      if (next == null || next.at() > end) {
        passed = Math.max(passed, end);
        return this;
      }
      alarms.remove(next);
      if (next.at() > passed) {
        passed = next.at();
        ranNow = 0;
      } else if (ranNow == 10_000) {
        throw new AssertionError("a timer is due again and again");
      }
      next.task().run();
      run();
    }
  }

  public HandLoop pass(long millis) {
    return pass(Duration.ofMillis(millis));
  }

  /** Moves the wall clock only. */
  public void stepWallClock(Duration by) {
    wallStep += by.toNanos();
  }

  public int alarms() {
    return alarms.size();
  }
}

package io.primacy.election.service.health;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.TimeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.commons.net.ntp.NTPUDPClient;
import org.apache.commons.net.ntp.NtpV3Packet;
import org.apache.commons.net.ntp.TimeInfo;
import org.jspecify.annotations.Nullable;

/** The health checks of clocks and pauses: {@code clock}, {@code ntp} and {@code stall}. */
final class TimeChecks {

  private TimeChecks() {}

  /**
   * Whether the wall clock ran as the monotonic clock did, over a window that ends now.
   *
   * <p>A wall clock that was set, and a virtual machine that was suspended, show as a difference
   * until they are a window ago. Says nothing about the time of day: a clock that is wrong and
   * steady is well.
   */
  static final class ClockCheck implements HealthCheck {

    private static final Setting<Duration> DRIFT =
        Setting.duration("drift", "how far the clocks may part within the window")
            .withDefault(Duration.ofMillis(500));
    private static final Setting<Duration> WINDOW =
        Setting.duration("window", "how far to look back").withDefault(Duration.ofMinutes(1));

    static final CheckConfig.Type TYPE =
        new CheckConfig.Type(
            "clock",
            List.of(DRIFT, WINDOW),
            Schedule.DEFAULT,
            settings ->
                new ClockCheck(
                    Environment.system().time(), settings.get(DRIFT), settings.get(WINDOW)));

    /* Limits the memory: readings that are closer together than this part of a window are merged. */
    private static final int MOST_READINGS = 1000;

    /** The extremes of one or more readings. */
    private record Readings(long first, long last, long least, long most) {

      Readings and(long nanos, long ahead) {
        return new Readings(first, nanos, Math.min(least, ahead), Math.max(most, ahead));
      }
    }

    private final TimeSource time;
    private final long drift;
    private final long window;
    private final ArrayDeque<Readings> readings =
        new ArrayDeque<>(); // Confined to the check's calls.

    ClockCheck(TimeSource time, Duration drift, Duration window) {
      this.time = time;
      this.drift = drift.toMillis();
      this.window = window.toNanos();
    }

    @Override
    public HealthCheck.Result check(Duration limit) {
      long now = time.nanoTime();
      long ahead = time.wallMillis() - now / 1_000_000;
      while (!readings.isEmpty() && now - readings.getFirst().last() > window) {
        readings.removeFirst();
      }
      boolean merges =
          !readings.isEmpty() && now - readings.getLast().first() < window / MOST_READINGS;
      readings.addLast(
          merges ? readings.removeLast().and(now, ahead) : new Readings(now, now, ahead, ahead));
      long least = ahead;
      long most = ahead;
      for (Readings some : readings) {
        least = Math.min(least, some.least());
        most = Math.max(most, some.most());
      }
      long worst = ahead - least >= most - ahead ? ahead - least : ahead - most;
      if (Math.abs(worst) <= drift) {
        return HealthCheck.Result.healthy("parted by " + Math.abs(worst) + " ms at most");
      }
      return HealthCheck.Result.unhealthy(
          "the wall clock went "
              + Math.abs(worst)
              + " ms "
              + (worst > 0 ? "ahead of" : "behind")
              + " the monotonic clock, allowed "
              + drift
              + " ms");
    }
  }

  /**
   * Whether the wall clock shows the time of a time server, by one question in SNTP (RFC 4330).
   * Sets no clock, and nothing of an election is decided by what it reads.
   *
   * <p>A clock is ill when it is off by more than the limit for certain: half of the time that the
   * answer took is uncertain. A server that is silent, or does not know the time itself, says
   * nothing about the clock: what was known last holds for a while, since otherwise the loss of a
   * server would look like illness of every node at once.
   */
  static final class NtpCheck implements DescribedCheck {

    private static final Setting<InetSocketAddress> SERVER =
        Setting.of(
            "server", "the time server", "write host:port", ConnectionChecks.Addresses::parse);
    private static final Setting<Duration> OFFSET =
        Setting.duration("offset", "how far the wall clock may be off")
            .withDefault(Duration.ofSeconds(1))
            .checked(NtpCheck::requireSome);
    private static final Setting<Duration> SILENCE =
        Setting.duration(
                "silence",
                "how long a clock that was right counts as right while the server gives no time")
            .withDefault(Duration.ofHours(1));

    /* Public servers ask not to be asked more often than about once a minute. */
    static final CheckConfig.Type TYPE =
        new CheckConfig.Type(
            "ntp",
            List.of(SERVER, OFFSET, SILENCE),
            Schedule.DEFAULT.withEvery(Duration.ofMinutes(1)),
            settings ->
                new NtpCheck(
                    Environment.system().time(),
                    settings.get(SERVER),
                    settings.get(OFFSET),
                    settings.get(SILENCE)));

    private static final int STRATUM_UNKNOWN = 16; // And above; 0 is a refusal.

    private final TimeSource time;
    private final InetSocketAddress server; // Resolved anew each time.
    private final long mostMillis;
    private final Duration silence;

    // Both confined to the check's calls.
    private HealthCheck.@Nullable Result known;
    private long knownAt;

    NtpCheck(TimeSource time, InetSocketAddress server, Duration offset, Duration silence) {
      this.time = time;
      this.server = server;
      this.mostMillis = offset.toMillis();
      this.silence = silence;
    }

    @Override
    public HealthCheck.Result check(Duration limit) {
      TimeInfo info;
      try {
        info = ask(limit);
        requireTime(info);
      } catch (IOException e) {
        return unanswered(
            ConnectionChecks.Addresses.text(server) + " gave no time: " + FailureReason.of(e));
      }
      HealthCheck.Result verdict = judge(info.getOffset(), Math.max(0, info.getDelay()) / 2);
      known = verdict;
      knownAt = time.nanoTime();
      return verdict;
    }

    @Override
    public String attempt() {
      return "ask " + ConnectionChecks.Addresses.text(server) + " for the time";
    }

    /* Of answers that count in milliseconds. */
    private static void requireSome(Duration offset) {
      if (offset.isZero()) {
        throw new IllegalArgumentException("write at least 1ms");
      }
    }

    private TimeInfo ask(Duration limit) throws IOException {
      long begun = time.nanoTime();
      InetAddress address = InetAddress.getByName(server.getHostString());
      try (NTPUDPClient client = new NTPUDPClient()) {
        // Less than the limit, at which nobody would hear that it is the server which is silent.
        long left = limit.toNanos() * 3 / 4 - (time.nanoTime() - begun);
        client.setDefaultTimeout(Duration.ofMillis(Math.max(1, left / 1_000_000)));
        TimeInfo info = client.getTime(address, server.getPort());
        info.computeDetails();
        return info;
      }
    }

    private static void requireTime(TimeInfo info) throws IOException {
      NtpV3Packet answer = info.getMessage();
      if (answer.getMode() != NtpV3Packet.MODE_SERVER) {
        throw new IOException("its answer is none of a server");
      }
      if (answer.getStratum() == 0) {
        throw new IOException("it refuses: " + answer.getReferenceIdString());
      }
      if (answer.getLeapIndicator() == 3 || answer.getStratum() >= STRATUM_UNKNOWN) {
        throw new IOException("it does not know the time itself");
      }
      if (answer.getReceiveTimeStamp().ntpValue() == 0
          || answer.getTransmitTimeStamp().ntpValue() == 0) {
        throw new IOException("its answer holds none");
      }
    }

    private HealthCheck.Result judge(long offset, long uncertain) {
      long off = Math.abs(offset);
      String found =
          off == 0
              ? "as " + ConnectionChecks.Addresses.text(server)
              : off
                  + " ms "
                  + (offset > 0 ? "behind " : "ahead of ")
                  + ConnectionChecks.Addresses.text(server);
      String detail = "the wall clock is " + found + ", give or take " + uncertain + " ms";
      return off - uncertain <= mostMillis
          ? HealthCheck.Result.healthy(detail)
          : HealthCheck.Result.unhealthy(detail + ", allowed " + mostMillis + " ms");
    }

    private HealthCheck.Result unanswered(String detail) {
      if (known == null) {
        return HealthCheck.Result.unhealthy(detail + ", and never did");
      }
      Duration silent = Duration.ofNanos(time.nanoTime() - knownAt);
      boolean holds = known.healthy() && silent.compareTo(silence) <= 0;
      String text = detail + "; " + silent.toSeconds() + " s ago " + known.detail();
      return holds ? HealthCheck.Result.healthy(text) : HealthCheck.Result.unhealthy(text);
    }
  }

  /**
   * Whether this process got to run when it wanted to: a thread wakes up at short intervals and
   * measures how late it was. The collector, a starved or frozen machine and a stopped process show
   * in that; one loop of the application that hangs does not.
   */
  static final class StallCheck implements HealthCheck {

    private static final Setting<Duration> LIMIT =
        Setting.duration("limit", "how late the process may be").withDefault(Duration.ofSeconds(1));

    /* One stall is seen by one answer only: it counts at once. */
    static final CheckConfig.Type TYPE =
        new CheckConfig.Type(
            "stall",
            List.of(LIMIT),
            Schedule.DEFAULT.withFall(1),
            settings -> StallCheck.started(Environment.system().time(), settings.get(LIMIT)));

    private static final long BEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final TimeSource time;
    private final long limit;
    private final AtomicLong latest = new AtomicLong(); // Nanoseconds.
    
    private volatile long due; // Written by the heartbeat thread, read by check().
    private final CountDownLatch closed = new CountDownLatch(1);

    private StallCheck(TimeSource time, Duration limit) {
      this.time = time;
      this.limit = limit.toMillis();
      this.due = time.nanoTime() + BEAT_NANOS;
      
    }

    static StallCheck started(TimeSource time, Duration limit) {
      StallCheck check = new StallCheck(time, limit);
      Executor thread = Environment.system().newCallbacks("health-heartbeat");
thread.execute(check::beat);
Prober.Threads.close(thread); // The thread exits when its only task returns.
      return check;
    }

    @Override
    public HealthCheck.Result check(Duration timeout) {
      long overdue = Math.max(latest.getAndSet(0), time.nanoTime() - due);
      long late = TimeUnit.NANOSECONDS.toMillis(Math.max(0, overdue));
      return late <= limit
          ? HealthCheck.Result.healthy("at most " + late + " ms late")
          : HealthCheck.Result.unhealthy(
              "the process did not run for " + late + " ms, allowed " + limit + " ms");
    }

    @Override
    public void close() {
      closed.countDown();
    }

    private void beat() {
      try {
due = time.nanoTime() + BEAT_NANOS;
while (!closed.await(BEAT_NANOS, TimeUnit.NANOSECONDS)) {
latest.accumulateAndGet(time.nanoTime() - due, Math::max);
due = time.nanoTime() + BEAT_NANOS;
}
} catch (InterruptedException e) {
Thread.currentThread().interrupt();
}
    }
  }
}

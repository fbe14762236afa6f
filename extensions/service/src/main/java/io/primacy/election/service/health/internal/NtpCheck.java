package io.primacy.election.service.health.internal;

import io.primacy.election.internal.admin.Durations;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.TimeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.apache.commons.net.ntp.NTPUDPClient;
import org.apache.commons.net.ntp.NtpV3Packet;
import org.apache.commons.net.ntp.TimeInfo;
import org.jspecify.annotations.Nullable;

/**
 * Compares the wall clock with a time server, using one SNTP request (RFC 4330). It never sets the
 * clock, and the election algorithm does not use the result.
 *
 * <p>The check fails only if the offset certainly exceeds the limit, allowing for half the
 * round-trip time. If the server is unreachable or unsynchronized, the last result stays valid for
 * a while. Otherwise, losing the time server would make all nodes unhealthy at once.
 */
final class NtpCheck implements DescribedCheck {

  private static final Setting<InetSocketAddress> SERVER =
      Setting.of("server", "the time server", "write host:port", Addresses::parse);
  private static final Setting<Duration> MAX_OFFSET =
      Setting.duration("offset", "how far the wall clock may be off")
          .withDefault(Duration.ofSeconds(1))
          .checked(NtpCheck::requirePositive);
  private static final Setting<Duration> MAX_SILENCE =
      Setting.duration(
              "silence",
              "how long a healthy result stays valid while the time server is unavailable")
          .withDefault(Duration.ofHours(1));

  /* Public time servers ask clients to poll at most about once a minute. */
  static final CheckConfig.Type TYPE =
      new CheckConfig.Type(
          "ntp",
          List.of(SERVER, MAX_OFFSET, MAX_SILENCE),
          Schedule.DEFAULT.withEvery(Duration.ofMinutes(1)),
          settings ->
              new NtpCheck(
                  Environment.system().time(),
                  settings.get(SERVER),
                  settings.get(MAX_OFFSET),
                  settings.get(MAX_SILENCE)));

  // A stratum of 16 or more means unsynchronized; 0 is a refusal.
  private static final int STRATUM_UNKNOWN = 16;

  private final TimeSource time;
  private final InetSocketAddress server;
  private final long maxOffsetMillis;
  private final Duration maxSilence;

  // These are used only by check(), which one thread calls at a time.
  private @Nullable InetAddress cachedAddress;
  private HealthCheck.@Nullable Result lastResult;
  private long lastResultNanos;

  NtpCheck(TimeSource time, InetSocketAddress server, Duration offset, Duration maxSilence) {
    this.time = time;
    this.server = server;
    this.maxOffsetMillis = offset.toMillis();
    this.maxSilence = maxSilence;
  }

  @Override
  public List<String> servers() {
    return List.of("ntp://" + Addresses.format(server));
  }

  @Override
  public HealthCheck.Result check(Duration timeout) {
    // queryServer() caches the address after a slow DNS lookup. A cached address is taken out here
    // and put back only if the check passes, so that a failure leads to a new lookup.
    InetAddress cached = cachedAddress;
    cachedAddress = null;
    TimeInfo info;
    try {
      info = queryServer(cached, Duration.ofMillis(Durations.intMillis(timeout)));
      validateResponse(info);
    } catch (IOException e) {
      return resultWithoutResponse(
          Addresses.format(server) + " gave no time: " + FailureReason.of(e));
    }
    HealthCheck.Result verdict = evaluate(info.getOffset(), Math.max(0, info.getDelay()) / 2);
    if (cached != null && verdict.healthy()) {
      cachedAddress = cached;
    }
    lastResult = verdict;
    lastResultNanos = time.nanoTime();
    return verdict;
  }

  @Override
  public String describeAttempt() {
    return "ask " + Addresses.format(server) + " for the time";
  }

  /* The minimum is 1 ms, because offsets are measured in whole milliseconds. */
  private static void requirePositive(Duration offset) {
    if (offset.isZero()) {
      throw new IllegalArgumentException("write at least 1ms");
    }
  }

  private TimeInfo queryServer(@Nullable InetAddress cached, Duration timeout) throws IOException {
    long startNanos = time.nanoTime();
    InetAddress address = cached != null ? cached : InetAddress.getByName(server.getHostString());
    if (time.nanoTime() - startNanos > timeout.toNanos() / 2) {
      // The lookup was slow, so the JVM's DNS cache did not help. Reuse this address for as long as
      // the check passes.
      cachedAddress = address;
    }
    try (NTPUDPClient client = new NTPUDPClient()) {
      // Time out before the check does, so that the result can say that the server did not answer.
      long remainingNanos = timeout.toNanos() * 3 / 4 - (time.nanoTime() - startNanos);
      client.setDefaultTimeout(Duration.ofMillis(Math.max(1, remainingNanos / 1_000_000)));
      TimeInfo info = client.getTime(address, server.getPort());
      info.computeDetails();
      return info;
    }
  }

  /** Throws if the response has no usable time. Each message follows "SERVER gave no time: ". */
  private static void validateResponse(TimeInfo info) throws IOException {
    NtpV3Packet response = info.getMessage();
    if (response.getMode() != NtpV3Packet.MODE_SERVER) {
      throw new IOException("its answer is none of a server");
    }
    if (response.getStratum() == 0) {
      throw new IOException("it refuses: " + response.getReferenceIdString());
    }
    // A leap indicator of 3 means that the server's clock is unsynchronized.
    if (response.getLeapIndicator() == 3 || response.getStratum() >= STRATUM_UNKNOWN) {
      throw new IOException("it does not know the time itself");
    }
    if (response.getReceiveTimeStamp().ntpValue() == 0
        || response.getTransmitTimeStamp().ntpValue() == 0) {
      throw new IOException("its answer holds none");
    }
  }

  /** Judges an offset, which is positive if the local clock is behind. Both values are in ms. */
  private HealthCheck.Result evaluate(long offset, long uncertainty) {
    long absoluteOffset = Math.abs(offset);
    String found =
        absoluteOffset == 0
            ? "as " + Addresses.format(server)
            : absoluteOffset
                + " ms "
                + (offset > 0 ? "behind " : "ahead of ")
                + Addresses.format(server);
    String detail = "the wall clock is " + found + ", give or take " + uncertainty + " ms";
    return absoluteOffset - uncertainty <= maxOffsetMillis
        ? HealthCheck.Result.healthy(detail)
        : HealthCheck.Result.unhealthy(detail + ", allowed " + maxOffsetMillis + " ms");
  }

  /** Falls back on the last result, which stays healthy for at most {@code maxSilence}. */
  private HealthCheck.Result resultWithoutResponse(String detail) {
    if (lastResult == null) {
      return HealthCheck.Result.unhealthy(detail + ", and never did");
    }
    Duration silent = Duration.ofNanos(time.nanoTime() - lastResultNanos);
    boolean isStillHealthy = lastResult.healthy() && silent.compareTo(maxSilence) <= 0;
    String text = detail + "; " + silent.toSeconds() + " s ago " + lastResult.detail();
    return isStillHealthy ? HealthCheck.Result.healthy(text) : HealthCheck.Result.unhealthy(text);
  }
}

package io.primacy.election.service.health.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.internal.TimeServer.Manner;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.TimeSource;
import io.primacy.testing.BlockedCommonPool;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The wall clock against a time server, a small one on the loopback. */
@Timeout(300)
class NtpCheckTest {

  @AutoClose final BlockedCommonPool pool = new BlockedCommonPool(); // No check may need it.

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration SHORT = Duration.ofMillis(400);
  private static final Manner RIGHT = Manner.wrongBy(Duration.ZERO);
  private static final Manner SILENT = new Manner(Duration.ZERO, 0, 2, 4, true, false);

  private final AtomicLong passed = new AtomicLong();
  private final TimeServer server;
  private final NtpCheck check;

  NtpCheckTest() throws IOException {
    server = new TimeServer(RIGHT);
    check =
        new NtpCheck(
            lateBy(passed),
            Addresses.parse(server.address()),
            Duration.ofMinutes(1),
            Duration.ofHours(1));
  }

  @AfterEach
  void closeTheServer() {
    server.close();
  }

  @Test
  void aCorrectClockIsHealthy() {
    HealthCheck.Result verdict = check.check(LIMIT);
    assertTrue(verdict.healthy(), verdict.detail());
    assertThat(verdict.detail()).contains(server.address());
  }

  @ParameterizedTest
  @CsvSource({"PT10M, behind", "PT-10M, ahead of"})
  void aWrongClockIsUnhealthyAndTheMessageNamesTheDirection(Duration wrong, String which) {
    server.behave(Manner.wrongBy(wrong));

    HealthCheck.Result verdict = check.check(LIMIT);

    assertFalse(verdict.healthy(), verdict.detail());
    String text =
        "the wall clock is (599|600)\\d{3} ms %s %s, give or take \\d+ ms, allowed 60000 ms";
    assertThat(verdict.detail()).matches(text.formatted(which, server.address()));
  }

  @ParameterizedTest
  @CsvSource({"PT30S", "PT-30S"})
  void aClockWithinTheLimitIsHealthy(Duration wrong) {
    server.behave(Manner.wrongBy(wrong));
    assertTrue(check.check(LIMIT).healthy());
  }

  @Test
  void aTimeServerThatNeverAnsweredIsUnhealthy() {
    server.behave(SILENT);

    HealthCheck.Result verdict = check.check(SHORT);

    assertFalse(verdict.healthy());
    assertEquals(
        server.address() + " gave no time: Receive timed out, and never did", verdict.detail());
  }

  @Test
  void aTimeServerCanBeSilentForAWhile() {
    assertTrue(check.check(LIMIT).healthy());
    server.behave(SILENT);

    passed.set(Duration.ofMinutes(59).toNanos());
    HealthCheck.Result silent = check.check(SHORT);
    assertTrue(silent.healthy(), silent.detail());
    assertThat(silent.detail()).contains("gave no time: Receive timed out; 35"); // 3540 s

    passed.set(Duration.ofMinutes(61).toNanos());
    assertFalse(check.check(SHORT).healthy());
  }

  @Test
  void aWrongClockStaysUnhealthyWhileTheTimeServerIsSilent() {
    server.behave(Manner.wrongBy(Duration.ofMinutes(10)));
    assertFalse(check.check(LIMIT).healthy());
    server.behave(SILENT);
    assertFalse(check.check(SHORT).healthy());
    server.behave(RIGHT);
    assertTrue(check.check(LIMIT).healthy());
  }

  @ParameterizedTest
  @CsvSource({
    "3, 2, 4, false, it does not know the time itself",
    "0, 16, 4, false, it does not know the time itself",
    "0, 0, 4, false, it refuses: RATE",
    "0, 2, 3, false, its answer is none of a server",
    "0, 2, 4, true, Originate time does not match the request"
  })
  void anInvalidTimeIsIgnored(int leap, int stratum, int mode, boolean garbled, String reason) {
    server.behave(new Manner(Duration.ofMinutes(10), leap, stratum, mode, false, garbled));
    assertEquals(
        HealthCheck.Result.unhealthy(
            server.address() + " gave no time: " + reason + ", and never did"),
        check.check(LIMIT));
  }

  @Test
  void anUnreachableTimeServerIsUnhealthy() {
    server.close();
    assertFalse(check.check(SHORT).healthy());
  }

  private static TimeSource lateBy(AtomicLong nanos) {
    TimeSource real = Environment.system().time();
    return new TimeSource() {
      @Override
      public long nanoTime() {
        return real.nanoTime() + nanos.get();
      }

      @Override
      public long wallMillis() {
        return real.wallMillis();
      }
    };
  }
}

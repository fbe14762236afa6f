package io.primacy.election.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.raft.ClientListener.AuditLog;
import io.primacy.testing.LogCapture;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class AuditLogTest {

  private static final byte[] CONTENT = bytes("primacy/1\nelection epoch=1 reborn=0ms\n");

  private final AtomicLong time = new AtomicLong();
  private final AuditLog audit = new AuditLog("CN=alice at 10.0.0.5", time::get);

  @Test
  void renewalsOfSessionsAreNotLogged() {
    try (LogCapture log = TestVoters.captureLog()) {
      audit.logChange(
          "prod/sessions/n1", 16, bytes("primacy/1\nsession lease=9ms state=open\n"), true);
      audit.logChange("prod/elections/ledger", 17, CONTENT, true);
      audit.logChange(
          "prod/sessions/n1", 18, bytes("primacy/1\nsession lease=9ms state=closed\n"), true);

      assertEquals(
          List.of(
              "CN=alice at 10.0.0.5 changed prod/elections/ledger to version 17",
              "CN=alice at 10.0.0.5 changed prod/sessions/n1 to version 18"),
          log.messages());
    }
  }

  @Test
  void theOpeningOfASessionIsLogged() {
    try (LogCapture log = TestVoters.captureLog()) {
      audit.logChange("prod/sessions/n1", 16, bytes("primacy/1\nsession state=open\n"), false);

      assertEquals(
          List.of("CN=alice at 10.0.0.5 changed prod/sessions/n1 to version 16"), log.messages());
    }
  }

  @Test
  void aFaultyClientDoesNotFillTheLog() {
    try (LogCapture log = TestVoters.captureLog()) {
      IntStream.range(0, 1000)
          .forEach(version -> audit.logChange("prod/elections/x", version, CONTENT, true));

      assertEquals(101, log.messages().size());
      assertEquals(
          "CN=alice at 10.0.0.5 made 100 changes in a minute. The log omits its changes until the"
              + " minute is over",
          log.messages().get(100));

      time.addAndGet(TimeUnit.MINUTES.toNanos(1));
      audit.logChange("prod/elections/x", 1000, CONTENT, true);

      assertEquals(
          "CN=alice at 10.0.0.5 changed prod/elections/x to version 1000 (900 earlier changes were"
              + " not logged)",
          log.messages().get(101));
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}

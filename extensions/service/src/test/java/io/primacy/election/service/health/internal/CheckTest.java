package io.primacy.election.service.health.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.JdbcAccess;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.BlockedCommonPool;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the built-in health checks. */
@Timeout(300)
class CheckTest {

  @AutoClose final BlockedCommonPool pool = new BlockedCommonPool(); // No check may need it.

  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path directory;

  @Test
  void tcpTellsAnOpenPortFromAClosedOne() throws Exception {
    ServerSocket open = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    TcpCheck check = new TcpCheck(Addresses.parse("127.0.0.1:" + open.getLocalPort()));
    try (open) {
      assertTrue(check.check(LIMIT).healthy());
    }
    HealthCheck.Result closed = check.check(LIMIT);
    assertFalse(closed.healthy());
    assertThat(closed.detail())
        .startsWith("cannot connect to 127.0.0.1:" + open.getLocalPort() + ": ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"host", "host:0", "host:65536", "host:x", ":1", "u@host:1", "host:1/x", "::1:80"})
  void anAddressIsAHostAndAPort(String text) {
    assertThrows(IllegalArgumentException.class, () -> Addresses.parse(text));
  }

  @ParameterizedTest
  @CsvSource({
    "my_db:5432, my_db, 5432", // For example, the name of a service in Docker Compose.
    "db.rack-1a:1, db.rack-1a, 1",
    "db.1a:65535, db.1a, 65535",
    "10.0.0.1:80, 10.0.0.1, 80",
    "[::1]:80, [::1], 80",
    "[fe80::1%eth0]:80, [fe80::1%eth0], 80"
  })
  void anAddressIsReadIfJavaCanConnectToIt(String text, String host, int port) {
    assertEquals(InetSocketAddress.createUnresolved(host, port), Addresses.parse(text));
  }

  /* A program that serves WebSockets refuses every other upgrade. */
  @Test
  void httpAsksForNoUpgrade() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
    server.createContext(
        "/",
        exchange ->
            exchange.sendResponseHeaders(
                exchange.getRequestHeaders().containsKey("Upgrade") ? 400 : 200, -1));
    server.start();
    String host = "127.0.0.1:" + server.getAddress().getPort();
    try {
      assertEquals(
          HealthCheck.Result.healthy(host + " answered 200"), http(host + "/", 200).check(LIMIT));
    } finally {
      server.stop(0);
    }
  }

  @Test
  void httpEncodesAPathThatIsNotAscii() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
    server.createContext(
        "/",
        exchange ->
            exchange.sendResponseHeaders(
                exchange.getRequestURI().getRawPath().equals("/z%C3%BCrich") ? 200 : 400, -1));
    server.start();
    try {
      String url = "127.0.0.1:" + server.getAddress().getPort() + "/z\u00fcrich";
      assertTrue(http(url, 200).check(LIMIT).healthy());
    } finally {
      server.stop(0);
    }
  }

  @Test
  void httpExpectsAStatus() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
    server.createContext("/ok", exchange -> exchange.sendResponseHeaders(200, -1));
    server.createContext("/busy", exchange -> exchange.sendResponseHeaders(503, -1));
    server.createContext("/never", exchange -> {});
    server.createContext(
        "/endless",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          while (true) { // Until the check closes the connection.
            exchange.getResponseBody().write('.');
            exchange.getResponseBody().flush();
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
          }
        });
    server.start();
    String host = "127.0.0.1:" + server.getAddress().getPort();
    try {
      assertEquals(
          HealthCheck.Result.healthy(host + " answered 200"), http(host + "/ok", 200).check(LIMIT));
      assertEquals(
          HealthCheck.Result.unhealthy(host + " answered 503 to GET, expected 200 or 204"),
          http(host + "/busy", 204, 200).check(LIMIT));
      assertTrue(http(host + "/busy", 503).check(LIMIT).healthy());
      assertThrows(
          SocketTimeoutException.class,
          () -> http(host + "/never", 200).check(Duration.ofMillis(300)));
      assertThrows(
          SocketTimeoutException.class,
          () -> http(host + "/endless", 200).check(Duration.ofMillis(300)));
    } finally {
      server.stop(0);
    }
    assertThrows(IOException.class, () -> http(host + "/ok", 200).check(LIMIT));
  }

  @Test
  void anExceptionIsReportedWithWhatWasTriedAndWithoutSecrets() throws IOException {
    try (Socket closed = new Socket()) { // It has the port, and does not listen.
      closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String host = "127.0.0.1:" + closed.getLocalPort();
      IOException refused =
          assertThrows(
              ConnectException.class,
              () -> new Socket(closed.getLocalAddress(), closed.getLocalPort()).close());
      assertEquals(
          refused.getMessage() + " (tried to GET http://" + host + ")",
          firstResult(http(host + "/secret?token=secret", 200)));
    }
    // The reason depends on the JDK and on the system's language.
    IOException missing =
        assertThrows(IOException.class, () -> new ProcessBuilder("/missing/check").start());
    assertThat(firstResult(new ScriptCheck(List.of("/missing/check", "secret"))))
        .contains(missing.getCause().getMessage().strip())
        .endsWith(" (tried to run /missing/check)")
        .doesNotContain("secret");
  }

  private static String firstResult(HealthCheck check) {
    VirtualTime time = VirtualTime.seeded(1);
    NamedCheck named = new NamedCheck("check", Set.of(), Schedule.DEFAULT, check);
    try (HealthMonitor monitor = new HealthMonitor(List.of(named), time, new Heard())) {
      monitor.start();
      time.advance(Duration.ofSeconds(1));
      return monitor.checks().get(0).detail();
    }
  }

  @Test
  void exceptionsWithoutAUsefulMessageAreExplained() {
    assertEquals(
        "unknown host",
        FailureReason.of(new ConnectException().initCause(new UnresolvedAddressException())));
    assertEquals("unknown host db1", FailureReason.of(new UnknownHostException("db1")));
    assertEquals("permission denied: /data", FailureReason.of(new AccessDeniedException("/data")));
    assertEquals("full", FailureReason.of(new IOException(null, new IOException("full"))));
  }

  @ParameterizedTest
  @CsvSource({
    "jdbc:postgresql://db1:5432/app?sslkey=secret, ' on db1:5432'",
    "jdbc:mysql://app:secret@db1/app, ''",
    "jdbc:oracle:thin:app/secret@//db1/app, ''"
  })
  void jdbcShowsOnlyTheHostsOfItsUrl(String url, String shown) {
    JdbcAccess access = new JdbcAccess(url, Optional.empty(), Optional.empty(), Map.of());
    assertEquals("run 'select 1'" + shown, new JdbcCheck(access, "select 1").describeAttempt());
  }

  @Test
  void aJdbcTimeoutWithSeveralServersAdvisesOnTheirOrder() {
    JdbcAccess access =
        new JdbcAccess(
            "jdbc:postgresql://db1,db2/app", Optional.empty(), Optional.empty(), Map.of());
    assertThat(new JdbcCheck(access, "select 1").describeAttempt())
        .contains("on db1,db2", "list the nearest first", "loadBalanceHosts");
  }

  private static HttpCheck http(String place, Integer... status) {
    return new HttpCheck(URI.create("http://" + place), Set.of(status));
  }

  @Test
  void aDiskIsHealthyOnlyIfItHasSpaceAndIsWritable() throws Exception {
    assertTrue(new DiskCheck(directory, 1).check(LIMIT).healthy());
    try (var left = Files.list(directory)) {
      assertEquals(List.of(), left.toList());
    }

    HealthCheck.Result full = new DiskCheck(directory, Long.MAX_VALUE).check(LIMIT);
    assertFalse(full.healthy());
    assertThat(full.detail()).endsWith(" free, needs 8388608.0 TiB");

    Path gone = directory.resolve("gone");
    assertEquals(
        HealthCheck.Result.unhealthy(gone + " does not exist"),
        new DiskCheck(gone, 1).check(LIMIT));

    // What the check would write is a directory: not even root can write that.
    Files.createDirectories(
        directory.resolve(".primacy-disk-check-" + ProcessHandle.current().pid() + "/x"));
    HealthCheck.Result refused = new DiskCheck(directory, 1).check(LIMIT);
    assertFalse(refused.healthy());
    assertThat(refused.detail()).startsWith("cannot write to " + directory);
  }

  @ParameterizedTest
  @CsvSource({"0B, 0", "1kb, 1024", "5GiB, 5368709120", "3 M, 3145728", "2T, 2199023255552"})
  void storageIsCountedInPowersOf1024(String text, long bytes) {
    assertEquals(bytes, DiskCheck.Bytes.parse(text));
  }

  @Test
  void storageHasAUnit() {
    assertThrows(IllegalArgumentException.class, () -> DiskCheck.Bytes.parse("5"));
    assertThrows(IllegalArgumentException.class, () -> DiskCheck.Bytes.parse("5 apples"));
  }

  @Test
  void aClockThatWasSetIsUnhealthyForOneWindow() {
    AtomicLong nanos = new AtomicLong(77);
    AtomicLong step = new AtomicLong();
    ClockCheck check =
        new ClockCheck(clock(nanos, step), Duration.ofMillis(500), Duration.ofSeconds(60));
    assertTrue(check.check(LIMIT).healthy());

    nanos.addAndGet(TimeUnit.SECONDS.toNanos(30));
    step.set(400);
    assertTrue(check.check(LIMIT).healthy());
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
    step.set(5_400);
    assertEquals(
        HealthCheck.Result.unhealthy(
            "the wall clock went 5400 ms ahead of the monotonic clock, allowed 500 ms"),
        check.check(LIMIT));
    for (int second = 0; second < 55; second += 5) {
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
      assertFalse(check.check(LIMIT).healthy(), "after " + second);
    }
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(6));
    assertTrue(check.check(LIMIT).healthy());

    step.addAndGet(-2_000);
    assertEquals(
        HealthCheck.Result.unhealthy(
            "the wall clock went 2000 ms behind the monotonic clock, allowed 500 ms"),
        check.check(LIMIT));
  }

  @Test
  void aClockIsComparedOverTheWholeWindowHoweverOftenItIsRead() {
    AtomicLong nanos = new AtomicLong(77);
    AtomicLong step = new AtomicLong();
    ClockCheck check =
        new ClockCheck(clock(nanos, step), Duration.ofMillis(500), Duration.ofHours(1));
    assertTrue(check.check(LIMIT).healthy());
    step.set(600);

    for (int second = 1; second <= 3600; second++) {
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
      assertFalse(check.check(LIMIT).healthy(), "after " + second);
    }
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
    assertTrue(check.check(LIMIT).healthy());
  }

  @Test
  void aStallOfTheProcessIsReportedOnce() {
    AtomicLong jump = new AtomicLong();
    TimeSource real = Environment.system().time();
    TimeSource jumping =
        new TimeSource() {
          @Override
          public long nanoTime() {
            return real.nanoTime() + jump.get();
          }

          @Override
          public long wallMillis() {
            return real.wallMillis();
          }
        };
    try (StallCheck check = StallCheck.started(jumping, Duration.ofMinutes(1))) {
      assertTrue(check.check(LIMIT).healthy());
      jump.addAndGet(Duration.ofMinutes(10).toNanos());
      HealthCheck.Result late = check.check(LIMIT);
      assertFalse(late.healthy());
      String lateMillis =
          late.detail().replaceAll("the process did not run for ([0-9]+) ms, .*", "$1");
      assertThat(Long.parseLong(lateMillis)).as(late.detail()).isGreaterThanOrEqualTo(590_000);
    }
  }

  private static TimeSource clock(AtomicLong nanos, AtomicLong step) {
    return new TimeSource() {
      @Override
      public long nanoTime() {
        return nanos.get();
      }

      @Override
      public long wallMillis() {
        return 1_700_000_000_000L + nanos.get() / 1_000_000 + step.get();
      }
    };
  }
}

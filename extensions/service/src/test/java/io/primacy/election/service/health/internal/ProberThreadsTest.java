package io.primacy.election.service.health.internal;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.net.httpserver.HttpServer;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks on real threads. */
@Timeout(300)
@Tag("slow")
class ProberThreadsTest {

  private static final Schedule FAST =
      new Schedule(Duration.ofMillis(10), Duration.ofMillis(10), 1, 1);

  private final CountDownLatch release = new CountDownLatch(1);
  private final AtomicInteger asked = new AtomicInteger();
  private final AtomicInteger interrupted = new AtomicInteger();
  private HealthMonitor health = new HealthMonitor(List.of(), Environment.system(), new Heard());

  @AfterEach
  void close() {
    release.countDown();
    health.close();
  }

  @Test
  void aCheckThatIgnoresInterruptsCostsOneThreadHoweverOftenItIsLate() throws Exception {
    AtomicInteger beats = new AtomicInteger();
    start(
        named(
            "deaf",
            limit -> {
              asked.incrementAndGet();
              return awaitDeaf();
            }),
        named(
            "beats",
            limit -> {
              beats.incrementAndGet();
              return HealthCheck.Result.healthy("");
            }));
    await().until(() -> beats.get() >= 200);

    awaitOnlyStandingWorkers("beats");
    assertEquals(1, asked.get());
    assertEquals(1, threadsOf("deaf"));
  }

  @Test
  void aCheckThatHeedsInterruptsIsAskedAgain() throws Exception {
    AtomicInteger mostAtOnce = new AtomicInteger();
    start(
        named(
            "heeds",
            limit -> {
              mostAtOnce.accumulateAndGet(asked.incrementAndGet() - interrupted.get(), Math::max);
              try {
                release.await();
              } catch (InterruptedException e) {
                interrupted.incrementAndGet();
                throw e;
              }
              return HealthCheck.Result.healthy("released");
            }));

    await().until(() -> asked.get() >= 100);

    assertThat(interrupted.get()).isGreaterThanOrEqualTo(99);
    assertEquals(1, mostAtOnce.get());
    awaitOnlyStandingWorkers("heeds");
    release.countDown();
    await().until(() -> health.checks().get(0).healthy());
  }

  @Test
  void aServerThatNeverAnswersCostsNoMoreThreadsWithEachTimeout() throws Exception {
    HttpServer deaf =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
    deaf.createContext("/", exchange -> asked.incrementAndGet());
    deaf.start();
    try {
      String url = "http://127.0.0.1:" + deaf.getAddress().getPort() + "/";
      Settings settings =
          Settings.check("", http().settings(), Map.of("url", url), new ArrayList<>());
      Schedule schedule = new Schedule(Duration.ofMillis(50), Duration.ofMillis(40), 1, 1);
      HealthCheck check = http().maker().apply(settings);
      health =
          new HealthMonitor(
              List.of(new NamedCheck("http", Set.of(), schedule, check)),
              Environment.system(),
              new Heard());
      health.start();
      await().until(() -> asked.get() >= 20);
      int before = occupiedThreads().size();

      await().until(() -> asked.get() >= 80);

      await("no thread has leaked")
          .until(ProberThreadsTest::occupiedThreads, now -> now.size() <= before + 2);
      assertFalse(health.checks().get(0).healthy());
    } finally {
      deaf.stop(0);
    }
  }

  private static CheckConfig.Type http() {
    return CheckConfig.types().stream()
        .filter(type -> type.name().equals("http"))
        .findFirst()
        .orElseThrow();
  }

  private HealthCheck.Result awaitDeaf() {
    while (true) {
      try {
        release.await();
        return HealthCheck.Result.healthy("released");
      } catch (InterruptedException e) {
        interrupted.incrementAndGet();
      }
    }
  }

  private static NamedCheck named(String name, HealthCheck check) {
    return new NamedCheck(name, Set.of(), FAST, check);
  }

  private void start(NamedCheck... checks) {
    health = new HealthMonitor(List.of(checks), Environment.system(), new Heard());
    health.start();
  }

  /* A pool starts its second worker if a call is due before the first one is idle again. */
  private static void awaitOnlyStandingWorkers(String check) {
    await("the pool's two workers at most").until(() -> threadsOf(check), count -> count <= 2);
  }

  /* The HTTP client's pool grows with the load of the machine, and keeps idle threads for a minute. */
  private static List<String> occupiedThreads() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread ->
            Stream.of(thread.getValue())
                .map(StackTraceElement::getMethodName)
                .noneMatch(Set.of("getTask", "awaitWork")::contains))
        .map(thread -> thread.getKey().getName())
        .toList();
  }

  private static List<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("health"))
        .sorted()
        .toList();
  }

  /* Those that run the check. One more stands by for each check, and never runs it here. */
  private static long threadsOf(String check) {
    return threads().stream()
        .filter(name -> name.startsWith("health-" + check) && !name.endsWith("-watch"))
        .count();
  }
}

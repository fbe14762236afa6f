package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.NotLeadingException;
import io.primacy.election.service.LifecycleSettings;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.spring.ScriptedApplication.Caller;
import io.primacy.spring.ScriptedApplication.Hold;
import io.primacy.testing.OwnThread;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.VirtualThreadTaskExecutor;

/**
 * Calls of {@link LeaderOnly} methods from an application's threads, while the leadership is being
 * granted or revoked.
 */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
final class OwnThreadsTest {

  @AutoClose private final ScriptedApplication app = new ScriptedApplication();

  @AutoClose("shutdownNow")
  private final ScheduledExecutorService timers = Executors.newScheduledThreadPool(2);

  private static Caller thread(Executable step) {
    return Caller.on(OwnThread::start, step);
  }

  private Caller timer(Executable step) {
    return Caller.on(task -> timers.scheduleAtFixedRate(task, 0, 1, DAYS), step);
  }

  private Caller poller() {
    return thread(() -> app.pay("poller")).onceWaitingOrDone();
  }

  private Hold startAndHoldGranted(String... properties) {
    Hold loading = app.hold();
    app.granted = loading;
    app.start(properties);
    loading.awaitArrival();
    return loading;
  }

  private Hold beginLongCall() {
    Hold call = app.hold();
    thread(() -> app.work.payments(call));
    call.awaitArrival();
    return call;
  }

  @Test
  void threadsAndTimersRunOnceGrantedHasReturned(CapturedOutput output) {
    Hold loading = startAndHoldGranted();
    List<Caller> callers =
        List.of(
            thread(() -> app.pay("call")),
            timer(() -> app.pay("call")),
            thread(() -> app.work.async(() -> app.trace.add("call")).get()));
    callers.forEach(Caller::onceWaitingOrDone);

    loading.open();
    callers.forEach(caller -> caller.end().join());

    assertThat(app.trace).containsExactly("granted", "call", "call", "call");
    assertThat(output).doesNotContain("Refused the call", "did not run");
  }

  @Test
  void aCallThatBlocksGrantedThrowsAfterHalfTheStartLimit(CapturedOutput output) {
    var limits =
        new LifecycleSettings(Duration.ofSeconds(4), Duration.ofMinutes(1), WhenStuck.REPORT);
    app.customizer = builder -> builder.lifecycle(limits);
    CompletableFuture<Duration> waited = new CompletableFuture<>();
    app.granted =
        () -> {
          long begin = System.nanoTime();
          Caller timer = timer(() -> app.pay("timer"));
          assertRefused(thread(app.work::poll));
          waited.complete(Duration.ofNanos(System.nanoTime() - begin));
          // If these waited as well, they would use up the start limit.
          assertRefused(poller());
          assertRefused(poller());
          timer.end().join();
        };
    app.startAndLead();

    assertThat(waited.join()).isGreaterThan(Duration.ofMillis(1900));
    assertThat(app.trace).containsExactly("granted");
    assertThat(output).containsOnlyOnce("half the start limit");
  }

  private static void assertRefused(Caller caller) {
    assertThatThrownBy(caller.end()::join).hasCauseInstanceOf(NotLeadingException.class);
  }

  @Test
  void aPollerMeetsAStandbyAfterTheContextHasClosed() {
    app.startAndLead();
    app.close();
    app.work.poll();
    assertRefused(poller());
    assertThat(app.trace).containsExactly("granted", "revoked");
  }

  @Test
  void aPlainScheduleDoesNotWaitSoThatItsSchedulerStaysFree() {
    startAndHoldGranted();
    Caller.on(app::onSchedule, app.work::poll).end().join();
    assertRefused(Caller.on(app::onSchedule, () -> app.pay("scheduled")));
    assertThat(app.trace).isEmpty();
  }

  @Test
  void waitingCallsThrowIfGrantedFails() {
    Hold loading = app.hold();
    app.granted =
        () -> {
          loading.execute();
          throw new IllegalStateException("no state");
        };
    app.start();
    loading.awaitArrival();
    Caller poller = thread(app.work::poll).onceWaitingOrDone();
    Caller timer = timer(() -> app.pay("timer")).onceWaitingOrDone();

    loading.open();

    assertRefused(poller);
    timer.end().join();
    assertThat(app.trace).doesNotContain("granted", "timer");
  }

  @Test
  void aRevokedListenerCanJoinItsPollers() {
    app.revoked =
        () -> {
          assertRefused(poller());
          assertRefused(thread(app.work::poll));
          timer(() -> app.pay("timer")).end().join();
          assertRefused(timer(() -> app.work.async(() -> app.trace.add("async")).join()));
        };
    app.startAndLead();
    app.beginHandover().join();

    assertThat(app.trace).containsExactly("granted", "revoked");
  }

  @Test
  void noCallWaitsForTheWorkThatRevokedLeavesRunning() {
    Hold flushing = app.hold();
    app.revoked = () -> app.work.async(flushing);
    app.startAndLead();
    CompletableFuture<Void> stopped = app.beginHandover();
    await("the event").until(() -> app.trace.contains("revoked"));

    assertRefused(poller());
    timer(() -> app.pay("timer")).end().join();

    assertThat(stopped).isNotDone();
    flushing.open();
    stopped.join();
    assertThat(app.trace).containsExactly("granted", "revoked");
  }

  @Test
  void theDrainAdmitsWorkersButNoTimers() {
    app.startAndLead();
    Hold job = beginLongCall();
    CompletableFuture<Void> stopped = app.beginHandover();
    timer(() -> app.pay("timer")).end().join();
    app.pay("worker");

    job.open();
    stopped.join();

    assertThat(app.trace).containsExactly("granted", "worker", "revoked");
  }

  @Test
  void revokedWaitsForACallThatBeganDuringTheDrain() {
    app.startAndLead();
    Hold job = beginLongCall();
    CompletableFuture<Void> stopped = app.beginHandover();
    Hold late = beginLongCall();

    job.open();
    awaitRefusal(() -> app.work.payments(() -> {}));
    assertThat(app.trace).containsExactly("granted");
    late.open();
    stopped.join();

    assertThat(app.trace).containsExactly("granted", "revoked");
  }

  private static void awaitRefusal(Executable call) {
    await("a call is refused").untilAsserted(() -> assertRefused(thread(call)));
  }

  @Test
  void anInterruptOrALostLeaseEndsTheWaitWithAnException() {
    Hold loading = app.hold();
    app.granted = loading;
    app.revoked = app.hold();
    app.start();
    loading.awaitArrival();
    Caller first = poller();
    Caller second = poller();

    second.thread().interrupt();
    assertThatThrownBy(second.end()::join).hasCauseInstanceOf(NotLeadingException.class);
    assertThat(first.end()).isNotDone();
    app.store.loseLeadershipNow("n1");
    assertThatThrownBy(first.end()::join).hasCauseInstanceOf(NotLeadingException.class);
    assertThat(app.trace).doesNotContain("poller");
  }

  @Test
  void aListenersDirectAndAsynchronousCallsRun() {
    app.granted =
        () -> {
          app.pay("own");
          app.work.async(() -> app.pay("async")).get();
        };
    app.revoked = app.granted;
    app.startAndLead();
    app.beginHandover().join();

    assertThat(app.trace).containsExactly("own", "async", "granted", "own", "async", "revoked");
  }

  @Test
  void aPollerKeepsWaitingWhileTheListenerIsBlockedOnAFuture() {
    app.granted =
        () -> {
          poller();
          new CompletableFuture<>().completeOnTimeout("a response", 2500, MILLISECONDS).join();
        };
    app.start();
    await("the poller").until(() -> app.trace.size() == 2);
    assertThat(app.trace).containsExactly("granted", "poller");
  }

  @Test
  void theListenersOfTwoElectionsCanCallEachOthersMethods() {
    CyclicBarrier both = new CyclicBarrier(2);
    AtomicInteger calls = new AtomicInteger();
    app.anyEvent =
        event -> {
          both.await();
          app.work.payments(calls::incrementAndGet);
          app.work.reports(calls::incrementAndGet);
          app.work.async(() -> app.work.reports(calls::incrementAndGet)).get();
          both.await();
        };
    app.startAndLead();
    app.beginHandover().join();

    assertThat(calls).hasValue(12);
  }

  @Test
  void aScheduledCallOfOneElectionCanFinishInTheDrainOfAnother() {
    app.startAndLead();
    Hold job = beginLongCall();
    Hold report = app.hold();
    Caller scheduled =
        Caller.on(app::onSchedule, () -> app.work.reports(then(report, () -> app.pay("report"))));
    report.awaitArrival();
    CompletableFuture<Void> stopped = app.beginHandover();

    report.open();
    scheduled.end().join();
    job.open();
    stopped.join();

    assertThat(app.trace).containsExactly("granted", "report", "revoked");
  }

  @Test
  void theLastCallsOfTwoElectionsDoNotWaitForEachOther() {
    app.startAndLead();
    Hold job = app.hold();
    thread(() -> app.work.payments(() -> app.work.reports(job)));
    job.awaitArrival();
    CompletableFuture<Void> stopped = app.beginHandover();
    CyclicBarrier both = new CyclicBarrier(2);
    Executable meet = then(both::await, () -> app.trace.add("nested"));
    List<Hold> late = List.of(app.hold(), app.hold());
    thread(() -> app.work.payments(then(late.get(0), () -> app.work.reports(meet))));
    thread(() -> app.work.reports(then(late.get(1), () -> app.work.payments(meet))));
    late.forEach(Hold::awaitArrival);
    job.open();
    awaitRefusal(() -> app.work.payments(() -> {}));
    awaitRefusal(() -> app.work.reports(() -> {}));

    late.forEach(Hold::open);
    stopped.join();

    assertThat(app.trace).containsExactly("granted", "nested", "nested", "revoked");
  }

  private static Executable then(Executable first, Executable second) {
    return () -> {
      first.execute();
      second.execute();
    };
  }

  @Test
  void thousandsOfVirtualThreadsCanWait() {
    Hold loading = startAndHoldGranted("spring.threads.virtual.enabled=true");
    var virtual = new VirtualThreadTaskExecutor();
    List<Caller> callers =
        Stream.generate(() -> Caller.on(virtual, () -> app.pay("call"))).limit(2000).toList();
    callers.get(0).onceWaitingOrDone();
    assertThat(app.trace).isEmpty();

    loading.open();
    callers.forEach(caller -> caller.end().join());

    assertThat(app.trace).hasSize(2001).startsWith("granted");
  }
}

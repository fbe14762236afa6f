package io.primacy.spring.internal.methods;

import static io.primacy.spring.internal.methods.RunningWorkTest.RUN;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.primacy.election.EndReason;
import io.primacy.election.NotLeadingException;
import io.primacy.election.Timing;
import io.primacy.election.service.Activation;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.ScriptedApplication.Caller;
import io.primacy.spring.internal.methods.LeaderMethods.Origin;
import io.primacy.testing.OwnThread;
import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.kafka.listener.adapter.FilteringMessageListenerAdapter;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.servlet.HandlerMapping;
import reactor.core.publisher.Mono;

/** Calls and message listeners at the edges of a leadership, without an application context. */
final class LeaderMethodsTest {

  private static final Origin DIRECT = new Origin(null, null);

  @AutoClose private final SimulatedStore store = SimulatedStore.in(VirtualTime.seeded(1));
  private final LeaderMethods methods = new LeaderMethods("ledger");
  private final List<String> trace = new CopyOnWriteArrayList<>();
  private final LeaderSequence sequence =
      new LeaderSequence(
          methods, this::onEvent, store.elections("n1", Timing.ofLease(Duration.ofMinutes(10))));
  private ManualLeadership leadership;
  private Activation activation;
  private volatile Runnable granted = () -> {};
  private volatile Runnable revoked = () -> {};

  /** Work that takes a while: it ends when somebody has asked ten times whether it has. */
  private final class Slow extends CompletableFuture<Boolean> {

    private final AtomicInteger polls = new AtomicInteger();

    @Override
    public boolean isDone() {
      if (polls.incrementAndGet() == 10) {
        trace.add("finished");
        complete(true);
      }
      return super.isDone();
    }
  }

  private static class Container implements ListenerContainer {

    volatile boolean isRunning;
    volatile CompletableFuture<Boolean> message = CompletableFuture.completedFuture(true);

    @Override
    public String name() {
      return "of payouts";
    }

    @Override
    public boolean isAutoStartup() {
      return true;
    }

    @Override
    public void start() {
      isRunning = true;
    }

    @Override
    public void stop() {
      isRunning = false;
    }

    @Override
    public boolean isRunning() {
      return isRunning;
    }

    @Override
    public boolean isStopping() {
      return !isRunning && !message.isDone();
    }
  }

  @LeaderOnly("ledger")
  static class Ledger {

    public Object returning(Object result) {
      return result;
    }
  }

  @LeaderOnly("reports")
  static class Reports extends Ledger {}

  /** Sends the calls for any other election to a standby. */
  private final class Calls implements LeaderCalls {

    @Override
    public LeaderMethods methods(String election) {
      return election.equals("ledger") ? methods : new LeaderMethods(election);
    }

    @Override
    public Object run(Method method, LeaderOnly annotation, Origin origin, Callable<Object> body)
        throws Exception {
      return methods(annotation.value()).run(method, origin, held -> body.call());
    }
  }

  @AfterEach
  void leaveRequest() {
    RequestContextHolder.resetRequestAttributes();
  }

  private void onEvent(Object event) {
    boolean isGranted = event instanceof LeadershipEvent.Granted;
    if (!isGranted) {
      trace.add("revoked");
    }
    (isGranted ? granted : revoked).run();
  }

  private void start() {
    leadership =
        new ManualLeadership("ledger", leadership == null ? 1 : leadership.token().value() + 1);
    activation =
        (Activation)
            BeanUtils.instantiateClass(
                Activation.class.getDeclaredConstructors()[0], leadership, null);
    sequence.setNextCallTimeout(Duration.ofMinutes(10));
    sequence.start(activation);
  }

  private void handOver() {
    sequence.stop(activation, EndReason.HANDED_OVER);
  }

  private RunningWork work() {
    return (RunningWork) ReflectionTestUtils.getField(methods, "work");
  }

  private void call(Origin origin, Runnable body) {
    try {
      methods.run(
          RUN,
          origin,
          held -> {
            body.run();
            return null;
          });
    } catch (Exception e) {
      ReflectionUtils.rethrowRuntimeException(e);
    }
  }

  private void pay() {
    call(DIRECT, () -> trace.add("paid"));
  }

  private void leaveRunning(CompletableFuture<Boolean> future) {
    call(DIRECT, () -> methods.requireCurrentCall().include(RUN, future));
  }

  private JobCall newJob() {
    return new JobCall(leadership, end -> CompletableFuture.completedStage(trace.add(end.name())));
  }

  /** Runs a task below one of the frames by which a message is recognized. */
  private static void deliver(Runnable task) {
    new FilteringMessageListenerAdapter<String, String>(message -> task.run(), message -> false)
        .onMessage(new ConsumerRecord<>("payouts", 0, 0, "", ""), null, null);
  }

  private static void assertRefused(ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(NotLeadingException.class);
  }

  @Test
  void aMethodThatOutlivesItsLeaseBeginsNothingElse() {
    start();
    assertRefused(() ->
        call(
            DIRECT,
            () -> {
              methods.runScheduled("in time", held -> trace.add("in time"));
              assertThat(work().hasEnded()).isFalse();
              leadership.expire();
              assertRefused(this::pay);
              assertRefused(() -> methods.admitBeforeQueueing(RUN));
              methods.runScheduled("late", held -> trace.add("late"));
            }));
    assertThat(trace).containsExactly("in time");
  }

  @Test
  void aQueuedCallDoesNotRunIfItsJobHasEnded() {
    start();
    JobCall ended = newJob();
    ended.markInterrupted();
    assertRefused(
        () -> call(new Origin(ended, methods.admitBeforeQueueing(RUN).ticket()), this::pay));
    assertThat(trace).containsExactly("INTERRUPTED");
  }

  @Test
  void aRunWhoseAsynchronousCallIsRefusedIsUnfinished() {
    start();
    work().gate().enter(LeadershipStage.SETTLING);
    assertRefused(() -> newJob().run(() -> methods.admitBeforeQueueing(RUN)));
    assertThat(trace).containsExactly("INTERRUPTED");
  }

  @Test
  void anAdmittedCallThatLeavesItsQueueOnAStandbyThrows() {
    start();
    Origin queued = methods.admitBeforeQueueing(RUN);
    leadership.expire();
    sequence.stop(activation, EndReason.LEASE_EXPIRED);
    assertRefused(() -> call(queued, this::pay));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aQueuedCallThatIsRejectedOrCancelledHoldsUpNoHandover(boolean isRejected) {
    start();
    Origin admitted = methods.admitBeforeQueueing(RUN);
    ProxyFactory proxy =
        new ProxyFactory(Callable.class, new AsyncCalls(call -> Optional.of(admitted)));
    proxy.addAdvice(
        (MethodInterceptor)
            call -> {
              if (isRejected) {
                throw new RejectedExecutionException("thrown by a test");
              }
              return CompletableFuture.failedFuture(new CancellationException());
            });
    assertThat(catchThrowable(((Callable<?>) proxy.getProxy())::call) != null)
        .isEqualTo(isRejected);
    assertThat(work().hasEnded()).isTrue();
    assertThat(admitted.ticket()).isNotNull(); // Also keeps the ticket from being collected.
  }

  @Test
  void aJobIsUnfinishedIfACallOfItsWorkerIsRefused() {
    start();
    call(DIRECT, () -> methods.requireCurrentCall().include("daily", newJob()));
    work().gate().enter(LeadershipStage.CLOSED);
    assertRefused(() -> pay());
    assertThat(trace).containsExactly("INTERRUPTED");
  }

  private List<Ledger> guarded(Ledger... targets) {
    DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    beans.registerSingleton("calls", new Calls());
    var interceptor = new LeaderOnlyInterceptor(beans.getBeanProvider(Calls.class), beans);
    return Stream.of(targets)
        .map(target -> {
          ProxyFactory proxy = new ProxyFactory(target);
          proxy.addAdvice(interceptor);
          return (Ledger) proxy.getProxy();
        })
        .toList();
  }

  @Test
  void anInheritedMethodFollowsTheElectionOfItsBean() {
    start();
    List<Ledger> beans = guarded(new Ledger(), new Reports());
    assertThat(beans.get(0).returning("paid")).isEqualTo("paid");
    assertRefused(() -> beans.get(1).returning("paid"));
  }

  @Test
  void workCountsWhateverTypeItsMethodDeclares() {
    start();
    Ledger ledger = guarded(new Ledger()).get(0);
    newJob().run(() -> ledger.returning(CompletableFuture.failedFuture(new IOException())));
    assertThat(trace).containsExactly("FAILED");

    CompletableFuture<Boolean> stage =
        new CompletableFuture<>() {
          @Override
          public CompletableFuture<Boolean> toCompletableFuture() {
            throw new UnsupportedOperationException("as a CompletionStage may");
          }
        };
    ledger.returning(stage);
    assertThat(work().hasEnded()).isFalse();
    stage.complete(true);
    assertThat(work().hasEnded()).isTrue();

    assertRefused(((Mono<?>) ledger.returning(Mono.fromRunnable(leadership::expire)))::block);
  }

  @Test
  void aRequestCountsAsAdmittedOnlyInALeadershipThatHasAdmittedIt() {
    ServletRequestAttributes request = new ServletRequestAttributes(new MockHttpServletRequest());
    request.getRequest().setAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE, "/");
    RequestContextHolder.setRequestAttributes(request);
    start();
    pay();
    leadership.expire();
    sequence.stop(activation, EndReason.LEASE_EXPIRED);

    granted = () -> trace.add(catchThrowable(this::pay) == null ? "ran" : "refused");
    start();
    assertThat(trace).containsExactly("paid", "revoked", "refused");
    methods.admitBeforeQueueing(RUN).releaseTicket();

    assertThat(work().hasEnded()).as("a handover waits for the request").isFalse();
    request.requestCompleted();
    assertThat(work().hasEnded()).isTrue();
  }

  @Test
  void aStartThatWasCancelledOpensNothing() {
    Container container = new Container();
    methods.listeners().add(container, List.of(RUN), /* autoStartup= */ true);
    granted = () -> ReflectionTestUtils.invokeMethod(activation, "cancel", EndReason.HANDED_OVER);
    start();
    assertThat(methods.runScheduled("a job", held -> {})).isFalse();
    assertThat(container.isRunning).isFalse();
  }

  @Test
  void anErrorInGrantedIsFollowedByRevoked() {
    granted =
        () -> {
          throw new NoClassDefFoundError("thrown by a test");
        };
    assertThatThrownBy(this::start).isInstanceOf(NoClassDefFoundError.class);
    assertThat(trace).containsExactly("revoked");
  }

  @Test
  void aHandoverWaitsForTheLastMessageAndForWhatRevokedLeavesRunning() throws Exception {
    Container container = new Container();
    methods.listeners().add(container, List.of(RUN), /* autoStartup= */ true);
    start();
    methods.listeners().start(leadership).get(0).get(); // On a busy machine, start() gives up.
    container.message = new Slow();
    revoked = () -> leaveRunning(new Slow());

    handOver();

    assertThat(trace).containsExactly("finished", "revoked", "finished");
  }

  @Test
  void aHandoverWaitsForAContainerThatRevokedStops() {
    Container container = new Container();
    methods.listeners().watch(List.of(() -> List.of(container)));
    start();
    revoked = () -> container.message = new Slow();
    handOver();
    assertThat(trace).containsExactly("revoked", "finished");
  }

  @Test
  void pastTheDrainLimitTheStopStillWaitsForAPlainListenerButNotForABroker() {
    Container guarded = new Container();
    Container plain = new Container();
    methods.listeners().add(guarded, List.of(RUN), /* autoStartup= */ true);
    methods.listeners().watch(List.of(() -> List.of(plain)));
    start();
    guarded.message = new CompletableFuture<>();
    plain.message = new CompletableFuture<>();
    leadership.expire(); // As at the drain limit.

    Caller stop = Caller.on(OwnThread::start, this::handOver);

    await("the name").until(() -> sequence.runningWork().equals("the listener of payouts"));
    await("the wait").during(Duration.ofMillis(100)).until(() -> !stop.end().isDone());
    plain.message.complete(true);
    assertThat(stop.end()).succeedsWithin(Duration.ofMinutes(1));
    guarded.message.complete(true);
  }

  @Test
  void workThatRevokedLeavesRunningIsCancelledWhenTheLeaseEnds() {
    start();
    Slow work = new Slow();
    revoked =
        () -> {
          leaveRunning(work);
          leadership.expire();
        };
    handOver();
    assertThat(work).isCancelled();
  }

  @Test
  void afterALostLeaseRevokedRunsAtOnceButTheStopWaitsForWorkThatIgnoresItsInterrupt() {
    start();
    CompletableFuture<Boolean> future = new CompletableFuture<>();
    leaveRunning(future);
    revoked =
        () -> {
          assertThat(future).isCancelled();
          pay(); // Skipped without an exception, which would end the listener's cleanup.
          Thread.currentThread().interrupt(); // As at the drain limit.
          throw new IllegalStateException("thrown by a test");
        };
    CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
    CompletableFuture<Boolean> ran =
        CompletableFuture.supplyAsync(
            () -> methods.runScheduled("stubborn", held -> holdUntil(mayEnd)), OwnThread::start);
    await("the work runs").until(() -> trace.contains("running"));
    leadership.expire();

    Caller stop =
        Caller.on(OwnThread::start, () -> sequence.stop(activation, EndReason.LEASE_EXPIRED));

    try {
      await("Revoked").until(() -> trace.contains("revoked"));
      assertThat(stop.onceWaitingOrDone().end()).isNotDone();
    } finally {
      mayEnd.complete(true);
    }
    assertThatThrownBy(stop.end()::join).hasRootCauseMessage("thrown by a test");
    assertThat(ran.join()).isTrue();
  }

  private void holdUntil(CompletableFuture<Boolean> mayEnd) {
    trace.add("running");
    mayEnd.join();
  }

  @Test
  void aMessageOfAContainerThatOutlivesTheLeadershipIsNotSkipped() {
    Container container = new Container();
    container.message = new CompletableFuture<>();
    methods.listeners().watch(List.of(() -> List.of(container)));
    start();
    leadership.expire();
    sequence.stop(activation, EndReason.LEASE_EXPIRED);
    assertRefused(() -> deliver(this::pay));
  }

  @Test
  void aMessageThatArrivesAfterAFailedStartIsNotSkipped() {
    start();
    work().gate().enter(LeadershipStage.ABORTING);
    Caller consumer = Caller.on(OwnThread::start, () -> deliver(this::pay)).onceWaitingOrDone();
    handOver();
    assertThatThrownBy(consumer.end()::join).hasCauseInstanceOf(NotLeadingException.class);
  }

  @Test
  void aMessageIsNotAcknowledgedIfItsMethodReturnsAfterAnInterrupt() {
    start();
    Runnable cut = () -> work().interrupt("the time is up.", /* includeInterrupted= */ false);
    assertRefused(() -> deliver(() -> call(DIRECT, cut)));
  }

  @Test
  void aContainerStopsBeforeItsNextMessageIfTheLeaseEndsDuringOne() {
    Container container = new Container();
    methods.listeners().add(container, List.of(RUN), /* autoStartup= */ true);
    start();
    await("the start").until(container::isRunning);
    assertRefused(() -> deliver(() -> call(DIRECT, leadership::expire)));
    assertThat(container.isRunning).isFalse();

    sequence.stop(activation, EndReason.LEASE_EXPIRED);
    assertRefused(() -> deliver(() -> methods.admitBeforeQueueing(RUN)));
  }

  @Test
  void aContainerThatSomebodyStartsDuringAHandoverIsStopped() {
    Container container = new Container();
    methods.listeners().add(container, List.of(RUN), /* autoStartup= */ false);
    start();
    handOver();
    container.start();
    methods.listeners().stopUnlessLeading();
    assertThat(container.isRunning).isFalse();
  }

  @Test
  void aContainerFollowsALeadershipThatChangesWhileItIsStartedOrStopped() throws Exception {
    AtomicBoolean leads = new AtomicBoolean();
    Container container =
        new Container() {
          @Override
          public void stop() {
            super.stop();
            leads.set(true);
          }
        };
    ManagedListener listener = new ManagedListener(container, List.of(RUN), true, leads::get);
    listener.start().get();
    assertThat(container.isRunning).isFalse();

    listener.stopUnlessLeading();

    await("the start").until(container::isRunning);
  }

  @Test
  void aStopEndsTheAttemptToReachTheBroker() {
    Container container =
        new Container() {
          @Override
          public void start() {
            trace.add("connecting");
            assertThatThrownBy(new CountDownLatch(1)::await)
                .isInstanceOf(InterruptedException.class);
            trace.add("interrupted");
          }
        };
    start();
    methods.listeners().add(container, List.of(RUN), /* autoStartup= */ true);
    await("the attempt").until(() -> trace.contains("connecting"));
    handOver();
    await("its end").until(() -> trace.contains("interrupted"));
  }
}

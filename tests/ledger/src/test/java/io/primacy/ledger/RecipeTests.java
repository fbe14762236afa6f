package io.primacy.ledger;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Leadership;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.testing.OwnThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.GenericApplicationContext;

/**
 * No message is lost when the leader changes, with a real broker and Spring's default error
 * handlers. Those give up on a message after ten immediate attempts. The store is simulated, so
 * that a lease can end at an exact point.
 *
 * <p>These tests apply to every broker, because their listeners have no {@code @LeaderOnly}.
 */
abstract class RecipeTests {

  static final String LONG_LEASE = "10s";
  static final List<String> MESSAGES = IntStream.range(0, 50).mapToObj(i -> "m" + i).toList();

  final SimulatedStore store = SimulatedStore.in(Environment.system());
  final String destination = "payouts-" + UUID.randomUUID();
  final Payouts.Gate gate = new Payouts.Gate("m10");
  private final List<Application> applications = new ArrayList<>();
  String lease = "3s"; // Short, because most tests wait for it to expire.

  /** A way to write a listener, with the properties that it needs. */
  record Style(Class<? extends Payouts> listener, List<String> properties) {}

  record Application(
      ConfigurableApplicationContext context,
      Leadership leadership,
      SmartLifecycle container,
      List<String> booked) {

    void awaitStopping() {
      await("the listener is told to stop").until(() -> !container.isRunning());
    }
  }

  abstract Broker broker();

  /** A listener without {@code @LeaderOnly} that runs on every instance. */
  abstract Style plain();

  /** A listener that the application starts and stops on leadership events. */
  abstract Style recipe();

  @AfterEach
  void stopApplications() {
    gate.open();
    applications.forEach(application -> application.context().close());
    store.close();
  }

  @Test
  void aDeploymentBooksEachMessageOnceWithTheRecipe() throws Exception {
    deployDuringAMessage(recipe());
  }

  void deployDuringAMessage(Style style) throws Exception {
    lease = LONG_LEASE;
    Application leader = startBusyLeader(style);
    start("n2", style);

    CompletableFuture<Void> closed =
        CompletableFuture.runAsync(leader.context()::close, OwnThread::start);
    leader.awaitStopping();
    gate.open();
    closed.get(2, TimeUnit.MINUTES);

    assertThat(bookedInTheEnd()).containsExactlyInAnyOrderElementsOf(MESSAGES);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void messagesWaitUntilGrantedHasSucceeded(boolean failsOnce) throws Exception {
    lease = LONG_LEASE;
    gate.open();
    CompletableFuture<Void> loaded = new CompletableFuture<>();
    gate.load = loaded::join;
    broker().send(destination, MESSAGES);
    Application first = start("n1", recipe());
    await("a message waits")
        .until(() -> gate.consumer != null && gate.consumer.getState().name().endsWith("WAITING"));
    gate.load = () -> {};
    List<String> early = List.copyOf(first.booked());

    if (failsOnce) {
      loaded.completeExceptionally(new IllegalStateException("no state"));
      first.context().close();
      early = first.booked();
      start("n2", recipe());
    } else {
      loaded.complete(null);
    }

    assertThat(early).isEmpty();
    assertThat(bookedInTheEnd()).containsExactlyInAnyOrderElementsOf(MESSAGES);
  }

  @Test
  void aLostLeaseLeavesTheMessagesForTheNextLeaderWithTheRecipe() throws Exception {
    loseLeaseDuringAMessage(recipe());
  }

  void loseLeaseDuringAMessage(Style style) throws Exception {
    Application leader = startBusyLeader(style);
    start("n2", style);

    store.disconnect("n1");
    store.loseLeadershipNow("n1");
    leader.awaitStopping();
    gate.open();

    assertThat(bookedInTheEnd()).containsAll(MESSAGES);
    assertThat(leader.booked()).containsExactlyElementsOf(MESSAGES.subList(0, 10));
    store.reconnect("n1");
  }

  /* After a long pause, the listener's thread can run well before the one that ends the leadership. */
  @Test
  void messagesStayWithTheBrokerIfTheListenerIsFirstToNoticeWithTheRecipe() throws Exception {
    loseLeaseUnnoticed(recipe());
  }

  void loseLeaseUnnoticed(Style style) throws Exception {
    Application leader = startBusyLeader(style);
    start("n2", style);

    store.freeze("n1", Duration.ofSeconds(7));
    await("the lease ends").until(() -> !leader.leadership().isHeld());
    gate.open();

    assertThat(bookedInTheEnd()).containsAll(MESSAGES);
  }

  @Test
  void aPlainListenerOnAStandbyLosesNoMessage() throws Exception {
    refuseOnAStandby(plain());
  }

  /** At first only the standby consumes, so that it is sure to get a message. */
  void refuseOnAStandby(Style style) throws Exception {
    lease = LONG_LEASE;
    gate.open();
    broker().send(destination, List.of());
    Application leader = start("n1", style);
    await("n1 leads").until(leader.leadership()::isHeld);
    leader.container().stop();
    Application standby = start("n2", style);

    broker().send(destination, MESSAGES);
    await("the standby gets a message").until(() -> gate.consumer != null);
    await("the standby books nothing")
        .during(Duration.ofSeconds(2))
        .until(standby.booked()::isEmpty);
    leader.context().close();

    assertThat(bookedInTheEnd()).containsExactlyInAnyOrderElementsOf(MESSAGES);
  }

  /** Starts n1, and holds its listener in the eleventh message, with the others prefetched. */
  Application startBusyLeader(Style style) throws Exception {
    broker().send(destination, MESSAGES);
    Application leader = start("n1", style);
    gate.awaitListener();
    return leader;
  }

  List<String> bookedInTheEnd() {
    Timeline.waitFor("the broker has nothing left to deliver")
        .until(() -> broker().unacknowledged(destination) == 0);
    await("all messages are booked").until(() -> booked().containsAll(MESSAGES));
    return booked();
  }

  private List<String> booked() {
    return applications.stream().flatMap(application -> application.booked().stream()).toList();
  }

  Application start(String node, Style style) {
    ConfigurableApplicationContext context =
        new SpringApplicationBuilder(style.listener(), Payouts.Books.class)
            .web(WebApplicationType.NONE)
            .properties(
                "spring.config.name=none", // Not the example's application.yaml.
                "spring.main.banner-mode=off",
                "spring.application.name=payouts",
                "primacy.election.node=" + node,
                "primacy.election.timing.lease=" + lease,
                "primacy.election.timing.drain-limit=30s",
                "destination=" + destination)
            .properties(broker().properties().toArray(String[]::new))
            .properties(style.properties().toArray(String[]::new))
            .initializers((GenericApplicationContext empty) -> {
              empty.registerBean(
                  "store",
                  ElectionProvider.class,
                  () -> store,
                  bean -> bean.setDestroyMethodName(""));
              empty.registerBean("machine", Environment.class, () -> store.machine(node));
              empty.registerBean(Payouts.Gate.class, () -> gate);
            })
            .run();
    Application application =
        new Application(
            context,
            context.getBean(Leadership.class),
            context.getBean(Payouts.class).container(),
            context.getBean(Payouts.Books.class).booked());
    applications.add(application);
    return application;
  }
}

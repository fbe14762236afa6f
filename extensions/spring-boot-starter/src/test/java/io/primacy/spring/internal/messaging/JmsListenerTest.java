package io.primacy.spring.internal.messaging;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.LeaderElection;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.LeadershipEvent;
import io.primacy.spring.PrimacyAutoConfiguration;
import io.primacy.testing.OwnThread;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerRegistry;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.MessageListenerContainer;
import org.springframework.util.ObjectUtils;

/** Listeners on an ActiveMQ broker inside this process. */
@Timeout(180)
@ExtendWith(OutputCaptureExtension.class)
final class JmsListenerTest {

  private static final String BROKER = "vm://payouts?create=false";
  private static final String OFF = "auto=false";

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());

  @AutoClose("stop")
  private final BrokerService broker = new BrokerService();

  @BeforeEach
  void startBroker() throws Exception {
    broker.setBrokerName("payouts");
    broker.setPersistent(false);
    broker.setUseJmx(false);
    broker.setUseShutdownHook(false);
    broker.start();
  }

  private static void send(String... payouts) {
    for (String payout : payouts) {
      new JmsTemplate(new ActiveMQConnectionFactory(BROKER)).convertAndSend("payouts", payout);
    }
  }

  static class Trace implements NodeExtension {
    volatile boolean active;
    final List<String> booked = new CopyOnWriteArrayList<>();
    final CompletableFuture<Void> received = new CompletableFuture<>();
    final CompletableFuture<Void> mayBook = new CompletableFuture<>();

    @Override
    public void phaseChanged(String election, LifecycleState before, LifecycleState now) {
      active = now.phase() == LifecycleState.Phase.ACTIVE;
    }
  }

  static class Ledger {
    @Autowired Trace trace;

    @LeaderOnly
    void book(String payout) {
      trace.booked.add(payout);
    }
  }

  @Configuration
  @EnableJms
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import({Trace.class, Ledger.class})
  static class Application {

    @Bean
    DefaultJmsListenerContainerFactory jmsListenerContainerFactory(
        @Value("${auto:true}") boolean auto,
        @Value("${transacted:true}") boolean transacted,
        @Value("${topic:false}") boolean topic,
        @Value("${broker:" + BROKER + "}") String url) {
      var containers = new DefaultJmsListenerContainerFactory();
      containers.setConnectionFactory(new ActiveMQConnectionFactory(url));
      containers.setSessionTransacted(transacted);
      containers.setPubSubDomain(topic);
      containers.setAutoStartup(auto);
      containers.setReceiveTimeout(50L);
      return containers;
    }
  }

  @Import(Application.class)
  static class Payouts {
    @Autowired Trace trace;
    @Autowired Ledger ledger;

    @JmsListener(destination = "payouts")
    void pay(String payout) throws ExecutionException {
      trace.received.complete(null);
      try {
        trace.mayBook.get();
        ledger.book(payout);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @LeaderOnly
  static class Managed extends Payouts {}

  @Lazy
  static class LazilyManaged extends Managed {}

  static class Recipe extends Payouts {
    @Autowired JmsListenerEndpointRegistry listeners;

    @EventListener(condition = "#a0.leadership().election() == 'payments'")
    void start(LeadershipEvent.Granted event) {
      listeners.getListenerContainers().forEach(MessageListenerContainer::start);
    }

    @EventListener(condition = "#a0.leadership().election() == 'payments'")
    void stop(LeadershipEvent.Revoked event) throws Exception {
      CompletableFuture<Void> stopped = new CompletableFuture<>();
      listeners.stop(() -> stopped.complete(null));
      stopped.get();
    }
  }

  @LeaderOnly
  static class RecipeWithAnnotation extends Recipe {}

  static class RecipeThatDoesNotWait extends Recipe {
    @Override
    void stop(LeadershipEvent.Revoked event) {
      listeners.stop();
    }
  }

  private Instance start(String node, Class<?> application, String... more) {
    String auto = "auto=" + !Recipe.class.isAssignableFrom(application);
    return Instance.start(store, node, application, ObjectUtils.addObjectToArray(more, auto, 0));
  }

  private static MessageListenerContainer container(Instance instance) {
    return instance
        .bean(JmsListenerEndpointRegistry.class)
        .getListenerContainers()
        .iterator()
        .next();
  }

  private static void assertBooks(Instance instance, String... payouts) {
    Trace trace = instance.bean(Trace.class);
    trace.mayBook.complete(null);
    await("all bookings").until(() -> trace.booked.size() >= payouts.length);
    assertThat(trace.booked).containsExactlyInAnyOrder(payouts);
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      classes = {
        Managed.class,
        Recipe.class,
        RecipeWithAnnotation.class,
        RecipeThatDoesNotWait.class
      })
  void aDeploymentBooksEachMessageOnce(Class<?> application, CapturedOutput output)
      throws Exception {
    send("a", "b", "c");
    try (Instance first = start("n1", application)) {
      Trace trace = first.bean(Trace.class);
      MessageListenerContainer container = container(first);
      trace.received.get();
      try (Instance second = start("n2", application)) {
        assertThat(container(second).isRunning()).isFalse();
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(first::stop, OwnThread::start);
        await("the container stops").until(() -> !container.isRunning());
        trace.mayBook.complete(null);
        stopped.get();

        assertThat(trace.booked).containsExactly("a");
        assertBooks(second, "b", "c");
      } finally {
        trace.mayBook.complete(null);
      }
    }
    assertThat(output)
        .doesNotContain("can miss messages", "Stopped the listener", "auto-startup", "did not run");
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(classes = {Managed.class, Recipe.class})
  void aMessageThatOutlastsTheDrainLimitGoesToTheNextLeader(Class<?> application) throws Exception {
    send("a", "b");
    try (Instance first = start("n1", application, "primacy.election.timing.drain-limit=300ms")) {
      Trace trace = first.bean(Trace.class);
      trace.received.get();
      try (Instance second = start("n2", application)) {
        first.bean(LeaderElection.class).withdraw();
        await("the drain limit").until(() -> !first.leads());
        trace.mayBook.complete(null);
        assertBooks(second, "a", "b");
        assertThat(trace.booked).isEmpty();
      }
    }
  }

  @Test
  void aContainerThatSomebodyStartsOnAStandbyReturnsItsMessagesAndStops() throws Exception {
    send("a", "b");
    try (Instance standby = start("n1", Managed.class, "primacy.candidate=false")) {
      container(standby).start();
      await("it stops").until(() -> !container(standby).isRunning());
      standby.context().stop();
      standby.context().start();
      assertThat(container(standby).isRunning()).isFalse();
      try (Instance leader = start("n2", Managed.class)) {
        assertBooks(leader, "a", "b");
      }
    }
  }

  @Test
  @Tag("slow")
  void theListenerOfALazyBeanStartsOnlyOnTheLeader() throws Exception {
    try (Instance leader = start("n1", LazilyManaged.class)) {
      leader.awaitLeadership();
      try (Instance standby = start("n2", LazilyManaged.class)) {
        standby.bean(Managed.class);
        leader.bean(Managed.class);
        assertThat(container(standby).isRunning()).isFalse();
        send("a");
        assertBooks(leader, "a");
      }
    }
  }

  @Test
  @Tag("slow")
  void aListenerWithoutAutoStartupFollowsTheElectionOnceItIsStarted(CapturedOutput output)
      throws Exception {
    try (Instance instance = start("n1", Managed.class, OFF)) {
      await("the warning").until(() -> output.getAll().contains("its auto-startup is off"));
      assertThat(container(instance).isRunning()).isFalse();
      container(instance).start();

      store.disconnect("n1");
      store.loseLeadershipNow("n1");
      await("it stops").until(() -> !container(instance).isRunning());
      send("a");
      store.reconnect("n1");
      assertBooks(instance, "a");
    }
  }

  @Test
  @Tag("slow")
  void aBrokerThatIsDownHoldsUpNeitherOtherWorkNorAHandover() throws Exception {
    String waiting = "broker=vm://payouts?create=false&waitForStart=600000";
    BrokerRegistry.getInstance().unbind("payouts");
    try (Instance first = start("n1", Managed.class, waiting)) {
      awaitActive(first);
      try (Instance second = start("n2", Managed.class, waiting)) {
        first.bean(LeaderElection.class).withdraw().toCompletableFuture().get();
        awaitActive(second);

        BrokerRegistry.getInstance().bind("payouts", broker);
        send("a");
        assertBooks(second, "a");
      }
    }
  }

  private static void awaitActive(Instance instance) {
    await("the leader is active").until(() -> instance.bean(Trace.class).active);
  }

  @Test
  void aSessionThatAcknowledgesRefusedMessagesPreventsTheStart() {
    assertThat(Instance.refusal(() -> start("n1", Managed.class, "transacted=false").close()))
        .containsPattern("Payouts.pay.*spring.jms.listener.session.transacted=true");
  }

  @Test
  @Tag("slow")
  void aTopicThatKeepsNoMessagesIsReported(CapturedOutput output) {
    start("n1", Managed.class, "topic=true").close();
    assertThat(output).containsPattern("Payouts.pay.*not durable");
  }

  @Test
  @Tag("slow")
  void aPlainListenerThatFailsOnAStandbyLeavesItsMessagesToTheLeader(CapturedOutput output)
      throws Exception {
    try (Instance leader = start("n1", Application.class).onceLeading();
        Instance standby = start("n2", Payouts.class)) {
      standby.bean(Trace.class).mayBook.complete(null);
      send("a", "b", "c");
      await("the error").until(() -> output.getAll().contains("Stopped the listener of payouts"));
      assertThat(container(standby).isRunning()).isFalse();

      leader.stop();

      assertBooks(standby, "a", "b", "c");
    }
  }
}

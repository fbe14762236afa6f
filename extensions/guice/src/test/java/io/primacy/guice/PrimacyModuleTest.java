package io.primacy.guice;

import static com.google.inject.name.Names.named;
import static io.primacy.guice.PrimacyBinder.newBinder;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.inject.CreationException;
import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Key;
import com.google.inject.Module;
import com.google.inject.Stage;
import com.google.inject.util.Modules;
import io.primacy.election.Contender;
import io.primacy.election.ElectionException;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.Locks;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.election.service.LifecycleSettings;
import io.primacy.election.service.LifecycleSettings.WhenStuck;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.ServiceConfig;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class PrimacyModuleTest {

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Schedule QUICK = new Schedule(Duration.ofMillis(10), PATIENCE, 1, 1);

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final AtomicInteger connections = new AtomicInteger();
  private final List<String> events = new CopyOnWriteArrayList<>();
  private final List<PrimacyService> started = new ArrayList<>();

  /* As in production. This store is not even on the class path. */
  private final Map<String, String> settings =
      new HashMap<>(
          Map.of(
              "primacy.election.node", "n1",
              "primacy.election.provider", "zookeeper",
              "primacy.election.zookeeper.connect", "127.0.0.1:1",
              "primacy.elections", "ledger, reports"));

  @AfterEach
  void close() {
    started.forEach(PrimacyService::close);
    store.close();
  }

  @Test
  void componentsOfSeveralModulesStartInOrderAndStopInReverse() {
    PrimacyService service =
        start(
            create(
                component("z"),
                binder -> newBinder(binder).addComponent("ledger").to(Journal.class),
                component("a")));
    await().until(() -> events.contains("start a"));

    service.close();

    assertThat(events)
        .containsExactly(
            "start z",
            "start journal-of-ledger",
            "start a",
            "stop a",
            "stop journal-of-ledger",
            "stop z");
  }

  @ParameterizedTest
  @EnumSource(names = {"DEVELOPMENT", "PRODUCTION"})
  void onlyStartOpensTheStore(Stage stage) {
    Module strict =
        binder -> {
          binder.requireExplicitBindings();
          binder.requireAtInjectOnConstructors();
          binder.disableCircularProxies();
          newBinder(binder).addComponent("ledger").to(Journal.class);
        };
    Injector injector =
        Guice.createInjector(stage, primacy(), strict, extension(node -> events.add("open")));

    assertThat(election(injector, "ledger").leadership()).isEmpty();
    assertThat(connections).hasValue(0);
    assertThat(events).isEmpty();
    start(injector);
    assertThat(connections).hasValue(1);
    assertThat(events).startsWith("open");
  }

  @Test
  void earlySetupCallsTakeEffectWhenTheServiceStarts() throws Exception {
    Injector injector = create();
    Elections elections = injector.getInstance(Elections.class);
    Locks locks = elections.locks("accounts");
    LeaderElection ledger = election(injector, "ledger");
    ledger.observe(view -> events.add("observed"));
    ledger.observe(view -> events.add("cancelled")).close();
    ledger.raiseAbove(new FencingToken(1000));
    assertThatThrownBy(ledger::withdraw)
        .hasMessageContainingAll("LeaderElection.withdraw()", "PrimacyService.start()");

    start(injector);

    assertThat(ledger.awaitLeadership(PATIENCE).token().value()).isGreaterThan(1000);
    await().untilAsserted(() -> assertThat(events).containsOnly("observed"));
    assertThat(elections.election("ledger")).isSameAs(ledger);
    assertThat(elections.locks("accounts")).isSameAs(locks);
    assertThrows(IllegalArgumentException.class, () -> elections.election("a b"));
  }

  @Test
  void anEarlyFloorIsInForceBeforeTheNodeCampaigns() {
    AtomicReference<CompletionStage<Void>> raised = new AtomicReference<>();
    Injector injector =
        create(beforeEachCampaign(() -> assertThat(raised.get()).succeedsWithin(PATIENCE)));
    raised.set(election(injector, "ledger").raiseAbove(new FencingToken(1000)));

    start(injector);

    assertThat(raised.get()).isCompleted();
  }

  @Test
  void aFailureReachesThoseWhoAskedBeforeTheStart() {
    DeferredElections deferred = new DeferredElections(ServiceConfig.parse(settings, store));
    CompletionStage<ElectionException> early = deferred.elections().failed();
    Object failed =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Elections.class},
            (proxy, method, arguments) -> CompletableFuture.completedFuture(null));

    deferred.connect((Elections) failed);

    assertThat(early).isCompleted();
  }

  @Test
  void theBigMachineLeadsAlthoughTheSmallOneStartedFirst() throws Exception {
    settings.put("primacy.election.timing.lease", "2s");
    settings.put("primacy.elections[0].failback.hold-off", "50ms");
    start(create(component("small")));
    await().until(() -> events.contains("start small"));

    settings.put("primacy.election.node", "n2");
    settings.put("primacy.elections[0].priority", "10");
    start(create(component("big")));

    await().untilAsserted(() -> assertThat(events).endsWith("stop small", "start big"));
  }

  @Test
  void aFailingHealthCheckEndsOnlyTheLeadershipThatDependsOnIt() throws Exception {
    AtomicBoolean healthy = new AtomicBoolean(true);
    Injector injector =
        create(binder -> {
          binder.bind(AtomicBoolean.class).toInstance(healthy);
          newBinder(binder).setContender("reports").to(Reports.class);
          newBinder(binder).addHealthCheck("printer", QUICK, "reports").to(Printer.class);
        });
    start(injector);
    Leadership ledger = election(injector, "ledger").awaitLeadership(PATIENCE);
    await().until(() -> events.contains("granted"));

    healthy.set(false);

    await().until(() -> events.contains("revoked"));
    assertThat(ledger.isHeld()).isTrue();
  }

  @Test
  void aTestCanOverrideACheckAndTakeTheLeadershipAway() {
    Module production =
        binder ->
            newBinder(binder)
                .addHealthCheck("printer", QUICK)
                .toInstance(limit -> HealthCheck.Result.unhealthy("absent"));
    Module test =
        binder -> {
          binder.bind(Environment.class).toInstance(store.machine("n1"));
          binder
              .bind(Key.get(HealthCheck.class, named("printer")))
              .toInstance(limit -> HealthCheck.Result.healthy("fake"));
        };
    start(Guice.createInjector(Modules.override(primacy(), production, component("a")).with(test)));
    await().until(() -> events.contains("start a"));

    store.disconnect("n1");
    store.loseLeadershipNow("n1");

    await().untilAsserted(() -> assertThat(events).containsExactly("start a", "stop a"));
  }

  @ParameterizedTest
  @CsvSource({"primacy.elections[0].priority, 100%s", "primacy.election.timing.lease, soon"})
  void aBadSettingIsACreationError(String key, String value) {
    settings.put(key, value);

    assertThat(creationError(binder -> newBinder(binder).addComponent("ledger").to(Journal.class)))
        .contains(key + " = '" + value + "'");
  }

  @Test
  void aMissingStoreIsACreationErrorThatNamesItsArtifact() {
    assertThatThrownBy(() -> Guice.createInjector(new PrimacyModule(settings)))
        .isInstanceOf(CreationException.class)
        .hasMessageContaining("primacy-election-zookeeper");
  }

  @Test
  void aMisspeltElectionIsACreationError() {
    assertThat(creationError(binder -> newBinder(binder).addComponent("leger").to(Journal.class)))
        .contains("'leger'", "ledger, reports");
    assertThat(
            creationError(
                binder -> binder.getProvider(Key.get(LeaderElection.class, named("leger")))))
        .contains("No implementation", "leger");
  }

  @Test
  void conflictingWorkIsACreationError() {
    Module contender = binder -> newBinder(binder).setContender("ledger").to(Reports.class);

    assertThat(creationError(contender, component("a"))).contains("either the contender or");
    assertThat(creationError(component("a"), component("a"))).contains("are called 'a'");
    assertThat(
            creationError(
                contender,
                binder ->
                    newBinder(binder).setContender("ledger").toInstance(Contender.withoutWork())))
        .contains("bound multiple times");
    assertThat(
            creationError(
                binder -> newBinder(binder).addHealthCheck("printer").to(Printer.class),
                binder -> newBinder(binder).addHealthCheck("printer", QUICK).to(Printer.class)))
        .contains("are called 'printer'");
  }

  @Test
  void boundLimitsAndDatabasesAreChecked() {
    LifecycleSettings slow =
        new LifecycleSettings(PATIENCE, Duration.ofSeconds(6), WhenStuck.REPORT);
    DatabaseConfig empty = new DatabaseConfig(List.of(), QUICK, 0, Set.of());

    assertThat(
            creationError(
                component("a"),
                component("b"),
                binder -> binder.bind(LifecycleSettings.class).toInstance(slow)))
        .contains("stop-limit = 6000ms");
    assertThat(creationError(binder -> binder.bind(DatabaseConfig.class).toInstance(empty)))
        .contains("has no servers");
  }

  @Test
  void workThatTheModuleCannotSeeIsACreationError() {
    assertThatThrownBy(() -> Guice.createInjector(component("a")))
        .isInstanceOf(CreationException.class)
        .hasMessageContaining("needs a PrimacyModule");
    assertThrows(CreationException.class, () -> create().createChildInjector(component("a")));
    assertThrows(
        CreationException.class,
        () -> create(binder -> binder.newPrivateBinder().install(component("a"))));
  }

  @Test
  void aServiceStartsOnceAndClosesOnce() {
    PrimacyService service = start(create(extension(node -> {})));

    assertThrows(IllegalStateException.class, service::start);
    service.close();
    service.close();
    assertThat(events).containsExactly("close");
  }

  @Test
  void aServiceThatWasClosedFirstNeverOpensTheStore() {
    PrimacyService service = create().getInstance(PrimacyService.class);

    service.close();

    assertThrows(IllegalStateException.class, service::start);
    assertThrows(IllegalStateException.class, service::status);
    assertThat(connections).hasValue(0);
  }

  @Test
  void aServiceThatIsClosedWhileItStartsNeverLeads() {
    PrimacyService service =
        start(
            create(
                component("a"),
                extension(node -> started.get(0).close()),
                beforeEachCampaign(() -> events.add("campaigns"))));

    assertThat(service.status().elections().pulse()).failsWithin(PATIENCE);
    assertThat(events).containsExactly("close");
  }

  @Test
  void aCloseAtTheEndOfTheStartStillClosesEverything() {
    start(create(extension(node -> {}), beforeEachCampaign(() -> started.get(0).close())));

    assertThat(events).containsExactly("close");
  }

  @Test
  void aSecondCloseWaitsForTheComponentsToo() throws Exception {
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    Component slow =
        new Recording("a", events) {
          @Override
          public void stop(Activation activation, EndReason reason) {
            events.add("stopping");
            release.join();
            super.stop(activation, reason);
          }
        };
    Injector injector = create(binder -> newBinder(binder).addComponent("ledger").toInstance(slow));
    PrimacyService service = start(injector);
    await().until(() -> events.contains("start a"));
    new Thread(service::close).start();
    await().until(() -> events.contains("stopping"));

    Thread second =
        new Thread(() -> {
          injector.getInstance(PrimacyService.class).close();
          events.add("returned");
        });
    second.start();
    await("close() waits or returns").until(() -> second.getState() != Thread.State.RUNNABLE);
    release.complete(true);
    second.join();

    assertThat(events).endsWith("stop a", "returned");
  }

  @Test
  void aFailedStartLeavesNothingOpen() {
    AtomicReference<Elections> opened = new AtomicReference<>();
    Injector injector =
        create(
            extension(node -> {
              opened.set(node.elections());
              throw new IllegalStateException("port in use");
            }));

    assertThatThrownBy(() -> start(injector)).hasMessage("port in use");
    assertThat(opened.get().pulse()).failsWithin(PATIENCE);
    assertThat(events).containsExactly("close");
  }

  private Module primacy() {
    Object counting =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {ElectionProvider.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("open")) {
                connections.incrementAndGet();
              }
              return method.invoke(store, arguments);
            });
    return binder -> {
      binder.install(new PrimacyModule(settings));
      binder.bind(ElectionProvider.class).toInstance((ElectionProvider) counting);
      binder.bind(new Key<List<String>>() {}).toInstance(events);
    };
  }

  private Injector create(Module... modules) {
    return Guice.createInjector(primacy(), Modules.combine(modules));
  }

  private String creationError(Module... modules) {
    CreationException error = assertThrows(CreationException.class, () -> create(modules));
    assertThat(error.getErrorMessages()).hasSize(1);
    assertThat(connections).hasValue(0);
    return error.getMessage();
  }

  private PrimacyService start(Injector injector) {
    PrimacyService service = injector.getInstance(PrimacyService.class);
    started.add(service);
    service.start();
    return service;
  }

  private static LeaderElection election(Injector injector, String name) {
    return injector.getInstance(Key.get(LeaderElection.class, named(name)));
  }

  private Module component(String name) {
    return binder ->
        newBinder(binder).addComponent("ledger").toInstance(new Recording(name, events));
  }

  private Module extension(Consumer<NodeStatus> onOpen) {
    NodeExtension extension =
        new NodeExtension() {
          @Override
          public void open(NodeStatus node) {
            onOpen.accept(node);
          }

          @Override
          public void close() {
            events.add("close");
          }
        };
    return binder -> newBinder(binder).addExtension().toInstance(extension);
  }

  private static Module beforeEachCampaign(Runnable action) {
    NodeExtension extension =
        new NodeExtension() {
          @Override
          public Contender wrap(String election, Contender contender) {
            action.run();
            return contender;
          }
        };
    return binder -> newBinder(binder).addExtension().toInstance(extension);
  }

  static class Recording implements Component {
    private final String name;
    private final List<String> events;

    Recording(String name, List<String> events) {
      this.name = name;
      this.events = events;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void start(Activation activation) {
      events.add("start " + name);
    }

    @Override
    public void stop(Activation activation, EndReason reason) {
      events.add("stop " + name);
    }
  }

  /** Injects the service that runs it, which must not be a circular dependency. */
  static final class Journal extends Recording {
    @Inject
    Journal(@Named("ledger") LeaderElection election, PrimacyService service, List<String> events) {
      super("journal-of-" + election.name(), events);
      assertThat(service).isNotNull();
    }
  }

  record Reports(List<String> events) implements Contender {
    @Inject
    Reports {}

    @Override
    public void granted(Leadership leadership) {
      events.add("granted");
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      events.add("revoked");
    }
  }

  record Printer(AtomicBoolean online) implements HealthCheck {
    @Inject
    Printer {}

    @Override
    public Result check(Duration limit) {
      return new Result(online.get(), "printer");
    }
  }
}

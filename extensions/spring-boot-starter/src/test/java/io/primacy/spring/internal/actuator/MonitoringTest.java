package io.primacy.spring.internal.actuator;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Locks;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardGroup;
import io.primacy.election.ShardWorker;
import io.primacy.election.Shards;
import io.primacy.election.postgres.PostgresProvider;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.service.metrics.ShardMetrics;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Setting;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.Instance;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.PrimacyAutoConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

final class MonitoringTest {

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private Instance instance;

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @EnableScheduling
  static class Application {
    @Bean
    Reports reports() {
      return new Reports();
    }

    /* As the actuator creates it. */
    @Bean
    MeterRegistry registry(ObjectProvider<io.micrometer.core.instrument.config.MeterFilter> all) {
      MeterRegistry registry = new SimpleMeterRegistry();
      all.forEach(registry.config()::meterFilter);
      return registry;
    }

    @Bean
    Consumer<ElectionService.Builder> diskCheck() {
      HealthCheck check = limit -> HealthCheck.Result.healthy("enough space");
      return service ->
          service.healthCheck(new NamedCheck("disk", Set.of(), Schedule.DEFAULT, check));
    }
  }

  static class Reports {
    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly
    void daily() {}
  }

  @BeforeEach
  void start() throws Exception {
    instance =
        Instance.start(
            store, "n1", Application.class, "management.endpoints.web.exposure.include=*");
    instance.awaitLeadership();
  }

  @AfterEach
  void close() {
    instance.close();
    store.close();
  }

  @Test
  @Tag("slow")
  void theRegistryHasAllMetricsAndLabelsOfTheAlerts() throws Exception {
    Shards shards =
        instance
            .bean(Elections.class)
            .shards(
                ShardGroup.numbered("flows", 1),
                shard ->
                    new ShardWorker() {
                      @Override
                      public void granted(OwnedShard owned) {}

                      @Override
                      public void revoked(OwnedShard owned, EndReason reason) {}
                    });
    new ShardMetrics(shards).bindTo(instance.bean(MeterRegistry.class));
    instance.bean(Elections.class).locks("coins");
    List<Meter> meters = instance.bean(MeterRegistry.class).getMeters();
    Set<String> names =
        meters.stream()
            .map(meter -> meter.getId().getName().replace('.', '_'))
            .collect(Collectors.toSet());
    String alerts =
        Files.readString(Path.of("..", "..", "docs", "observability", "alerts.yml"))
            + Files.readString(
                Path.of("..", "..", "docs", "observability", "grafana-dashboard.json"));
    Set<String> used =
        Pattern.compile("\\bprimacy_[a-z_]+")
            .matcher(alerts)
            .results()
            .map(MatchResult::group)
            .collect(Collectors.toCollection(TreeSet::new));
    assertThat(used.size()).as(used::toString).isGreaterThan(10);
    // Prometheus appends the unit and the kind, for example _seconds_total.
    used.removeIf(metric -> names.stream().anyMatch(metric::startsWith));
    assertEquals(Set.of(), used);
    for (Meter meter : meters) {
      assertEquals("n1", meter.getId().getTag("node"), meter.getId()::toString);
      assertEquals("payments", meter.getId().getTag("namespace"), meter.getId()::toString);
    }
  }

  @Test
  @Tag("slow")
  void aSetOfLocksGetsItsMetricsWhenItIsFirstUsed() throws Exception {
    MeterRegistry registry = instance.bean(MeterRegistry.class);
    Locks coins = instance.bean(Elections.class).locks("coins");
    assertThat(coins.tryLock(Set.of("a"), "flow", Duration.ofMinutes(1))).isPresent();

    await("a holder")
        .until(() -> {
          Gauge holders =
              registry.find("primacy.locks.holders").tags("set", "coins", "node", "n1").gauge();
          return holders != null && holders.value() == 1;
        });
  }

  @Configuration
  @Import(Application.class)
  static class WithOwnMeter {

    @Bean
    Consumer<ElectionService.Builder> ownMeter(MeterRegistry registry) {
      return service -> Gauge.builder("primacy.shards.owned", () -> 3).register(registry);
    }
  }

  @Test
  @Tag("slow")
  void anInstanceThatTakesAFreeNameCountsItsFirstLeadershipAndKeepsOtherMeters() throws Exception {
    SimulatedStore empty = SimulatedStore.in(Environment.system());
    try (Instance unnamed = Instance.start(empty, "", WithOwnMeter.class)) {
      MeterRegistry registry = unnamed.bean(MeterRegistry.class);
      await("active")
          .until(() -> {
            Gauge active = registry.find("primacy.active").tag("node", "payments-1").gauge();
            return active != null && active.value() == 1;
          });
      assertEquals(
          1, registry.get("primacy.leaderships.begun").tag("node", "payments-1").counter().count());
      assertEquals(3, registry.get("primacy.shards.owned").gauge().value());
      await("the job's meter has only the new name")
          .until(() ->
              registry.find("primacy.job.next.run.remaining").gauges().stream()
                  .map(gauge -> gauge.getId().getTag("node"))
                  .toList()
                  .equals(List.of("payments-1")));
    }
    empty.close();
  }

  @Test
  @Tag("slow")
  void everyPropertyThatAnIdeSuggestsExists() throws Exception {
    Path metadata =
        Path.of("src/main/resources/META-INF").resolve("spring-configuration-metadata.json");
    Set<String> suggested =
        Pattern.compile("\"primacy\\.(election\\.[a-z.-]+)\"")
            .matcher(Files.readString(metadata))
            .results()
            .map(found -> found.group(1))
            .collect(Collectors.toCollection(TreeSet::new));
    ElectionProvider postgres = new PostgresProvider();
    for (Setting<?> setting : postgres.settings()) {
      assertThat(suggested).as(setting::name).contains("election.postgres." + setting.name());
    }
    Map<String, String> settings =
        suggested.stream().collect(Collectors.toMap(name -> name, name -> "?"));
    settings.put("election.provider", "postgres");
    ConfigurationException problems =
        assertThrows(ConfigurationException.class, () -> ElectionsConfig.parse(settings));
    assertThat(problems.getMessage()).doesNotContain("is not a setting");
  }

  @Test
  void theEndpointShowsTheElections() throws Exception {
    PrimacyEndpoint endpoint = instance.bean(PrimacyEndpoint.class);
    await("active").until(() -> thisNode(endpoint).get("active").equals(true));
    assertEquals("n1", endpoint.status().get("node"));
    assertEquals("active", thisNode(endpoint).get("state"));
    Map<?, ?> election = (Map<?, ?>) ((List<?>) endpoint.status().get("elections")).get(0);
    assertEquals("leads", election.get("leader_state"));
    String process = ProcessHandle.current().pid() + "@";
    String found = String.valueOf(((Map<?, ?>) election.get("processes")).get("n1"));
    assertThat(found).startsWith(process);
    await()
        .untilAsserted(() ->
            assertThat(endpoint.status().get("cluster"))
                .asString()
                .contains("work=active", "shard_groups=[]"));
    assertEquals("primacy", PrimacyEndpoint.class.getAnnotation(Endpoint.class).id());
  }

  private static Map<?, ?> thisNode(PrimacyEndpoint endpoint) {
    return (Map<?, ?>) election(endpoint).get("this_node");
  }

  private static Map<?, ?> election(PrimacyEndpoint endpoint) {
    return (Map<?, ?>) ((List<?>) endpoint.status().get("elections")).get(0);
  }

  private static Map<?, ?> job(Instance instance) {
    return (Map<?, ?>)
        ((List<?>) election(instance.bean(PrimacyEndpoint.class)).get("jobs")).get(0);
  }

  @Test
  @Tag("slow")
  void allInstancesShowTheLastAndTheNextRunOfEachJob() throws Exception {
    String exposed = "management.endpoints.web.exposure.include=*";
    try (Instance standby = Instance.start(store, "", Application.class, exposed)) {
      await("the end of the run").until(() -> "succeeded".equals(job(instance).get("result")));
      await("the same on a standby").until(() -> job(standby).equals(job(instance)));
      Map<?, ?> job = job(standby);
      assertEquals(
          List.of("job", "result", "last_run", "node", "took_ms", "next_run", "missed_runs"),
          List.copyOf(job.keySet()));
      assertEquals("reports.daily", job.get("job"));
      assertEquals("n1", job.get("node"));
      assertEquals(
          Duration.ofDays(1).toSeconds(),
          Duration.between(
                  Instant.parse(job.get("last_run").toString()),
                  Instant.parse(job.get("next_run").toString()))
              .plusMillis(500)
              .toSeconds(),
          job::toString);

      String node = standby.bean(Elections.class).node(); // It has taken a free name.
      MeterRegistry registry = standby.bean(MeterRegistry.class);
      await("the last of the meters with its name")
          .until(() -> registry.find("primacy.job.missed.runs").tag("node", node).meter() != null);
      assertEquals(1, gauge(registry, "result", "result", "succeeded"));
      assertEquals(0, gauge(registry, "result", "result", "failed"));
      double remaining = gauge(registry, "next.run.remaining", "job", "reports.daily");
      assertTrue(remaining > 80_000 && remaining <= 86_400, () -> "" + remaining);
      assertTrue(gauge(registry, "last.run.age", "job", "reports.daily") < 6_400);
      assertTrue(gauge(registry, "last.run.duration", "job", "reports.daily") < 6_400);
      assertEquals(0, registry.get("primacy.job.missed.runs").functionCounter().count());
    }
  }

  private static double gauge(MeterRegistry registry, String name, String key, String value) {
    return registry.get("primacy.job." + name).tag(key, value).gauge().value();
  }

  @Test
  @Tag("slow")
  void aSecondProcessWithTheSameNameIsUnhealthy() throws Exception {
    assertThat(health(instance)).startsWith("UP");
    try (Instance second = Instance.start(store, "n1", Application.class)) {
      await("unhealthy").until(() -> health(second).startsWith("DOWN"));
      assertThat(health(second)).contains("problem=");
      assertThat(health(instance)).startsWith("UP");
    }
  }

  @Test
  @Tag("slow")
  void anotherApplicationInTheSameElectionIsShownAndBothStayHealthy() throws Exception {
    String name = "spring.application.name=";
    try (Instance one =
            Instance.start(store, "", Application.class, name + "order flow").onceLeading();
        Instance same = Instance.start(store, "", Application.class, name + "order flow")) {
      await("node 2").until(() -> same.bean(Elections.class).node().equals("order-flow-2"));
      try (Instance other = Instance.start(store, "", Application.class, name + "order-flow")) {
        await("a warning").until(() -> health(other).contains("warning="));
        assertThat(health(other))
            .contains("belongs to \"order flow\", this node to \"order-flow\"");
        assertThat(health(other)).contains("primacy.election.namespace");
        assertThat(health(other)).startsWith("UP");
        await("a warning of the leader").until(() -> health(one).contains("warning="));
        assertThat(health(same)).doesNotContain("warning=");
      }
    }
  }

  /* The type of the bean depends on the version of Spring Boot. */
  private static String health(Instance instance) {
    Object indicator = instance.context().getBean("primacyHealthIndicator");
    try {
      var method = indicator.getClass().getMethod("health");
      method.setAccessible(true);
      return method.invoke(indicator).toString();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  @Configuration
  @EnableAutoConfiguration(
      excludeName = {
        "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration",
        "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration",
        "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
        "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration"
      })
  static class WithActuator {}

  @Test
  @Tag("slow")
  void theActuatorContainsHealthEndpointAndMetrics() throws Exception {
    try (Instance second =
        Instance.start(
            store,
            "n2",
            WithActuator.class,
            "management.endpoints.web.exposure.include=*",
            "management.endpoint.health.probes.enabled=true",
            "management.health.defaults.enabled=false")) {
      assertEquals("UP", property(second.health("primacy"), "getStatus").toString());
      assertEquals(
          Set.of("livenessState"),
          ((Map<?, ?>) property(second.health("liveness"), "getComponents")).keySet());
      assertEquals("n2", second.bean(PrimacyEndpoint.class).status().get("node"));
      MeterRegistry registry = second.bean(MeterRegistry.class);
      assertEquals(0, registry.get("primacy.leader").tag("node", "n2").gauge().value());
    }
  }

  private static Object property(Object owner, String getter) throws Exception {
    return owner.getClass().getMethod(getter).invoke(owner);
  }
}

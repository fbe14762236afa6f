package io.primacy.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.metrics.ElectionMetrics;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.internal.actuator.HealthSummary;
import io.primacy.spring.internal.actuator.JobMetrics;
import io.primacy.spring.internal.actuator.PrimacyEndpoint;
import io.primacy.spring.internal.actuator.PrimacyMeterLabels;
import io.primacy.spring.internal.config.DatabaseMigrations;
import io.primacy.spring.internal.config.ElectionsConfigFactory;
import io.primacy.spring.internal.config.PrimacyProperties;
import io.primacy.spring.internal.config.StoreChoice;
import io.primacy.spring.internal.jobs.LeaderJobs;
import io.primacy.spring.internal.lifecycle.CurrentLeadership;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import io.primacy.spring.internal.lifecycle.PrimacyNode;
import io.primacy.spring.internal.messaging.JmsContainers;
import io.primacy.spring.internal.messaging.KafkaContainers;
import io.primacy.spring.internal.methods.LeaderOnlyProcessor;
import io.primacy.spring.internal.methods.TaskOwners;
import io.primacy.spring.internal.testing.LeadingInTest;
import io.primacy.spring.internal.testing.SpringTest;
import io.primacy.spring.internal.web.ReactiveStandbyResponse;
import io.primacy.spring.internal.web.StandbyResponse;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;
import org.springframework.web.server.WebExceptionHandler;
import org.springframework.web.servlet.HandlerExceptionResolver;

/**
 * Makes the application a candidate in the elections {@code primacy.elections}; by default in one
 * election with the name of the application.
 *
 * <p>The keys below {@code primacy.election} are those of {@link ElectionsConfig}. Without {@code
 * primacy.election.provider}, the records are in the database of the application: PostgreSQL, MySQL
 * or MariaDB. Without a data source, they are in the Kubernetes cluster in which the application
 * runs. If more than one store qualifies, the provider must be set.
 */
@AutoConfiguration
@Import({FenceConfiguration.class, LocksConfiguration.class})
public class PrimacyAutoConfiguration {

  private static final Logger LOG = System.getLogger(PrimacyAutoConfiguration.class.getName());

  private static final String JOBS = "primacyJobs";
  private static final String HEALTH = "management.health.primacy.enabled";

  @Bean
  PrimacyNode primacyNode(ConfigurableApplicationContext context) {
    return new PrimacyNode(context);
  }

  @Bean(PrimacyNode.ELECTIONS)
  Elections primacyElections(
      PrimacyNode node,
      Environment environment,
      ObjectProvider<ElectionProvider> store,
      ObjectProvider<DataSource> database,
      ResourceLoader files,
      ConfigurableListableBeanFactory beans,
      ObjectProvider<io.primacy.election.spi.Environment> clocksAndThreads) {
    ElectionsConfig config =
        new ElectionsConfigFactory(environment, store, database, files, beans).create();
    if (StoreChoice.isDatabase(config.provider())) {
      DatabaseMigrations.runIn(beans);
    }
    var machine = clocksAndThreads.getIfAvailable(io.primacy.election.spi.Environment::system);
    return node.open(config, machine);
  }

  @Bean
  LeaderElection primacyLeaderElection(Elections elections, Environment environment) {
    return elections.election(PrimacyProperties.elections(environment).get(0));
  }

  @Bean
  Leadership primacyLeadership(LeaderElection election) {
    return new CurrentLeadership(election);
  }

  @Bean(PrimacyLifecycle.BEAN)
  PrimacyLifecycle primacyLifecycle(
      Elections elections,
      Environment environment,
      ObjectProvider<io.primacy.election.spi.Environment> clocksAndThreads,
      ApplicationEventPublisher events,
      ConfigurableListableBeanFactory beans,
      ObjectProvider<NodeExtension> extensions,
      ObjectProvider<Consumer<ElectionService.Builder>> customizers) {
    return new PrimacyLifecycle(
        elections,
        clocksAndThreads.getIfAvailable(io.primacy.election.spi.Environment::system).time(),
        PrimacyProperties.elections(environment),
        events,
        beans,
        extensions,
        customizers);
  }

  @Bean(JOBS)
  LeaderJobs primacyJobs(PrimacyLifecycle lifecycle, TaskOwners owners) {
    return new LeaderJobs(lifecycle, owners);
  }

  /*
   * Makes LeaderJobs the last SchedulingConfigurer. Configurers of equal order run in the order of
   * their bean definitions, and a later configurer could replace the scheduler, which would hide
   * all jobs from Primacy.
   */
  @Bean
  static BeanDefinitionRegistryPostProcessor primacyJobsLast() {
    return registry -> {
      BeanDefinition jobs = registry.getBeanDefinition(JOBS);
      registry.removeBeanDefinition(JOBS);
      registry.registerBeanDefinition(JOBS, jobs);
    };
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static TaskOwners primacyTaskOwners(ConfigurableListableBeanFactory beans) {
    return new TaskOwners(beans);
  }

  @Bean
  static LeaderOnlyProcessor primacyLeaderOnlyProcessor(
      ObjectProvider<PrimacyLifecycle> lifecycle, TaskOwners owners, Environment environment) {
    return new LeaderOnlyProcessor(
        lifecycle,
        owners,
        environment.getProperty(
            "spring.aop.proxy-target-class", Boolean.class, /* defaultValue= */ true));
  }

  @Bean
  @Lazy // Only needed before Primacy creates tables.
  @DependsOnDatabaseInitialization
  static DatabaseMigrations primacyMigratedDatabase() {
    return new DatabaseMigrations();
  }

  @Bean
  @ConditionalOnBean(name = SpringTest.BEAN)
  LeadingInTest primacyLeadingInTest() {
    return new LeadingInTest();
  }

  /**
   * Applies only in tests, because the marker bean {@link SpringTest#BEAN} does not exist in
   * production.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(SimulatedStore.class)
  @ConditionalOnBean(name = SpringTest.BEAN)
  @ConditionalOnMissingBean(ElectionProvider.class)
  @Import(TestLeadership.Fallback.class)
  static class TestConfiguration {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(SimulatedStore.class)
  @ConditionalOnMissingClass("org.springframework.test.context.TestContext")
  static class MisplacedTestArtifact {

    MisplacedTestArtifact() {
      LOG.log(
          Level.ERROR,
          "This application was built with io.primacy:primacy-tck, which is only for tests. Declare"
              + " it in test scope.");
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(
      name = {"org.springframework.jms.annotation.JmsListener", "jakarta.jms.Session"})
  static class JmsConfiguration {

    @Bean
    JmsContainers primacyJmsContainers(
        PrimacyLifecycle lifecycle, ConfigurableListableBeanFactory beans) {
      return new JmsContainers(lifecycle, beans);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.kafka.annotation.KafkaListener")
  static class KafkaConfiguration {

    @Bean
    KafkaContainers primacyKafkaContainers(
        PrimacyLifecycle lifecycle, ConfigurableListableBeanFactory beans) {
      return new KafkaContainers(lifecycle, beans);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterRegistry.class)
  static class MetricsConfiguration {

    @Bean
    static PrimacyMeterLabels primacyMeterLabels() {
      return new PrimacyMeterLabels();
    }

    /* A registry exists only if the application has the actuator. */
    @Bean
    NodeExtension primacyMetrics(ObjectProvider<MeterRegistry> registry) {
      MeterRegistry found = registry.getIfUnique();
      return found == null ? new NodeExtension() {} : new ElectionMetrics(found);
    }

    @Bean
    JobMetrics primacyJobMetrics(
        ObjectProvider<MeterRegistry> registry, PrimacyLifecycle lifecycle) {
      return new JobMetrics(registry.getIfUnique(), lifecycle);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
  @ConditionalOnClass(HandlerExceptionResolver.class)
  static class WebConfiguration {

    @Bean
    StandbyResponse primacyStandbyResponse() {
      return new StandbyResponse();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
  @ConditionalOnClass(WebExceptionHandler.class)
  static class ReactiveWebConfiguration {

    @Bean
    ReactiveStandbyResponse primacyStandbyResponse() {
      return new ReactiveStandbyResponse();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({Endpoint.class, ConditionalOnAvailableEndpoint.class})
  static class EndpointConfiguration {

    @Bean
    @ConditionalOnAvailableEndpoint
    PrimacyEndpoint primacyEndpoint(PrimacyLifecycle lifecycle) {
      return new PrimacyEndpoint(lifecycle);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
  @ConditionalOnBooleanProperty(name = HEALTH, matchIfMissing = true)
  static class HealthConfiguration {

    @Bean
    org.springframework.boot.health.contributor.HealthIndicator primacyHealthIndicator(
        PrimacyLifecycle lifecycle) {
      return () -> {
        HealthSummary health = HealthSummary.of(lifecycle.status());
        var builder =
            health.up()
                ? org.springframework.boot.health.contributor.Health.up()
                : org.springframework.boot.health.contributor.Health.down();
        return builder.withDetails(health.details()).build();
      };
    }
  }
}

package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.Elections;
import io.primacy.election.HeldLock;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.config.MemoryStore;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** A test class that existed before its application used Primacy: it knows nothing of elections. */
@SpringBootTest
@Tag("slow")
@DirtiesContext // A cached application would divert the log of later tests.
class OtherDatabaseTest {

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @EnableTransactionManagement
  @Import({Database.class, Payments.class})
  static class Application {}

  @Configuration
  static class Database {

    @Bean
    DataSource source() {
      return new DriverManagerDataSource("jdbc:h2:mem:payments;DB_CLOSE_DELAY=-1");
    }

    @Bean
    PlatformTransactionManager manager(DataSource source) {
      return new JdbcTransactionManager(source);
    }
  }

  static class Payments {
    private final JdbcTemplate database;

    Payments(DataSource source) {
      database = new JdbcTemplate(source);
    }

    @LeaderOnly(fenced = true)
    @Transactional
    public String pay() {
      return database.queryForObject("select 'paid'", String.class);
    }
  }

  @Autowired private Payments payments;
  @Autowired private TestLeadership leadership;

  @Test
  void aFencedMethodRunsInATest() {
    assertEquals("paid", payments.pay());

    leadership.revoke();

    assertThrows(NotLeadingException.class, payments::pay);
  }

  @Test
  void theInjectedLeadershipReportsAnActionThatOutlivesIt(@Autowired Leadership current) {
    assertThrows(
        NotLeadingException.class,
        () ->
            current.whileHeld(() -> {
              leadership.revoke();
              return "paid";
            }));
  }

  @Test
  void withoutAFenceTheGuardStillRefusesAReleasedLock(
      @Autowired Elections elections,
      @Autowired LockGuard guard,
      @Autowired PlatformTransactionManager manager)
      throws Exception {
    TransactionTemplate transactions = new TransactionTemplate(manager);
    HeldLock lock =
        elections.locks("coins").tryLock(Set.of("a"), "flow", Duration.ofMinutes(1)).orElseThrow();
    transactions.executeWithoutResult(status -> guard.guard(lock));
    lock.close();
    assertThrows(
        PessimisticLockingFailureException.class,
        () -> transactions.executeWithoutResult(status -> guard.guard(lock)));
  }

  @Test
  void eachTestBeginsAsTheLeader() {
    assertEquals("paid", payments.pay());
    leadership.revoke();
  }

  /* Otherwise, each instance would lead. The kit is on the class path, as by mistake. */
  @Test
  void theApplicationItselfDoesNotStart() {
    assertRefused(Function.identity());
    assertRefused(
        application -> application.withClassLoader(new FilteredClassLoader(SimulatedStore.class)));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aDeveloperCanKeepTheElectionsInMemory(CapturedOutput output) throws Exception {
    try (Instance instance =
        new Instance(
            new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties("spring.application.name=payments", "primacy.election.provider=memory")
                .run(),
            "")) {
      NodeStatus status = instance.bean(PrimacyLifecycle.class).status();
      await("methods run").until(() -> status.election("payments").isActive());
      assertEquals("paid", instance.bean(Payments.class).pay());
      assertThat(output.getAll()).contains(MemoryStore.WARNING);
    }
  }

  /* Production often has no profile, and then reads application-default.properties. */
  @Test
  void memoryIsRefusedBesideADatabaseThatCanHoldTheElections() {
    for (String url : List.of("jdbc:postgresql://127.0.0.1/a", "jdbc:mariadb://127.0.0.1/a")) {
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(PrimacyAutoConfiguration.class))
          .withBean(DataSource.class, () -> new DriverManagerDataSource(url))
          .withPropertyValues(
              "spring.application.name=payments", "primacy.election.provider=memory")
          .run(context ->
              assertThat(context)
                  .getFailure()
                  .hasMessageContaining("provider=memory would let every instance lead"));
    }
  }

  private static void assertRefused(
      Function<ApplicationContextRunner, ApplicationContextRunner> change) {
    ApplicationContextRunner application =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(PrimacyAutoConfiguration.class))
            .withUserConfiguration(Database.class)
            .withPropertyValues("spring.application.name=payments");
    change
        .apply(application)
        .run(context -> {
          Throwable refused = context.getStartupFailure();
          while (refused != null && !(refused instanceof StartupException)) {
            refused = refused.getCause();
          }
          assertEquals(
              "Primacy needs PostgreSQL, MySQL or MariaDB, and the database of the application is"
                  + " H2. For local development, set primacy.election.provider=memory. For"
                  + " tests, add io.primacy:primacy-tck in test scope. Otherwise, set"
                  + " primacy.election.postgres.url or primacy.election.mysql.url, user and"
                  + " password.",
              refused == null ? "started" : refused.getMessage());
        });
  }
}

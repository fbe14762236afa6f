package io.primacy.spring;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.internal.config.MemoryStore;
import io.primacy.spring.internal.config.StoreChoice;
import io.primacy.spring.internal.config.TestNamespace;
import io.primacy.spring.internal.testing.LeadingInTest;
import io.primacy.spring.internal.testing.TestTimings;
import java.util.Properties;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/**
 * Revokes and grants the application's leadership in a test with a simulated store. The store is
 * simulated with {@link PrimacyTest}, or if the application has no PostgreSQL, MySQL or MariaDB
 * database.
 */
public final class TestLeadership {

  private static final String MACHINE = "test";

  private final @Nullable SimulatedStore simulated;
  private final ObjectProvider<Elections> elections;
  private final ObjectProvider<LeadingInTest> leading;

  private volatile boolean revoked;

  private TestLeadership(
      @Nullable SimulatedStore simulated,
      ObjectProvider<Elections> elections,
      ObjectProvider<LeadingInTest> leading) {
    this.simulated = simulated;
    this.elections = elections;
    this.leading = leading;
  }

  /**
   * Ends the leadership in all elections at once, as if this process had been suspended for longer
   * than the lease. Returns when the listeners of {@link LeadershipEvent.Revoked} have returned.
   * This instance does not lead again before {@link #grant}.
   */
  public void revoke() {
    SimulatedStore store = store();
    revoked = true;
    store.disconnect(elections.getObject().config().node());
    store.loseLeadershipNow(MACHINE);
    requireInTime(leading.getObject().awaitNone(), "lose the leadership");
  }

  /** Lets this instance lead again. Returns when methods with {@link LeaderOnly} can run. */
  public void grant() {
    revoked = false;
    store().reconnect(elections.getObject().config().node());
    requireInTime(leading.getObject().awaitAll(), "lead");
  }

  private SimulatedStore store() {
    if (simulated == null) {
      throw new IllegalStateException(
          "The elections of this test are in a real store. Add @PrimacyTest to the test class.");
    }
    return simulated;
  }

  private static void requireInTime(boolean inTime, String action) {
    if (!inTime) {
      throw new IllegalStateException(
          "The application did not "
              + action
              + " within "
              + LeadingInTest.TIMEOUT.toSeconds()
              + " s.");
    }
  }

  /** The beans that {@link PrimacyTest} adds. */
  @Configuration(proxyBeanMethods = false)
  static class Setup extends Beans {

    @Bean
    SimulatedStore simulatedStore() {
      return SimulatedStore.in(Environment.system());
    }
  }

  /**
   * The beans for a test without {@link PrimacyTest}. They simulate the store only if the
   * application has no real store.
   */
  @Configuration(proxyBeanMethods = false)
  static class Fallback extends Beans {

    @Bean
    @Nullable SimulatedStore simulatedStore(
        ConfigurableEnvironment properties, ObjectProvider<DataSource> database) {
      String provider = properties.getProperty("primacy.election.provider", "").strip();
      if (!StoreChoice.resolve(provider).equals(MemoryStore.NAME)
          && StoreChoice.exists(properties, database)) {
        return null;
      }
      properties.getPropertySources().addFirst(settings());
      return SimulatedStore.in(Environment.system());
    }

    private static PropertySource<?> settings() {
      Properties settings = new Properties();
      for (String setting : TestTimings.ALL) {
        String[] keyAndValue = setting.split("=", 2);
        settings.setProperty(keyAndValue[0], keyAndValue[1]);
      }
      return new PropertiesPropertySource("primacyTest", settings);
    }
  }

  static class Beans {

    @Bean
    @Nullable Environment simulatedMachine(ObjectProvider<SimulatedStore> store) {
      SimulatedStore found = store.getIfAvailable();
      return found == null ? null : found.machine(MACHINE);
    }

    @Bean
    TestLeadership testLeadership(
        ObjectProvider<SimulatedStore> store,
        ObjectProvider<Elections> elections,
        ObjectProvider<LeadingInTest> leading) {
      return new TestLeadership(store.getIfAvailable(), elections, leading);
    }
  }

  /** Waits for the first leadership, and restores a leadership that an earlier test revoked. */
  static final class GrantBeforeEachTest implements TestExecutionListener {

    /*
     * Spring 7 may pause the context now. A disconnected instance could not close its session, and
     * would have to wait out its own lease when the context resumes.
     */
    @Override
    public void afterTestClass(TestContext test) {
      if (test.hasApplicationContext()
          && test.getApplicationContext().containsBean("testLeadership")) {
        TestLeadership leadership = test.getApplicationContext().getBean(TestLeadership.class);
        if (leadership.revoked) {
          leadership.grant();
        }
      }
    }

    @Override
    public void beforeTestMethod(TestContext test) {
      if (!test.hasApplicationContext()) {
        return;
      }
      ApplicationContext application = test.getApplicationContext();
      if (application.containsBean("testLeadership")) {
        TestLeadership leadership = application.getBean(TestLeadership.class);
        if (leadership.simulated != null) {
          leadership.grant();
          return;
        }
      }
      if (application.containsBean("primacyLeadingInTest")) {
        ElectionsConfig config = application.getBean("primacyElections", Elections.class).config();
        if (TestNamespace.isIsolated(config, application.getEnvironment())) {
          application.getBean(LeadingInTest.class).awaitAllOrWarn();
        }
      }
    }
  }
}

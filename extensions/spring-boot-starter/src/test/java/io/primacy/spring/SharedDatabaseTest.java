package io.primacy.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Elections;
import io.primacy.postgres.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestContextManager;

/** Test classes of an application, whose cached contexts all use the same real database. */
@Tag("service")
final class SharedDatabaseTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  private final List<TestContextManager> tests = new ArrayList<>();

  @Configuration
  @ImportAutoConfiguration(PrimacyAutoConfiguration.class)
  @Import(PrimacyTestTest.Payments.class)
  static class Application {
    @Bean
    DataSource source() {
      return server.dataSource();
    }
  }

  @SpringBootTest(classes = Application.class, properties = "primacy.election.namespace=shop")
  static class First {}

  @SpringBootTest(
      classes = Application.class,
      properties = {"primacy.election.namespace=shop", "other=context"})
  static class Second {}

  @SpringBootTest(
      classes = Application.class,
      properties = {"primacy.election.namespace=shop", "primacy.test.isolated=false"})
  static class Shared {}

  @AfterEach
  void close() {
    tests.forEach(test -> test.getTestContext().markApplicationContextDirty(null));
  }

  @Test
  void eachContextBeginsAsTheLeader() throws Exception {
    for (Object test : List.of(new First(), new Second(), new First())) {
      assertEquals(1, begin(test).getBean(PrimacyTestTest.Payments.class).pay());
    }
  }

  @Test
  void aTestCanKeepTheNamespaceOfTheApplication() throws Exception {
    assertEquals("shop", begin(new Shared()).getBean(Elections.class).config().namespace());
  }

  private ApplicationContext begin(Object test) throws Exception {
    TestContextManager manager = new TestContextManager(test.getClass());
    tests.add(manager);
    manager.prepareTestInstance(test);
    manager.beforeTestMethod(test, Object.class.getMethod("toString"));
    return manager.getTestContext().getApplicationContext();
  }
}

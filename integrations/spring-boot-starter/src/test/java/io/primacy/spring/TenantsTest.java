package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.postgres.PostgresServer;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** One application for two customers, in one database, with a schema each. */
@Tag("service")
final class TenantsTest {

  @AutoClose private static final PostgresServer server = PostgresServer.start();

  @Configuration
  @EnableAutoConfiguration
  static class Application {}

  @BeforeAll
  static void startServer() throws SQLException {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.url());
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE SCHEMA north; CREATE SCHEMA south");
      statement.execute("CREATE ROLE elector LOGIN SUPERUSER; CREATE ROLE app LOGIN SUPERUSER");
      statement.execute("ALTER ROLE elector SET search_path = primacy");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "spring.datasource.url=URL?currentSchema=SCHEMA primacy.election.postgres.user=elector",
        "spring.datasource.url=URL?currentSchema=SCHEMA primacy.election.postgres.url=URL"
            + " primacy.election.postgres.user=elector",
        "spring.datasource.url=URL spring.datasource.hikari.schema=SCHEMA"
      })
  void theOtherCustomerIsReported(String settings) throws InterruptedException {
    String name = "spring.application.name=portal" + Integer.toHexString(settings.hashCode()) + " ";
    try (ConfigurableApplicationContext north = start(name + settings, "north");
        ConfigurableApplicationContext same = start(name + settings, "north");
        ConfigurableApplicationContext south = start(name + settings, "south")) {
      await("a warning").atMost(Duration.ofSeconds(60)).until(() -> warning(south).isPresent());
      String warning = warning(south).orElseThrow();
      assertThat(warning).contains("(schema \"north\"), this node to");
      assertThat(warning).contains("(schema \"south\")");
      await("a warning of the leader")
          .atMost(Duration.ofSeconds(60))
          .until(() -> warning(north).isPresent());
      assertEquals(Optional.empty(), warning(same).filter(text -> !text.contains("south")));
    }
  }

  private static ConfigurableApplicationContext start(String settings, String schema) {
    String url = server.url().replaceFirst("\\?.*", "");
    return new SpringApplicationBuilder(Application.class)
        .web(WebApplicationType.NONE)
        .properties("spring.datasource.username=app", "primacy.election.timing.lease=4s")
        .properties(settings.replace("URL", url).replace("SCHEMA", schema).split(" "))
        .run();
  }

  private static Optional<String> warning(ConfigurableApplicationContext instance) {
    return instance.getBean(PrimacyLifecycle.class).status().warning();
  }
}

package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.Elections;
import io.primacy.election.LeaderElection;
import io.primacy.postgres.PostgresServer;
import io.primacy.spring.internal.actuator.HealthSummary;
import io.primacy.spring.internal.lifecycle.PrimacyLifecycle;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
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
  void theSecondCustomerIsDownUntilTheFirstHasStopped(String settings) throws Exception {
    String name = "spring.application.name=portal" + Integer.toHexString(settings.hashCode()) + " ";
    ConfigurableApplicationContext north = start(name + settings, "north");
    try {
      north.getBean(LeaderElection.class).awaitLeadership(Duration.ofMinutes(1));
      try (ConfigurableApplicationContext south = start(name + settings, "south")) {
        await("DOWN").atMost(Duration.ofSeconds(60)).until(() -> !health(south).up());
        assertThat(health(south).details().get("problem"))
            .asString()
            .contains("(schema \"north\"), this node to", "(schema \"south\")");
        try (ConfigurableApplicationContext same = start(name + settings, "north")) {
          await("a standby").until(() -> candidates(north).contains(node(same)));
          assertThat(candidates(north)).doesNotContain(node(south));
          assertThat(List.of(health(north), health(same)))
              .allMatch(each -> each.up() && !each.details().containsKey("warning"));
        }

        north.close();

        south.getBean(LeaderElection.class).awaitLeadership(Duration.ofMinutes(1));
        await("UP").until(() -> health(south).up());
      }
    } finally {
      north.close();
    }
  }

  private static String node(ConfigurableApplicationContext instance) {
    return instance.getBean(Elections.class).node();
  }

  private static List<String> candidates(ConfigurableApplicationContext instance) {
    return instance.getBean(LeaderElection.class).view().orElseThrow().candidates().stream()
        .map(Candidate::node)
        .toList();
  }

  private static ConfigurableApplicationContext start(String settings, String schema) {
    String url = server.url().replaceFirst("\\?.*", "");
    return new SpringApplicationBuilder(Application.class)
        .web(WebApplicationType.NONE)
        .properties("spring.datasource.username=app", "primacy.election.timing.lease=4s")
        .properties(settings.replace("URL", url).replace("SCHEMA", schema).split(" "))
        .run();
  }

  private static HealthSummary health(ConfigurableApplicationContext instance) {
    return HealthSummary.of(instance.getBean(PrimacyLifecycle.class).status());
  }
}

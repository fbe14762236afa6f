package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Leadership;
import io.primacy.mysql.MysqlServer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** The Spring Boot quick start, with MariaDB as the only database. */
@Timeout(600)
@Tag("service")
final class MysqlApplicationTest {

  @Configuration
  @EnableAutoConfiguration
  @EnableScheduling
  static class Payments {

    private final AtomicInteger paid = new AtomicInteger();
    private final JdbcTemplate database;

    Payments(DataSource source) {
      database = new JdbcTemplate(source);
    }

    @Scheduled(fixedDelay = 100)
    @LeaderOnly(fenced = true)
    @Transactional
    public void pay() {
      database.update("insert into payment (name) values ('often')");
      paid.incrementAndGet();
    }

    public int paid() {
      return paid.get();
    }

    @Scheduled(fixedRateString = "P1D")
    @LeaderOnly
    public void payDaily() {
      database.update("insert into payment (name) values ('daily')");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mariadb", "mysql"})
  @SuppressWarnings("ReferenceEquality") // The applications are told apart by identity.
  void oneInstancePaysAndTheOtherContinues(String driver) throws Exception {
    try (MysqlServer server = MysqlServer.start()) {
      JdbcTemplate database = new JdbcTemplate(server.dataSource());
      database.execute("create table payment (name varchar(50))");
      String url = driver.equals("mysql") ? server.mysqlUrl() : server.url();
      try (ConfigurableApplicationContext first = start(url);
          ConfigurableApplicationContext second = start(url)) {
        List<ConfigurableApplicationContext> both = List.of(first, second);
        await("a payment").until(() -> both.stream().anyMatch(each -> paid(each) > 0));
        await("the daily job").until(() -> daily(database) == 1);
        ConfigurableApplicationContext leader = paid(first) > 0 ? first : second;
        ConfigurableApplicationContext other = leader == first ? second : first;
        assertTrue(leader.getBean(Leadership.class).isHeld());
        assertEquals(0, paid(other));
        leader.close();
        await("a payment of the other one").until(() -> paid(other) > 0);
        assertEquals(1, daily(database));
      }
    }
  }

  private static int paid(ConfigurableApplicationContext context) {
    return context.isActive() ? context.getBean(Payments.class).paid() : 0;
  }

  private static int daily(JdbcTemplate database) {
    return database.queryForList("select name from payment where name = 'daily'").size();
  }

  private static ConfigurableApplicationContext start(String url) {
    return new SpringApplicationBuilder(Payments.class)
        .web(WebApplicationType.NONE)
        .properties(
            "spring.application.name=payments",
            "spring.jpa.database-platform=org.hibernate.dialect.MariaDBDialect",
            "spring.datasource.url=" + url)
        .run();
  }
}

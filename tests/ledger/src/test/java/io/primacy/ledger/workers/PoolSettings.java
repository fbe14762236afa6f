package io.primacy.ledger.workers;

import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.io.StringReader;
import java.util.Properties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/**
 * A block of {@code spring.datasource} properties from the manual, also for pools without Spring.
 */
public record PoolSettings(Properties properties) {

  public static PoolSettings parse(String block) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(block));
    return new PoolSettings(properties);
  }

  String url() {
    return properties.getProperty("spring.datasource.url");
  }

  /** A pool with these settings, and otherwise HikariCP's defaults. */
  public HikariDataSource newPool() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url());
    pool.setUsername("payments");
    new Binder(new MapConfigurationPropertySource(properties))
        .bind("spring.datasource.hikari", Bindable.ofInstance(pool));
    return pool;
  }
}

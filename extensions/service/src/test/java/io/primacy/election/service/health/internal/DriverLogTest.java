package io.primacy.election.service.health.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.service.health.JdbcAccess;
import io.primacy.testing.LogCapture;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

class DriverLogTest {

  @Test
  void theDriverLogsTheApplicationsUrlsButNotThoseOfACheck() {
    try (LogCapture log = LogCapture.of(Level.FINE, "org.postgresql")) {
      for (String url :
          new String[] {"//127.0.0.1?password=hidden", "//ann:hidden@127.0.0.1:x/a"}) {
        JdbcAccess check =
            new JdbcAccess("jdbc:postgresql:" + url, Optional.empty(), Optional.empty(), Map.of());
        assertThatThrownBy(() -> check.with(Duration.ofSeconds(1), statement -> true))
            .isInstanceOf(SQLException.class);
      }
      assertThatThrownBy(() -> DriverManager.getDriver("jdbc:postgresql://127.0.0.1?own"))
          .isInstanceOf(SQLException.class);

      assertThat(log.messages())
          .anyMatch(line -> line.contains("?own"))
          .noneMatch(line -> line.contains("hidden"));
    }
  }
}
